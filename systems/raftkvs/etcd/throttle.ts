import type { Connection } from './exchange.ts';

const mostPendingBytes = 4 * 1024 * 1024;

const throttles = new WeakMap<Connection, Throttle>();

/** Holds back a client whose small requests arrive faster than they are answered. They would soon count as a flood. */
export class Throttle {
  private readonly connection: Connection;
  private pendingBytes = 0;
  private uploads = 0;

  private constructor(connection: Connection) {
    this.connection = connection;
  }

  static of(connection: Connection): Throttle {
    let throttle = throttles.get(connection);
    if (throttle === undefined) throttles.set(connection, (throttle = new Throttle(connection)));
    return throttle;
  }

  /** Counts whole requests without an answer. They need no more data, so holding the client back cannot block them. */
  countPending(bytes: number): void {
    this.pendingBytes += bytes;
    this.update();
  }

  /** Counts the requests that have room and are still arriving. Others may wait for that room, so they must go on. */
  countUploads(count: number): void {
    this.uploads += count;
    this.update();
  }

  private update(): void {
    this.connection.throttle(this.pendingBytes > mostPendingBytes && this.uploads === 0);
  }
}
