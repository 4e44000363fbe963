------------------------------------------------ MODULE RaftRanges -----------------------------------------------
(* Reads of ranges, now or at an earlier revision.

   A range is any record with the fields `key` and `end`. If `end` is <<>>, it has only that key. If it is <<e>>, it has
   the keys from `key` on that precede e, or all of them if e is NoValue. *)
EXTENDS RaftRecovery

Precedes(a, b) == Rank({a}, b) = 1

IsInRange(key, range) ==
  IF range.end = <<>> THEN key = range.key
  ELSE ~Precedes(key, range.key) /\ (range.end[1] = NoValue \/ Precedes(key, range.end[1]))

\* The number of elements of the set `keys` that are in the range.
CountIn(keys, range) ==
  IF range.end = <<>> THEN (IF range.key \in keys THEN 1 ELSE 0)
  ELSE Greater(0, (IF range.end[1] = NoValue THEN Cardinality(keys) ELSE Rank(keys, range.end[1]))
                  - Rank(keys, range.key))

\* Those elements.
KeysIn(keys, range) ==
  IF range.end = <<>> THEN (IF range.key \in keys THEN {range.key} ELSE {})
  ELSE LET skipped == Rank(keys, range.key) IN {KeyAt(keys, skipped + n) : n \in 1..CountIn(keys, range)}

PairsAt(xsm, keys) == [n \in 1..Cardinality(keys) |-> PairAt(xsm, KeyAt(keys, n))]

\* The rows of a range, from one position of the history to before another.
RowsIn(history, range, from, to) == SelectSeq(Rows(history, from, to), LAMBDA row : IsInRange(row.key, range))

(* Tests compare a field of a pair with an operand. *)

\* The digits of a lease's id stand for a number with a sign. NoLease is 0.
IsNegative(id) == ~Precedes(id, "8")

IsLess(field, a, b) ==
  IF field = "lease" /\ IsNegative(a) # IsNegative(b) THEN IsNegative(a)
  ELSE IF field = "value" \/ field = "lease" THEN Precedes(a, b) ELSE a < b

Passes(pair, test) ==
  CASE test.relation = "="  -> pair[test.field] = test.operand
    [] test.relation = "!=" -> pair[test.field] # test.operand
    [] test.relation = "<"  -> IsLess(test.field, pair[test.field], test.operand)
    [] test.relation = ">"  -> IsLess(test.field, test.operand, pair[test.field])

(* A view shows the store before some position of the history. It has the `keys` of that time, the `tables` of a later
   one, and an index: `rows` maps each key that changed in between to its first change. *)

PresentView(xsm) ==
  [keys |-> DOMAIN xsm.data, rows |-> <<>>,
   tables |-> [data |-> xsm.data, created |-> xsm.created, updated |-> xsm.updated]]

PairIn(view, key) == IF key \in DOMAIN view.rows THEN PairBefore(view.rows[key]) ELSE PairAt(view.tables, key)

RECURSIVE UndoneFrom(_, _, _)
UndoneFrom(view, rows, n) ==
  IF n = 0 THEN view
  ELSE LET row  == rows[n]
           keys == IF row.oldVersion = 0 THEN view.keys \ {row.key}
                   ELSE IF row.version = 0 THEN view.keys \cup {row.key} ELSE view.keys
       IN UndoneFrom([keys |-> keys, rows |-> (row.key :> row) @@ view.rows, tables |-> view.tables], rows, n - 1)

\* Undoes a sequence of rows, from the last to the first.
Undone(view, rows) == UndoneFrom(view, rows, Len(rows))

\* For a query, a leader adds the views that it keeps to the state machine, as the field `past`. See RaftPast.
HasPast(xsm) == "past" \in DOMAIN xsm

IsPinned(xsm, revision) == HasPast(xsm) /\ revision \in DOMAIN xsm.past.pins

IsLost(xsm, revision) ==
  \/ revision < xsm.history.compacted \/ IsSkipped(xsm, revision)
  \/ (revision < xsm.history.oldest - 1 /\ ~IsPinned(xsm, revision))

