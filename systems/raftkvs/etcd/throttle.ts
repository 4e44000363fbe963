import type { Budget } from '../gateway/budget.ts';
import type { Connection } from './exchange.ts';

const mostPendingBytes = 4 * 1024 * 1024;

/** Memory is short once the requests of all connections take this share of their budget. */
const shortShare = 1 / 8;

const throttles = new WeakMap<Connection, Throttle>();

/**
 * Holds back a client whose small requests arrive faster than they are answered. Those that run delay other clients, and
 * those that wait would soon count as a flood. It also holds back the client's renewals, so requests that merely wait
 * count only while memory is short.
 */
export class Throttle {
  private readonly connection: Connection;
  private readonly budget: Budget;
  private pendingBytes = 0;
  private runningBytes = 0;
  private uploads = 0;

  private constructor(connection: Connection, budget: Budget) {
    this.connection = connection;
    this.budget = budget;
  }

  static of(connection: Connection, budget: Budget): Throttle {
    let throttle = throttles.get(connection);
    if (throttle === undefined) throttles.set(connection, (throttle = new Throttle(connection, budget)));
    return throttle;
  }

  /** Counts whole requests without an answer. They need no more data, so holding the client back cannot block them. */
  countPending(bytes: number): void {
    this.pendingBytes += bytes;
    this.update();
  }

  /** Counts those of the pending requests that have a place. */
  countRunning(bytes: number): void {
    this.runningBytes += bytes;
    this.update();
  }

  /** Counts the requests that have room and are still arriving. Others may wait for that room, so they must go on. */
  countUploads(count: number): void {
    this.uploads += count;
    this.update();
  }

  private update(): void {
    const isShort = this.budget.usedBytes > shortShare * this.budget.limitBytes;
    const bytes = isShort ? this.pendingBytes : this.runningBytes;
    this.connection.throttle(bytes > mostPendingBytes && this.uploads === 0);
  }
}
