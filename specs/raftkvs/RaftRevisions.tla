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

\* Weights estimate memory in bytes. Every server must trim its history alike, so they do not depend on the host.
MaxHistory   == 33554432
MinHistory   == 8388608
ChangeWeight == 500

\* The room that a leader with this quota logs. A small quota stands for a small heap.
RoomFor(quota) == Lesser(MaxHistory, Greater(MinHistory, quota \div 3))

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

ChangeOf(row) ==
  [offset |-> row.offset, revision |-> row.revision,
   before |-> IF row.oldVersion = 0 THEN NoPair
              ELSE Pair(row.key, row.oldValue, row.created, row.oldRevision, row.oldVersion, row.oldLease),
   pair |-> Pair(row.key, row.value, IF row.version = 0 THEN 0 ELSE row.created, row.revision, row.version, row.lease)]

OffsetAfter(row) == row.offset + ChangeWeight + Len(row.key) + Len(row.value) + Len(row.oldValue)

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

Trimmed(history) ==
  LET rows == history.changes
  IN IF history.first = history.next \/ history.size - rows[history.first].offset <= history.room THEN history
     ELSE LET least == history.size - RoomAfterTrimming(history.room)
              first == Search(rows, "offset", least, history.first + 1, history.next)
          IN [history EXCEPT !.changes = [n \in first..(history.next - 1) |-> rows[n]], !.first = first,
                             !.oldest = rows[first - 1].revision + 1]

WithRoom(xsm, room) == [xsm EXCEPT !.history = Trimmed([@ EXCEPT !.room = room])]

\* Appends a sequence of rows that is not empty.
WithRows(history, rows) ==
  LET last == history.next - 1
  IN Trimmed([history EXCEPT !.changes = @ @@ [n \in (last + 1)..(last + Len(rows)) |-> rows[n - last]],
                             !.next = @ + Len(rows), !.size = OffsetAfter(rows[Len(rows)])])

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
  IN [revision |-> revision + Len(stored[2]) - 1, history |-> WithRows(xsm.history, stored[2])] @@ stored[1] @@ xsm

Stored(xsm, key, value, lease, revision) ==
  StoredAll(xsm, <<[key |-> key, value |-> value, lease |-> lease]>>, revision, 0)

\* Deletes a sequence of existing keys, from position n on.
RECURSIVE DeletedFrom(_, _, _, _)
DeletedFrom(xsm, keys, n, revision) ==
  IF n > Len(keys) THEN xsm
  ELSE LET key    == keys[n]
           before == PairAt(xsm, key)
           row    == RowOf(xsm.history.size, before, key, NoValue, NoLease, revision, 0)
           after  == [xsm EXCEPT !.revision = revision, !.data = WithoutKey(@, key), !.created = WithoutKey(@, key),
                                 !.updated = WithoutKey(@, key), !.leases = Reattached(@, key, before.lease, NoLease),
                                 !.history = WithRows(@, <<row>>)]
       IN DeletedFrom(after, keys, n + 1, revision)

\* If the history cannot hold that many changes, the keys go all at once.
Deleted(xsm, keys, revision) ==
  LET gone    == {keys[n] : n \in 1..Len(keys)}
      Rest(f) == [key \in DOMAIN f \ gone |-> f[key]]
  IN IF Len(keys) * ChangeWeight <= xsm.history.room THEN DeletedFrom(xsm, keys, 1, revision)
     ELSE [xsm EXCEPT !.revision = revision, !.data = Rest(@), !.created = Rest(@), !.updated = Rest(@),
                      !.leases.attached = [row \in {r \in DOMAIN @ : r[2] \notin gone} |-> TRUE],
                      !.history = [@ EXCEPT !.changes = <<>>, !.first = xsm.history.next, !.oldest = revision + 1]]
==================================================================================================================
