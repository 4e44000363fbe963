----------------------------------------------- MODULE RaftBatches -----------------------------------------------
(* Batches. One command carries the operations of several callers. Each has its own result and its own revision.

   A client that repeats its last batch must get the same results, so the state machine keeps them. There are two
   generations, which bounds their memory. `size` is the weight of the recent one. *)
EXTENDS RaftOperations

\* A batch ends with the operation at which the weight of its results, or of its changes, reaches this. So one batch
\* of small requests cannot flush the history. The client sends the others again.
MaxAnswer == 1048576

\* Results outlast this weight of other clients' results.
KeptResults(xsm) == xsm.history.room \div 4

\* This operation succeeds, whichever puts precede it, and its result is only a revision.
IsPlainPut(op, xsm) ==
  op.op = "put" /\ ~op.keepsValue /\ ~op.keepsLease /\ ~op.withPairs /\ (op.lease = NoLease \/ HasLease(xsm, op.lease))

\* The position, up to `last`, at which the plain puts after position n end.
RECURSIVE EndOfPuts(_, _, _, _)
EndOfPuts(ops, xsm, n, last) == IF n < last /\ IsPlainPut(ops[n + 1], xsm) THEN EndOfPuts(ops, xsm, n + 1, last) ELSE n

\* Returns <<the state machine, the results, their weight>>. Plain puts in a row share one update of the history.
RECURSIVE ExecutedFrom(_, _, _, _, _)
ExecutedFrom(ops, xsm, results, weight, lastSize) ==
  IF Len(results) = Len(ops) \/ weight >= MaxAnswer \/ xsm.history.size >= lastSize THEN <<xsm, results, weight>>
  ELSE LET done == Len(results)
           last == EndOfPuts(ops, xsm, done, Lesser(Len(ops), done + (MaxAnswer - weight) \div PairWeight))
       IN IF last > done
          THEN LET after == StoredAll(xsm, SubSeq(ops, done + 1, last), xsm.revision + 1, lastSize)
                   new   == [n \in 1..(after.revision - xsm.revision) |-> DoneAt(xsm.revision + n)]
               IN ExecutedFrom(ops, after, results \o new, weight + PairWeight * Len(new), lastSize)
          ELSE LET next == Executed(ops[done + 1], xsm)
               IN ExecutedFrom(ops, next[1], Append(results, next[2]), weight + next[3], lastSize)

ExecutedAll(ops, xsm) == ExecutedFrom(ops, xsm, <<>>, 0, xsm.history.size + MaxAnswer)

WithResults(xsm, client, results, weight) ==
  LET had    == xsm.results
      others == had.size - IF client \in DOMAIN had.recent THEN had.recent[client].size ELSE 0
      own    == client :> [size |-> weight, results |-> results]
  IN [xsm EXCEPT !.results = IF others < KeptResults(xsm)
                             THEN [had EXCEPT !.size = others + weight, !.recent = own @@ @]
                             ELSE [size |-> weight, recent |-> own, earlier |-> had.recent]]

\* The results of a client's last batch, or <<>> if they are gone.
ResultsFor(client, xsm) ==
  IF client \in DOMAIN xsm.results.recent THEN xsm.results.recent[client].results
  ELSE IF client \in DOMAIN xsm.results.earlier THEN xsm.results.earlier[client].results ELSE <<>>
==================================================================================================================
