/**
 * Turns the moves of a search into the sequence of states on which invariants are judged.
 *
 * The search puts independent events into any order, and may run one process far ahead of the others. An invariant
 * could fail in such a state although the real run never had it. So the moves are sorted by their logged times, as far
 * as conflicts and causes allow.
 */
import type { Value } from '../../../runtime/tla/index.ts';
import type { SlotValues } from '../../model/internals.ts';
import { hasUnsent } from '../binding/bound-event.ts';
import type { Parts } from '../binding/parts.ts';
import type { Move } from './search.ts';

/**
 * Yields each move that changes the state, restarts or loses an output, with the state after it and the number of
 * events before it. All states are one array, so copy any that you keep.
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
      // A change has the whole variable, with the other elements as the search's order left them. Copy only the parts
      // that this event touches.
      const own = slot < sharedSize ? event.touched.filter(({ part }) => parts.slotOf(part) === slot) : [];
      if (own.length === 0) state[slot] = after[slot];
      for (const { part } of own) parts.copy(part, after, state);
    });
    if (change.slots.length > 0 || event.restarted !== undefined || hasUnsent(event))
      yield [move, state, count];
  }
}

/** Sorts by time, after delaying each move until its causes and the earlier moves that it conflicts with. */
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
