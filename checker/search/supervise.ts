import type { StateCollector } from '../model/index.ts';
import type { GrowingVariable } from './growth.ts';
import type { SearchProgress, Snapshot } from './outcome.ts';

/** The progress and speed of a search. */
export interface TimedProgress extends SearchProgress {
  /** Measured since the last report. */
  readonly generatedPerSecond: number;
  readonly elapsedMilliseconds: number;
  /** The estimated time remaining if no violation is found. Undefined if there is no reliable estimate. */
  readonly secondsLeft?: number | undefined;
  /** The variables that have kept growing with the search, and may be the reason that it does not end. */
  readonly growing?: readonly GrowingVariable[];
}

/** Runs a stretch of synchronous work. It may end the work by an exception, after which the model is unusable. */
export type Guard = <T>(work: () => T) => T;

export const unguarded: Guard = (work) => work();

/** The clock and callbacks that the host gives to a running search. */
export interface Supervision {
  /** A monotonic clock in milliseconds, with any origin. */
  now(): number;
  /** Yields to the event loop, so that signals and timers are handled. */
  pause(): Promise<void>;
  readonly guard?: Guard | undefined;
  /** Called after each pause. Return true to stop the search. */
  stopIsRequested?(): boolean;
  /** Called regularly, and once more if the search fails. */
  onProgress?(progress: TimedProgress): void;
  /** The interval between progress reports. Default: 1000. */
  readonly progressIntervalMilliseconds?: number;
}

/** A search on one thread, or the main thread's share of a parallel one. */
export interface Supervised<Outcome> {
  readonly progress: SearchProgress;
  /** Does a slice of the work. Returns true when the search is over. */
  advance(states: number, generated: number): boolean;
  growing?(): readonly GrowingVariable[];
  /** Called after each pause. */
  tend?(elapsedMilliseconds: number): void;
  stop(): void;
  outcome(): Outcome | Promise<Outcome>;
}

/** Saves a search between two slices. */
export interface PeriodicSaving {
  readonly intervalSeconds: number | undefined;
  save(): Promise<void>;
}

/** Examines the graph while a search builds it. */
export interface GraphMonitor {
  /** It wants a snapshot once the search has generated this many states. */
  readonly nextSize: number;
  /** True once it has found a violation and needs no further states. The search then ends, and is not saved. */
  readonly hasFound: boolean;
  add(snapshot: Snapshot): void;
  /** Works for a moment, inside `collecting`. Returns false if it is the search's turn instead. */
  advance(generated: number, collecting: StateCollector): boolean;
}

/** Connects a search to its monitor. */
export interface Monitoring {
  readonly monitor: GraphMonitor;
  readonly collecting: StateCollector;
  /** Undefined if the search is about to end. */
  snapshot(): Snapshot | undefined | Promise<Snapshot | undefined>;
}

/** After a save, the search runs at least this many times as long as the save took. So saving takes at most a tenth. */
const SEARCHING_PER_SAVING = 9;

/** The work between two clock reads. Both limits are needed, because the number of successors varies widely. */
const SLICE_STATES = 64;
const SLICE_GENERATED = 256;
const SLICE_MILLISECONDS = 20;

/** The number of reports over which the speed is averaged. */
const PACE_REPORTS = 10;

/** Tracks the expansion rate over recent reports only, since early states differ from late ones. */
class Pace {
  readonly #reports: { readonly expanded: number; readonly milliseconds: number }[] = [];

