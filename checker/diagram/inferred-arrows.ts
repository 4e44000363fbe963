import type { TlaFunctionLike, Value } from '../../runtime/tla/index.ts';
import { TlaRecord, TlaTuple, isFunctionLike, sameValue, toTlaString } from '../../runtime/tla/index.ts';
import { isListable, stepName } from '../trace/index.ts';
import type { TraceState } from '../trace/index.ts';
import type { Arrow, Detail } from './diagram.ts';
import { messageName } from './message-name.ts';
import type { SpecIndex } from './spec-index.ts';

/** An element of a collection. */
interface Held {
  readonly element: Value;
  /** Tells apart the queues of one mailbox. Undefined in any other collection. */
  readonly sender?: string;
}

/** The steps that have added an element, oldest first, unless it was removed again. */
interface Pending extends Held {
  readonly variable: string;
  readonly senders: number[];
}

/**
 * Finds the messages of a behaviour: elements that one process adds to a sequence, set or bag, and that another removes.
 * An element that stays is an unread message if it is in a mailbox, or if its variable has carried another message.
 */
export function inferredMessages(
  states: readonly TraceState[],
  spec: SpecIndex,
): { readonly arrows: readonly Arrow[]; readonly unread: ReadonlyMap<number, readonly Detail[]> } {
  const arrows: Arrow[] = [];
  const pending = new Map<string, Pending>();
  const carriers = new Set<string>();
  const processes = states.map(({ step }) => step && stepName(step));
  // A crash neither sends what it restores, nor receives what it loses.
  const isFault = (index: number): boolean => states[index]?.step?.fault !== undefined;
  states.forEach(({ values }, to) => {
    const balance = new Map<string, number>();
    for (const [variable, before] of states[to - 1]?.values ?? [])
      countChanges(variable, before, values.get(variable) as Value, (path, held, change) => {
        const key = `${path} ${held.sender} ${toTlaString(held.element)}`;
        balance.set(key, (balance.get(key) ?? 0) + change);
        if (!pending.has(key)) pending.set(key, { ...held, variable, senders: [] });
      });
    for (const [key, change] of balance) {
      const { senders, variable, element } = pending.get(key) as Pending;
      if (change > 0) senders.push(...new Array<number>(Math.min(change, states.length)).fill(to));
      for (const from of new Set(senders.splice(0, -change))) {
        if (processes[from] === processes[to] || isFault(from) || isFault(to)) continue;
        arrows.push({ from, to, isMessage: true, ...messageName(element, variable, spec) });
        carriers.add(variable);
      }
    }
  });
  const unread = new Map<number, readonly Detail[]>();
  for (const { senders, variable, element, sender } of pending.values())
    for (const from of sender !== undefined || carriers.has(variable) ? new Set(senders) : []) {
      const { name, args } = messageName(element, variable, spec);
      if (!isFault(from)) unread.set(from, [...(unread.get(from) ?? []), [name, args]]);
    }
  return { arrows, unread };
}

function countChanges(
  path: string,
  before: Value,
  after: Value,
  count: (path: string, held: Held, change: number) => void,
): void {
  if (sameValue(before, after)) return;
  if (
    isFiniteFunction(before) &&
    isFunctionLike(after) &&
    before.size === after.size &&
    !isBagOfRecords(before)
  ) {
    const keys = Array.from({ length: before.size }, (_, index) => before.keyAt(index));
    if (keys.every((key, index) => sameValue(key, after.keyAt(index)))) {
      keys.forEach((key, index) =>
        countChanges(`${path}[${toTlaString(key)}]`, before.valueAt(index), after.valueAt(index), count),
      );
      return;
    }
  }
  for (const [held, copies] of contentsOf(before)) count(path, held, -copies);
  for (const [held, copies] of contentsOf(after)) count(path, held, copies);
}

function isFiniteFunction(value: Value): value is TlaFunctionLike {
  return isFunctionLike(value) && Number.isFinite(value.size);
}

/** A function from ids to numbers is more likely a set of counters than a bag. */
function isBagOfRecords(value: Value): boolean {
  return (
    isFunctionLike(value) &&
    value.size > 0 &&
    isFunctionLike(value.keyAt(0)) &&
    typeof value.valueAt(0) === 'number'
  );
}

/** A mailbox of the module Resources is a set of queues, `[from |-> sender, messages |-> sequence]`. */
function heldIn(element: Value): readonly Held[] {
  const [from, messages] = ['from', 'messages'].map((field) =>
    element instanceof TlaRecord ? element.get(field) : undefined,
  );
  if (from === undefined || !(messages instanceof TlaTuple)) return [{ element }];
  return messages.toArray().map((message) => ({ element: message, sender: toTlaString(from) }));
}

function contentsOf(value: Value): readonly (readonly [held: Held, copies: number])[] {
  if (value instanceof TlaTuple) return [...value].map((element) => [{ element }, 1]);
  if (isListable(value)) return [...value].flatMap(heldIn).map((held) => [held, 1]);
  if (!isFiniteFunction(value)) return [];
  return Array.from({ length: value.size }, (_, index) => {
    const copies = value.valueAt(index);
    return [{ element: value.keyAt(index) }, typeof copies === 'number' ? copies : 0];
  });
}
