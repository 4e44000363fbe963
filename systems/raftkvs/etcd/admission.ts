/** Makes unary calls wait for their turn. A busy connection then slows down only itself, and none of its calls is refused. */
import type { Capacity } from '../gateway/capacity.ts';
import type { Connection } from './exchange.ts';

/** The memory that the calls of one line may use at once. */
const lineBytes = 8 * 1024 * 1024;

/** A line runs at least four calls. */
const mostCharge = lineBytes / 4;

export interface Applicant {
  /** Its turn has come. It must leave `waiting`, and `charge` the line. */
  proceed(line: Line): void;
}

/** The calls of one kind on one connection, in their order of arrival. */
export class Line {
  readonly waiting = new Set<Applicant>();
  /** A guess at the memory of the next call, from the last ones. */
  usualBytes: number;
  private readonly leastCharge: number;
  private chargedBytes = 0;

  constructor(mostCalls: number, firstCalls = mostCalls) {
    this.leastCharge = lineBytes / mostCalls;
    this.usualBytes = lineBytes / firstCalls;
  }

  get hasRoom(): boolean {
    return this.chargedBytes < lineBytes;
  }

  /** True if the guesses were far too low. */
  get isOverrun(): boolean {
    return this.chargedBytes > 2 * lineBytes;
  }

  /** Replaces a call's charge with that for its memory, and returns the new one. */
  charge(former: number, bytes: number): number {
    const charge = Math.max(former, this.leastCharge, Math.min(bytes, mostCharge));
    this.chargedBytes += charge - former;
    return charge;
  }

  refund(charge: number, usedBytes: number): void {
    this.chargedBytes -= charge;
    this.usualBytes = Math.max(usedBytes, this.usualBytes >> 1);
  }
}

/** The lines of a connection: for sending a large request, and for running with each role. */
export class Share {
  readonly upload = new Line(1_024);
  /** Any small read may have a large response. */
  readonly read = new Line(256, 32);
  readonly write = new Line(1_024);
  private readonly connection: Connection;
  private waitingBytes = 0;

  constructor(connection: Connection) {
    this.connection = connection;
  }

  /** Counts whole requests that wait. They need no more data, so holding the client back cannot block them. */
  countWaiting(bytes: number): void {
    this.waitingBytes += bytes;
    this.connection.throttle(this.waitingBytes > lineBytes);
  }
}

/** Gives the server's places to the lines in turns. */
export class Admission {
  private readonly capacity: Capacity;
  private readonly shares = new WeakMap<Connection, Share>();
  /** The lines whose first call may lack only a place. */
  private readonly due = new Set<Line>();
  private isScheduled = false;

  constructor(capacity: Capacity) {
    this.capacity = capacity;
  }

  shareOf(connection: Connection): Share {
    let share = this.shares.get(connection);
    if (share === undefined) this.shares.set(connection, (share = new Share(connection)));
    return share;
  }

  isOpen(line: Line): boolean {
    return line.hasRoom && line.waiting.size + this.due.size === 0 && !this.capacity.isCrowded;
  }

  /** Call when a line has changed, or a place has become free. */
  review(line?: Line): void {
    if (line !== undefined && line.waiting.size > 0 && line.hasRoom) this.due.add(line);
    if (this.isScheduled || this.due.size === 0) return;
    this.isScheduled = true;
    setImmediate(() => this.admit());
  }

  private admit(): void {
    this.isScheduled = false;
    for (const line of this.due) {
      if (this.capacity.isCrowded) return;
      this.due.delete(line);
      const [first] = line.waiting;
      if (first === undefined || !line.hasRoom) continue;
      first.proceed(line);
      this.due.add(line);
    }
  }
}
