/** Extrapolation stops at the first level whose size rounds to zero. */
const LEAST = 0.5;
/** A forecast is trusted once it has matched the previous one, within this fraction, on PROOFS levels in a row. */
const TOLERANCE = 0.2;
const PROOFS = 2;

/**
 * Estimates from level sizes how many states a breadth-first search has left to expand. The number is exact on the last
 * level before a depth limit. Earlier, there is an estimate only while the levels shrink, do so at a steady or rising
 * rate, and match previous forecasts.
 */
export class Remaining {
  readonly #maximumDepth: number;
  /** Sizes of the last three levels, ending with the current one. */
  readonly #sizes: number[] = [];
  /** The depth of the current level. Initial states have depth 1. */
  #depth = 0;
  /** The forecast number of states on all later levels. */
  #beyond: number | undefined;
  /** The number of consecutive levels that confirmed the forecast. */
  #proofs = 0;

  constructor(maximumDepth: number) {
    this.#maximumDepth = maximumDepth;
  }

  /** Starts a level. All of its states must have been found. */
  begin(depth: number, size: number): void {
    const foreseen = this.#beyond;
    this.#depth = depth;
    this.#sizes.push(size);
    if (this.#sizes.length > 3) this.#sizes.shift();
    this.#beyond = this.#foresee();
    this.#proofs = this.#isForeseen(size, foreseen) ? this.#proofs + 1 : 0;
  }

  /**
   * The number of states left to expand, given `waiting` on the current level. Undefined if there is no reliable
   * estimate.
   */
  estimate(waiting: number): number | undefined {
    const levels = this.#maximumDepth - 1 - this.#depth;
    // States at the depth limit are not expanded.
    if (levels < 0) return 0;
    if (levels === 0) return waiting;
    return this.#beyond === undefined || this.#proofs < PROOFS ? undefined : waiting + this.#beyond;
  }

  #isForeseen(size: number, foreseen: number | undefined): boolean {
    if (foreseen === undefined || this.#beyond === undefined) return false;
    const all = size + this.#beyond;
    return Math.abs(all - foreseen) <= TOLERANCE * all;
  }

  /** Sums the sizes of later levels, assuming that the shrink factor keeps changing at its current rate. */
  #foresee(): number | undefined {
    const [before = 0, last = 0, present = 0] = this.#sizes;
    if (before <= last || last <= present) return undefined;
    const bend = present / last / (last / before);
    if (bend > 1) return undefined;
    let factor = present / last;
    let next = present;
    let total = 0;
    for (let depth = this.#depth + 1; depth < this.#maximumDepth; depth++) {
      factor *= bend;
      next *= factor;
      if (next < LEAST) break;
      total += next;
    }
    return total;
  }
}
