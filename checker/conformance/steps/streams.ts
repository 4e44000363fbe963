/**
 * The first pass over step logs.
 *
 * The search holds only the latest lines, but some facts are needed before it starts. The model must be built to report
 * the actions that the logs name, and a step may be inferred if its label is in no log. So all lines are read once for
 * a `Survey`, and again for the search.
 */
import type { Decimal } from '../logs/decimals.ts';
import { compareDecimals } from '../logs/decimals.ts';
import type { Log, LoggedStep } from '../logs/log.ts';
import { LogProblem, stepsOf } from '../logs/log.ts';
import { rotatedTogether } from '../logs/rotation.ts';

/**
 * Steps whose order is known: those of one file, or of the files that a logger rotated. Streams interleave freely,
 * unless `seq` orders them.
 */
export interface Stream {
  readonly logs: readonly Log[];
  readonly length: number;
  /** The number of steps up to the last one with a sequence number. */
  readonly sequenced: number;
}

/** The result of a first pass over step logs. */
export interface Survey {
  readonly streams: readonly Stream[];
  readonly total: number;
  /** The first step with each combination of process and label. */
  readonly kinds: readonly LoggedStep[];
  /** Each label, with true if some step gives its arguments. */
  readonly labels: ReadonlyMap<string, boolean>;
}

/** A plain spec ignores `process`, so a program may put any number of names there. */
const mostKinds = 100_000;

/** A text that is equal for the steps with the same process and label. */
export function kindKeyOf({ process, label }: LoggedStep): string {
  return process === undefined ? ` ${label}` : JSON.stringify([process, label]);
}

/** Reads all steps once. Throws LogProblem. */
export function surveyOf(logs: readonly Log[]): Survey {
  const kinds = new Map<string, LoggedStep>();
  const labels = new Map<string, boolean>();
  const streams = rotatedTogether(logs).map((group): Stream => {
    // The files after one that was not read to its end do not continue it.
    const cut = group.findIndex(({ unread }) => unread !== undefined);
    const own = cut < 0 ? group : group.slice(0, cut + 1);
    let length = 0;
    let sequenced = 0;
    let previous: Decimal = -Infinity;
    for (const step of stepsIn(own)) {
      const { label, args, sequence, place } = step;
      const isNew = label !== undefined && !labels.has(label);
      if (isNew || (label !== undefined && args !== undefined)) labels.set(label, args !== undefined);
      if ((isNew || kinds.size < mostKinds) && !kinds.has(kindKeyOf(step))) kinds.set(kindKeyOf(step), step);
      length += 1;
      if (sequence === undefined) continue;
      if (compareDecimals(sequence, previous) < 0)
        throw new LogProblem(
          place,
          `"seq" goes backwards, from ${previous} to ${sequence}. Sort the lines by it.`,
        );
      sequenced = length;
      previous = sequence;
    }
    return { logs: own, length, sequenced };
  });
  return {
    streams,
    total: streams.reduce((sum, { length }) => sum + length, 0),
    kinds: [...kinds.values()],
    labels,
  };
}

export function* stepsIn(logs: readonly Log[]): Generator<LoggedStep> {
  for (const log of logs) yield* stepsOf(log);
}
