import { seededRandom } from '../runtime/testing/seeded-random.ts';
import type { FaultKind } from './faults.ts';

/** The progress of a run, by three measures. */
export type Progress = Readonly<Record<Measure, number>>;
export type Measure = 'sections' | 'steps' | 'milliseconds';

/**
 * Sections put a fault near a commit, while the system is busy. Steps put it between any two events, such as the writes of
 * a task, however close they are. Time puts it into long waits.
 */
const measures: readonly Measure[] = ['sections', 'sections', 'steps', 'milliseconds'];

/** A random fault. Each has its own seed, so leaving one out changes the others as little as possible. */
export interface PlannedFault {
  /** The fault is due when the run has reached `after` by this measure. */
  readonly measure: Measure;
  readonly after: number;
  readonly kind: FaultKind;
  readonly seed: number;
  /** The time of the fault, and the nodes that it chose from. A shortened run keeps both, whatever the other faults did. */
  readonly struck?: { readonly milliseconds: number; readonly candidates: readonly string[] };
}

/** These reveal the most defects. */
const weights: Partial<Record<FaultKind, number>> = { crash: 3, partition: 2 };

export interface PlanOptions {
  readonly faults: readonly FaultKind[];
  readonly maxFaults: number;
}

/** One of several independent sources of random numbers for a seed. */
export function randomOf(seed: number, purpose: string): () => number {
  let state = seed;
  for (const letter of purpose) state = seededRandom(state + letter.charCodeAt(0))() * 2 ** 32;
  return seededRandom(state);
}

export function pick<T>(random: () => number, choices: readonly T[]): T | undefined {
  return choices[Math.floor(random() * choices.length)];
}

/**
 * Draws the faults of a seed. Each seed uses only some of the kinds, because one fault often hides another.
 * @param length The length of a run without faults. Faults make it longer.
 */
export function planOf(seed: number, length: Progress, { faults, maxFaults }: PlanOptions): PlannedFault[] {
  if (seed === 0 || faults.length === 0) return [];
  const random = randomOf(seed, 'plan');
  const weighted = (kind: FaultKind): FaultKind[] => Array<FaultKind>(weights[kind] ?? 1).fill(kind);
  const some = faults.filter(() => random() < 0.7).flatMap(weighted);
  const count = Math.ceil(random() * maxFaults);
  const placing = randomOf(seed, 'measure');
  return Array.from({ length: count }, (_, index) => {
    const measure = pick(placing, measures) as Measure;
    const place = random() * (length[measure] + Math.max(1, length[measure] / maxFaults) * index);
    return {
      measure,
      after: measure === 'milliseconds' ? place : 1 + Math.floor(place),
      kind: pick(random, some.length === 0 ? faults : some) as FaultKind,
      seed: Math.floor(random() * 2 ** 32),
    };
  });
}
