import type { Decimal } from '../logs/decimals.ts';
import { compareDecimals } from '../logs/decimals.ts';
import type { Log, LoggedStep } from '../logs/log.ts';
import { LogProblem, stepsOf } from '../logs/log.ts';
import { rotatedTogether } from '../logs/rotation.ts';

/** Steps that are in order: those of one file, or of the files that a logger rotated. */
export interface Lane {
  readonly logs: readonly Log[];
  readonly length: number;
  /** The number of steps up to the last one with a sequence number. */
  readonly sequenced: number;
}

/** The result of a first pass over step logs. */
export interface Survey {
  readonly lanes: readonly Lane[];
  readonly total: number;
  /** The first step with each combination of process and label. */
  readonly kinds: readonly LoggedStep[];
  /** Each label, with true if some step gives its arguments. */
  readonly labels: ReadonlyMap<string, boolean>;
}

/** A plain spec ignores `process`, so a program may put any number of names there. */
const mostKinds = 100_000;

export function kindOf({ process, label }: LoggedStep): string {
  return process === undefined ? ` ${label}` : JSON.stringify([process, label]);
}

/** Reads all steps once. Throws LogProblem. */
export function surveyOf(logs: readonly Log[]): Survey {
  const kinds = new Map<string, LoggedStep>();
  const labels = new Map<string, boolean>();
  const lanes = rotatedTogether(logs).map((group): Lane => {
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
      if ((isNew || kinds.size < mostKinds) && !kinds.has(kindOf(step))) kinds.set(kindOf(step), step);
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
    lanes,
    total: lanes.reduce((sum, { length }) => sum + length, 0),
    kinds: [...kinds.values()],
    labels,
  };
}

export function* stepsIn(logs: readonly Log[]): Generator<LoggedStep> {
  for (const log of logs) yield* stepsOf(log);
}

/** The part of a lane that a search may still need. */
export class LaneWindow<T extends { readonly logged: LoggedStep }> {
  readonly lane: Lane;
  private readonly bind: (step: LoggedStep) => T;
  private readonly steps: Iterator<LoggedStep>;
  private readonly lines: T[] = [];
  /** `sequenceFrom` for the first lines. */
  private readonly sequences: Decimal[] = [];
  private start = 0;

  constructor(lane: Lane, bind: (step: LoggedStep) => T) {
    this.lane = lane;
    this.bind = bind;
    this.steps = stepsIn(lane.logs);
  }

  /** Undefined at the end. Throws LogProblem. */
  at(position: number): T | undefined {
    if (position >= this.lane.length) return undefined;
    while (position >= this.start + this.lines.length) {
      const next = this.steps.next();
      if (next.done === true)
        throw new LogProblem(
          this.lane.logs[0]?.file ?? '',
          'The log changed while it was read. Validate a copy.',
        );
      this.lines.push(this.bind(next.value));
    }
    return this.lines[position - this.start];
  }

  /** The first sequence number from a line on, or Infinity if there is none. */
  sequenceFrom(position: number): Decimal {
    if (position >= this.lane.sequenced) return Infinity;
    const { sequences, start } = this;
    for (let ahead = start + sequences.length; position >= start + sequences.length; ahead += 1) {
      const line = this.at(ahead);
      const sequence = line === undefined ? Infinity : line.logged.sequence;
      while (sequence !== undefined && start + sequences.length <= ahead) sequences.push(sequence);
    }
    return sequences[position - start] as Decimal;
  }

  forgetBefore(position: number): void {
    this.lines.splice(0, position - this.start);
    this.sequences.splice(0, position - this.start);
    this.start = position;
  }
}
