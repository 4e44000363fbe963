----------------------------------------------- MODULE RaftWatches -----------------------------------------------
(* Watches. A client asks for the changes of a range from the revision `start` on. The result has all of them up to its
   own revision, and the client continues after that one. Any server's history is committed, and the client alone knows
   its position. So a change of server loses and repeats nothing, and a slow client costs the servers nothing.

   A leader holds a request back while its result would be empty. *)
EXTENDS RaftBatches

\* A held request is answered after this many revisions, so that its client's position stays within the history.
MaxWatchLag == 5000

\* The result of a watch that a recovery has ended. In no other are there revisions between `revision` and `first`.
FoundGap(xsm) == [FoundHistory(xsm) EXCEPT !.revision = GapOf(xsm).from, !.first = Greater(@, GapOf(xsm).to)]

\* A result covers whole revisions, as far as MaxAnswer allows. A running watch ignores `compacted`, as in etcd.
WatchResult(cmd, xsm) ==
  LET history == xsm.history
      first   == PositionOf(history, cmd.start)
      beyond  == IF first = history.next THEN first
                 ELSE Search(history.changes, "offset", history.changes[first].offset + MaxAnswer, first, history.next)
      fitting == IF beyond = history.next THEN xsm.revision ELSE history.changes[beyond - 1].revision
      last    == Lesser(fitting, ReachOf(xsm, cmd.start))
  IN IF IsAtGap(xsm, cmd.start) THEN FoundGap(xsm)
     ELSE IF cmd.start < history.oldest THEN FoundHistory(xsm)
     ELSE [kind |-> "changes", revision |-> last, changes |-> ChangesIn(history, cmd, cmd.start, last)]

IsNothingNew(result, xsm) == result.kind = "changes" /\ result.changes = <<>> /\ result.revision = xsm.revision

\* A client that is catching up also wants to hear that a range was quiet.
IsUrgent(cmd, xsm) == cmd.value = "urgent" /\ cmd.start <= xsm.revision

\* A request whose range is known to have no changes up to a revision.
QuietUpTo(request, revision) == [request EXCEPT !.mcmd.start = Greater(@, revision + 1)]

\* `watchers` maps clients to held requests, whose ranges have no changes up to revision `watched`. These are due now.
DueWatchers(watchers, watched, xsm) ==
  LET history    == xsm.history
      changed    == {history.changes[n].key : n \in PositionOf(history, watched + 1)..(history.next - 1)}
      IsDue(cmd) == /\ cmd.start <= xsm.revision
                    /\ \/ watched + 1 < history.oldest
                       \/ cmd.start < GapOf(xsm).to
                       \/ xsm.revision - cmd.start >= MaxWatchLag
                       \/ CountIn(changed, cmd) > 0
  IN {client \in DOMAIN watchers : IsDue(watchers[client].mcmd)}
==================================================================================================================
