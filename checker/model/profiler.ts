/**
 * Notes what a thread is doing in shared memory, where another thread samples it. A note costs one store, while reading
 * the clock would cost more than most steps.
 */
import type { Span } from '../../compiler/internals.ts';

/** The work outside steps and formulas. An idle thread takes no part in the check. */
export const Phase = {
  idle: 0,
  startUp: 1,
  search: 2,
  symmetry: 3,
  crashes: 4,
  collection: 5,
  waiting: 6,
  liveness: 7,
  saving: 8,
  report: 9,
  betweenSlices: 10,
  initialStates: 11,
  reduction: 12,
} as const;

/** A phase, a step or a formula. The numbers are the same in every thread. */
export type Activity = number;

const PHASES = Object.keys(Phase).length;
export const stepActivity = (step: number): Activity => PHASES + 2 * step;
export const formulaActivity = (index: number): Activity => PHASES + 2 * index + 1;

/** Why a step or a formula did not run as packed code. */
export type SlowReason =
  | 'archetype'
  | 'annotation'
  | 'code-size'
  | 'side-effect'
  | 'large-value'
  | 'garbage'
  | 'looping-action'
  | 'recursion'
  | 'construct'
  | 'value'
  | 'error'
  | 'unoptimized';

export interface SlowCause {
  readonly reason: SlowReason;
  /** The construct, if one is to blame. */
  readonly span: Span | undefined;
}

/** The shared memory of one check. */
export interface ProfileMemory {
  /** By thread: its activity, at index 0. */
  readonly current: readonly Int32Array[];
  /** By thread and activity: all calls, and those that ran the generated code. */
  readonly calls: readonly Float64Array[];
  readonly slowCalls: readonly Float64Array[];
  /** By activity: the samples of all threads. `ticks[0]` is the number of times that they were sampled. */
  readonly samples: Float64Array;
  readonly ticks: Float64Array;
}

/** Threads that write to the same line of the processor's cache slow each other down. */
const CACHE_LINE_BYTES = 128;

export function newProfileMemory(threads: number, steps: number, formulas: number): ProfileMemory {
  const activities = formulaActivity(Math.max(steps, formulas));
  const buffer = (bytes: number): SharedArrayBuffer => new SharedArrayBuffer(bytes + CACHE_LINE_BYTES);
  const counters = (): Float64Array => new Float64Array(buffer(8 * activities));
  return {
    current: Array.from({ length: threads }, () => new Int32Array(buffer(4))),
    calls: Array.from({ length: threads }, counters),
    slowCalls: Array.from({ length: threads }, counters),
    samples: counters(),
    ticks: new Float64Array(buffer(8)),
  };
}

/** One thread's part in a profile. Until it joins one, its notes go nowhere. */
export class Profiler {
  memory: ProfileMemory | undefined;
  /** Packed code sets this to the result of `siteOf` before it bails out, or calls something that may. */
  site = 0;
  private joinedAt = 0;
  private leftAt: number | undefined;
  private current: Int32Array = new Int32Array(1);
  private calls: Float64Array = new Float64Array(0);
  private slowCalls: Float64Array = new Float64Array(0);
  private readonly sites: SlowCause[] = [];
  private readonly sitesBySpan = new Map<Span | undefined, Partial<Record<SlowReason, number>>>();
  /** By activity: how often each site was to blame in this thread. */
  private readonly blame = new Map<Activity, Map<number, number>>();

  join(memory: ProfileMemory, thread: number): void {
    this.memory = memory;
    this.joinedAt = performance.now();
    this.leftAt = undefined;
    this.current = memory.current[thread] as Int32Array;
    this.calls = memory.calls[thread] as Float64Array;
    this.slowCalls = memory.slowCalls[thread] as Float64Array;
  }

  leave(): void {
    this.enter(Phase.idle);
    this.leftAt = performance.now();
  }

  /** The time between joining and leaving. */
  get seconds(): number {
    return ((this.leftAt ?? performance.now()) - this.joinedAt) / 1000;
  }

  get activity(): Activity {
    return this.current[0] as Activity;
  }

  /** Returns the activity so far, which the caller enters again afterwards. */
  enter(activity: Activity): Activity {
    const { current } = this;
    const outer = current[0] as Activity;
    current[0] = activity;
    return outer;
  }

  /** Like `enter`, and counts a call. */
  call(activity: Activity): Activity {
    (this.calls[activity] as number) += 1;
    return this.enter(activity);
  }

  /** The current call runs the generated code. */
  countSlowCall(): void {
    (this.slowCalls[this.activity] as number) += 1;
  }

  siteOf(reason: SlowReason, span: Span | undefined): number {
    const sites = this.sitesBySpan.get(span) ?? {};
    this.sitesBySpan.set(span, sites);
    return (sites[reason] ??= this.sites.push({ reason, span }) - 1);
  }

  /** The current activity has no packed code. */
  noteRefusal(reason: SlowReason): void {
    this.note(this.siteOf(reason, undefined));
  }

  /** Packed code has given up at `site`, for the reason of that site unless another is given. */
  noteBailout(reason?: SlowReason): void {
    this.note(reason === undefined ? this.site : this.siteOf(reason, this.sites[this.site]?.span));
  }

  private note(site: number): void {
    const counts = this.blame.get(this.activity) ?? new Map<number, number>();
    this.blame.set(this.activity, counts.set(site, (counts.get(site) ?? 0) + 1));
  }

  /** The most frequent cause among these activities. */
  causeOf(activities: readonly Activity[]): SlowCause | undefined {
    const totals = new Map<number, number>();
    for (const activity of activities)
      for (const [site, count] of this.blame.get(activity) ?? [])
        totals.set(site, (totals.get(site) ?? 0) + count);
    const [[site] = []] = [...totals].sort(([, a], [, b]) => b - a);
    return site === undefined ? undefined : this.sites[site];
  }
}

/** Does synchronous work as an activity. */
export function during<T>(profiler: Profiler | undefined, activity: Activity, work: () => T): T {
  const outer = profiler?.enter(activity);
  try {
    return work();
  } finally {
    if (outer !== undefined) profiler?.enter(outer);
  }
}
