/** The states of the built-in macro Clock. A variable holds one of them, or a function of them. */
import type { Value } from '../../../runtime/tla/index.ts';
import { TlaRecord, TlaSet, elements, except, isFunctionLike } from '../../../runtime/tla/index.ts';
import { entriesOf } from '../../../runtime/tla/leaves.ts';
import { withResults } from './parts-of-values.ts';
import { MappedReference } from './reference.ts';
import type { RunnerProcess } from './runner-process.ts';

/** Each time costs a run of a blocked step. */
const MOST_TIMES = 512;
const MOST_NUMBERS = 32;

export function clocksOf({ references }: RunnerProcess): readonly MappedReference[] {
  return references
    .filter((each) => each instanceof MappedReference)
    .filter((each) => each.builtIn === 'Clock');
}

export interface Times {
  readonly now: number;
  readonly end: number;
}

export function asClock(value: Value): Times | undefined {
  if (!(value instanceof TlaRecord)) return undefined;
  const now = value.get('now');
  const end = value.get('end');
  return typeof now === 'number' && typeof end === 'number' ? { now, end } : undefined;
}

/** The times of all clocks in a variable. */
export function timesIn(value: Value): readonly Times[] {
  const clock = asClock(value);
  return clock === undefined ? entriesOf(value).flatMap(([, part]) => timesIn(part)) : [clock];
}

/** The values of a variable after one of its clocks has moved on. */
export function laterClocks(value: Value): readonly Value[] {
  const clock = asClock(value);
  if (clock === undefined)
    return entriesOf(value).flatMap(([key, part]) =>
      laterClocks(part).map((later) => except(value, key, later)),
    );
  return Array.from({ length: clock.end - clock.now }, (_, at) => except(value, 'now', clock.now + at + 1));
}

/** A variable in which TimeIsUp holds for no clock. It is the same object if that was so before. */
export function withTimeLeft(value: Value): Value {
  return withClocks(value, (clock, { now, end }) => (now === end ? except(clock, 'end', end + 1) : clock));
}

/** A variable whose clocks all stand `delay` after their ends. */
export function pastEnd(value: Value, delay: number): Value {
  return withClocks(value, (clock, { end }) => except(except(clock, 'now', end + delay), 'end', end + delay));
}

export function withClocks(value: Value, change: (clock: Value, times: Times) => Value): Value {
  const times = asClock(value);
  return times === undefined ? withResults(value, (part) => withClocks(part, change)) : change(value, times);
}

/**
 * The times after `end` at which a span may begin: sums of the numbers in the `variables` and the `constants`, and of
 * products of the latter. A span that these miss is not excused, so the check fails rather than passes.
 */
export function likelyTimes(
  end: number,
  variables: readonly Value[],
  constants: readonly Value[],
): readonly number[] {
  const fixed = numbersIn(constants);
  const starts = [0, end, ...numbersIn(variables), ...fixed];
  const products = fixed.flatMap((a) => fixed.map((b) => a * b));
  const times = new Set<number>();
  for (const delay of new Set([...starts, ...fixed.map((each) => -each), ...products]))
    for (const start of starts)
      for (const time of [start + delay, start + delay + 1]) {
        if (time > end && Number.isSafeInteger(time)) times.add(time);
        if (times.size === MOST_TIMES) return [...times];
      }
  return [...times];
}

/** A span of time that outlasts any delay or deadline among the values. */
export function longestIn(values: readonly Value[]): number {
  return values.reduce<number>((most, value) => Math.max(most, ...numbersIn([value])), 1) + 1;
}

/** The least deeply nested come first. */
function numbersIn(values: readonly Value[]): readonly number[] {
  const found = new Set<number>();
  const pending = [...values];
  for (const value of pending) {
    if (typeof value === 'number') found.add(value);
    else if (value instanceof TlaSet && value.size <= MOST_TIMES) pending.push(...elements(value));
    else if (isFunctionLike(value) && value.size <= MOST_TIMES) pending.push(...entriesOf(value).flat());
    if (found.size === MOST_NUMBERS) break;
  }
  return [...found];
}
