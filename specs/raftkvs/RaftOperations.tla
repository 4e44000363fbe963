---------------------------------------------- MODULE RaftOperations ---------------------------------------------
(* The operations on a store with revisions, and transactions. They mean what they do in etcd. RaftTypes has the fields
   of each operation and each result. An operation that fails changes nothing. *)
EXTENDS RaftRanges, RaftLeases

(* The causes of a failure. *)

NoSuchKey      == "no key"     \* a put keeps the value or the lease of a key that has none
NoSuchLease    == "no lease"
LeaseExists    == "lease exists"
PastRevision   == "compacted"
FutureRevision == "future"
TooLarge       == "too large"  \* the operation exceeds MaxCost, or its result exceeds MaxResult

\* The most pairs and changes that an operation may visit. A server does nothing else meanwhile.
MaxCost == 100000

\* The greatest weight of a result, and that of a pair without its characters.
MaxResult  == 16777216
PairWeight == 150

(* Results. Each has the store's revision after its operation. *)

DoneAt(revision)   == [kind |-> "done", revision |-> revision]
Succeeded(xsm)     == DoneAt(xsm.revision)
Failed(xsm, cause) == [kind |-> "error", revision |-> xsm.revision, error |-> cause]

Found(xsm, count, pairs, more) ==
  [kind |-> "pairs", revision |-> xsm.revision, count |-> count, pairs |-> pairs, more |-> more]

FoundPair(xsm, pair) == IF pair.version = 0 THEN Found(xsm, 0, <<>>, FALSE) ELSE Found(xsm, 1, <<pair>>, FALSE)

FoundLease(xsm, id, withKeys) ==
  LET lease == xsm.leases.granted[id]
  IN [kind |-> "lease", revision |-> xsm.revision, ttl |-> lease.ttl, at |-> lease.at,
      keys |-> IF withKeys THEN InOrder(LeasedKeys(xsm.leases, id)) ELSE <<>>]

\* A new watch may start at revision `first`.
FoundHistory(xsm) ==
  [kind |-> "history", revision |-> xsm.revision,
   first |-> Unskipped(xsm, Greater(xsm.history.oldest, xsm.history.compacted))]

RECURSIVE WeightOf(_)
WeightOf(result) ==
  PairWeight + CASE result.kind = "done"   -> 0
                 [] result.kind = "pairs"  -> SumOver(result.pairs, LAMBDA p : PairWeight + Len(p.key) + Len(p.value))
                 [] result.kind = "txn"    -> SumOver(result.results, LAMBDA inner : WeightOf(inner))
                 [] result.kind = "lease"  -> SumOver(result.keys, LAMBDA key : PairWeight + Len(key))
                 [] result.kind = "leases" -> PairWeight * Len(result.ids)
                 [] OTHER -> 0

(* Transactions. All comparisons see the state before the transaction, also those of nested ones. *)

\* A comparison holds if all pairs of its range pass. An empty range counts as NoPair, but has no value to compare.
Holds(comparison, xsm) ==
  LET keys == KeysIn(DOMAIN xsm.data, comparison)
  IN IF keys = {} THEN comparison.field # "value" /\ Passes(NoPair, comparison)
     ELSE \A key \in keys : Passes(PairAt(xsm, key), comparison)

\* Replaces each transaction with the list that its comparisons choose.
RECURSIVE Decided(_, _)
Decided(op, xsm) ==
  IF op.op # "txn" THEN op
  ELSE LET ok   == \A n \in 1..Len(op.compare) : Holds(op.compare[n], xsm)
           list == IF ok THEN op.success ELSE op.failure
       IN [op |-> "list", ok |-> ok, ops |-> [n \in 1..Len(list) |-> Decided(list[n], xsm)]]

\* Counts both lists of a transaction. Deleted keys are free, because each can be deleted only once.
RECURSIVE CostOf(_, _)
CostOf(op, xsm) ==
  CASE op.op = "put" \/ op.op = "get" -> 0
    [] op.op = "range"  -> SelectionCost(xsm, op)
    [] op.op = "delete" -> IF op.withPairs THEN CountIn(DOMAIN xsm.data, op) ELSE 0
    [] op.op = "txn"    -> SumOver(op.compare, LAMBDA comparison : CountIn(DOMAIN xsm.data, comparison))
                           + SumOver(op.success \o op.failure, LAMBDA inner : CostOf(inner, xsm))
    [] op.op = "lease"  -> IF op.withKeys /\ HasLease(xsm, op.id) THEN KeyCount(xsm.leases, op.id) ELSE 0
    [] op.op = "leases" -> Cardinality(DOMAIN xsm.leases.granted)
    [] OTHER -> 0

LacksKey(op, xsm) == op.op = "put" /\ (op.keepsValue \/ op.keepsLease) /\ op.key \notin DOMAIN xsm.data

\* The cause for which a decided operation fails, or NoValue. In a list, the faults of puts come first, and a put's
\* missing key comes before its missing lease.
RECURSIVE FaultOf(_, _)
FaultOf(op, xsm) ==
  CASE op.op = "put" ->
         IF op.lease # NoLease /\ ~HasLease(xsm, op.lease) THEN NoSuchLease
         ELSE IF LacksKey(op, xsm) THEN NoSuchKey ELSE NoValue
    [] op.op = "range" ->
         IF op.revision > xsm.revision THEN FutureRevision
         ELSE IF op.revision > 0 /\ IsLost(xsm, op.revision)
         THEN PastRevision ELSE NoValue
    [] op.op = "list" ->
         LET Nth(n) == IF LacksKey(op.ops[n], xsm) THEN NoSuchKey ELSE FaultOf(op.ops[n], xsm)
             faults == SelectSeq([n \in 1..Len(op.ops) |-> Nth(n)], LAMBDA f : f # NoValue)
         IN Head(SelectSeq(faults, LAMBDA f : f = NoSuchKey \/ f = NoSuchLease) \o faults \o <<NoValue>>)
    [] op.op = "compact" ->
         IF op.revision <= xsm.history.compacted THEN PastRevision
         ELSE IF op.revision > xsm.revision THEN FutureRevision ELSE NoValue
    [] op.op = "grant" -> IF HasLease(xsm, op.id) THEN LeaseExists ELSE NoValue
    [] op.op = "renew" -> IF IsRenewable(xsm, op.id) THEN NoValue ELSE NoSuchLease
    [] op.op \in {"revoke", "lease"} -> IF HasLease(xsm, op.id) THEN NoValue ELSE NoSuchLease
    [] OTHER -> NoValue

(* Performs a decided operation without a fault, and returns <<the state machine, the result>>. `start` is the state
   before the outermost transaction. *)
RECURSIVE Performed(_, _, _), PerformedAll(_, _, _, _)
Performed(op, start, xsm) ==
  CASE op.op = "put" ->
         LET before == PairAt(xsm, op.key)
             after  == Stored(xsm, op.key, IF op.keepsValue THEN before.value ELSE op.value,
                              IF op.keepsLease THEN before.lease ELSE op.lease, start.revision + 1)
         IN <<after, IF op.withPairs THEN FoundPair(after, before) ELSE Succeeded(after)>>
    [] op.op = "get" -> <<xsm, FoundPair(xsm, PairAt(xsm, op.key))>>
    [] op.op = "range" ->
         \* The writes of this transaction may have trimmed the history.
         LET selection == Paged(Selection(IF op.revision = 0 THEN xsm ELSE start, op), op)
         IN <<xsm, Found(xsm, selection.count, selection.pairs, selection.more)>>
    [] op.op = "delete" ->
         LET keys  == KeysIn(DOMAIN xsm.data, op)
             after == Deleted(xsm, keys, start.revision + 1)
         IN <<after, Found(after, Cardinality(keys), IF op.withPairs THEN PairsAt(xsm, keys) ELSE <<>>, FALSE)>>
    [] op.op = "list" ->
         LET all == PerformedAll(op.ops, start, xsm, <<>>)
         IN <<all[1], [kind |-> "txn", revision |-> all[1].revision, ok |-> op.ok, results |-> all[2]]>>
    [] op.op = "compact" -> <<[xsm EXCEPT !.history.compacted = op.revision], Succeeded(xsm)>>
    [] op.op = "history" -> <<xsm, FoundHistory(xsm)>>
    [] op.op = "grant"  -> LET after == Granted(xsm, op.id, op.ttl, op.at) IN <<after, FoundLease(after, op.id, FALSE)>>
    [] op.op = "renew"  -> LET after == Renewed(xsm, op.id, op.at) IN <<after, FoundLease(after, op.id, FALSE)>>
    [] op.op = "revoke" -> LET after == Revoked(xsm, op.id) IN <<after, Succeeded(after)>>
    [] op.op = "lease"  -> <<xsm, FoundLease(xsm, op.id, op.withKeys)>>
    [] op.op = "leases" ->
         <<xsm, [kind |-> "leases", revision |-> xsm.revision, ids |-> ByRemainingTime(xsm.leases.granted)]>>

PerformedAll(ops, start, xsm, results) ==
  IF Len(results) = Len(ops) THEN <<xsm, results>>
  ELSE LET next == Performed(ops[Len(results) + 1], start, xsm)
       IN PerformedAll(ops, start, next[1], Append(results, next[2]))

\* Executes one operation. Returns <<the state machine, the result, a weight for the result and the work>>.
Executed(op, xsm) ==
  LET cost        == CostOf(op, xsm)
      decided     == Decided(op, xsm)
      fault       == FaultOf(decided, xsm)
      performed   == Performed(decided, xsm, xsm)
      weight      == WeightOf(performed[2])
      Refused(cause, work) == <<xsm, Failed(xsm, cause), PairWeight * (1 + work)>>
  IN IF cost > MaxCost THEN Refused(TooLarge, 0)
     ELSE IF fault # NoValue THEN Refused(fault, cost)
     ELSE IF weight > MaxResult THEN Refused(TooLarge, MaxCost)
     ELSE <<performed[1], performed[2], Greater(weight, PairWeight * cost)>>

\* The operation may make the data larger.
RECURSIVE MayGrow(_, _)
MayGrow(op, data) ==
  CASE op.op = "put" -> op.key \in DOMAIN data => Len(op.value) > Len(data[op.key])
    [] op.op = "txn" -> LET ops == op.success \o op.failure IN \E n \in 1..Len(ops) : MayGrow(ops[n], data)
    [] OTHER -> op.op = "grant"
==================================================================================================================
