import { CacheTrial } from './cache-trial.ts';
import type { Worth } from './cache-trial.ts';

export const FIRST_SLOTS = 16;
const GROWTH = 4;
/** A table grows to this size without a trial. */
const FREE_SLOTS = 1 << 12;
/** The bytes of the largest table that may still grow, for each look-up that a hit saves. */
const BYTES_PER_GAIN = 1 << 18;
/** The look-ups of a rest. It doubles with each trial that fails in a row. */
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
  /** The look-ups that are left until the table is used again. */
  protected rest = 0;
  private nextRest = SHORTEST_REST;
  private readonly gain: number;
  /** Undefined while the table is smaller than FREE_SLOTS. */
  private trial: CacheTrial | undefined;

  /** A hit saves as much time as `gain` look-ups take. */
  constructor(gain: number) {
    this.gain = gain;
  }

  /** The memory of the table. */
  abstract get bytes(): number;

  /** Empties the table, and gives it this size. */
  protected abstract reset(slots: number): void;

  /** Gives the table this size, and keeps its entries. */
  protected abstract grow(slots: number): void;

  /** Called after a failed trial. Returns true if the table should rest. */
  protected abstract prepareRest(haveNearHitsPaid: boolean): boolean;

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
    if (worth === 'large') {
      this.nextRest = SHORTEST_REST;
      // A nearly full table would leave the next trial too short to be fair.
      const isFull = 8 * this.count >= 3 * slots;
      if (isFull && this.bytes < BYTES_PER_GAIN * this.gain) this.grow(slots * GROWTH);
      else if (isFull) this.reset(slots);
    } else {
      this.reset(FREE_SLOTS);
      if (this.prepareRest(worth === 'small')) {
        this.rest = this.nextRest;
        this.nextRest = Math.min(2 * this.nextRest, LONGEST_REST);
      }
    }
    this.beginTrial();
  }
}