  /** Records a report and returns the estimated time remaining. */
  secondsFor({ distinct, queued, left }: SearchProgress, milliseconds: number): number | undefined {
    const expanded = distinct - queued;
    this.#reports.push({ expanded, milliseconds });
    if (this.#reports.length > PACE_REPORTS) this.#reports.shift();
    const [first] = this.#reports;
    if (left === undefined || first === undefined || first.expanded >= expanded) return undefined;
    return (left * (milliseconds - first.milliseconds)) / (expanded - first.expanded) / 1000;
  }
}

/** Calls `advance` until it returns true, or the slice that began at `since` is over. Returns true in the first case. */
export function runSlice(
  advance: () => boolean,
  since: number,
  supervision: Pick<Supervision, 'now' | 'guard'>,
): boolean {
  return (supervision.guard ?? unguarded)(() => {
    while (!advance()) if (supervision.now() - since >= SLICE_MILLISECONDS) return false;
    return true;
  });
}

/**
 * Runs a search to its end or until a stop is requested, reports its progress, and saves it regularly. The monitor takes
 * turns with it.
 */
export async function supervise<Outcome>(
  search: Supervised<Outcome>,
  supervision: Supervision,
  saving?: PeriodicSaving,
  monitoring?: Monitoring,
): Promise<Outcome> {
  const interval = supervision.progressIntervalMilliseconds ?? 1000;
  const start = supervision.now();
  // The first slice ends with a pause, so that a search stops even if it was interrupted before it began.
  let pausedAt = Number.NEGATIVE_INFINITY;
  let reportedAt = start;
  const savingInterval = (saving?.intervalSeconds ?? Infinity) * 1000;
  let savesAt = start + savingInterval;
  let generatedBefore = search.progress.generated;
  const pace = new Pace();
  const report = (now: number): void => {
    const { progress } = search;
    const generatedPerSecond = ((progress.generated - generatedBefore) * 1000) / (now - reportedAt);
    const elapsedMilliseconds = now - start;
    const secondsLeft = pace.secondsFor(progress, elapsedMilliseconds);
    const growing = search.growing?.() ?? [];
    supervision.onProgress?.({ ...progress, generatedPerSecond, elapsedMilliseconds, secondsLeft, growing });
    reportedAt = now;
    generatedBefore = progress.generated;
  };
  let isOver = false as boolean;
  let isStopped = false;
  const wantsSnapshot = (): boolean =>
    monitoring !== undefined && !isStopped && search.progress.generated >= monitoring.monitor.nextSize;
  // A snapshot ends the slice, so that its size does not depend on the clock.
  const advance = (): boolean => {
    if (!isStopped && monitoring?.monitor.advance(search.progress.generated, monitoring.collecting) === true)
      return monitoring.monitor.hasFound;
    isOver = search.advance(SLICE_STATES, SLICE_GENERATED);
    return isOver || wantsSnapshot();
  };
  try {
    for (runSlice(advance, pausedAt, supervision); !isOver; runSlice(advance, pausedAt, supervision)) {
      const now = supervision.now();
      if (now - reportedAt >= interval) report(now);
      await supervision.pause();
      search.tend?.(now - start);
      isStopped ||= supervision.stopIsRequested?.() === true || monitoring?.monitor.hasFound === true;
      if (isStopped) search.stop();
      else if (wantsSnapshot()) {
        const snapshot = await monitoring?.snapshot();
        if (snapshot === undefined) isStopped = true;
        else monitoring?.monitor.add(snapshot);
      } else if (now >= savesAt) {
        await saving?.save();
        const savedAt = supervision.now();
        savesAt = savedAt + Math.max(savingInterval, (savedAt - now) * SEARCHING_PER_SAVING);
      }
      pausedAt = supervision.now();
    }
    return await search.outcome();
  } catch (error) {
    report(supervision.now());
    throw error;
  }
}

/** After a stop, work such as the search for cycles may take this long. */
const GRACE_MILLISECONDS = 1500;

/** Does the work in slices. Returns undefined if it was stopped. */
export async function supervised<Result>(
  work: Iterator<void, Result, void>,
  supervision: Supervision,
): Promise<Result | undefined> {
  let step: IteratorResult<void, Result> | undefined;
  const advance = (): boolean => (step = work.next()).done === true;
  let end = Infinity;
  while (!runSlice(advance, supervision.now(), supervision) && supervision.now() < end) {
    await supervision.pause();
    if (supervision.stopIsRequested?.() === true) end = Math.min(end, supervision.now() + GRACE_MILLISECONDS);
  }
  return step?.done === true ? step.value : undefined;
}
