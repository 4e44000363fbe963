/**
 * Shares one thread among many contexts and the process's I/O.
 *
 * A section is a short synchronous call. A task of the event loop for each would cost more than the section itself, but
 * running sections for as long as any is ready would starve the sockets and timers. So the scheduler runs *slices*:
 *
 *     event loop:  input │ slice: A B C A B ... end-of-slice actions │ input │ slice: ...
 *
 * Within a slice, ready contexts take *turns* in the order in which they became ready. The slice ends when none is
 * ready, or after a few milliseconds. Its last actions handle the work of all its sections at once, such as one write
 * to disk.
 *
 * Nothing interrupts a section. A slow one delays every other context of the process.
 */
import { currentAsyncContext } from '../../async-context.ts';
import { lenient, numberFault } from '../../option-faults.ts';
import type { Rules } from '../../option-faults.ts';
import { withWarningListener } from '../../tla/hooks.ts';
import { clear } from '../clear.ts';
import { ContextConfigError } from '../errors.ts';
import type { Environment } from '../environment.ts';
import { EvaluationWarnings } from '../evaluation/evaluation-warnings.ts';
import { invariant } from '../invariant.ts';
import { checkContextOptions } from '../setup/options.ts';
import { Reservations } from './reservations.ts';

export const schedulerRules: Rules<SchedulerOptions> = { sliceMilliseconds: true, sectionsPerTurn: true };

/** Something that the scheduler runs. One call of `runSection` evaluates one critical section. */
export interface Runnable {
  readonly currentLabel?: string | undefined;
  readonly currentPlace?: string | undefined;
  runSection(): void;
}

/** Limits the time that archetypes run before they yield to other archetypes and to I/O. */
export interface SchedulerOptions {
  /** The longest time that steps run before yielding to the event loop. Default: 4. */
  readonly sliceMilliseconds?: number;
  /**
   * The number of steps that a context may run in a row while it stays ready. Default: 1. With more, a server drains
   * its mailbox before the contexts that watch its variables look again. Slow steps end the turn early.
   */
  readonly sectionsPerTurn?: number;
}

/**
 * Reading the clock after every section would slow down a stream of quick ones. So readings have a budget, a token
 * bucket that refills at a rate that keeps their cost under half a percent. When it is empty, several sections share a
 * reading.
 */
const readingsPerMillisecond = 64;
const mostReadings = 4_096;
const sectionsPerSharedReading = 8;
/** A turn may outlast its slice by this time, so that a batch of ordinary sections stays whole. */
const overtimeMilliseconds = 4;

/**
 * Runs ready contexts round robin, one step each. It yields to I/O after each slice of a few milliseconds.
 * Nothing is scheduled while no context is ready, so an idle system uses no CPU.
 */
export class Scheduler {
  readonly environment: Environment;
  /** Kernel only. */
  readonly reservations = new Reservations();
  private readonly warnings: EvaluationWarnings;
  private readonly sliceMilliseconds: number;
  /** The queue of runnables, from `head` on. Each is in it at most once. `head` is a valid index unless it is empty. */
  private ready: Runnable[] = [];
  private head = 0;
  private readonly sectionsPerTurn: number;
  /** The runnable whose section is running, if its turn allows another. Undefined between turns. */
  private current: Runnable | undefined = undefined;
  /** True if `current` has become ready again during its section. */
  private continues = false;
  /**
   * True from the request for a slice until that slice has ended. So slices never nest, and at most one is deferred.
   */
  private sliceIsDue = false;
  private sliceEndMilliseconds = 0;
  /** The clock's last reading. */
  private nowMilliseconds = -Infinity;
  /** The budget of clock readings, from 0 to `mostReadings`. */
  private readingsLeft = 0;
  private sectionsUntilReading = 1;
  private readonly atSliceEnd: (() => void)[] = [];
  /** Runs each slice in the asynchronous context of the scheduler's creator, whoever has woken the section. */
  private readonly inHostContext = currentAsyncContext();
  /** A closure inside `requestSlice` would make V8 allocate at each call, even one that returns early. */
  private readonly slice = (): void => this.inHostContext(() => this.runSlice());
  private readonly sections = (): void => this.runReady();

  constructor(environment: Environment, options: SchedulerOptions = {}) {
    checkContextOptions('a scheduler', options, schedulerRules, lenient, environment);
    this.environment = environment;
    this.warnings = new EvaluationWarnings(environment);
    this.sliceMilliseconds = options.sliceMilliseconds ?? 4;
    this.sectionsPerTurn = options.sectionsPerTurn ?? 1;
    const fault =
      numberFault('sliceMilliseconds', this.sliceMilliseconds, 0, false) ??
      numberFault('sectionsPerTurn', this.sectionsPerTurn, 1, true);
    if (fault !== undefined) throw new ContextConfigError(fault);
  }

