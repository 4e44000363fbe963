/**
 * Keeps slow commits from starving a section, or one of its branches. A commit's locks wake their waiters one resource after
 * the other, and in that order two workers could pass the locks to each other for ever:
 *
 *     A and B wait for x, C waits for y        the commits of A and B lock both, and wake x first
 *
 * And a loop over `either { x := 1 } or { x := 2 } or { skip }` could spend each of its turns with x on the first branch.
 *
 * So a context counts the commits that lock it out, for each way through its choices. After too many in a row, that way is
 * overdue. Until then nothing changes, since both remedies delay others:
 * - The context runs before the other rivals of a commit. They only swap places with each other, so that thousands of them
 *   cannot hold up a context that needs no lock.
 * - If that does not help, the way is *starving*. Now and then the context insists on it, and gets a `Precedence`. Chance
 *   decides when, because a fixed period could fall into step with the commits.
 *
 * The way without choices stands for the whole section. A section may always be enabled, although each of its branches is false
 * now and then.
 */
import { waysAlong } from '../evaluation/chooser.ts';
import { Precedence } from './precedence.ts';
import type { StarvingWay } from './precedence.ts';
import type { Runnable, Scheduler } from './scheduler.ts';

const commitsUntilOverdue = 16;
/** Also the share of the commits during which the other choices are held up. */
const chanceOfInsisting = 1 / 16;

/** One way through a section that has met a lock at each of its latest tries. */
interface Lockout extends StarvingWay {
  /** A lower ticket has waited longer. */
  readonly ticket: number;
  /** The number of commits that have blocked it, and the evaluation of the last one. */
  commits: number;
  lastCommit: number;
  /** True if the way asks for precedence at the next commit that blocks it. */
  insists: boolean;
}

/** A commit that holds a lock. */
interface LockOwner {
  readonly turns: LockTurns;
  readonly evaluation: number;
}

/** A context that a commit has blocked. */
interface Rival {
  /** A random one of the overdue ways that the commit has blocked. */
  overdue: Lockout | undefined;
  overdueCount: number;
}

const noLocks: StarvingWay['lateLocks'] = new Map();
let lastTicket = 0;

function newLockout(choices: readonly number[]): Lockout {
  return {
    choices,
    ticket: ++lastTicket,
    commits: 0,
    lastCommit: 0,
    timeouts: 0,
    lateLocks: noLocks,
    insists: false,
    rivalCount: 1,
  };
}

/** In a queue for one lock, an overdue way waits once for each rival. Twice as long means that going first does not help. */
function isStarving({ commits, rivalCount }: Lockout): boolean {
  return commits > commitsUntilOverdue + 2 * rivalCount;
}

/** The lockouts and the rivals of one context. */
export class LockTurns {
  /** The context's latest precedence, which may be over. */
  precedence: Precedence | undefined = undefined;
  private readonly context: Runnable;
  private readonly scheduler: Scheduler;
  private readonly isQueued: () => boolean;
  /** For each label, by the choices that lead to the lock. */
  private readonly lockouts: Map<string, Lockout>[] = [];
  /** For each label and number of choices at which a way has been refused precedence, the end of the rest at that time. */
  private readonly awaitedRests = new Map<string, number>();
  /** Drawn after each slow commit, so that a way which stays overdue cannot keep its context in front. */
  private ticketOfLastTurn = 0;
  /** The contexts that the locks of the current commit have blocked. */
  private readonly rivals = new Map<LockTurns, Rival>();

  constructor(context: Runnable, scheduler: Scheduler, isQueued: () => boolean) {
    this.context = context;
    this.scheduler = scheduler;
    this.isQueued = isQueued;
  }

  /** Notes that a lock has blocked an attempt. */
  lockedOut(label: number, choices: readonly number[], owner: LockOwner): void {
    this.count(label, [], owner);
    if (choices.length > 0) this.count(label, choices, owner);
  }

  hasLockouts(label: number): boolean {
    return (this.lockouts[label]?.size ?? 0) > 0;
  }

  /** Notes that an attempt has met no lock, neither after these choices nor between them. */
  gotThrough(label: number, choices: readonly number[]): void {
    for (const way of waysAlong(choices).slice(1)) this.lockouts[label]?.delete(way);
  }

  /** Notes that an attempt has reached its end, or that all have blocked without a lock or a slow access. */
  sectionGotThrough(label: number): void {
    this.lockouts[label]?.delete('');
    this.precedence?.end();
  }

  /** Call it once the locks have woken their waiters. A vetoed section runs before them all, unless it backs off. */
  passOn(): void {
    this.ticketOfLastTurn = ++lastTicket;
    let hasOverdueRival = false;
    for (const { overdue } of this.rivals.values()) {
      if (overdue === undefined) continue;
      hasOverdueRival = true;
      if (this.happens(chanceOfInsisting)) overdue.insists = true;
      overdue.rivalCount = this.rivals.size;
    }
    if (hasOverdueRival) this.scheduler.reorder(this.ranksOfQueued());
    this.rivals.clear();
  }

  private count(label: number, choices: readonly number[], owner: LockOwner): void {
    const lockouts = (this.lockouts[label] ??= new Map());
    const way = choices.join();
    const lockout = lockouts.get(way) ?? newLockout(choices);
    if (lockout.lastCommit === owner.evaluation) return;
    lockouts.set(way, lockout);
    lockout.lastCommit = owner.evaluation;
    lockout.commits += 1;
    owner.turns.addRival(this, lockout);
    if (lockout.insists && isStarving(lockout)) this.takePrecedence(label, lockout);
    lockout.insists = false;
  }

  /**
   * A context rests between its precedences. But if it needs one in each round of its loop, it reaches the later labels and the
   * deeper choices only during that precedence or its rest. So each such place waits only for the rest that was owed when it
   * first asked. The rests add up, which keeps the context's share of the time.
   */
  private takePrecedence(label: number, way: StarvingWay): void {
    const { clock } = this.scheduler.environment;
    const now = clock.nowMilliseconds();
    const last = this.precedence;
    // Only a deeper way may replace a precedence that lasts. Two others could keep restarting its time limit.
    if (last?.isOver === false && way.choices.length <= last.way.choices.length) return;
    const place = `${label} ${way.choices.length}`;
    const awaitedRest = this.awaitedRests.get(place) ?? last?.restsUntilMilliseconds ?? now;
    if (now < awaitedRest) {
      this.awaitedRests.set(place, awaitedRest);
      return;
    }
    this.awaitedRests.delete(place);
    last?.end();
    const owedRestMilliseconds = Math.max(0, (last?.restsUntilMilliseconds ?? now) - now);
    this.precedence = new Precedence(way, clock, owedRestMilliseconds);
  }

  private ranksOfQueued(): ReadonlyMap<Runnable, number> {
    const ranks = new Map<Runnable, number>();
    if (this.isQueued()) ranks.set(this.context, 0);
    for (const [rival, { overdue }] of this.rivals)
      if (rival.isQueued())
        ranks.set(rival.context, Math.max(overdue?.ticket ?? lastTicket, rival.ticketOfLastTurn));
    return ranks;
  }

  private addRival(turns: LockTurns, lockout: Lockout): void {
    const rival = this.rivals.get(turns) ?? { overdue: undefined, overdueCount: 0 };
    this.rivals.set(turns, rival);
    if (lockout.commits < commitsUntilOverdue) return;
    rival.overdueCount += 1;
    if (this.happens(1 / rival.overdueCount)) rival.overdue = lockout;
  }

  private happens(chance: number): boolean {
    return this.scheduler.environment.random() < chance;
  }
}
