------------------------------------------------ MODULE RaftPast -------------------------------------------------
(* The views of earlier revisions that a leader keeps for queries (see RaftRanges). They are no part of the state
   machine, so writes do not pay for them, and the next leader starts without any. Values are immutable, so a view
   takes memory only for what has changed since.

   views   index the history by key. They are at positions that are multiples of Stride. The leader adds one in each
           step, backwards, until a query's revision is near one. They go when the history trims their position.
   pins    map the revisions that somebody reads in pages to views, which outlast the history. *)
EXTENDS RaftBatches

\* About the number of rows or pairs that a short step visits.
Stride == 512

\* The pins are charged for the changes up to `revision`, at which the history had `size`.
NoPast == [views |-> <<>>, pins |-> <<>>, revision |-> 0, size |-> 0]

WithPast(xsm, past) == xsm @@ [past |-> past]

\* The revisions that some operations name.
RECURSIVE RevisionsIn(_)
RevisionsIn(ops) ==
  UNION {CASE ops[n].op = "range" -> {ops[n].revision} \ {0}
           [] ops[n].op = "txn" -> RevisionsIn(ops[n].success \o ops[n].failure)
           [] OTHER -> {} : n \in 1..Len(ops)}

(* In the next operators, xsm has the field `past`. *)

Unindexed(ops, xsm) == {r \in RevisionsIn(ops) : LET route == Route(xsm, r) IN route.to - route.from > Stride}

\* The past with one more view on the way to such a revision.
Indexed(xsm, revision) ==
  LET route    == Route(xsm, revision)
      position == ((route.to - 1) \div Stride) * Stride
  IN [xsm.past EXCEPT !.views = (position :> Undone(route.view, Rows(xsm.history, position, route.to))) @@ @]

(* A pin has a `view`. It keeps alive the values that existed at revision `since` and were replaced later, which have
   this `weight`. It may also outlast one delete that is too large to weigh; `unweighed` counts those. `used` is the
   history's size at its last page. `isPaging` holds from a reader's second page until its last. *)

MaxPins == 16

\* The most weight of all pins together.
MaxPinned(history) == 4 * Lesser(history.room, MaxHistory)

\* A pin ends after changes of this weight without a page.
MaxUnused == 16 * MaxHistory

RECURSIVE WithinLimits(_, _)
WithinLimits(pins, history) ==
  IF /\ Cardinality(DOMAIN pins) <= MaxPins
     /\ SumOver(InOrder(DOMAIN pins), LAMBDA r : pins[r].weight) <= MaxPinned(history)
  THEN pins
  ELSE LET idlest == KeyAt({<<IF pins[r].isPaging THEN 1 ELSE 0, pins[r].used, r>> : r \in DOMAIN pins}, 1)[3]
       IN WithinLimits(WithoutKey(pins, idlest), history)

NewPin(xsm, revision) ==
  LET route   == Route(xsm, revision)
      history == xsm.history
  IN [view |-> Undone(route.view, Rows(history, route.from, route.to)), since |-> xsm.revision, unweighed |-> 0,
      weight |-> history.size - OffsetAt(history, PositionOf(history, revision + 1))]

IsPage(op, result) == op.op = "range" /\ result.kind = "pairs" /\ IsInKeyOrder(op)

\* The past after the first n operations of a query. A page that is not the last pins its revision.
RECURSIVE AfterPages(_, _, _, _)
AfterPages(xsm, ops, results, n) ==
  LET revision == IF ops[n].revision = 0 THEN xsm.revision ELSE ops[n].revision
      pin      == [used |-> xsm.history.size, isPaging |-> results[n].more /\ ops[n].revision # 0]
                  @@ IF IsPinned(xsm, revision) THEN xsm.past.pins[revision] ELSE NewPin(xsm, revision)
  IN IF n = 0 THEN [xsm.past EXCEPT !.pins = WithinLimits(@, xsm.history)]
     ELSE AfterPages(IF IsPage(ops[n], results[n]) /\ (results[n].more \/ IsPinned(xsm, revision))
                     THEN [xsm EXCEPT !.past.pins = (revision :> pin) @@ @] ELSE xsm, ops, results, n - 1)

(* The past once the state machine is xsm. It is revised after each MaxAnswer of changes. *)
Aged(past, xsm) ==
  LET history == xsm.history
      from    == PositionOf(history, past.revision + 1)
      isGone  == past.revision + 1 < history.oldest
      rows    == SelectSeq(Rows(history, from, history.next), LAMBDA row : row.oldVersion > 0)
      Charged(pin) ==
        IF isGone \/ history.next - from > MaxCost THEN [pin EXCEPT !.unweighed = @ + 1]
        ELSE [pin EXCEPT !.weight = @ + SumOver(SelectSeq(rows, LAMBDA row : row.oldRevision <= pin.since),
                                                LAMBDA row : RowWeight(row) - Len(row.value))]
      pins    == [r \in DOMAIN past.pins |-> Charged(past.pins[r])]
      ended   == {r \in DOMAIN pins : pins[r].unweighed > 1 \/ history.size - pins[r].used > MaxUnused}
  IN IF ~isGone /\ history.size - past.size < MaxAnswer THEN past
     ELSE [views |-> WithoutKeys(past.views, {position \in DOMAIN past.views : position < history.first}),
           pins |-> WithinLimits(WithoutKeys(pins, ended), history), revision |-> xsm.revision, size |-> history.size]
==================================================================================================================
