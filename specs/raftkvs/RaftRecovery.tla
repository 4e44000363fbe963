----------------------------------------------- MODULE RaftRecovery ----------------------------------------------
(* Recoveries that may have lost writes. Clients remember the revisions of such writes, so the store must never give
   them out again. No disk knows how many there were. The time of day bounds them, however often one copy is restored.

   The history then has a `gap`. The revisions between `from` and `to` are skipped, and the leases up to `stamp` are
   from before it. No watch passes the gap, and those leases cannot be renewed. Their keys stay until they expire,
   because a holder may not have heard of the recovery. *)
EXTENDS RaftRevisions

\* A Skip leads to this multiple of its time. Logs have such entries, so it cannot change. RaftSkips chooses the time.
RevisionsPerMillisecond == 500

\* The jump of a store that is ahead of the clock, which must have been wrong then or now.
BlindJump == 1000000000

\* A Unix time beyond the year 2096 is wrong too, and would leave no room to count on.
RevisionAt(time) == RevisionsPerMillisecond * (IF time \div 1000000 < 4000000 THEN time ELSE 0)

GapOf(xsm) == IF "gap" \in DOMAIN xsm.history THEN xsm.history.gap ELSE [from |-> 0, to |-> 0, stamp |-> 0]

\* An earlier gap that is still in the history becomes part of the new one.
WithGap(xsm, time) ==
  LET to   == IF RevisionAt(time) > xsm.revision + 1 THEN RevisionAt(time) ELSE xsm.revision + BlindJump
      from == IF xsm.history.oldest <= GapOf(xsm).to THEN GapOf(xsm).from ELSE xsm.revision
  IN [xsm EXCEPT !.revision = to, !.history = [gap |-> [from |-> from, to |-> to, stamp |-> xsm.leases.stamp]] @@ @]

IsSkipped(xsm, revision) == "gap" \in DOMAIN xsm.history /\ GapOf(xsm).from < revision /\ revision < GapOf(xsm).to

\* This revision, or the next one that exists.
Unskipped(xsm, revision) == IF IsSkipped(xsm, revision) THEN GapOf(xsm).to ELSE revision

\* The last revision that a watch from `start` on can reach.
ReachOf(xsm, start) == IF start < GapOf(xsm).to THEN GapOf(xsm).from ELSE xsm.revision

\* A watch from `start` on has nothing left to report before the gap.
IsAtGap(xsm, start) == start < GapOf(xsm).to /\ Greater(start, xsm.history.oldest) > GapOf(xsm).from

IsRenewable(xsm, id) == id \in DOMAIN xsm.leases.granted /\ xsm.leases.granted[id].stamp > GapOf(xsm).stamp
==================================================================================================================
