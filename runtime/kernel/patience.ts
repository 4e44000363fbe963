import { setLongTimer } from '../timers.ts';
import type { Clock, Timer } from './environment.ts';
import type { Attempt, Resource, Waiter } from './resource.ts';

/** Says that an access is blocked only until some work ends, so its choice may be enabled. */
export interface Delay {
  /** Calls `wake()` when the work ends. */
  readonly resource: Resource;
  /** The same value for as long as the same work is under way. */
  readonly work: unknown;
  /**
   * Kernel only: set if the section asks something else at each attempt, so that no answer serves it. It then keeps its
   * time while it waits, and locks those of its resources that this accepts.
   */
  readonly keeps?: ((resource: Resource) => boolean) | undefined;
}

const firstLimitMilliseconds = 100;

/** The terms on which one label waits. */
interface Terms {
  limitMilliseconds: number;
  /** A wait in vain leaves the other choices as much time as it took. */
  restsUntilMilliseconds: number;
}

/**
 * Keeps a choice with a slow access from starving. Once a label has committed another choice in its place, it waits for
 * such an access before it tries the next choice. Work that has outlasted one wait gets no second, so a resource that
 * hangs delays the other choices only once.
 */
export class Patience implements Waiter {
  /** The next evaluation reads the time of the last one. */
  keepsTime = false;
  private readonly context: Attempt;
  private readonly clock: Clock;
  private readonly resume: () => void;
  private readonly termsByLabel: Terms[] = [];
  private readonly overdue = new WeakMap<Resource, unknown>();
  /** Spans the evaluations of one section. `position` is the number of the attempt that it has last waited for. */
  private wait: { readonly sinceMilliseconds: number; position: number; hasRunOut: boolean } | undefined;
  private hasPassedOver = false;
  private awaited: Resource | undefined = undefined;
  private timer: Timer | undefined = undefined;
  private locked: readonly Resource[] = [];
  private times: readonly (() => void)[] = [];

  constructor(context: Attempt, clock: Clock, resume: () => void) {
    this.context = context;
    this.clock = clock;
    this.resume = resume;
  }

  /**
   * Called after a delayed attempt has aborted. True if the evaluation must end there, until `resume`.
   * @param isFair The limit doubles until it is long enough.
   */
  waitsFor(
    { resource, work, keeps }: Delay,
    { label, position, isFair }: { label: number; position: number; isFair: boolean },
    touched: readonly Resource[],
  ): boolean {
    const terms = keeps === undefined ? this.termsByLabel[label] : this.termsOf(label);
    const now = this.clock.nowMilliseconds();
    const isOverdue = this.overdue.has(resource) && this.overdue.get(resource) === work;
    if (terms === undefined || isOverdue || now < terms.restsUntilMilliseconds) {
      this.hasPassedOver = true;
      return false;
    }
    const wait = (this.wait ??= { sinceMilliseconds: now, position, hasRunOut: false });
    if (wait.hasRunOut) return false;
    wait.position = position;
    this.keepsTime = keeps !== undefined;
    if (this.keepsTime) this.times = touched.flatMap((other) => other.keepTime?.(this.context) ?? []);
    const mayGrow = isFair || this.keepsTime;
    const limit = mayGrow ? terms.limitMilliseconds : firstLimitMilliseconds;
    const runOut = (): void => {
      wait.hasRunOut = true;
      this.keepsTime = false;
      this.overdue.set(resource, work);
      if (mayGrow) terms.limitMilliseconds *= 2;
      this.wake();
    };
    this.locked = touched.filter(
      (other) =>
        other !== resource && other.owner === undefined && keeps?.(other) && other.toLock() === other,
    );
    for (const other of this.locked) other.owner = this.context;
    const left = wait.sinceMilliseconds + limit - now;
    if (left <= 0) runOut();
    else {
      this.timer = setLongTimer(this.clock, left, runOut);
      (this.awaited = resource).park(this);
    }
    return true;
  }

  wake(): void {
    this.stopListening();
    this.resume();
  }

  /** Call this before each evaluation, and when the context ends. */
  release(): void {
    this.stopListening();
    if (this.keepsTime) for (const restore of this.times) restore();
    this.keepsTime = this.hasPassedOver = false;
    for (const resource of this.locked) {
      resource.owner = undefined;
      resource.wake();
    }
    this.locked = [];
  }

  /** @param position The number of the attempt that will commit or fail, or undefined if all have blocked. */
  evaluated(label: number, position: number | undefined): void {
    const { wait } = this;
    if (this.hasPassedOver && position !== undefined) this.termsOf(label);
    if (wait === undefined) return;
    this.wait = undefined;
    const terms = this.termsOf(label);
    const now = this.clock.nowMilliseconds();
    const waited = now - wait.sinceMilliseconds;
    if (!wait.hasRunOut) terms.limitMilliseconds = Math.max(firstLimitMilliseconds, 2 * waited);
    if (position !== wait.position) terms.restsUntilMilliseconds = now + waited;
  }

  private termsOf(label: number): Terms {
    return (this.termsByLabel[label] ??= {
      limitMilliseconds: firstLimitMilliseconds,
      restsUntilMilliseconds: -Infinity,
    });
  }

  private stopListening(): void {
    this.timer?.cancel();
    this.awaited?.unpark(this);
    this.timer = this.awaited = undefined;
  }
}