  /** Appends a runnable to the queue. The caller must not queue it twice. */
  makeReady(runnable: Runnable): void {
    if (runnable === this.current) this.continues = true;
    else this.ready.push(runnable);
    this.requestSlice();
  }

  /** Kernel only: swaps some queued runnables with each other, so that the lowest rank comes first. Ties keep their order. */
  reorder(ranks: ReadonlyMap<Runnable, number>): void {
    const { ready } = this;
    // Most of them have just been queued, so a search from the end is short.
    const positions: number[] = [];
    for (let position = ready.length - 1; position >= this.head && positions.length < ranks.size; position--)
      if (ranks.has(ready[position] as Runnable)) positions.push(position);
    const lastToFirst = positions
      .map((position) => ready[position] as Runnable)
      .sort((one, other) => (ranks.get(other) as number) - (ranks.get(one) as number));
    for (const [index, position] of positions.entries()) ready[position] = lastToFirst[index] as Runnable;
  }

  /**
   * Runs `action` at the end of the current slice, or soon if none is running. Used to batch the work of many steps.
   */
  onceAtSliceEnd(action: () => void): void {
    this.atSliceEnd.push(action);
    this.requestSlice();
  }

  /**
   * Like `onceAtSliceEnd`, but before the other actions. Logs must be written before the disk writes that they
   * describe.
   */
  firstAtSliceEnd(action: () => void): void {
    this.atSliceEnd.unshift(action);
    this.requestSlice();
  }

  /** Kernel only: evaluates code of the spec outside a section, and reports its warnings like those of a section. */
  evaluateOutside(runnable: Runnable, evaluate: () => void): void {
    const { warnings } = this;
    const outer = warnings.evaluated;
    warnings.evaluated = runnable;
    try {
      withWarningListener(warnings, evaluate);
    } finally {
      warnings.evaluated = outer;
    }
  }

  private requestSlice(): void {
    if (this.sliceIsDue) return;
    this.sliceIsDue = true;
    this.environment.defer(this.slice);
  }

  private runSlice(): void {
    invariant(
      this.sliceIsDue && this.current === undefined,
      'a slice was requested, and runs inside no other',
    );
    try {
      withWarningListener(this.warnings, this.sections);
      this.runSliceEnd();
    } finally {
      this.warnings.evaluated = undefined;
      // Keep scheduling even if a section threw.
      this.sliceIsDue = false;
      if (this.head < this.ready.length || this.atSliceEnd.length > 0) this.requestSlice();
    }
  }

  private runReady(): void {
    this.readClock();
    this.sliceEndMilliseconds = this.nowMilliseconds + this.sliceMilliseconds;
    while (this.head < this.ready.length) {
      // `shift` would move the whole queue at each turn, so its used part is dropped only now and then.
      const runnable = this.ready[this.head] as Runnable;
      this.head += 1;
      if (this.head === this.ready.length) {
        clear(this.ready);
        this.head = 0;
      } else if (this.head >= 1024) {
        this.ready = this.ready.slice(this.head);
        this.head = 0;
      }
      if (!this.runTurn(runnable)) break;
    }
  }

  /** Runs up to `sectionsPerTurn` sections of one runnable. Returns false if the slice is over. */
  private runTurn(runnable: Runnable): boolean {
    invariant(this.head <= this.ready.length, 'the head of the queue lies within it');
    let count = 0;
    let hasTimeLeft = true;
    this.warnings.evaluated = runnable;
    try {
      do {
        count += 1;
        this.continues = false;
        this.current = count < this.sectionsPerTurn ? runnable : undefined;
        runnable.runSection();
        this.sectionsUntilReading -= 1;
        if (this.sectionsUntilReading > 0) continue;
        this.readClock();
        hasTimeLeft = this.nowMilliseconds < this.sliceEndMilliseconds;
        if (this.nowMilliseconds >= this.sliceEndMilliseconds + overtimeMilliseconds) break;
      } while (this.continues);
    } finally {
      this.current = undefined;
      // The runnable is ready again, but its time is up or its section threw.
      if (this.continues) this.ready.push(runnable);
    }
    return hasTimeLeft;
  }

  private readClock(): void {
    const now = this.environment.clock.nowMilliseconds();
    const left = this.readingsLeft + (now - this.nowMilliseconds) * readingsPerMillisecond - 1;
    this.readingsLeft = left > 0 ? Math.min(left, mostReadings) : 0;
    this.sectionsUntilReading = left >= 1 ? 1 : sectionsPerSharedReading;
    this.nowMilliseconds = now;
  }

  private runSliceEnd(): void {
    for (let action = this.atSliceEnd.shift(); action !== undefined; action = this.atSliceEnd.shift())
      action();
  }
}
