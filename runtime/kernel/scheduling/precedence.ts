/**
 * Gets a step through whose resources are never free at the same moment. Two slow commits can overlap for ever:
 *
 *     a: while (~stopA) { x := x + 1 }      b: while (~stopB) { y := y + 1 }      end: stopA := TRUE; stopB := TRUE
 *
 * Going first at each lock does not help `end`, since the other flag is locked then. So a way that starves gets *precedence*:
 * it reserves each lock that it meets, against the label whose commit holds it. Here `a` pauses before its next commit, the
 * commit of `b` ends, and `end` runs. A reservation is no lock, so the steps at all other labels go on. If the way is
 * one of several, its context waits for each lock instead of taking another.
 *
 * A commit may hang, for example without a majority. Or it may need a step that has paused. Four rules protect the paused
 * contexts:
 * - Precedence has a time limit, which doubles for its way whenever it runs out.
 * - The next one first awaits the locks at which it ran out, and only then reserves the others.
 * - It ends at once at work that has outlasted an earlier precedence. So a commit that hangs causes only one pause.
 * - Its context then rests, so that all the rivals of a commit together have precedence for about a quarter of the time.
 */
import { setLongTimer } from '../../timers.ts';
import type { Waiter } from '../contract/bookkeeping.ts';
import type { Clock, Timer } from '../environment.ts';
import { delayAtLock } from '../evaluation/starvation-guard.ts';
import { firstLimitMilliseconds } from '../evaluation/wait-limit.ts';
import type { Delay } from '../evaluation/starvation-guard.ts';
import type { Resource } from '../resource.ts';
import type { Reservation, Reservations } from './reservations.ts';

/** The rest after a precedence, as a multiple of its duration, for each rival. */
const restFactor = 3;

/** For each resource, the work that has outlasted a precedence of any context. */
const outlasting = new WeakMap<Resource, Delay>();

function hasOutlasted({ resource, work }: Delay): boolean {
  const late = outlasting.get(resource);
  return late !== undefined && late.work === work;
}

/** A way through a section that locks keep blocking. */
export interface StarvingWay {
  /** Empty for the section as a whole. */
  readonly choices: readonly number[];
  /** The number of contexts that one of the latest commits has blocked, including its own. */
  rivalCount: number;
  /** The number of its precedences that have run out. */
  timeouts: number;
  /** The locks for which they were waiting then, the latest first. */
  lateLocks: ReadonlyMap<Resource, BlockingCommit>;
}

/** A slow commit whose lock has blocked the way. */
export interface BlockingCommit {
  readonly label: string | undefined;
  /** Those of its scheduler. */
  readonly reservations: Reservations;
  /** Its context runs inside a resource, so other commits and reads may need that context's next step. */
  readonly isNested: boolean;
}

/** One period in which a way has precedence. It begins with the constructor. */
export class Precedence implements Waiter {
  readonly way: StarvingWay;
  /** The end of the rest that its context owes for the earlier precedences, and for this one once it is over. */
  restsUntilMilliseconds: number;
  isOver = false;
  /** The locks and the slow accesses that have blocked the way in the latest evaluation. */
  private obstacles: Delay[] = [];
  /** True if some obstacle of that evaluation was not the commit of a nested context. */
  private mayNeedNested = false;
  /** Set exactly while this is parked on the last obstacle. */
  private resumeOwnContext: (() => void) | undefined = undefined;
  private readonly reserved = new Map<Reservation, BlockingCommit>();
  private readonly clock: Clock;
  private readonly sinceMilliseconds: number;
  private readonly timer: Timer;

  /** @param owedRestMilliseconds What is left of the rest after the context's previous precedence. */
  constructor(way: StarvingWay, clock: Clock, owedRestMilliseconds: number) {
    this.way = way;
    this.clock = clock;
    this.sinceMilliseconds = clock.nowMilliseconds();
    this.restsUntilMilliseconds = this.sinceMilliseconds + owedRestMilliseconds;
    this.timer = setLongTimer(clock, firstLimitMilliseconds * 2 ** way.timeouts, () => this.runOut());
  }

  get lastObstacle(): Resource | undefined {
    return this.obstacles.at(-1)?.resource;
  }

  beginEvaluation(): void {
    if (this.isOver) return;
    this.obstacles = [];
    this.mayNeedNested = false;
  }

  /** True if an attempt with these choices has precedence. It may block before the way's last choice, or make more. */
  covers(choices: readonly number[]): boolean {
    return !this.isOver && this.way.choices.every((choice, depth) => choice === (choices[depth] ?? choice));
  }

  /** A locked resource that counts as the obstacle of such an attempt, even if the attempt has not reached it. */
  lateLock(): Resource | undefined {
    return [...this.way.lateLocks.keys()].find(
      (resource) => resource.owner !== undefined && !hasOutlasted(delayAtLock(resource)),
    );
  }

  /** Notes what has delayed such an attempt. That may end the precedence. */
  meet(obstacle: Delay, commit: BlockingCommit | undefined): void {
    if (hasOutlasted(obstacle)) return this.end();
    this.obstacles.push(obstacle);
    // The obstacle may need an answer from a nested context. So those pause only while no other obstacle is left.
    this.mayNeedNested ||= commit?.isNested !== true;
    for (const [resource, earlier] of this.way.lateLocks) {
      if (resource === obstacle.resource) break;
      this.reserve(resource, earlier);
    }
    if (commit !== undefined) this.reserve(obstacle.resource, commit);
    if (this.mayNeedNested) this.lift(({ isNested }) => isNested);
  }

  /** Calls `resume` when the last obstacle may be gone, or the precedence is over. That may be before it returns. */
  awaitObstacle(resume: () => void): void {
    this.resumeOwnContext = resume;
    this.lastObstacle?.park(this);
  }

  wake(): void {
    const resume = this.resumeOwnContext;
    if (resume === undefined) return;
    this.resumeOwnContext = undefined;
    this.lastObstacle?.unpark(this);
    resume();
  }

  /** All choices have blocked. Without an obstacle, no pause of others can help the way. */
  parked(): void {
    if (this.obstacles.length === 0) this.end();
  }

  end(): void {
    if (this.isOver) return;
    this.isOver = true;
    this.timer.cancel();
    const lastedMilliseconds = this.clock.nowMilliseconds() - this.sinceMilliseconds;
    const ownRestMilliseconds = restFactor * this.way.rivalCount * lastedMilliseconds;
    this.restsUntilMilliseconds += lastedMilliseconds + ownRestMilliseconds;
    this.wake();
    this.lift(() => true);
  }

  private reserve(resource: Resource, commit: BlockingCommit): void {
    const { label, reservations } = commit;
    for (const [known, earlier] of this.reserved)
      if (known.resource === resource && known.label === label && earlier.reservations === reservations)
        return;
    const reservation = { resource, label, resumers: [] };
    this.reserved.set(reservation, commit);
    reservations.add(reservation);
  }

  private lift(isSelected: (commit: BlockingCommit) => boolean): void {
    for (const [reservation, commit] of this.reserved) {
      if (!isSelected(commit)) continue;
      this.reserved.delete(reservation);
      commit.reservations.lift(reservation);
    }
  }

  private runOut(): void {
    this.way.timeouts += 1;
    const awaited = [...this.reserved]
      .filter(([{ resource }]) => this.obstacles.some((obstacle) => obstacle.resource === resource))
      .map(([{ resource }, commit]) => [resource, commit] as const);
    this.way.lateLocks = new Map([...awaited, ...this.way.lateLocks]);
    for (const obstacle of this.obstacles) outlasting.set(obstacle.resource, obstacle);
    this.end();
  }
}
