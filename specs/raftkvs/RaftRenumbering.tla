--------------------------------------------- MODULE RaftRenumbering ---------------------------------------------
(* New revisions for writes in doubt. The end of a survivor's log may never have been committed, and then the lost
   servers gave the same revisions to other writes. It may also have been acknowledged, so it cannot be dropped.

   Those writes therefore keep their effect, but move into the gap, in their order. If revision 7 is the last that is
   `sure`, and the store skips to 1000, the pairs of revisions 8 and 9 get 1000 and 1001, and the store is at 1002. *)
EXTENDS RaftRecovery, RaftReceipts

\* The keys of a table whose rows have a revision after `sure`.
KeysAfter(table, sure, RevisionOf(_)) == {key \in DOMAIN table : RevisionOf(table[key]) > sure}

RevisionOfReceipt(receipt) == IF "revision" \in DOMAIN receipt THEN receipt.revision ELSE 0

RECURSIVE RevisionsOfResults(_)
RevisionsOfResults(results) ==
  LET Inner(result) ==
        CASE result.kind = "pairs" ->
               UNION {{result.pairs[n].created, result.pairs[n].modified} : n \in DOMAIN result.pairs}
          [] result.kind = "txn"   -> RevisionsOfResults(result.results)
          [] OTHER -> {}
  IN UNION {{results[n].revision} \cup Inner(results[n]) : n \in DOMAIN results}

RevisionsOfKept(table) == UNION {RevisionsOfResults(table[client].results) : client \in DOMAIN table}

(* `new` maps each revision in doubt to its replacement. *)

Moved(revision, new) == IF revision \in DOMAIN new THEN new[revision] ELSE revision

MovedPair(pair, new) == [pair EXCEPT !.created = Moved(@, new), !.modified = Moved(@, new)]

RECURSIVE MovedResults(_, _)
MovedResults(results, new) ==
  LET Inner(result) ==
        CASE result.kind = "pairs" ->
               [result EXCEPT !.pairs = [n \in DOMAIN result.pairs |-> MovedPair(result.pairs[n], new)]]
          [] result.kind = "txn"   -> [result EXCEPT !.results = MovedResults(@, new)]
          [] OTHER -> result
  IN [n \in DOMAIN results |-> [Inner(results[n]) EXCEPT !.revision = Moved(@, new)]]

MovedKept(table, new) == [client \in DOMAIN table |-> [table[client] EXCEPT !.results = MovedResults(@, new)]]

MovedReceipts(table, keys, new) == [key \in keys |-> [table[key] EXCEPT !.revision = new[@]]] @@ table

\* A client that repeats a write gets its new revision. The history starts anew, so no watch or read sees the old one.
Renumbered(xsm, time, sure) ==
  LET skipped  == WithGap(xsm, time)
      receipts == ReceiptsOf(xsm)
      created  == KeysAfter(xsm.created, sure, LAMBDA revision : revision)
      updated  == KeysAfter(xsm.updated, sure, LAMBDA row : row.modified)
      recent   == KeysAfter(receipts.recent, sure, RevisionOfReceipt)
      earlier  == KeysAfter(receipts.earlier, sure, RevisionOfReceipt)
      used     == {xsm.created[key] : key \in created}
                  \cup {xsm.updated[key].created : key \in updated} \cup {xsm.updated[key].modified : key \in updated}
                  \cup {receipts.recent[key].revision : key \in recent}
                  \cup {receipts.earlier[key].revision : key \in earlier}
                  \cup RevisionsOfKept(xsm.results.recent) \cup RevisionsOfKept(xsm.results.earlier)
      doubtful == {revision \in used : revision > sure}
      new      == [revision \in doubtful |-> skipped.revision + Rank(doubtful, revision)]
      last     == skipped.revision + Cardinality(doubtful)
      after    == [skipped EXCEPT
                     !.revision = last,
                     !.created  = [key \in created |-> new[xsm.created[key]]] @@ @,
                     !.updated  = [key \in updated |-> MovedPair(xsm.updated[key], new)] @@ @,
                     !.results  = [@ EXCEPT !.recent = MovedKept(@, new), !.earlier = MovedKept(@, new)],
                     !.history  = [@ EXCEPT !.changes = <<>>, !.first = xsm.history.next, !.oldest = last,
                                            !.gap.from = Lesser(@, sure), !.gap.to = last]]
  IN IF ~HasReceipts(xsm) THEN after
     ELSE [after EXCEPT !.receipts.recent  = MovedReceipts(@, recent, new),
                        !.receipts.earlier = MovedReceipts(@, earlier, new)]

IsRenumbering(cmd) == cmd.type = Skip /\ "sure" \in DOMAIN cmd

\* A server that continues alone applies its whole log at once. Its state machine has the field `sure` until the Skip.
\* A snapshot that it sends leaves that field out, because the entry has it too.
AfterSkip(cmd, xsm) ==
  LET settled == IF "sure" \in DOMAIN xsm THEN Without(xsm, "sure") ELSE xsm
  IN IF IsRenumbering(cmd) THEN Renumbered(settled, cmd.at, cmd.sure) ELSE WithGap(settled, cmd.at)
==================================================================================================================
