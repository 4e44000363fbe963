/**
 * A failed search has backtracked to its start, so its final state says nothing about the wrong event. This keeps the
 * few points at which it got furthest, and the report explains the events that are stuck there. Both kinds of log use
 * it.
 */
import type { Value } from '../../../runtime/tla/index.ts';
import { sameValue } from '../../../runtime/tla/index.ts';

/** A point that a search reached and could not leave. */
export interface StuckPrefix {
  /** The number of explained events of each process, or of each stream of step logs. */
  readonly explained: Int32Array;
  readonly count: number;
  readonly state: readonly Value[];
}

const mostPrefixes = 4;

/** Keeps the furthest prefixes. A shorter one stays if it explains an event that the longer ones do not. */
export class FurthestPrefixes<T extends StuckPrefix = StuckPrefix> {
  /** Longest first. */
  furthest: readonly T[] = [];

  /** Offers a point. `make` is called only if the point is kept, and must copy whatever the search will change. */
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

/** True if `a` explains every event that `b` explains. */
function covers(a: Int32Array, b: Int32Array): boolean {
  return a.every((count, process) => count >= (b[process] as number));
}
