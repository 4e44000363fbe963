import type { Environment } from '../environment.ts';
import type { Resource } from '../resource.ts';

export const firstLimitMilliseconds = 100;

/** The chance that a drawn limit doubles once more. Below a half, so that its mean is finite. */
const chanceToDouble = 0.25;

/**
 * The longest wait of a label for a slow access. It doubles until it suffices, and falls again when an answer comes sooner,
 * so that a resource which hangs later does not delay the other choices for long.
 */
export class WaitLimit {
  private limitMilliseconds = firstLimitMilliseconds;
  /** The way for which the limit has last doubled. Only its waits adapt the limit, or a quicker way would undo the doubling. */
  private slowestWay: string | undefined = undefined;
  /** Set if a lock has made that wait run out. */
  private lock: Resource | undefined = undefined;
  private hasFallen = false;

  /** Never below `firstLimitMilliseconds`. */
  get milliseconds(): number {
    return this.limitMilliseconds;
  }

  /**
   * Draws a factor for the limit of one wait. One way may need quick and slow answers in turn, as in a loop over several files.
   * Each quick one then undoes the doubling. So once the limit has fallen, a wait of any length has a chance.
   */
  drawFactor(environment: Pick<Environment, 'random'>): number {
    if (!this.hasFallen) return 1;
    const doublings = Math.floor(Math.log(1 - environment.random()) / Math.log(chanceToDouble));
    return 2 ** doublings;
  }

  noteRunOut(way: string, awaited: Resource): void {
    this.limitMilliseconds *= 2;
    this.slowestWay = way;
    this.lock = awaited.owner === undefined ? undefined : awaited;
  }

  /** True if a wait on this way shows how long the limit must be. */
  isFor(way: string): boolean {
    return way === (this.slowestWay ?? way);
  }

  noteSufficed(waitedMilliseconds: number): void {
    const needed = Math.max(firstLimitMilliseconds, 2 * waitedMilliseconds);
    this.hasFallen ||= this.slowestWay !== undefined && needed < this.limitMilliseconds;
    this.limitMilliseconds = needed;
  }

  /** A lock that is free needs no wait. Without this, each commit that hangs would double the limit for good. */
  fallIfUnlocked(): void {
    if (this.lock !== undefined && this.lock.owner === undefined) this.noteSufficed(0);
  }
}
