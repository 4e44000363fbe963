import type { TlaFunctionLike, Value } from '../../runtime/tla/index.ts';
import { TlaTuple, isFunctionLike, sameValue, toTlaString } from '../../runtime/tla/index.ts';
import { isListable, stepName } from '../trace/index.ts';
import type { TraceState } from '../trace/index.ts';
import type { Arrow } from './diagram.ts';
import { messageName } from './message-name.ts';
import type { SpecIndex } from './spec-index.ts';

/** Finds the messages of a behaviour: elements that one process adds to a sequence, set or bag, and that another removes. */
export function inferredArrows(states: readonly TraceState[], spec: SpecIndex): readonly Arrow[] {
  const arrows: Arrow[] = [];
  const senders = new Map<string, number[]>();
  const processes = states.map(({ step }) => step && stepName(step));
  // A crash neither sends what it restores, nor receives what it loses.
  const isFault = (index: number): boolean => states[index]?.step?.fault !== undefined;
  states.forEach(({ values }, to) => {
    const balance = new Map<string, { variable: string; element: Value; change: number }>();
    for (const [variable, before] of states[to - 1]?.values ?? [])
      countChanges(variable, before, values.get(variable) as Value, (path, element, change) => {
        const key = `${path} ${toTlaString(element)}`;
        balance.set(key, { variable, element, change: (balance.get(key)?.change ?? 0) + change });
      });
    for (const [key, { variable, element, change }] of balance) {
      const queue = senders.get(key) ?? [];
      senders.set(key, queue);
      if (change > 0) queue.push(...new Array<number>(Math.min(change, states.length)).fill(to));
      for (const from of new Set(queue.splice(0, -change)))
        if (processes[from] !== processes[to] && !isFault(from) && !isFault(to))
          arrows.push({ from, to, isMessage: true, ...messageName(element, variable, spec) });
    }
  });
  return arrows;
}

function countChanges(
  path: string,
  before: Value,
  after: Value,
  count: (path: string, element: Value, change: number) => void,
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
  for (const [element, copies] of contentsOf(before)) count(path, element, -copies);
  for (const [element, copies] of contentsOf(after)) count(path, element, copies);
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

function contentsOf(value: Value): readonly (readonly [element: Value, copies: number])[] {
  if (value instanceof TlaTuple || isListable(value)) return [...value].map((element) => [element, 1]);
  if (!isFiniteFunction(value)) return [];
  return Array.from({ length: value.size }, (_, index) => {
    const copies = value.valueAt(index);
    return [value.keyAt(index), typeof copies === 'number' ? copies : 0];
  });
}
