import type { Value } from '../../../runtime/tla/index.ts';
import { sameValue } from '../../../runtime/tla/index.ts';

/** A point that a search reached and could not leave. */
export interface StuckPrefix {
  /** The number of explained events of each process. */
  readonly explained: Int32Array;
  readonly count: number;
  readonly state: readonly Value[];
}

const mostPrefixes = 4;

/** Keeps the furthest prefixes. A shorter one stays if it explains an event that the longer ones do not. */
export class FurthestPrefixes<T extends StuckPrefix = StuckPrefix> {
  /** Longest first. */
  furthest: readonly T[] = [];

  /** `make` must copy whatever the search will change. */
  add({ explained, count, state }: StuckPrefix, make: () => T): void {
    if (count <= (this.furthest[mostPrefixes - 1]?.count ?? -1)) return;
    const isKnown = (other: StuckPrefix): boolean =>
      covers(other.explained, explained) &&
      (other.count > count || other.state.every((value, slot) => sameValue(value, state[slot] as Value)));
    if (this.furthest.some(isKnown)) return;
    const kept = this.furthest.filter((other) => other.count >= count || !covers(explained, other.explained));
    this.furthest = [...kept, make()].sort((a, b) => b.count - a.count).slice(0, mostPrefixes);
  }
}

function covers(a: Int32Array, b: Int32Array): boolean {
  return a.every((count, process) => count >= (b[process] as number));
}
