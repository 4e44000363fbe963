------------------------------------------------- MODULE RaftLog -------------------------------------------------
(* The log, its entries and their commands. *)
EXTENDS RaftBase

(* A command is [session, idx, type, key, value]. Some types have more fields. Clients send these: *)

Get           == "get"
Put           == "put"
Delete        == "delete"
CompareAndSet == "cas"      \* .expected: <<the value that the key must have>>, or <<>> if it must have none
List          == "list"     \* the first .limit keys that have the prefix .key, starting at .from
OpenSession   == "open"     \* .idx: a nonce that differs each time the client starts
ChangeServer  == "server"   \* .server: its id; .value: its address, or Removed
Batch         == "batch"    \* .ops: see RaftOperations
Query         == "query"    \* the same, with operations that only read
Watch         == "watch"    \* the changes of the range [.key, .end], from the revision .start on

(* The leader creates these itself: *)

Members     == "members"    \* .members: a configuration
NoOperation == "noop"
EndSessions == "end"        \* .unused: the idle clients, each with the idx of its last request
Revisions   == "revisions"  \* the store has revisions from here on
Expire      == "expire"     \* .stamps: those of overdue leases
Resize      == "resize"     \* .room: that of the history
Skip        == "skip"       \* .at: the time of a recovery; perhaps .sure: a revision; see RaftSkips

\* A write may have the field `once`: the [key, digest] of its user's idempotency key and request. See RaftReceipts.
IsKeyed(cmd) == "once" \in DOMAIN cmd

IsRead(cmd)            == cmd.type = Get \/ cmd.type = List \/ cmd.type = Query \/ cmd.type = Watch
NeedsRevisions(cmd)    == cmd.type \in {Batch, Query, Watch, Revisions, Expire, Resize, Skip}
IsVersion1Command(cmd) == cmd.type = Get \/ (cmd.type = Put /\ ~IsKeyed(cmd))

Command(type) == [session |-> 0, idx |-> 0, type |-> type, key |-> NoValue, value |-> NoValue]

NoOpCommand == Command(NoOperation)

\* An entry is [term, client, cmd]. An internal one has no client.
InternalEntry(term, cmd) == [term |-> term, client |-> Nil, cmd |-> cmd]

\* A log holds the entries after `index`. A snapshot covers the earlier ones, the last of which had the given `term`.
EmptyLog == [index |-> 0, term |-> 0, entries |-> <<>>]

LastIndex(xlog) == xlog.index + Len(xlog.entries)

EntryAt(xlog, index) == xlog.entries[index - xlog.index]

TermAt(xlog, index) == IF index = xlog.index THEN xlog.term ELSE xlog.entries[index - xlog.index].term

LastTerm(xlog) == TermAt(xlog, LastIndex(xlog))

\* The entries from index `first` to index `last`, both included.
EntriesFrom(xlog, first, last) == SubSeq(xlog.entries, first - xlog.index, last - xlog.index)

AppendToLog(xlog, entry) == [xlog EXCEPT !.entries = Append(@, entry)]

\* Keeps the log up to index `last`, and appends `entries`.
TruncateAndAppend(xlog, last, entries) == [xlog EXCEPT !.entries = SubSeq(@, 1, last - xlog.index) \o entries]

\* Discards the entries up to an index.
Compact(xlog, index) ==
  [index |-> index, term |-> TermAt(xlog, index), entries |-> EntriesFrom(xlog, index + 1, LastIndex(xlog))]

\* Section 5.4.1, the election restriction: the candidate's log is at least as up to date as the voter's.
IsUpToDate(request, xlog) ==
  \/ request.mlastLogTerm > LastTerm(xlog)
  \/ request.mlastLogTerm = LastTerm(xlog) /\ request.mlastLogIndex >= LastIndex(xlog)

\* Section 5.3, the consistency check: the log has the leader's entry with this index and term. A compacted entry is
\* committed, so it is the same in every log.
HasEntry(xlog, index, term) == index <= LastIndex(xlog) /\ (index < xlog.index \/ TermAt(xlog, index) = term)

\* The indices up to `last` that neither log has compacted.
CommonIndices(a, b, last) == (Greater(a.index, b.index) + 1)..last

\* Two logs have the same entries up to index `last`, apart from compacted ones. SnapshotsOK checks those.
SameUpTo(a, b, last) == \A k \in CommonIndices(a, b, last) : EntryAt(a, k) = EntryAt(b, k)
==================================================================================================================
