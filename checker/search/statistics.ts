import type { Branches } from '../model/branches.ts';
import { addLateRead } from '../model/late-read-places.ts';
import type { LateReadPlaces } from '../model/late-read-places.ts';
import type { FingerprintSet } from './fingerprint-set.ts';
import type { CollisionProbability, OutDegree, SearchStatistics } from './outcome.ts';

/** The counters of one worker. A parallel search sums them. */
export class Counters {
  generated = 0;
  initial = 0;
  readonly taken: Float64Array;
  readonly newStates: Float64Array;
  /** A histogram: `outDegrees[n]` states had n new successors. */
  readonly outDegrees: number[] = [];
  /** Indices of the predicates in `Model.possible` that some state has satisfied. */
  readonly reached = new Set<number>();
  /** See `SearchStatistics`. */
  readonly skipped: Set<string>;
  /** The model adds to it. */
  readonly lateReads: LateReadPlaces;
  /** By step. Sets that are numbers are kept apart, which makes adding them cheap. */
  readonly #smallBranches: Int32Array;
  readonly #largeBranches: bigint[];
  #knowsBranches = true;

  constructor(stepCount: number, skipped = new Set<string>(), lateReads: LateReadPlaces = new Map()) {
    this.lateReads = lateReads;
    this.skipped = skipped;
    this.taken = new Float64Array(stepCount);
    this.newStates = new Float64Array(stepCount);
    this.#smallBranches = new Int32Array(stepCount);
    this.#largeBranches = new Array<bigint>(stepCount).fill(0n);
  }

  addBranches(step: number, branches: Branches): void {
    if (typeof branches === 'number') (this.#smallBranches[step] as number) |= branches;
    else (this.#largeBranches[step] as bigint) |= branches;
  }

  /** True if `addBranches` would change nothing. */
  hasBranches(step: number, branches: Branches): boolean {
    if (typeof branches === 'number') return ((this.#smallBranches[step] as number) & branches) === branches;
    return ((this.#largeBranches[step] as bigint) & branches) === branches;
  }

  get branches(): SearchStatistics['branches'] {
    if (!this.#knowsBranches) return undefined;
    return this.#largeBranches.map((large, step) =>
      String(large | BigInt(this.#smallBranches[step] as number)),
    );
  }

  countOutDegree(degree: number): void {
    while (this.outDegrees.length <= degree) this.outDegrees.push(0);
    (this.outDegrees[degree] as number) += 1;
  }

  add(other: CounterData): void {
    this.generated += other.generated;
    this.initial += other.initial;
    for (const [step, taken] of other.taken.entries()) (this.taken[step] as number) += taken;
    for (const [step, fresh] of other.newStates.entries()) (this.newStates[step] as number) += fresh;
    for (const [degree, states] of other.outDegrees.entries()) {
      while (this.outDegrees.length <= degree) this.outDegrees.push(0);
      (this.outDegrees[degree] as number) += states;
    }
    for (const index of other.reached ?? []) this.reached.add(index);
    for (const name of other.skipped ?? []) this.skipped.add(name);
    for (const [place, hasCopy] of other.lateReads ?? []) addLateRead(this.lateReads, place, hasCopy);
    other.branches?.forEach((branches, step) => this.addBranches(step, BigInt(branches)));
    this.#knowsBranches &&= other.branches !== undefined;
  }

  toData(): CounterData {
    return {
      generated: this.generated,
      initial: this.initial,
      taken: [...this.taken],
      newStates: [...this.newStates],
      outDegrees: [...this.outDegrees],
      reached: [...this.reached],
      skipped: [...this.skipped],
      lateReads: [...this.lateReads],
      branches: this.branches,
    };
  }
}

/** Counters as plain data, for other threads and for JSON. */
export interface CounterData {
  readonly generated: number;
  readonly initial: number;
  readonly taken: readonly number[];
  readonly newStates: readonly number[];
  readonly outDegrees: readonly number[];
  /** These are absent from older checkpoints. */
  readonly reached?: Iterable<number>;
  readonly skipped?: Iterable<string>;
  readonly lateReads?: Iterable<readonly [place: string, hasCopy: boolean]>;
  readonly branches?: SearchStatistics['branches'];
}

function outDegreeOf(outDegrees: readonly number[]): OutDegree | undefined {
  const expanded = outDegrees.reduce((sum, states) => sum + states, 0);
  if (expanded === 0) return undefined;
  const total = outDegrees.reduce((sum, states, degree) => sum + states * degree, 0);
  let percentile95 = 0;
  for (let below = outDegrees[0] ?? 0; below < expanded * 0.95; below += outDegrees[percentile95] ?? 0)
    percentile95++;
  return {
    minimum: outDegrees.findIndex((states) => states > 0),
    maximum: outDegrees.length - 1,
    average: total / expanded,
    percentile95,
  };
}

const TWO_TO_64 = 2 ** 64;

/** TLC's two estimates: distinct * (generated - distinct) / 2^64, and 1 / the smallest gap between fingerprints. */
function collisionProbabilityOf(
  visited: FingerprintSet,
  generated: number,
  measured: boolean,
): CollisionProbability {
  const distinct = visited.size;
  const calculated = (distinct * Math.max(generated - distinct, 0)) / TWO_TO_64;
  if (!measured || distinct < 2) return { calculated, actual: undefined };
  return { calculated, actual: 1 / visited.smallestGap() };
}

/** With `measured`, scans all fingerprints to estimate the actual collision probability. */
export function statisticsOf(
  counters: Counters,
  visited: FingerprintSet,
  depth: number,
  ancestryBytes: number,
  measured: boolean,
): SearchStatistics {
  return {
    distinct: visited.size,
    generated: counters.generated,
    depth,
    initial: counters.initial,
    coverage: Array.from(counters.taken, (taken, step) => ({
      taken,
      newStates: counters.newStates[step] ?? 0,
    })),
    outDegree: outDegreeOf(counters.outDegrees),
    reached: [...counters.reached],
    skipped: [...counters.skipped],
    branches: counters.branches,
    collisionProbability: collisionProbabilityOf(visited, counters.generated, measured),
    visitedBytes: visited.bytes + ancestryBytes,
  };
}
