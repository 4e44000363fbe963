--------------------------------------------- MODULE RaftReplication ---------------------------------------------
(* Log replication: the leader's batches, the follower's conflicts, and the index that a majority has. *)
EXTENDS RaftConstants, RaftLog

\* The entries after index `prev` that go into one AppendEntries request.
NextBatch(xlog, prev) ==
  LET next == EntriesFrom(xlog, prev + 1, Lesser(LastIndex(xlog), prev + MaxAppendEntries))
      fit  == Fitting(next)
  IN IF fit = Len(next) THEN next ELSE SubSeq(next, 1, fit)

\* The command that appends the entries after index `written` to the persistent log.
PersistAfter(xlog, written) == [cmd |-> LogConcat, entries |-> EntriesFrom(xlog, written + 1, LastIndex(xlog))]

\* The leader has logged this request in the given term, and has not committed it yet.
IsPending(request, xlog, committed, term) ==
  \E k \in (committed + 1)..LastIndex(xlog) :
    EntryAt(xlog, k) = [term |-> term, client |-> request.msource, cmd |-> request.mcmd]

\* This command may take long to apply, and checking IsPending costs less than logging a retry of it.
IsLong(cmd) ==
  LET IsLongWrite(write) == Len(write.value) >= 10000
      IsLongOp(op) == CASE op.op = "put" -> IsLongWrite(op)
                        [] op.op = "delete" -> op.end # <<>>
                        [] OTHER -> op.op \notin {"get", "grant", "renew"}
  IN IF cmd.type = Batch THEN Len(cmd.ops) > 1 \/ IsLongOp(cmd.ops[1]) ELSE cmd.type = Expire \/ IsLongWrite(cmd)

\* The last index up to `last` that one step should apply after index `from`. The step ends with the first long entry,
\* because the server answers no message meanwhile.
RECURSIVE Affordable(_, _, _)
Affordable(xlog, from, last) ==
  IF from + 1 >= last THEN last
  ELSE IF IsLong(EntryAt(xlog, from + 1).cmd) THEN from + 1 ELSE Affordable(xlog, from + 1, last)

\* The last index up to which the log already has `entries`, which follow index `prev`. The first `known` of them
\* have been compared. An index and a term identify an entry (section 5.3).
RECURSIVE LastMatchingIndex(_, _, _, _)
LastMatchingIndex(xlog, prev, entries, known) ==
  IF known = Len(entries) THEN prev + known
  ELSE IF prev + known = LastIndex(xlog) THEN prev + known
  ELSE IF prev + known >= xlog.index /\ EntryAt(xlog, prev + known + 1).term # entries[known + 1].term
  THEN prev + known
  ELSE LastMatchingIndex(xlog, prev, entries, known + 1)

\* The last index from `low` to `index` whose entry has another term, or `low` if there is none.
RECURSIVE LastOfOtherTerm(_, _, _, _)
LastOfOtherTerm(xlog, index, term, low) ==
  IF index <= low THEN low
  ELSE IF TermAt(xlog, index) # term THEN index
  ELSE LastOfOtherTerm(xlog, index - 1, term, low)

\* The last index at which a log may match the leader's, after the consistency check failed at `prev`. It skips the
\* whole conflicting term (end of section 5.3). The entries up to `low` are committed, so they match.
RejectHint(xlog, prev, low) ==
  IF prev > LastIndex(xlog) THEN LastIndex(xlog) ELSE LastOfOtherTerm(xlog, prev, TermAt(xlog, prev), low)

\* s maps each server to a Boolean, and a majority are TRUE.
IsQuorum(s) == Cardinality({k \in DOMAIN s : s[k]}) * 2 > Cardinality(DOMAIN s)

\* The voters that lack the entries up to index `agreed`. Those in `before` stay spare if the rest are a majority.
\* Otherwise a leader that reads two replies at once would need both followers again.
Spare(before, matched, agreed) ==
  LET isNeeded == [k \in DOMAIN matched |-> matched[k] >= agreed /\ k \notin before]
      stay     == IsQuorum(isNeeded)
  IN {k \in DOMAIN matched : IF stay THEN ~isNeeded[k] ELSE matched[k] < agreed}

\* The matchIndex of each voter, as it counts for commits. A learner counts only for entries that all voters have.
VoterMatchIndex(voters, matched, joining) ==
  IF Len(matched) = Cardinality(voters) /\ joining = <<>> THEN matched
  ELSE [k \in voters |-> IF k \in DOMAIN joining THEN Min({matched[j] : j \in voters}) ELSE matched[k]]

\* Searches downwards from `index`. Only the values of matchIndex can be the answer, so it skips the rest.
RECURSIVE FindMaxAgreeIndexRec(_, _, _, _)
FindMaxAgreeIndexRec(logLocal, i, matchIndex, index) ==
  IF index = 0 THEN Nil
  ELSE IF IsQuorum([k \in DOMAIN matchIndex |-> matchIndex[k] >= index]) THEN index
  ELSE LET ends == {matchIndex[k] : k \in DOMAIN matchIndex}
       IN FindMaxAgreeIndexRec(logLocal, i, matchIndex, Max({0} \cup {e \in ends : e < index}))

\* The largest index that leader i knows to be on the disks of a majority, or Nil. The leader's own disk counts like
\* any other (thesis 10.2.1).
FindMaxAgreeIndex(logLocal, i, matchIndex) == FindMaxAgreeIndexRec(logLocal, i, matchIndex, LastIndex(logLocal))
==================================================================================================================
