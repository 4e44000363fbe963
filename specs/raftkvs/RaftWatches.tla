----------------------------------------------- MODULE RaftWatches -----------------------------------------------
(* Watches. A client asks for the changes of a range from the revision `start` on. The result has all of them up to its
   own revision, and the client continues after that one. Any server's history is committed, and the client alone knows
   its position. So a change of server loses and repeats nothing, and a slow client costs the servers nothing.

   A leader holds a request back while its result would be empty. *)
EXTENDS RaftSweeps

\* The most rows of the history that a result covers, unless one revision has more.
MaxScan == 16 * Stride

\* The revision in which the rows after number n reach a weight, or else `last`.
RECURSIVE RevisionAtWeight(_, _, _, _)
RevisionAtWeight(rows, n, weight, last) ==
  IF weight <= 0 THEN rows[n].revision
  ELSE IF n = Len(rows) THEN last ELSE RevisionAtWeight(rows, n + 1, weight - RowWeight(rows[n + 1]), last)

FoundChanges(revision, changes) == [kind |-> "changes", revision |-> revision, changes |-> changes]

\* The result of a watch that a recovery has ended. In no other are there revisions between `revision` and `first`.
FoundGap(xsm) == [FoundHistory(xsm) EXCEPT !.revision = GapOf(xsm).from, !.first = Greater(@, GapOf(xsm).to)]

\* A result covers whole revisions, as far as MaxAnswer allows. Changes of other ranges do not count for that, so their
\* size cannot leave a watcher behind. A running watch ignores `compacted`, as in etcd. A "lean" one gets no old pairs.
WatchResult(cmd, xsm) ==
  LET history == xsm.history
      first   == PositionOf(history, cmd.start)
      isAll   == history.next - first <= MaxScan
      scanned == IF isAll THEN xsm.revision ELSE history.changes[first + MaxScan - 1].revision
      found   == RowsIn(history, cmd, first, IF isAll THEN history.next ELSE PositionOf(history, scanned + 1))
      last    == Lesser(RevisionAtWeight(found, 0, MaxAnswer, scanned), ReachOf(xsm, cmd.start))
      rows    == SelectSeq(found, LAMBDA row : row.revision <= last)
      Shown(row) == ChangeOf(row, IF cmd.value = "lean" THEN NoPair ELSE PairBefore(row))
  IN IF IsAtGap(xsm, cmd.start) THEN FoundGap(xsm)
     ELSE IF cmd.start < history.oldest THEN FoundHistory(xsm)
     ELSE FoundChanges(last, [n \in 1..Len(rows) |-> Shown(rows[n])])

\* The result of a leader that remembers sweeps. It brings a watcher up to a sweep, or past one that left it alone.
RECURSIVE ResultAcross(_, _, _)
ResultAcross(sweeps, cmd, xsm) ==
  IF sweeps = <<>> THEN WatchResult(cmd, xsm)
  ELSE LET sweep == Head(sweeps)
       IN IF cmd.start \in sweep.history.oldest..sweep.revision THEN WatchResult(cmd, sweep)
          ELSE IF cmd.start \in (sweep.revision + 1)..sweep.last /\ ~MayTouch(sweep.news, cmd)
          THEN FoundChanges(sweep.last, <<>>)
          ELSE ResultAcross(Tail(sweeps), cmd, xsm)

\* The result needs a sweep, or a step of its own.
IsFar(cmd, xsm) ==
  LET history == xsm.history
      edge    == history.next - Stride - 1
  IN cmd.start < history.oldest \/ (edge >= history.first /\ cmd.start <= history.changes[edge].revision)

IsNothingNew(result, xsm) == result.kind = "changes" /\ result.changes = <<>> /\ result.revision = xsm.revision

\* A client that is catching up also wants to hear that a range was quiet.
IsUrgent(cmd, xsm) == cmd.value = "urgent" /\ cmd.start <= xsm.revision

\* A request whose range is known to have no changes up to a revision.
QuietUpTo(request, revision) == [request EXCEPT !.mcmd.start = Greater(@, revision + 1)]

(* `watchers` maps clients to held requests. *)

\* The clients whose ranges may have changed, by the news that led to xsm.
Touched(watchers, news, xsm) ==
  {c \in DOMAIN watchers : watchers[c].mcmd.start <= xsm.revision /\ MayTouch(news, watchers[c].mcmd)}

\* A held request is answered after changes of this weight, so that the next leader's history has its client's position.
MaxWatchLag(history) == history.room \div 8

Lagging(watchers, xsm) ==
  LET history == xsm.history
      recent  == Search(history.changes, "offset", history.size - MaxWatchLag(history), history.first, history.next)
      stale   == IF recent = history.first THEN history.oldest - 1 ELSE history.changes[recent - 1].revision
  IN {c \in DOMAIN watchers : watchers[c].mcmd.start <= stale}

(* Large writes may fill the whole history before such a client has asked again. So the leader goes on observing its
   range. `quiet` maps ranges to the revision `from` which they have no changes, and the history's size then. *)

RangeOf(cmd) == [key |-> cmd.key, end |-> cmd.end]

IsQuiet(cmd, quiet) == RangeOf(cmd) \in DOMAIN quiet /\ quiet[RangeOf(cmd)].from <= cmd.start

RECURSIVE WithQuiet(_, _, _)
WithQuiet(quiet, requests, xsm) ==
  IF requests = <<>> \/ Cardinality(DOMAIN quiet) > MaxSessions THEN quiet
  ELSE LET cmd  == Head(requests).mcmd
           from == IF IsQuiet(cmd, quiet) THEN quiet[RangeOf(cmd)].from ELSE cmd.start
       IN WithQuiet((RangeOf(cmd) :> [from |-> from, size |-> xsm.history.size]) @@ quiet, Tail(requests), xsm)

StillQuiet(quiet, news, xsm) ==
  WithoutKeys(quiet, {r \in DOMAIN quiet : MayTouch(news, r) \/ xsm.history.size - quiet[r].size > MaxUnused})

\* The requests of some clients, whose ranges have no changes up to a revision.
RequestsOf(watchers, clients, revision) ==
  [n \in 1..Cardinality(clients) |-> QuietUpTo(watchers[KeyAt(clients, n)], revision)]
==================================================================================================================
