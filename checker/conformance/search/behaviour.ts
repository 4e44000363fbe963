import type { Value } from '../../../runtime/tla/index.ts';
import type { SlotValues } from '../../model/internals.ts';
import { hasUnsent } from '../binding/bound-event.ts';
import type { Parts } from '../binding/parts.ts';
import type { Move } from './search.ts';

/**
 * Yields each move that changes the state, restarts or loses an output,
 * with the state after it and the number of events before it. The array is
 * scratch. The search puts independent events into any order, so they are sorted by time to show what happened.
 */
export function* statesOf(
  initial: SlotValues,
  moves: readonly Move[],
  parts: Parts,
  sharedSize: number,
): Generator<readonly [move: Move, state: SlotValues, count: number]> {
  const state = initial.slice();
  const after: Value[] = [];
  for (const [count, move] of inTimeOrder(moves).entries()) {
    const { event, change } = move;
    change.slots.forEach((slot, index) => {
      after[slot] = change.values[index] as Value;
      // The other elements of a variable are as the search's order left them.
      const own = slot < sharedSize ? event.touched.filter(({ part }) => parts.slotOf(part) === slot) : [];
      if (own.length === 0) state[slot] = after[slot];
      for (const { part } of own) parts.copy(part, after, state);
    });
    if (change.slots.length > 0 || event.restarted !== undefined || hasUnsent(event))
      yield [move, state, count];
  }
}

/** Keeps the order of events that conflict, and that of causes and effects. */
function inTimeOrder(moves: readonly Move[]): readonly Move[] {
  const byProcess: number[][] = [];
  const lastWrite: number[] = [];
  const lastUse: number[] = [];
  const timed = moves.map((move) => {
    const { logged, process, position, causes, touched } = move.event;
    const own = (byProcess[process] ??= []);
    const earlier = [
      own[position - 1],
      ...causes.map((cause) => byProcess[cause.process]?.[cause.position]),
      ...touched.map(({ part, isWritten }) => (isWritten ? lastUse : lastWrite)[part]),
    ];
    const time = earlier.reduce<number>((latest, other = latest) => Math.max(latest, other), logged.time);
    own[position] = time;
    for (const { part, isWritten } of touched) {
      lastUse[part] = Math.max(lastUse[part] ?? time, time);
      if (isWritten) lastWrite[part] = time;
    }
    return { move, time };
  });
  return timed.sort((a, b) => a.time - b.time).map(({ move }) => move);
}
