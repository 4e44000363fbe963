---------------------------------------------- MODULE RaftReceipts -----------------------------------------------
(* Idempotency keys. A session removes the duplicates that one client sends. A user may also repeat a write through
   another client, such as the HTTP API of another server. The state machine therefore keeps a receipt for each keyed
   write: the digest of the request, and its result.

   A state machine has no field `receipts` before the first keyed write, because older servers do not know it. *)
EXTENDS RaftLog, RaftRevisions

\* A receipt outlasts this many later ones, and is gone after twice as many. No clock is involved.
MaxReceipts == 100000

HasReceipts(xsm) == "receipts" \in DOMAIN xsm

\* There are two generations. `count` is the size of the recent one.
ReceiptsOf(xsm) == IF HasReceipts(xsm) THEN xsm.receipts ELSE [count |-> 0, recent |-> <<>>, earlier |-> <<>>]

\* <<the receipt>> under the key of a keyed command, or <<>> if there is none.
ReceiptFor(cmd, xsm) ==
  LET receipts == ReceiptsOf(xsm)
      key      == cmd.once.key
  IN IF key \in DOMAIN receipts.recent THEN <<receipts.recent[key]>>
     ELSE IF key \in DOMAIN receipts.earlier THEN <<receipts.earlier[key]>> ELSE <<>>

IsRepeated(cmd, xsm) == IsKeyed(cmd) /\ ReceiptFor(cmd, xsm) # <<>>

\* The key belongs to another request.
IsReused(cmd, xsm) == IsRepeated(cmd, xsm) /\ ReceiptFor(cmd, xsm)[1].digest # cmd.once.digest

KeyReused == "reused"

\* The result of a keyed batch that is repeated. The revision is 0 if the first write had none.
RepeatedResult(cmd, xsm) ==
  LET receipt == ReceiptFor(cmd, xsm)[1]
  IN IF IsReused(cmd, xsm) THEN [kind |-> "error", revision |-> xsm.revision, error |-> KeyReused]
     ELSE [kind |-> "repeated", ok |-> receipt.ok,
           revision |-> IF "revision" \in DOMAIN receipt THEN receipt.revision ELSE 0]

\* Records the result of a keyed write. A full generation first replaces the earlier one.
WithReceipt(cmd, ok, xsm) ==
  LET had     == ReceiptsOf(xsm)
      kept    == IF had.count < MaxReceipts THEN had ELSE [count |-> 0, recent |-> <<>>, earlier |-> had.recent]
      receipt == [digest |-> cmd.once.digest, ok |-> ok]
                 @@ IF HasRevisions(xsm) THEN [revision |-> xsm.revision] ELSE <<>>
  IN [receipts |-> [kept EXCEPT !.count = @ + 1, !.recent = (cmd.once.key :> receipt) @@ @]] @@ xsm
==================================================================================================================
