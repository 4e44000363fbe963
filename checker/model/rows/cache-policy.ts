/** The gain of a hit and the cost of a miss, in any one unit. */
export interface Prices {
  readonly hit: number;
  readonly miss: number;
  /** The misses that a new cache may have without any hit. */
  readonly firstMisses: number;
}

/** The prices for remembering a step or a formula. A miss runs the code under observation, which is slow. */
export const observationPrices: Prices = { hit: 1, miss: 15, firstMisses: 400 };

/** While a cache is filling, a hit promises many more. */
const EARLY_HIT = 30;
const FIRST_REST = 1 << 13;
const LONGEST_REST = 1 << 29;
const FOR_EVER = -1;

/** Decides whether a cache pays. One that does not is rested, each time twice as long. */
export class CachePolicy {
  private readonly prices: Prices;
  private readonly mostCredit: number;
  private credit: number;
  /** The runs left until the cache is tried again. */
  private rest = 0;
  private nextRest = FIRST_REST;
  /** The misses left until the cache counts as filled. */
  private patience: number;

  constructor(prices: Prices, patience = 0) {
    this.prices = prices;
    this.patience = patience;
    this.credit = this.mostCredit = prices.firstMisses * prices.miss;
  }

  /** Call this once before each run. */
  isTried(): boolean {
    if (this.rest === 0) return true;
    if (this.rest !== FOR_EVER) this.rest -= 1;
    return false;
  }

  found(): void {
    if (this.credit < this.mostCredit) this.credit += this.patience > 0 ? EARLY_HIT : this.prices.hit;
  }

  /** Returns true if the cache now rests, so that its contents can be dropped. */
  missed(): boolean {
    if (this.patience > 0) this.patience -= 1;
    this.credit -= this.prices.miss;
    if (this.credit > 0) return false;
    this.rest = this.nextRest;
    this.nextRest = Math.min(this.nextRest * 2, LONGEST_REST);
    this.credit = this.mostCredit >> 2;
    return true;
  }

  /** Switches the cache off for a computation that is not a function of the parts it reads. */
  giveUp(): void {
    this.rest = FOR_EVER;
  }
}
