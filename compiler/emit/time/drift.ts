import type { Rate } from '../../lower/index.ts';

/**
 * How a value changes with the time, as long as the marked comparisons keep their results. It stands still, is an integer
 * that grows at a rate, or changes in a way that we cannot follow.
 */
export type Drift = 'none' | Rate | 'unknown';

export const ofClock: Rate = { least: 1, most: 1, isStepped: false };

function between(least: number, most: number, isStepped: boolean): Drift {
  // Adding 0 turns -0 into 0.
  return least === 0 && most === 0 ? 'none' : { least: least + 0, most: most + 0, isStepped };
}

function combined(a: Drift, b: Drift, combine: (a: Rate, b: Rate) => readonly [number, number]): Drift {
  if (a === 'unknown' || b === 'unknown') return 'unknown';
  const [first, second] = [a, b].filter((drift) => drift !== 'none');
  if (first === undefined) return 'none';
  if (second !== undefined && second.isStepped !== first.isStepped) return 'unknown';
  const still = { ...first, least: 0, most: 0 };
  return between(...combine(a === 'none' ? still : a, b === 'none' ? still : b), first.isStepped);
}

export function sum(a: Drift, b: Drift): Drift {
  // Two quotients take their steps at different times, so they do not cancel out.
  if (typeof a === 'object' && typeof b === 'object' && a.isStepped) return 'unknown';
  return combined(a, b, (x, y) => [x.least + y.least, x.most + y.most]);
}

export function scaled(drift: Drift, factor: number): Drift {
  if (typeof drift === 'string') return drift;
  const ends = [drift.least * factor, drift.most * factor];
  return ends.every(Number.isSafeInteger)
    ? between(Math.min(...ends), Math.max(...ends), drift.isStepped)
    : 'unknown';
}

/** The drift of a value that is one of several. Which one it is does not change. */
export function oneOf(drifts: readonly Drift[]): Drift {
  return drifts.reduce((a, b) =>
    combined(a, b, (x, y) => [Math.min(x.least, y.least), Math.max(x.most, y.most)]),
  );
}

/** The growth per millisecond, if it is known exactly. */
export function exactRate(drift: Drift): number | undefined {
  if (typeof drift === 'string') return drift === 'none' ? 0 : undefined;
  return drift.least === drift.most && !drift.isStepped ? drift.most : undefined;
}
