/** The estimate before the first sample, and the upper limit. */
const unknownMilliseconds = 1_000;

/** Estimates a reply timeout the way TCP estimates its retransmission timeout (RFC 6298). */
export class RoundTrips {
  private averageMilliseconds = unknownMilliseconds;
  private variationMilliseconds = 0;
  private hasSample = false;

  add(milliseconds: number): void {
    if (!this.hasSample) {
      this.hasSample = true;
      this.averageMilliseconds = milliseconds;
      this.variationMilliseconds = milliseconds / 2;
      return;
    }
    const difference = Math.abs(this.averageMilliseconds - milliseconds);
    this.variationMilliseconds += (difference - this.variationMilliseconds) / 4;
    this.averageMilliseconds += (milliseconds - this.averageMilliseconds) / 8;
  }

  /** The timeout for `count` consecutive round trips. */
  limitMilliseconds(count: number): number {
    return Math.min(unknownMilliseconds, count * this.averageMilliseconds + 4 * this.variationMilliseconds);
  }
}
