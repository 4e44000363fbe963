---------------------------------------------- MODULE RaftRevisions ----------------------------------------------
(* Revisions, and the history of changes. Each write that changes something gets the next revision.

   A state machine has these fields only once all members know them:

   revision   that of the last change, or 1
   created    the revision of each key's creation. A key from the time before revisions has none, and counts as 1.
   updated    [created, modified, version, lease] of the keys that were written again, or have a lease
   history    the latest changes, as a function on first..next-1. It has all changes from revision `oldest` on. `size`
              is the weight of all changes that it has ever had, and `room` the most that it keeps. Users have given
              up the revisions below `compacted`.
   leases     see RaftLeases
   results    see RaftBatches *)
EXTENDS RaftConstants

NoLease == NoValue

InOrder(set) == [n \in 1..Cardinality(set) |-> KeyAt(set, n)]

\* Weights estimate memory in bytes. Every server must trim its history alike, so they do not depend on the host.
MaxHistory   == 33554432
MinHistory   == 8388608
ChangeWeight == 500

\* The room that a leader with this quota logs. A small quota stands for a small heap. A host whose operator has chosen
\* the room gives that instead, as a negative number.
RoomFor(quota) == IF quota < 0 THEN -quota ELSE Lesser(MaxHistory, Greater(MinHistory, quota \div 3))

HasRevisions(xsm) == "revision" \in DOMAIN xsm

NoLeases == [stamp |-> 0, granted |-> <<>>, renewals |-> <<>>, attached |-> <<>>]

\* The pairs that exist already belong to revision 1. The history lacks their creation.
WithRevisions(xsm) ==
  IF HasRevisions(xsm) THEN xsm
  ELSE [revision |-> 1, created |-> <<>>, updated |-> <<>>, leases |-> NoLeases,
        history |-> [changes |-> <<>>, first |-> 0, next |-> 0, size |-> 0, room |-> MaxHistory,
                     compacted |-> -1, oldest |-> IF DOMAIN xsm.data = {} THEN 1 ELSE 2],
        results |-> [size |-> 0, recent |-> <<>>, earlier |-> <<>>]] @@ xsm

