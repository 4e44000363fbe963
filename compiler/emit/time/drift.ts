import type { Rate } from '../../lower/index.ts';
import type { Span } from '../../source/index.ts';

/**
 * How a value changes with the time, as long as the marked comparisons keep their results. It stands still, is an integer
 * that grows at a rate, or changes in a way that we cannot follow.
 */
export type Drift = 'none' | Rate | 'unknown';

export const ofClock: Rate = { least: 1, most: 1 };

function between(least: number, most: number, per: Rate['per']): Drift {
  // Adding 0 turns -0 into 0.
  return least === 0 && most === 0 ? 'none' : { least: least + 0, most: most + 0, per };
}

function combined(a: Drift, b: Drift, combine: (a: Rate, b: Rate) => readonly [number, number]): Drift {
  if (a === 'unknown' || b === 'unknown') return 'unknown';
  const [first, second = first] = [a, b].filter((drift) => drift !== 'none');
  if (first === undefined) return 'none';
  if ((second?.per === undefined) !== (first.per === undefined)) return 'unknown';
  const still = { ...first, least: 0, most: 0 };
  const per = first.per === second?.per ? first.per : 0;
  return between(...combine(a === 'none' ? still : a, b === 'none' ? still : b), per);
}

export function sum(a: Drift, b: Drift): Drift {
  // Two quotients take their steps at different times, so they do not cancel out.
  if (typeof a === 'object' && typeof b === 'object' && a.per !== undefined) return 'unknown';
  return combined(a, b, (x, y) => [x.least + y.least, x.most + y.most]);
}

export function scaled(drift: Drift, factor: number): Drift {
  if (typeof drift === 'string') return drift;
  const ends = [drift.least * factor, drift.most * factor];
  return ends.every(Number.isSafeInteger)
    ? between(Math.min(...ends), Math.max(...ends), drift.per)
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
  return drift.least === drift.most && drift.per === undefined ? drift.most : undefined;
}

/**
 * The quotients of one section. Following one gives the step at which a comparison changes. If that is impossible, as in
 * `hour \in {9, 17}`, it is *held*: it counts as standing still, and the section looks again at its next step.
 */
export class Quotients {
  private readonly numbers = new Map<string, number>();
  /** Undefined for all. */
  private followed: Set<number> | undefined = undefined;

  /** Quotients may share a number, which only makes a section look too early. */
  markOf({ end }: Span, dividend: Rate): number | 'held' {
    const key = `${end} ${dividend.per}`;
    const number = this.numbers.get(key) ?? this.numbers.size + 1;
    this.numbers.set(key, number);
    return (this.followed?.has(number) ?? true) ? number : 'held';
  }

  /** Holds only those that `isSound` needs held. Returns false if holding all does not help. */
  settle(isSound: () => boolean): boolean {
    if (isSound()) return true;
    const followed = (this.followed = new Set<number>());
    if (this.numbers.size === 0 || !isSound()) return false;
    for (const number of [...this.numbers.values()]) {
      followed.add(number);
      if (!isSound()) followed.delete(number);
    }
    return true;
  }
}
