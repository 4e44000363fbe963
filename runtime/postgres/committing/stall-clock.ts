/**
 * A queue that commits may be of any length, so the time in it has no limit. But if sixty statements hang, and each takes
 * the whole time limit to fail, the last caller must not wait sixty times as long. Nor should a healthy change fail just
 * because it stood behind one of them.
 *
 * So this clock runs only while a transaction is stalled by the function that then fails. The more of that time a change
 * has lost, the less its own function gets. With a limit of 10 s:
 *
 * | lost so far | its function gets |
 * | --- | --- |
 * | up to 1 s | 10 s |
 * | 6 s | 5 s |
 * | 10 to 15 s | 1 s |
 * | more | nothing: the change is given up |
 */
export class StallClock {
  /** In milliseconds. */
  now = 0;
  private readonly timeoutMilliseconds: number;

  constructor(timeoutMilliseconds: number) {
    this.timeoutMilliseconds = timeoutMilliseconds;
  }

  advance(milliseconds: number): void {
    this.now += milliseconds;
  }

  /** The milliseconds that a function gets, if its change has been waiting since the reading `arrival`. */
  limitFor(arrival: number): number {
    const whole = this.timeoutMilliseconds;
    const left = Math.max(0, whole - (this.now - arrival));
    return Math.min(whole, left + whole / 10);
  }

  isOverdue(arrival: number): boolean {
    return this.now - arrival > 1.5 * this.timeoutMilliseconds;
  }
}
