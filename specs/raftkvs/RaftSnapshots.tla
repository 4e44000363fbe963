---------------------------------------------- MODULE RaftSnapshots ----------------------------------------------
(* Snapshots, and their transfer in parts (section 7). *)
EXTENDS RaftMembership, RaftStateMachine

\* A snapshot has the state machine and the configuration at an index. The log is kept from `start` on, which may be
\* earlier, so that a follower that lags only a little needs no snapshot.
NewSnapshot(xlog, index, start, members, xsm) ==
  [index |-> index, term |-> TermAt(xlog, index), start |-> [index |-> start, term |-> TermAt(xlog, start)],
   members |-> members, sm |-> xsm]

EmptySnapshot ==
  [index |-> 0, term |-> 0, start |-> [index |-> 0, term |-> 0], members |-> InitialMembers, sm |-> EmptyStateMachine]

\* The first snapshot of a new cluster with this name and these data. It stands for one entry, of term 1.
RestoredSnapshot(name, data) ==
  NewSnapshot([EmptyLog EXCEPT !.index = 1, !.term = 1], 1, 1,
              [InitialMembers EXCEPT !.index = 1, !.cluster = name], [EmptyStateMachine EXCEPT !.data = data])

(* The leader's side. *)

\* A transfer records the last part sent: its number, and the cursors `from` and `to` of SnapshotPart around it.
NewTransfer(snapshot) == [snapshot |-> snapshot, part |-> 0, from |-> <<>>, to |-> <<>>, isLast |-> FALSE]

\* The transfer as far as the follower has it, given that its last part is number `part`. Either the last part sent
\* arrived, or it was lost, or the follower restarted and needs the `fresh` transfer.
Acknowledged(transfer, part, fresh) ==
  IF part >= transfer.part /\ ~transfer.isLast THEN transfer
  ELSE IF part = transfer.part - 1 /\ part > 0 THEN [transfer EXCEPT !.part = part, !.to = transfer.from]
  ELSE fresh

AfterSending(transfer, content) ==
  [transfer EXCEPT !.part = @ + 1, !.from = transfer.to, !.to = content.last, !.isLast = content.isLast]

(* The follower's side. *)

\* A follower collects the parts, up to number `part`, of the snapshot at `index` from the leader of `term`.
NoParts(index, term) == [index |-> index, term |-> term, part |-> 0, data |-> <<>>, sessions |-> <<>>]

\* A request about another snapshot, or from another leader, starts again.
PartsSoFar(incoming, request) ==
  IF incoming.index = request.mindex /\ incoming.term = request.mterm THEN incoming
  ELSE NoParts(request.mindex, request.mterm)

\* The state machine that consists of the parts so far and one more. If it has receipts, so has its last part.
WithPart(had, content, opened) ==
  LET xsm == [data |-> had.data @@ content.data, sessions |-> had.sessions @@ content.sessions, opened |-> opened]
      old == ReceiptsOf(had)
  IN IF ~HasReceipts(content) THEN xsm
     ELSE xsm @@ [receipts |-> [content.receipts EXCEPT !.recent = old.recent @@ @, !.earlier = old.earlier @@ @]]
==================================================================================================================
