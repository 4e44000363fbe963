import { CacheTrial } from './cache-trial.ts';
import type { Worth } from './cache-trial.ts';

export const FIRST_SLOTS = 16;
const GROWTH = 4;
/** A table grows to this size without a trial. */
const FREE_SLOTS = 1 << 12;
/** The bytes of the largest table that may still grow, for each look-up that a hit saves. */
const BYTES_PER_GAIN = 1 << 18;
const RESTING_SLOTS = 1 << 9;
/** The misses of a rest. It doubles with each trial that fails in a row. */
const SHORTEST_REST = 1 << 12;
const LONGEST_REST = 1 << 18;

/**
 * The values of one expression by the words that it reads. A subclass has the hash table, of which at most half is used.
 * This class decides its size. A full table grows if it has passed its `CacheTrial`. Otherwise it shrinks, and may rest.
 */
export abstract class ExpressionCache {
  protected slots = 0;
  protected count = 0;
  /** True while the trial needs to see each look-up. */
  protected isWatched = false;
  /** The misses that are left until the next trial. */
  protected rest = 0;
  private nextRest = 0;
  private readonly gain: number;
  /** Undefined while the table is smaller than FREE_SLOTS. */
  private trial: CacheTrial | undefined = undefined;

  /** A hit saves as much time as `gain` look-ups take. */
  constructor(gain: number) {
    this.gain = gain;
    // V8 compiles a field that has never changed as a constant. Its first change discards all packed code that reads it,
    // which costs a short search a fifth of its time. So these fields change now, and not at the first trial or rest.
    this.isWatched = true;
    this.isWatched = false;
    this.rest = SHORTEST_REST;
    this.rest = 0;
    this.nextRest = SHORTEST_REST;
  }

  /** The memory of the table. */
  abstract get bytes(): number;

  /** Empties the table, and gives it this size. */
  protected abstract reset(slots: number): void;

  /** Gives the table this size, and keeps its entries. */
  protected abstract grow(slots: number): void;

  /** True if a resting table still finds recent results. */
  protected abstract get keepsRecent(): boolean;

  /** Counts a miss during a rest. */
  protected passRest(): void {
    this.rest -= 1;
    if (this.rest > 0) return;
    this.reset(FREE_SLOTS);
    this.beginTrial();
  }

  protected watch(hash: number, isHit: boolean): void {
    this.isWatched = (this.trial as CacheTrial).count(hash, isHit);
  }

  /** Call this before adding an entry. */
  protected makeRoom(): void {
    const { trial, slots, count } = this;
    if (trial === undefined) {
      // A small table is kept sparse, so that most look-ups end at their first slot.
      if (4 * count >= slots) this.grow(slots * GROWTH);
      if (this.slots >= FREE_SLOTS) this.beginTrial();
    } else {
      // Collections may keep a table from filling up. Its trial ends all the same.
      trial.misses += 1;
      if (2 * Math.max(count, trial.misses) >= slots) this.endTrial(trial.worth());
    }
  }

  private beginTrial(): void {
    this.trial ??= new CacheTrial(this.gain);
    this.trial.begin(this.bytes, this.slots / 2);
    this.isWatched = true;
  }

  private endTrial(worth: Worth): void {
    const { slots } = this;
    if (worth === 'none' || (worth === 'small' && this.keepsRecent)) {
      this.beginRest();
      return;
    }
    this.nextRest = SHORTEST_REST;
    // A nearly full table would leave the next trial too short to be fair.
    const isFull = 8 * this.count >= 3 * slots;
    if (worth === 'small') this.reset(FREE_SLOTS);
    else if (isFull && this.bytes < BYTES_PER_GAIN * this.gain) this.grow(slots * GROWTH);
    else if (isFull) this.reset(slots);
    this.beginTrial();
  }

  private beginRest(): void {
    this.reset(RESTING_SLOTS);
    this.isWatched = false;
    this.rest = this.nextRest;
    this.nextRest = Math.min(2 * this.nextRest, LONGEST_REST);
  }
}