\* The nearest view of a revision or a later one, and the positions of the rows in between. Revision 0 is the present.
Route(xsm, revision) ==
  LET from    == PositionOf(xsm.history, revision + 1)
      kept    == IF HasPast(xsm) THEN DOMAIN xsm.past.views ELSE {}
      skipped == Rank(kept, from)
      At(view) == [view |-> view, from |-> 0, to |-> 0]
  IN IF revision = 0 \/ revision >= xsm.revision \/ (HasPast(xsm) /\ IsLost(xsm, revision)) THEN At(PresentView(xsm))
     ELSE IF IsPinned(xsm, revision) THEN At(xsm.past.pins[revision].view)
     ELSE IF skipped = Cardinality(kept) THEN [view |-> PresentView(xsm), from |-> from, to |-> xsm.history.next]
     ELSE LET to == KeyAt(kept, skipped + 1) IN [view |-> xsm.past.views[to], from |-> from, to |-> to]

\* The view is right only within the range.
ViewAt(xsm, range, revision) ==
  LET route == Route(xsm, revision) IN Undone(route.view, RowsIn(xsm.history, range, route.from, route.to))

IsInKeyOrder(op) == op.order = "key" /\ op.filters = <<>>

(* The [count, pairs, more] of a "range" operation. The count ignores filters and the limit, of which 0 means none.
   Pairs that tie stay in the order of their keys. *)
Selection(xsm, op) ==
  LET view      == ViewAt(xsm, op, op.revision)
      count     == CountIn(view.keys, op)
      skipped   == Rank(view.keys, op.key)
      Nth(n)    == PairIn(view, KeyAt(view.keys, skipped + n))
      passed    == SelectSeq([n \in 1..count |-> Nth(n)],
                             LAMBDA p : \A k \in 1..Len(op.filters) : Passes(p, op.filters[k]))
      sign      == IF op.isDescending THEN -1 ELSE 1
      ranked    == {<<passed[n][op.order], sign * n>> : n \in 1..Len(passed)}
      available == IF op.shows = "count" THEN 0 ELSE IF IsInKeyOrder(op) THEN count ELSE Len(passed)
      taken     == IF op.limit = 0 THEN available ELSE Lesser(op.limit, available)
      Shown(n)  == LET place == IF op.isDescending THEN available + 1 - n ELSE n
                       pair  == IF IsInKeyOrder(op) THEN Nth(place) ELSE passed[sign * KeyAt(ranked, place)[2]]
                   IN IF op.shows = "keys" THEN [pair EXCEPT !.value = NoValue] ELSE pair
  IN [count |-> count, pairs |-> [n \in 1..taken |-> Shown(n)], more |-> taken < available]

\* A selection that shows a "page" ends with the pair at which its keys and values reach this length.
MaxPage == 1048576

\* Each call first needs `length`, so this compiles to a loop. A recursion would overflow the stack.
RECURSIVE PageEnd(_, _, _)
PageEnd(pairs, n, length) ==
  IF length >= MaxPage \/ n = Len(pairs) THEN n
  ELSE PageEnd(pairs, n + 1, length + Len(pairs[n + 1].key) + Len(pairs[n + 1].value))

Paged(selection, op) ==
  LET last == PageEnd(selection.pairs, 0, 0)
  IN IF op.shows # "page" THEN selection
     ELSE [selection EXCEPT !.pairs = SubSeq(@, 1, last), !.more = @ \/ last < Len(selection.pairs)]

\* About the number of pairs and changes that Selection visits.
SelectionCost(xsm, op) ==
  LET route   == Route(xsm, op.revision)
      count   == CountIn(route.view.keys, op)
      changes == route.to - route.from
  IN changes + IF op.shows = "count" THEN 0
               ELSE IF IsInKeyOrder(op) /\ op.limit > 0 THEN Lesser(op.limit, count) ELSE count
==================================================================================================================
