/** Ids of calls as a program gets them: they are large, and no two endpoints have the same. */
import { TlaRecord, except } from '../runtime/tla/index.ts';
import type { Value } from '../runtime/tla/index.ts';
import { withParts, withResults } from './model/machine/parts-of-values.ts';
import type { Change } from './start-trials.ts';

const FIRST_ID = 1_800_000_000_000;
/** No model has more endpoints than this, or makes more calls to one of them. */
const MOST_ENDPOINTS = 10_000;
const MOST_CALLS = 100_000;

/**
 * Gives each endpoint a range of ids of its own.
 * @param slots The variables that hold an endpoint, or a map of endpoints.
 */
export function separateIdsIn(slots: readonly number[]): Change {
  const changed = (value: Value, slot: number): Value => {
    let position = 0;
    return withFirstIds(value, () => {
      const range = position * slots.length + slots.indexOf(slot);
      position += 1;
      return FIRST_ID + range * MOST_CALLS;
    });
  };
  return { slots, changed };
}

/** Gives all endpoints the same large ids. A fault that this hides comes from mixing up the ids of two endpoints. */
export function sharedIdsIn(slots: readonly number[]): Change {
  return { slots, changed: (value) => withFirstIds(value, () => FIRST_ID) };
}

/** Numbers the calls of each endpoint from 1 again. Fails if two keys of a table then become the same. */
export function withModelIds(value: Value): Value {
  if (typeof value !== 'number') return withParts(value, withModelIds);
  const isId = value >= FIRST_ID && value < FIRST_ID + MOST_ENDPOINTS * MOST_CALLS;
  return isId ? ((value - FIRST_ID) % MOST_CALLS) + 1 : value;
}

function withFirstIds(value: Value, firstId: () => number): Value {
  const isEndpoint =
    value instanceof TlaRecord && value.get('calls') !== undefined && value.get('next') === 1;
  return isEndpoint
    ? except(value, 'next', firstId())
    : withResults(value, (result) => withFirstIds(result, firstId));
}
