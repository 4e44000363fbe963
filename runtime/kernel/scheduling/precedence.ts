/**
 * Gets a step through whose resources are never free at the same moment. Two slow commits can overlap for ever:
 *
 *     a: while (~stopA) { x := x + 1 }      b: while (~stopB) { y := y + 1 }      end: stopA := TRUE; stopB := TRUE
 *
 * Going first at each lock does not help `end`, since the other flag is locked then. So a way that starves gets *precedence*:
 * each context whose commit blocks it pauses before it runs that label again. Here `a` pauses, the commit of `b` ends, and
 * `end` runs. Precedence locks nothing, so all other steps go on, including those that the commits need.
 *
 * A commit may hang, for example without a majority. Three rules protect the paused contexts:
 * - Precedence has a time limit, which doubles for its way whenever it runs out.
 * - It ends at once at work that has outlasted an earlier precedence. So a commit that hangs causes only one pause.
 * - A context has precedence for at most a quarter of the time.
 */
import { setLongTimer } from '../../timers.ts';
import type { Waiter } from '../contract/bookkeeping.ts';
import type { Clock, Timer } from '../environment.ts';
import { firstLimitMilliseconds } from '../evaluation/starvation-guard.ts';
import type { Delay } from '../evaluation/starvation-guard.ts';
import type { Resource } from '../resource.ts';

/** The rest after a precedence, as a multiple of its duration. */
const restFactor = 3;

/** For each resource, the work that has outlasted a precedence of any context. */
const stalled = new WeakMap<Resource, Delay>();

/** A way through a section that locks keep blocking. */
export interface StarvingWay {
  readonly choices: readonly number[];
  /** The number of its precedences that have run out. */
  lapses: number;
}

/** One period in which a way has precedence. It begins with the constructor. */
export class Precedence implements Waiter {
  /** The time before which its context gets no other. */
  restsUntilMilliseconds = Infinity;
  isOver = false;
  /** The lock or the slow access that has blocked the way in the latest evaluation. */
  private obstacle: Delay | undefined = undefined;
  /** Set exactly while this is parked on the obstacle. */
  private resumeOwnContext: (() => void) | undefined = undefined;
  private readonly endListeners: (() => void)[] = [];
  private readonly way: StarvingWay;
  private readonly clock: Clock;
  private readonly sinceMilliseconds: number;
  private readonly timer: Timer;

  constructor(way: StarvingWay, clock: Clock) {
    this.way = way;
    this.clock = clock;
    this.sinceMilliseconds = clock.nowMilliseconds();
    this.timer = setLongTimer(clock, firstLimitMilliseconds * 2 ** way.lapses, () => this.runOut());
  }

  beginEvaluation(): void {
    this.obstacle = undefined;
  }

  /** Notes what has delayed an attempt. Returns true if the attempt is on the way, and the obstacle is worth a wait. */
  meets(obstacle: Delay, choices: readonly number[]): boolean {
    if (this.isOver || !isOnWay(choices, this.way)) return false;
    const late = stalled.get(obstacle.resource);
    if (late !== undefined && late.work === obstacle.work) this.end();
    else this.obstacle = obstacle;
    return !this.isOver;
  }

  /** Calls `resume` when the obstacle may be gone, or the precedence is over. That may be before it returns. */
  awaitObstacle(resume: () => void): void {
    this.resumeOwnContext = resume;
    this.obstacle?.resource.park(this);
  }

  wake(): void {
    const resume = this.resumeOwnContext;
    if (resume === undefined) return;
    this.resumeOwnContext = undefined;
    this.obstacle?.resource.unpark(this);
    resume();
  }

  /** All choices have blocked. Without an obstacle, no pause of others can help the way. */
  parked(): void {
    if (this.obstacle === undefined) this.end();
  }

  onEnd(listener: () => void): void {
    this.endListeners.push(listener);
  }

  end(): void {
    if (this.isOver) return;
    this.isOver = true;
    this.timer.cancel();
    const now = this.clock.nowMilliseconds();
    this.restsUntilMilliseconds = now + restFactor * (now - this.sinceMilliseconds);
    this.wake();
    for (const listener of this.endListeners.splice(0)) listener();
  }

  private runOut(): void {
    this.way.lapses += 1;
    if (this.obstacle !== undefined) stalled.set(this.obstacle.resource, this.obstacle);
    this.end();
  }
}

/** An attempt may block before the last choice of the way, or make further ones. */
function isOnWay(choices: readonly number[], way: StarvingWay): boolean {
  return way.choices.every((choice, depth) => depth >= choices.length || choice === choices[depth]);
}
