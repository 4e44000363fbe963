------------------------------------------------ MODULE RaftRanges -----------------------------------------------
(* Reads of ranges, now or at an earlier revision.

   A range is any record with the fields `key` and `end`. If `end` is <<>>, it has only that key. If it is <<e>>, it has
   the keys from `key` on that precede e, or all of them if e is NoValue. *)
EXTENDS RaftRevisions

Precedes(a, b) == Rank({a}, b) = 1

IsInRange(key, range) ==
  IF range.end = <<>> THEN key = range.key
  ELSE ~Precedes(key, range.key) /\ (range.end[1] = NoValue \/ Precedes(key, range.end[1]))

\* The number of elements of the set `keys` that are in the range.
CountIn(keys, range) ==
  IF range.end = <<>> THEN (IF range.key \in keys THEN 1 ELSE 0)
  ELSE Greater(0, (IF range.end[1] = NoValue THEN Cardinality(keys) ELSE Rank(keys, range.end[1]))
                  - Rank(keys, range.key))

\* Those elements, in order.
KeysIn(keys, range) ==
  IF range.end = <<>> THEN (IF range.key \in keys THEN <<range.key>> ELSE <<>>)
  ELSE LET skipped == Rank(keys, range.key) IN [n \in 1..CountIn(keys, range) |-> KeyAt(keys, skipped + n)]

PairsAt(xsm, keys) == [n \in 1..Len(keys) |-> PairAt(xsm, keys[n])]

\* The changes of a range in the revisions from `first` to `last`, in order.
ChangesIn(history, range, first, last) ==
  LET skipped == PositionOf(history, first) - 1
      all     == [n \in 1..(PositionOf(history, last + 1) - 1 - skipped) |-> history.changes[skipped + n]]
      rows    == SelectSeq(all, LAMBDA row : IsInRange(row.key, range))
  IN [n \in 1..Len(rows) |-> ChangeOf(rows[n])]

(* Tests compare a field of a pair with an operand. *)

\* The digits of a lease's id stand for a number with a sign. NoLease is 0.
IsNegative(id) == ~Precedes(id, "8")

IsLess(field, a, b) ==
  IF field = "lease" /\ IsNegative(a) # IsNegative(b) THEN IsNegative(a)
  ELSE IF field = "key" \/ field = "value" \/ field = "lease" THEN Precedes(a, b) ELSE a < b

Passes(pair, test) ==
  CASE test.relation = "="  -> pair[test.field] = test.operand
    [] test.relation = "!=" -> pair[test.field] # test.operand
    [] test.relation = "<"  -> IsLess(test.field, pair[test.field], test.operand)
    [] test.relation = ">"  -> IsLess(test.field, test.operand, pair[test.field])

(* A view has the keys of some revision, and the pairs that have changed since. *)

\* Undoes the first n changes, from the last to the first.
RECURSIVE Undone(_, _, _)
Undone(view, changes, n) ==
  IF n = 0 THEN view
  ELSE LET key    == changes[n].pair.key
           before == changes[n].before
       IN Undone([keys |-> IF before.version = 0 THEN view.keys \ {key} ELSE view.keys \cup {key},
                  pairs |-> (key :> before) @@ view.pairs], changes, n - 1)

\* The view is right only within the range. Revision 0 means the present.
ViewAt(xsm, range, revision) ==
  LET present == [keys |-> DOMAIN xsm.data, pairs |-> <<>>]
      changes == ChangesIn(xsm.history, range, revision + 1, xsm.revision)
  IN IF revision = 0 THEN present ELSE Undone(present, changes, Len(changes))

IsInKeyOrder(op) == op.order = "key" /\ op.filters = <<>>

(* The [count, pairs, more] of a "range" operation. The count ignores filters and the limit, of which 0 means none.
   Pairs that tie stay in the order of their keys. *)
Selection(xsm, op) ==
  LET view      == ViewAt(xsm, op, op.revision)
      count     == CountIn(view.keys, op)
      skipped   == Rank(view.keys, op.key)
      Nth(n)    == LET key == KeyAt(view.keys, skipped + n)
                   IN IF key \in DOMAIN view.pairs THEN view.pairs[key] ELSE PairAt(xsm, key)
      Ahead(p, q) == IF op.isDescending THEN IsLess(op.order, q[op.order], p[op.order])
                     ELSE IsLess(op.order, p[op.order], q[op.order])
      sorted    == SortSeq(SelectSeq([n \in 1..count |-> Nth(n)],
                                     LAMBDA p : \A k \in 1..Len(op.filters) : Passes(p, op.filters[k])), Ahead)
      available == IF op.shows = "count" THEN 0 ELSE IF IsInKeyOrder(op) THEN count ELSE Len(sorted)
      taken     == IF op.limit = 0 THEN available ELSE Lesser(op.limit, available)
      Shown(n)  == LET pair == IF IsInKeyOrder(op) THEN Nth(IF op.isDescending THEN count + 1 - n ELSE n) ELSE sorted[n]
                   IN IF op.shows = "keys" THEN [pair EXCEPT !.value = NoValue] ELSE pair
  IN [count |-> count, pairs |-> [n \in 1..taken |-> Shown(n)], more |-> taken < available]

\* A selection that shows a "page" ends with the pair at which its keys and values reach this length.
MaxPage == 1048576

RECURSIVE PageEnd(_, _, _)
PageEnd(pairs, n, length) ==
  IF n = Len(pairs) \/ length >= MaxPage THEN n
  ELSE PageEnd(pairs, n + 1, length + Len(pairs[n + 1].key) + Len(pairs[n + 1].value))

Paged(selection, op) ==
  LET last == PageEnd(selection.pairs, 0, 0)
  IN IF op.shows # "page" THEN selection
     ELSE [selection EXCEPT !.pairs = SubSeq(@, 1, last), !.more = @ \/ last < Len(selection.pairs)]

\* About the number of pairs and changes that Selection visits.
SelectionCost(xsm, op) ==
  LET count   == CountIn(DOMAIN xsm.data, op)
      changes == IF op.revision = 0 \/ op.revision > xsm.revision THEN 0
                 ELSE xsm.history.next - PositionOf(xsm.history, op.revision + 1)
  IN changes + IF op.shows = "count" THEN 0
               ELSE IF IsInKeyOrder(op) /\ op.limit > 0 THEN Lesser(op.limit, count) ELSE count
==================================================================================================================
