export const firstLimitMilliseconds = 100;

/**
 * The longest wait of a label for a slow access. It doubles until it suffices, and falls again when the answers come sooner,
 * so that a resource which hangs later does not delay the other choices for long.
 *
 * One label may wait for quick and slow answers in turn. If each quick one undid the doubling, the slow one would starve. So
 * whenever a wait runs out after a fall, the next fall needs twice as many waits that suffice.
 */
export class WaitLimit {
  private limitMilliseconds = firstLimitMilliseconds;
  private waitsPerFall = 1;
  /** The waits that have sufficed since the limit last doubled or could fall, and the longest of them. */
  private sufficed = 0;
  private longestMilliseconds = 0;
  private hasFallen = false;

  /** Never below `firstLimitMilliseconds`. */
  get milliseconds(): number {
    return this.limitMilliseconds;
  }

  noteRunOut(): void {
    this.limitMilliseconds *= 2;
    if (this.hasFallen) this.waitsPerFall *= 2;
    this.hasFallen = false;
    this.countAfresh();
  }

  noteSufficed(waitedMilliseconds: number): void {
    this.sufficed += 1;
    this.longestMilliseconds = Math.max(this.longestMilliseconds, waitedMilliseconds);
    const needed = Math.max(firstLimitMilliseconds, 2 * this.longestMilliseconds);
    this.limitMilliseconds = Math.max(this.limitMilliseconds, needed);
    if (this.sufficed < this.waitsPerFall) return;
    this.hasFallen ||= needed < this.limitMilliseconds;
    this.limitMilliseconds = needed;
    this.countAfresh();
  }

  private countAfresh(): void {
    this.sufficed = 0;
    this.longestMilliseconds = 0;
  }
}
