import type { Value } from '../../../runtime/tla/index.ts';
import { sameValue } from '../../../runtime/tla/index.ts';

/** A point that a search reached and could not leave. */
export interface Impasse {
  /** The number of explained events of each process. */
  readonly explained: Int32Array;
  readonly count: number;
  readonly state: readonly Value[];
}

const mostImpasses = 4;

/** Keeps the furthest impasses. A shorter one stays if it explains an event that the longer ones do not. */
export class Impasses<T extends Impasse = Impasse> {
  /** Longest first. */
  furthest: readonly T[] = [];

  /** `make` must copy whatever the search will change. */
  add({ explained, count, state }: Impasse, make: () => T): void {
    if (count <= (this.furthest[mostImpasses - 1]?.count ?? -1)) return;
    const isKnown = (other: Impasse): boolean =>
      covers(other.explained, explained) &&
      (other.count > count || other.state.every((value, slot) => sameValue(value, state[slot] as Value)));
    if (this.furthest.some(isKnown)) return;
    const kept = this.furthest.filter((other) => other.count >= count || !covers(explained, other.explained));
    this.furthest = [...kept, make()].sort((a, b) => b.count - a.count).slice(0, mostImpasses);
  }
}

function covers(a: Int32Array, b: Int32Array): boolean {
  return a.every((count, process) => count >= (b[process] as number));
}
