/**
 * A cache can make a search slower. Each miss costs time, and far more in a table that exceeds the processor's caches. So
 * a table is on trial until it is full, and its hits must pay for its misses. Only counts decide, never the clock.
 *
 * A hit is *near* if the same keys were looked up a moment ago, as in the neighbouring calls of one recursion. A small table
 * has those hits too, so only the others pay for a large one.
 */

/** The number of recent look-ups that are remembered is about 2 to this power. */
const RECENT_BITS = 9;
/** The look-ups that a miss costs in a small table: its own, and the store. */
const MISS_PRICE = 2;
/** With this many hits of any kind for each miss, the misses hardly matter. */
const SURE_HITS_PER_MISS = 64;

/** `large`: the table pays at its size. `small`: only a small one would. `none`: not even that. */
export type Worth = 'large' | 'small' | 'none';

export class CacheTrial {
  /** The misses since the trial began. The cache counts them. */
  misses = 0;
  private readonly gain: number;
  private readonly recentHashes = new Int32Array(1 << RECENT_BITS);
  private hits = 0;
  private farHits = 0;
  /** The look-ups that a miss costs in this table. */
  private price = 0;
  private mostMisses = 0;

  /** A hit saves as much time as `gain` look-ups take. */
  constructor(gain: number) {
    this.gain = gain;
  }

  /** Begins the trial of a table of this size, which ends after `mostMisses` at the latest. */
  begin(bytes: number, mostMisses: number): void {
    this.price = priceOfMiss(bytes);
    this.mostMisses = mostMisses;
    this.misses = 0;
    this.hits = 0;
    this.farHits = 0;
  }

  /** Counts a look-up. Returns false once the table has paid for all misses of the trial, so that the counting can stop. */
  count(hash: number, isHit: boolean): boolean {
    const at = hash >>> (32 - RECENT_BITS);
    const isNear = this.recentHashes[at] === hash;
    this.recentHashes[at] = hash;
    if (!isHit) return true;
    this.hits += 1;
    if (!isNear) this.farHits += 1;
    return !this.hasPaidFor(this.mostMisses);
  }

  worth(): Worth {
    if (this.hasPaidFor(this.misses)) return 'large';
    return this.hits * this.gain >= MISS_PRICE * this.misses ? 'small' : 'none';
  }

  private hasPaidFor(misses: number): boolean {
    return this.farHits * this.gain >= this.price * misses || this.hits >= SURE_HITS_PER_MISS * misses;
  }
}

/** A table below 256 kB is likely to grow into more hits, so it gets the benefit of the doubt. */
function priceOfMiss(bytes: number): number {
  if (bytes < 1 << 18) return MISS_PRICE / 2;
  return bytes < 1 << 21 ? MISS_PRICE : 2 * MISS_PRICE;
}