(* Pairs. The version counts the writes since the key's creation, so it is 0 if the key has no value. *)

Pair(key, value, created, modified, version, lease) ==
  [key |-> key, value |-> value, created |-> created, modified |-> modified, version |-> version, lease |-> lease]

NoPair == Pair(NoValue, NoValue, 0, 0, 0, NoLease)

PairAt(xsm, key) ==
  IF key \notin DOMAIN xsm.data THEN NoPair
  ELSE IF key \in DOMAIN xsm.updated
  THEN LET last == xsm.updated[key] IN Pair(key, xsm.data[key], last.created, last.modified, last.version, last.lease)
  ELSE LET created == IF key \in DOMAIN xsm.created THEN xsm.created[key] ELSE 1
       IN Pair(key, xsm.data[key], created, created, 1, NoLease)

(* The history. A change has the pair before and after it. Its offset is the weight of all earlier changes. The history
   keeps it as one flat row, which takes less than half the memory. *)

RowOf(offset, before, key, value, lease, revision, version) ==
  [offset |-> offset, revision |-> revision, key |-> key, value |-> value, lease |-> lease, version |-> version,
   created |-> IF before.version = 0 THEN revision ELSE before.created,
   oldValue |-> before.value, oldLease |-> before.lease, oldRevision |-> before.modified, oldVersion |-> before.version]

PairBefore(row) ==
  IF row.oldVersion = 0 THEN NoPair
  ELSE Pair(row.key, row.oldValue, row.created, row.oldRevision, row.oldVersion, row.oldLease)

ChangeOf(row, before) ==
  [offset |-> row.offset, revision |-> row.revision, before |-> before,
   pair |-> Pair(row.key, row.value, IF row.version = 0 THEN 0 ELSE row.created, row.revision, row.version, row.lease)]

RowWeight(row)   == ChangeWeight + Len(row.key) + Len(row.value) + Len(row.oldValue)
OffsetAfter(row) == row.offset + RowWeight(row)

OffsetAt(history, position) == IF position = history.next THEN history.size ELSE history.changes[position].offset

\* The rows from one position to before another.
Rows(history, from, to) == [n \in 1..(to - from) |-> history.changes[from + n - 1]]

\* The first position in low..high-1 whose change has at least `bound` in a field that grows, or else `high`.
RECURSIVE Search(_, _, _, _, _)
Search(changes, field, bound, low, high) ==
  IF low = high THEN low
  ELSE LET middle == (low + high) \div 2
       IN IF changes[middle][field] >= bound THEN Search(changes, field, bound, low, middle)
          ELSE Search(changes, field, bound, middle + 1, high)

\* The position of the first change of this revision or a later one.
PositionOf(history, revision) == Search(history.changes, "revision", revision, history.first, history.next)

\* A full history gives up a little more than it must, so that most writes trim nothing.
RoomAfterTrimming(room) == room - room \div 1024

KeptFrom(history, first) ==
  LET rows == history.changes
  IN [history EXCEPT !.changes = [n \in first..(history.next - 1) |-> rows[n]], !.first = first,
                     !.oldest = rows[first - 1].revision + 1]

IsWithinRoom(history, first) == history.size - OffsetAt(history, first) <= history.room

\* The first position that stays, if the rows from `first` to before `next` exceed the room.
FirstKept(history, first, next) ==
  Search(history.changes, "offset", OffsetAt(history, next) - RoomAfterTrimming(history.room), first + 1, next)

Trimmed(history) ==
  IF IsWithinRoom(history, history.first) THEN history
  ELSE KeptFrom(history, FirstKept(history, history.first, history.next))

\* The history as if it had been trimmed after each row. Servers of earlier versions do that when they delete.
RECURSIVE TrimmedByRow(_, _)
TrimmedByRow(history, first) ==
  IF IsWithinRoom(history, first) THEN (IF first = history.first THEN history ELSE KeptFrom(history, first))
  ELSE LET full == Search(history.changes, "offset", OffsetAt(history, first) + history.room + 1, first, history.next)
       IN TrimmedByRow(history, FirstKept(history, first, full))

WithRoom(xsm, room) == [xsm EXCEPT !.history = Trimmed([@ EXCEPT !.room = room])]

\* Appends a sequence of rows that is not empty.
WithRows(history, rows) ==
  LET last == history.next - 1
  IN [history EXCEPT !.changes = @ @@ [n \in (last + 1)..(last + Len(rows)) |-> rows[n - last]],
                     !.next = @ + Len(rows), !.size = OffsetAfter(rows[Len(rows)])]

(* Writes. All changes of a transaction get the same `revision`. *)

\* Moves a key from one lease to another.
Reattached(leases, key, from, to) ==
  LET detached == IF from = NoLease THEN leases ELSE [leases EXCEPT !.attached = WithoutKey(@, <<from, key>>)]
  IN IF to = NoLease THEN detached ELSE [detached EXCEPT !.attached = (<<to, key>> :> TRUE) @@ @]

\* The four tables of a state machine, after the put that a row describes.
TablesAfter(tables, row) ==
  LET isNew == row.version = 1 /\ row.lease = NoLease
  IN [data    |-> (row.key :> row.value) @@ tables.data,
      created |-> IF isNew THEN (row.key :> row.revision) @@ tables.created ELSE tables.created,
      updated |-> IF isNew THEN tables.updated
                  ELSE (row.key :> [created |-> row.created, modified |-> row.revision, version |-> row.version,
                                    lease |-> row.lease]) @@ tables.updated,
      leases  |-> IF row.oldLease = row.lease THEN tables.leases
                  ELSE Reattached(tables.leases, row.key, row.oldLease, row.lease)]

\* Returns <<the tables, the rows>>.
RECURSIVE StoredFrom(_, _, _, _, _, _)
StoredFrom(tables, puts, rows, revision, offset, lastSize) ==
  LET put    == puts[Len(rows) + 1]
      before == PairAt(tables, put.key)
      row    == RowOf(offset, before, put.key, put.value, put.lease, revision, before.version + 1)
      after  == TablesAfter(tables, row)
      size   == OffsetAfter(row)
  IN IF size >= lastSize \/ Len(rows) + 1 = Len(puts) THEN <<after, Append(rows, row)>>
     ELSE StoredFrom(after, puts, Append(rows, row), revision + 1, size, lastSize)

\* Stores a sequence of [key, value, lease]. The first gets `revision`, and each further one the next. It ends with the
\* one at which the history's size reaches `lastSize`.
StoredAll(xsm, puts, revision, lastSize) ==
  LET stored == StoredFrom(xsm, puts, <<>>, revision, xsm.history.size, lastSize)
  IN [revision |-> revision + Len(stored[2]) - 1, history |-> Trimmed(WithRows(xsm.history, stored[2]))]
     @@ stored[1] @@ xsm

Stored(xsm, key, value, lease, revision) ==
  StoredAll(xsm, <<[key |-> key, value |-> value, lease |-> lease]>>, revision, 0)

\* The rows for the deletion of the keys from number n to number `last` of a set.
RECURSIVE DeletionRows(_, _, _, _, _, _, _)
DeletionRows(xsm, gone, n, last, revision, offset, rows) ==
  LET key == KeyAt(gone, n)
      row == RowOf(offset, PairAt(xsm, key), key, NoValue, NoLease, revision, 0)
      all == Append(rows, row)
  IN IF n = last THEN all ELSE DeletionRows(xsm, gone, n + 1, last, revision, OffsetAfter(row), all)

\* Appends those rows after the first `done`, in pieces, because short sequences are faster.
RECURSIVE WithDeletions(_, _, _, _, _)
WithDeletions(history, xsm, gone, done, revision) ==
  IF done = Cardinality(gone) THEN TrimmedByRow(history, history.first)
  ELSE LET last == Lesser(Cardinality(gone), done + 64)
       IN WithDeletions(WithRows(history, DeletionRows(xsm, gone, done + 1, last, revision, history.size, <<>>)),
                        xsm, gone, last, revision)

\* The rows of leases.attached for a set of keys, from whichever side is shorter.
AttachmentsOf(xsm, keys) ==
  LET all == DOMAIN xsm.leases.attached
  IN IF Cardinality(all) <= 2 * Cardinality(keys) THEN {row \in all : row[2] \in keys}
     ELSE {<<xsm.updated[key].lease, key>> :
             key \in {k \in keys \cap DOMAIN xsm.updated : xsm.updated[k].lease # NoLease}}

\* The runtime cuts a set out of a table in one operation.
WithoutKeys(f, gone) ==
  CASE gone = {} -> f
    [] Cardinality(gone) = 1 -> WithoutKey(f, KeyAt(gone, 1))
    [] OTHER -> [k \in DOMAIN f \ gone |-> f[k]]

\* Deletes a set of existing keys. If the history cannot hold that many changes, it starts again after them.
Deleted(xsm, gone, revision) ==
  IF gone = {} THEN xsm
  ELSE [xsm EXCEPT !.revision = revision, !.data = WithoutKeys(@, gone), !.created = WithoutKeys(@, gone),
                   !.updated = WithoutKeys(@, gone), !.leases.attached = WithoutKeys(@, AttachmentsOf(xsm, gone)),
                   !.history = IF Cardinality(gone) * ChangeWeight <= @.room
                               THEN WithDeletions(@, xsm, gone, 0, revision)
                               ELSE [@ EXCEPT !.changes = <<>>, !.first = xsm.history.next, !.oldest = revision + 1]]
==================================================================================================================
