/**
 * The part of the module Resources that models CRDTs. See library-resources.ts.
 *
 * The model keeps no replicas. It keeps the history of writes, and computes a replica's value from the part that it has
 * seen:
 *
 *     changes               every write so far; a change's number is its position here
 *     seen[id]              the numbers of the changes that a process has merged
 *     changes[i].after      the numbers that its writer had seen by the end of its step
 *
 * A replica merges a change only together with those in its `after`.
 */

const tla = String.raw;

/** The changes that the process `id` has seen. */
const seenBy = (crdt: string, id: string): string =>
  tla`(IF ${id} \in DOMAIN ${crdt}.seen THEN ${crdt}.seen[${id}] ELSE {})`;

/** The result of a read, after the changes with the numbers in `seen`. */
const valueOf = (crdt: string, seen: string): string => tla`
  LET changes == ${crdt}.changes
      numbers == ${seen}
      adds == {i \in numbers : changes[i].value.cmd = 1}
      stamps == {<<changes[i].value.elem, changes[i].stamp>> : i \in numbers}
      RECURSIVE Sum(_, _)
      Sum(first, last) ==
        IF first < last THEN Sum(first, (first + last) \div 2) + Sum((first + last) \div 2 + 1, last)
        ELSE IF first \in numbers THEN changes[first].value ELSE 0
  IN  CASE ${crdt}.type = "counter" -> Sum(1, Len(changes))
        [] ${crdt}.type = "add wins" ->
             {changes[i].value.elem : i \in adds \ UNION {changes[j].cancels : j \in numbers}}
        [] ${crdt}.type = "last writer wins" ->
             {changes[i].value.elem :
                i \in {j \in adds : <<changes[j].value.elem, changes[j].stamp + 1>> \notin stamps}}`;

/** The sets that a replica with the changes `own` has after it merges any of those in `offered`. */
const mergesOf = (crdt: string, own: string, offered: string): string => tla`
  LET RECURSIVE Merges(_)
      Merges(rest) ==
        IF rest = {} THEN {${own}}
        ELSE LET next == CHOOSE i \in rest : TRUE
                 others == Merges(rest \ {next})
             IN  others \cup {merged \cup ${crdt}.changes[next].after : merged \in others}
  IN  Merges(${offered} \ ${own})`;

/** Only the first access of a step merges. Validation sets `logged` to the changes that the real replica had. */
const merges = tla`IF "held" \in DOMAIN $variable THEN {own}
  ELSE IF "logged" \in DOMAIN $variable THEN {own \cup $variable.logged.seen}
  ELSE ${mergesOf('$variable', 'own', tla`(DOMAIN $variable.changes \ $variable.lost)`)}`;

const initial = (type: string): string =>
  `[type |-> "${type}", durable |-> FALSE, changes |-> <<>>, seen |-> <<>>, lost |-> {}]`;

