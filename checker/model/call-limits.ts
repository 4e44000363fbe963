/** Makes initial states in which the endpoints and input channels have fewer calls left than the spec gives them. */
import { exceptPath, isFunctionLike } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { elementsOf } from './machine/callers.ts';
import type { SlotValues } from './model.ts';

/** A model that gives calls to more of them is far too large to be searched again. */
const MOST_LIMITS = 16;

/** The field `left` of one endpoint or input channel. A slot may hold a map of those. */
interface Limit {
  readonly slot: number;
  readonly path: readonly Value[];
  readonly calls: number;
}

interface Start {
  readonly values: SlotValues;
  readonly limits: readonly Limit[];
}

export class CallLimits {
  /** The most calls that any initial state has. */
  readonly total: number;
  private readonly starts: readonly Start[];

  private constructor(starts: readonly Start[]) {
    this.starts = starts;
    this.total = starts.reduce((most, { limits }) => Math.max(most, sumOf(limits)), 0);
  }

  /** Undefined if there are too many limits, or if a slot has none, as behind a user's own macro. */
  static of(initial: readonly SlotValues[], slots: readonly number[]): CallLimits | undefined {
    const starts: Start[] = [];
    for (const values of initial) {
      const bySlot = slots.map((slot) =>
        limitsIn(values[slot] as Value, []).map((limit) => ({ ...limit, slot })),
      );
      const limits = bySlot.flat();
      if (limits.length > MOST_LIMITS || bySlot.some(({ length }) => length === 0)) return undefined;
      starts.push({ values, limits });
    }
    return new CallLimits(starts);
  }

  /** The initial states that have this many calls in all, and had more before. Undefined if there are more than `most`. */
  startsWith(calls: number, most: number): readonly SlotValues[] | undefined {
    const found: SlotValues[] = [];
    for (const { values, limits } of this.starts.filter((start) => calls < sumOf(start.limits)))
      for (const lowered of withCalls(values, calls, limits)) {
        if (found.length >= most) return undefined;
        found.push(lowered);
      }
    return found;
  }
}

/** The calls or inputs that all endpoints or input channels in a value have left. */
export function callsLeftIn(value: Value): number {
  return sumOf(limitsIn(value, []));
}

function limitsIn(value: Value, keys: readonly Value[]): readonly Omit<Limit, 'slot'>[] {
  const calls = isFunctionLike(value) ? value.get('left') : undefined;
  if (typeof calls === 'number') return [{ path: [...keys, 'left'], calls }];
  return elementsOf(value, 1).flatMap(([key, part]) => limitsIn(part, [...keys, ...key]));
}

/** Each way to share out the calls, in which no endpoint or channel gets more than its limit. */
function* withCalls(
  values: SlotValues,
  calls: number,
  [limit, ...others]: readonly Limit[],
): Generator<SlotValues> {
  if (limit === undefined) return yield values;
  const { slot, path } = limit;
  for (let share = Math.max(0, calls - sumOf(others)); share <= Math.min(calls, limit.calls); share += 1) {
    const lowered = values.with(slot, exceptPath(values[slot] as Value, path, share));
    yield* withCalls(lowered, calls - share, others);
  }
}

function sumOf(limits: readonly Pick<Limit, 'calls'>[]): number {
  return limits.reduce((sum, { calls }) => sum + calls, 0);
}
