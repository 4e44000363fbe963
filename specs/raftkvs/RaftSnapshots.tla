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

\* A backup has the fields data, revision, created, updated and leases, and its level in `sessions`. The history starts
\* after its revision.
RestoredStateMachine(saved) ==
  LET xsm == WithRevisions([EmptyStateMachine EXCEPT !.data = saved.data])
  IN saved @@ [xsm EXCEPT !.history.oldest = IF saved.revision = 1 THEN @ ELSE saved.revision + 1]

\* The first snapshot of a new cluster with this name and this backup. It stands for one entry, of term 1.
RestoredSnapshot(name, saved) ==
  NewSnapshot([EmptyLog EXCEPT !.index = 1, !.term = 1], 1, 1,
              [InitialMembers EXCEPT !.index = 1, !.cluster = name], RestoredStateMachine(saved))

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

\* The fields of RaftRevisions. A part has them as `store`, with some of the rows of each table.
StoreOf(xsm) == [field \in {"revision", "created", "updated", "history", "leases", "results"} |-> xsm[field]]

WithRowsOf(old, store) ==
  [store EXCEPT !.created = old.created @@ @, !.updated = old.updated @@ @,
                !.history.changes = old.history.changes @@ @,
                !.leases.granted = old.leases.granted @@ @, !.leases.renewals = old.leases.renewals @@ @,
                !.leases.attached = old.leases.attached @@ @,
                !.results.recent = old.results.recent @@ @, !.results.earlier = old.results.earlier @@ @]

\* The state machine that consists of the parts so far and one more. The last part has all of its fields.
WithPart(had, content, opened) ==
  LET xsm == [data |-> had.data @@ content.data, sessions |-> had.sessions @@ content.sessions, opened |-> opened]
             @@ IF "store" \in DOMAIN content THEN WithRowsOf(WithRevisions(had), content.store) ELSE <<>>
      old == ReceiptsOf(had)
  IN IF ~HasReceipts(content) THEN xsm
     ELSE xsm @@ [receipts |-> [content.receipts EXCEPT !.recent = old.recent @@ @, !.earlier = old.earlier @@ @]]

\* The tables refer only to rows that exist. The types of messages cannot say that, and operations rely on it.
IsCoherent(xsm) ==
  HasRevisions(xsm) =>
    LET history == xsm.history
        leases  == xsm.leases
    IN /\ history.first <= history.next /\ Cardinality(DOMAIN history.changes) = history.next - history.first
       /\ \A n \in DOMAIN history.changes : history.first <= n /\ n < history.next
       /\ \A key \in DOMAIN xsm.updated : xsm.updated[key].lease = NoLease \/ HasLease(xsm, xsm.updated[key].lease)
       /\ \A stamp \in DOMAIN leases.renewals :
            HasLease(xsm, leases.renewals[stamp]) /\ leases.granted[leases.renewals[stamp]].stamp = stamp
       /\ \A row \in DOMAIN leases.attached : PairAt(xsm, row[2]).lease = row[1]
==================================================================================================================
