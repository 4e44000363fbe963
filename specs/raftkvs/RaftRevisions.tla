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

(* The history. A change has the pair before and after it. Its offset is the weight of all earlier changes. *)

\* Drops the first changes until the others fit.
RECURSIVE Trimmed(_)
Trimmed(history) ==
  IF history.first = history.next THEN history
  ELSE LET change == history.changes[history.first]
       IN IF history.size - change.offset <= history.room THEN history
          ELSE Trimmed([history EXCEPT !.changes = WithoutKey(@, history.first), !.first = @ + 1,
                                       !.oldest = change.revision + 1])

WithRoom(xsm, room) == [xsm EXCEPT !.history = Trimmed([@ EXCEPT !.room = room])]

WithChange(history, before, pair) ==
  LET change == [offset |-> history.size, revision |-> pair.modified, before |-> before, pair |-> pair]
      weight == ChangeWeight + Len(pair.key) + Len(pair.value) + Len(before.value)
  IN Trimmed([history EXCEPT !.changes = (history.next :> change) @@ @, !.next = @ + 1, !.size = @ + weight])

\* The first position in low..high-1 whose change has at least `bound` in a field that grows, or else `high`.
RECURSIVE Search(_, _, _, _, _)
Search(changes, field, bound, low, high) ==
  IF low = high THEN low
  ELSE LET middle == (low + high) \div 2
       IN IF changes[middle][field] >= bound THEN Search(changes, field, bound, low, middle)
          ELSE Search(changes, field, bound, middle + 1, high)

\* The position of the first change of this revision or a later one.
PositionOf(history, revision) == Search(history.changes, "revision", revision, history.first, history.next)

(* Writes. All changes of a transaction get the same `revision`. *)

\* Moves a key from one lease to another.
Reattached(leases, key, from, to) ==
  LET detached == IF from = NoLease THEN leases ELSE [leases EXCEPT !.attached = WithoutKey(@, <<from, key>>)]
  IN IF from = to THEN leases
     ELSE IF to = NoLease THEN detached ELSE [detached EXCEPT !.attached = (<<to, key>> :> TRUE) @@ @]

\* Stores a value under a key whose pair is `before`.
Stored(xsm, before, key, value, lease, revision) ==
  LET created == IF before.version = 0 THEN revision ELSE before.created
      pair    == Pair(key, value, created, revision, before.version + 1, lease)
      after   == [xsm EXCEPT !.revision = revision, !.data = (key :> value) @@ @,
                             !.history = WithChange(@, before, pair)]
      last    == [created |-> created, modified |-> revision, version |-> pair.version, lease |-> lease]
  IN IF before.version = 0 /\ lease = NoLease THEN [after EXCEPT !.created = (key :> revision) @@ @]
     ELSE [after EXCEPT !.updated = (key :> last) @@ @, !.leases = Reattached(@, key, before.lease, lease)]

\* Deletes a sequence of existing keys, from position n on.
RECURSIVE DeletedFrom(_, _, _, _)
DeletedFrom(xsm, keys, n, revision) ==
  IF n > Len(keys) THEN xsm
  ELSE LET key    == keys[n]
           before == PairAt(xsm, key)
           after  == [xsm EXCEPT !.revision = revision, !.data = WithoutKey(@, key), !.created = WithoutKey(@, key),
                                 !.updated = WithoutKey(@, key), !.leases = Reattached(@, key, before.lease, NoLease),
                                 !.history = WithChange(@, before, Pair(key, NoValue, 0, revision, 0, NoLease))]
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
