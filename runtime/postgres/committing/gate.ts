/**
 * Two sections that each update one row cannot deadlock, but two groups of them can: one has row 1 and wants row 2, and
 * the other has 2 and wants 1. The server takes a second to notice, and the next two groups would do it again.
 *
 * So each of our transactions first passes the *gate*, an advisory lock that the whole database has in common. Usually
 * they share it. A queue that has lost a deadlock takes it exclusively for a while, so its transactions overlap no other.
 * The gate only saves time, and no result depends on it.
 */

/** A lock that a transaction holds from before its start to its end. */
export interface AdvisoryLock {
  /** An SQL expression of the type bigint. */
  readonly key: string;
  readonly isShared: boolean;
}

/** Release 0.3.0 has the same key. */
const key = "hashtextextended('mpcal-ts: statements', 0)";
const exclusiveMilliseconds = 30_000;
const bypassMilliseconds = 5000;

/** Twice the default `deadlock_timeout`, so that a holder's deadlock with another client is over by then. */
export const longestGateWaitMilliseconds = 2000;

export class Gate {
  private exclusiveUntil = 0;
  private bypassedUntil = 0;

  /** The lock for the next transaction, if any. */
  get lock(): AdvisoryLock | undefined {
    const now = performance.now();
    return now < this.bypassedUntil ? undefined : { key, isShared: now >= this.exclusiveUntil };
  }

  /** The server has rolled back a transaction in favour of a concurrent one. */
  noteOverlap(): void {
    this.exclusiveUntil = performance.now() + exclusiveMilliseconds;
    this.bypassedUntil = 0;
  }

  /** A holder is stuck, perhaps on a row that our transactions do not need. */
  noteTimeout(): void {
    this.bypassedUntil = performance.now() + bypassMilliseconds;
  }
}
