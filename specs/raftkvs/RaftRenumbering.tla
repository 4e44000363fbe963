--------------------------------------------- MODULE RaftRenumbering ---------------------------------------------
(* New revisions for writes in doubt. The end of a survivor's log may never have been committed, and then the lost
   servers gave the same revisions to other writes. It may also have been acknowledged, so it cannot be dropped.

   Those writes therefore keep their effect, but move into the gap, in their order. If revision 7 is the last that is
   `sure`, and the store skips to 1000, the pairs of revisions 8 and 9 get 1000 and 1001, and the store is at 1002. *)
EXTENDS RaftRecovery, RaftReceipts

\* The keys of a table whose rows have a revision after `sure`.
KeysAfter(table, sure, RevisionOf(_)) == {key \in DOMAIN table : RevisionOf(table[key]) > sure}

RevisionOfReceipt(receipt) == IF "revision" \in DOMAIN receipt THEN receipt.revision ELSE 0

\* The history and the kept results have the old numbers, so they go. A client that repeats its batch is in doubt.
Renumbered(xsm, time, sure) ==
  LET skipped  == WithGap(xsm, time)
      receipts == ReceiptsOf(xsm)
      created  == KeysAfter(xsm.created, sure, LAMBDA revision : revision)
      updated  == KeysAfter(xsm.updated, sure, LAMBDA row : row.modified)
      recent   == KeysAfter(receipts.recent, sure, RevisionOfReceipt)
      earlier  == KeysAfter(receipts.earlier, sure, RevisionOfReceipt)
      doubtful == {xsm.created[key] : key \in created} \cup {xsm.updated[key].modified : key \in updated}
                  \cup {revision \in {xsm.updated[key].created : key \in updated} : revision > sure}
                  \cup {receipts.recent[key].revision : key \in recent}
                  \cup {receipts.earlier[key].revision : key \in earlier}
      last     == skipped.revision + Cardinality(doubtful)
      New(revision) == IF revision > sure THEN skipped.revision + Rank(doubtful, revision) ELSE revision
      NewReceipts(table, keys) == [key \in keys |-> [table[key] EXCEPT !.revision = New(@)]] @@ table
      after == [skipped EXCEPT
                  !.revision = last,
                  !.created  = [key \in created |-> New(xsm.created[key])] @@ @,
                  !.updated  = [key \in updated |-> [xsm.updated[key] EXCEPT !.created = New(@), !.modified = New(@)]]
                               @@ @,
                  !.history  = [@ EXCEPT !.changes = <<>>, !.first = xsm.history.next, !.oldest = last,
                                         !.gap.from = Lesser(@, sure), !.gap.to = last],
                  !.results  = [size |-> 0, recent |-> <<>>, earlier |-> <<>>]]
  IN IF ~HasReceipts(xsm) THEN after
     ELSE [after EXCEPT !.receipts.recent = NewReceipts(@, recent), !.receipts.earlier = NewReceipts(@, earlier)]

IsRenumbering(cmd) == cmd.type = Skip /\ "sure" \in DOMAIN cmd

\* A server that continues alone applies its whole log at once. Its state machine has the field `sure` until the Skip.
AfterSkip(cmd, xsm) ==
  LET settled == IF "sure" \in DOMAIN xsm THEN Without(xsm, "sure") ELSE xsm
  IN IF IsRenumbering(cmd) THEN Renumbered(settled, cmd.at, cmd.sure) ELSE WithGap(settled, cmd.at)
==================================================================================================================
