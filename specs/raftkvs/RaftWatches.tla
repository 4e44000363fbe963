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

(* Large values may fill the whole history between two requests of a client. So a leader keeps the keys of its latest
   news for longer. A span has the `news` after one `revision` up to the `last`. The spans weigh `offset` before it, and
   `size` with it. *)

RECURSIVE LatestSpans(_, _)
LatestSpans(spans, offset) ==
  IF spans = <<>> \/ Head(spans).offset >= offset THEN spans ELSE LatestSpans(Tail(spans), offset)

\* News with the keys before a sweep would keep all deleted pairs alive.
WithSpan(spans, news, revision, last) ==
  LET offset == IF spans = <<>> THEN 0 ELSE spans[Len(spans)].size
      size   == offset + 4 * PairWeight + SumOver(InOrder(news.written), LAMBDA key : PairWeight \div 5 + Len(key))
      span   == [revision |-> revision, last |-> last, news |-> news, offset |-> offset, size |-> size]
  IN IF last = revision \/ news.before # {} THEN spans ELSE LatestSpans(Append(spans, span), size - 8 * MaxAnswer)

\* The first revision from `start` on in which the range may have changed, by the spans after number n.
RECURSIVE FirstInDoubt(_, _, _, _)
FirstInDoubt(start, spans, n, range) ==
  IF start <= (IF n = Len(spans) THEN start ELSE spans[n + 1].revision) THEN start
  ELSE IF start > spans[n + 1].last THEN FirstInDoubt(start, spans, n + 1, range)
  ELSE IF MayTouch(spans[n + 1].news, range) THEN start ELSE FirstInDoubt(spans[n + 1].last + 1, spans, n + 1, range)

CaughtUp(cmd, spans, xsm) ==
  IF cmd.start >= xsm.history.oldest THEN cmd ELSE [cmd EXCEPT !.start = FirstInDoubt(@, spans, 0, cmd)]

\* The requests of some clients, whose ranges have no changes up to a revision.
RequestsOf(watchers, clients, revision) ==
  [n \in 1..Cardinality(clients) |-> QuietUpTo(watchers[KeyAt(clients, n)], revision)]
==================================================================================================================