export const crdtModel = {
  definitions: tla`NewGrowOnlyCounter == ${initial('counter')}
NewAddWinsSet == ${initial('add wins')}
NewLastWriterWinsSet == ${initial('last writer wins')}
DurableCrdt(crdt) == [crdt EXCEPT !.durable = TRUE]
AddElement(element) == [cmd |-> 1, elem |-> element]
RemoveElement(element) == [cmd |-> 2, elem |-> element]
SetCommands(elements) == [cmd : {1, 2}, elem : elements]
CrdtValue(crdt) ==${valueOf('crdt', tla`DOMAIN crdt.changes \ crdt.lost`)}
CrdtValueAt(crdt, id) ==${valueOf('crdt', seenBy('crdt', 'id'))}`,

  operators: tla`LOCAL Crdt_Commit(crdt) ==
  IF "held" \notin DOMAIN crdt THEN crdt
  ELSE [type |-> crdt.type, durable |-> crdt.durable, seen |-> crdt.seen, lost |-> crdt.lost,
        changes |-> [i \in DOMAIN crdt.changes |->
                       IF crdt.changes[i].after = {} THEN [crdt.changes[i] EXCEPT !.after = crdt.seen[crdt.held]]
                       ELSE crdt.changes[i]]]
\* A replica in memory forgets everything, and a restored one all that its backup lacks. Of the changes that no survivor
\* has read, any may have reached one.
\* In validation, the next access of the log says what the replica has.
LOCAL Crdt_Restart(crdt, crash) ==
  LET survivors == {id \in DOMAIN crdt.seen : \A crashed \in crash.ids : ~Same(id, crashed)}
      isRestored == crdt.durable /\ "backup" \in DOMAIN crash
      restored == IF isRestored THEN [id \in DOMAIN crash.backup.seen \cap crash.ids |-> crash.backup.seen[id]] ELSE <<>>
      after == [crdt EXCEPT !.seen = [id \in survivors |-> crdt.seen[id]] @@ restored]
      safe == UNION {after.seen[id] : id \in DOMAIN after.seen}
      kept == ${mergesOf('crdt', 'safe', tla`(DOMAIN crdt.changes \ crdt.lost)`).replaceAll('\n', '\n          ')}
  IN  IF "needed" \in DOMAIN crash THEN {after}
      ELSE IF crdt.durable /\ ~isRestored THEN {crdt}
      ELSE {[after EXCEPT !.lost = DOMAIN crdt.changes \ numbers] : numbers \in kept}
LOCAL Crdt_Validate(crdt, access) ==
  LET seen == UNION {crdt.changes[i].after :
                       i \in {j \in DOMAIN crdt.changes : crdt.changes[j].event \in access.seen}}
  IN  IF "seen" \in DOMAIN access THEN {[logged |-> [event |-> access.event, seen |-> seen]] @@ crdt} ELSE {crdt}
\* A replica that lacks some changes gets them by itself.
LOCAL Crdt_Refused(crdt, accesses) ==
  LET all == DOMAIN crdt.changes \ crdt.lost
      id == Last(accesses).self
      seen == Last(accesses).after.seen[id] \cap DOMAIN crdt.changes
  IN  IF all \subseteq seen THEN {[crdt EXCEPT !.seen = (id :> seen) @@ @]} ELSE {}
LOCAL Crdt_Fair(crdt, access) ==
  {"merge change " \o ToString(i) \o " at " \o ToString(access.self) :
     i \in (${seenBy('access.after', 'access.self')} \cap DOMAIN crdt.changes) \ ${seenBy('crdt', 'access.self')}}`,

  macros: tla`mapping macro Crdt {
    read {
      with (own = ${seenBy('$variable', 'self')}, seen \in ${merges}) {
        $variable := [held |-> self, seen |-> (self :> seen) @@ $variable.seen] @@ $variable;
        yield ${valueOf('$variable', 'seen')};
      }
    }
    write {
      await IF $variable.type = "counter" THEN Assert($value >= 0, "A grow-only counter cannot add a negative amount.")
            ELSE Assert($value.cmd \in {1, 2}, "The field cmd must be 1 to add, or 2 to remove.");
      with (own = ${seenBy('$variable', 'self')}, seen \in ${merges},
            same = IF $variable.type = "counter" THEN {}
                   ELSE {i \in seen : $variable.changes[i].value.elem = $value.elem},
            stamps = {$variable.changes[i].stamp : i \in same},
            change = [value |-> $value, after |-> {},
                      cancels |-> IF $variable.type = "add wins" /\ $value.cmd = 2 THEN same ELSE {},
                      stamp |-> CHOOSE next \in {1} \cup {stamp + 1 : stamp \in stamps} : next \notin stamps,
                      event |-> IF "logged" \in DOMAIN $variable THEN $variable.logged.event ELSE <<>>]) {
        yield [held |-> self, changes |-> Append($variable.changes, change),
               seen |-> (self :> (seen \cup {Len($variable.changes) + 1})) @@ $variable.seen] @@ $variable;
      }
    }
  }`,
};
