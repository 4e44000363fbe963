/**
 * The counts that a report needs. A step log may have more lines than fit into memory, so its search keeps only these
 * for old events.
 */
import type { KnownDifference } from '../../config/assumptions.ts';
import type { LogPlace } from '../logs/log.ts';

/** An event with the step of the spec that explains it. */
export interface ExplainedEvent {
  readonly place: LogPlace;
  /** Undefined if the event changed nothing. */
  readonly step: number | undefined;
  readonly known: readonly KnownDifference[];
  /** The labels of the unlogged steps before it. */
  readonly inferred?: readonly string[];
}

export interface Occurrences {
  readonly count: number;
  readonly first: LogPlace;
}

/** Counts the events of a behaviour, so that a search need not keep them. */
export class Tally {
  events: number;
  /** The number of events that rely on known differences. */
  excused: number;
  /** By the index of a step, the number of its committed events. */
  readonly byStep: Map<number, number>;
  readonly known: Map<KnownDifference, Occurrences>;
  /** The unlogged steps, by label. */
  readonly inferred: Map<string, Occurrences>;

  /** Starts as a copy of `earlier`, if that is given. */
  constructor(earlier?: Tally) {
    this.events = earlier?.events ?? 0;
    this.excused = earlier?.excused ?? 0;
    this.byStep = new Map(earlier?.byStep);
    this.known = new Map(earlier?.known);
    this.inferred = new Map(earlier?.inferred);
  }

  add({ place, step, known, inferred = [] }: ExplainedEvent): void {
    this.events += 1;
    if (step !== undefined) this.byStep.set(step, (this.byStep.get(step) ?? 0) + 1);
    for (const label of inferred) countOccurrence(this.inferred, label, place);
    if (known.length === 0) return;
    this.excused += 1;
    for (const entry of new Set(known)) countOccurrence(this.known, entry, place);
  }
}

function countOccurrence<K>(occurrences: Map<K, Occurrences>, key: K, place: LogPlace): void {
  const { count = 0, first = place } = occurrences.get(key) ?? {};
  occurrences.set(key, { count: count + 1, first });
}
