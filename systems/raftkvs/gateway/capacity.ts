import type { ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { Problem } from './problems.ts';

/** The largest pair fits even if JSON escapes every character. */
export const bodyLimitBytes = 10 * 1024 * 1024;

/** One connection can send many requests without waiting, so the limit on connections does not bound these. */
const mostRequests = 4_096;

/** Node stops reading from a connection whose responses pile up, which bounds the small ones. */
const smallResponseBytes = 16 * 1024;

/** The multiples of the limit that responses to writes, and messages of streams that keep up, may fill. */
const overdrafts = { write: 1.5, stream: 1.75 };

/** Bounds the memory of the requests in progress, and of the responses that their clients have not read yet. */
export class Capacity {
  readonly limitBytes: number;
  private bytes = 0;
  private requests = 0;
  private readonly unread = new WeakMap<Duplex, { bytes: number }>();

  constructor(limitBytes: number) {
    this.limitBytes = limitBytes;
  }

  /** Requests that can wait should do so now, and leave the other places to those that cannot. */
  get isCrowded(): boolean {
    return this.requests >= 0.75 * mostRequests;
  }

  /** Runs a request, which reserves the bytes of its body. Rejects with RAFTKVS_BUSY beyond the limits. */
  async admit<T>(handle: (reserve: (bytes: number) => void) => Promise<T>): Promise<T> {
    let reserved = 0;
    this.enter();
    try {
      return await handle((bytes) => {
        this.take(bytes);
        reserved += bytes;
      });
    } finally {
      this.leave();
      this.bytes -= reserved;
    }
  }

  /** Counts a request until `leave`. Throws RAFTKVS_BUSY beyond the limit. */
  enter(): void {
    if (this.requests >= mostRequests) throw busy();
    this.requests += 1;
  }

  leave(): void {
    this.requests -= 1;
  }

  /** Counts bytes, or returns them if the number is negative. Throws RAFTKVS_BUSY if there is no room. */
  take(bytes: number): void {
    if (bytes > 0 && this.bytes + bytes > this.limitBytes) throw busy();
    this.bytes += bytes;
  }

  /** Counts bytes that may exceed the limit. Returns false if even that has no room. */
  overdraw(bytes: number, kind: keyof typeof overdrafts): boolean {
    const hasRoom = this.bytes + bytes <= overdrafts[kind] * this.limitBytes;
    if (hasRoom) this.bytes += bytes;
    return hasRoom;
  }

  /** Counts a response until it has left. Throws RAFTKVS_BUSY if there is no room. */
  hold(response: ServerResponse, bytes: number): void {
    const { socket } = response.req;
    if (bytes <= smallResponseBytes || socket.destroyed) return;
    this.take(bytes);
    // A response that waits behind another gets no event when its connection ends.
    const held = this.unread.get(socket) ?? this.watch(socket);
    held.bytes += bytes;
    response.once('finish', () => this.release(held, bytes));
  }

  private watch(socket: Duplex): { bytes: number } {
    const held = { bytes: 0 };
    this.unread.set(socket, held);
    socket.once('close', () => this.release(held, Infinity));
    return held;
  }

  private release(held: { bytes: number }, most: number): void {
    const bytes = Math.min(held.bytes, most);
    held.bytes -= bytes;
    this.bytes -= bytes;
  }
}

function busy(): Problem {
  return new Problem(
    'RAFTKVS_BUSY',
    'this server has too many requests in progress; try again, or use another',
  );
}
