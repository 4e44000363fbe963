/** The memory that all Watch streams of a server share. It is apart from that of other calls, so no watcher holds those up. */
import type { Parts } from './frames.ts';

export interface WatchLimits {
  readonly watches: number;
  /** The total length of their keys and ends. */
  readonly keyCharacters: number;
  /** Above this size of unread responses, stuck streams are reset. A part that several streams send counts once. */
  readonly unreadBytes: number;
  /** A stream is stuck if its client has read nothing of a response for this long. */
  readonly stuckMilliseconds: number;
}

/** The memory of a write's reference to a part. */
const referenceBytes = 64;

/**
 * A client that has just been sent a response cannot be told from a stuck one. So streams wait instead of pushing others
 * out, once unread responses reach these multiples of `unreadBytes`. Small responses go on after large ones must wait.
 */
const largeShare = 2;
const smallShare = 2.5;
const smallBytes = 64 * 1024;

/** Reviews are counted instead of time, so that a pause of this server is not held against its clients. */
const reviewsUntilStuck = 8;

interface Write {
  readonly parts: Parts;
  sentBytes: number;
  /** The number of reviews since `sentBytes` last grew. */
  idleReviews: number;
}

interface Sender {
  /** Grows while the client reads. */
  readonly sentBytes: number;
  /** Ends the stream, and discards what it has not sent. */
  reset(): void;
}

export class WatchRoom {
  private readonly limits: WatchLimits;
  private watches = 0;
  private keyCharacters = 0;
  private unreadBytes = 0;
  /** Each stream's write in progress. The first is the oldest. */
  private readonly writes = new Map<Sender, Write>();
  private readonly references = new Map<Buffer, number>();
  /** The streams that wait for memory, in their order. */
  private readonly waiting = new Set<() => void>();
  private reviews: NodeJS.Timeout | undefined = undefined;

  constructor(limits: WatchLimits) {
    this.limits = limits;
  }

  /** Returns false if there is no room for another watch. */
  enter(keyCharacters: number): boolean {
    const { limits } = this;
    if (this.watches >= limits.watches || this.keyCharacters + keyCharacters > limits.keyCharacters)
      return false;
    this.watches += 1;
    this.keyCharacters += keyCharacters;
    return true;
  }

  leave(keyCharacters: number): void {
    this.watches -= 1;
    this.keyCharacters -= keyCharacters;
  }

  /** True if a stream may encode changes of about this size now. Below the limit, any size is admitted. */
  admits(bytes: number): boolean {
    const share = bytes <= smallBytes ? smallShare : largeShare;
    return bytes === 0 || this.unreadBytes < share * this.limits.unreadBytes;
  }

  /** Calls `retry` once, when it is its turn and any size is admitted. */
  wait(retry: () => void): void {
    this.waiting.add(retry);
  }

  stopWaiting(retry: () => void): void {
    this.waiting.delete(retry);
  }

  /** Counts a write until `release`. */
  hold(sender: Sender, parts: Parts): void {
    for (const part of parts) this.refer(part, 1);
    this.writes.set(sender, { parts, sentBytes: sender.sentBytes, idleReviews: 0 });
    this.reviews ??= setInterval(
      () => this.review(),
      this.limits.stuckMilliseconds / reviewsUntilStuck,
    ).unref();
  }

  release(sender: Sender): void {
    this.forget(sender);
    this.admitWaiting();
  }

  /** Resets the stuck streams with the oldest writes, as far as the limit needs. */
  private review(): void {
    for (const [sender, write] of this.writes) {
      write.idleReviews = sender.sentBytes === write.sentBytes ? write.idleReviews + 1 : 0;
      write.sentBytes = sender.sentBytes;
      if (write.idleReviews < reviewsUntilStuck || this.unreadBytes <= this.limits.unreadBytes) continue;
      this.forget(sender);
      sender.reset();
    }
    this.admitWaiting();
    if (this.writes.size > 0) return;
    clearInterval(this.reviews);
    this.reviews = undefined;
  }

  private admitWaiting(): void {
    for (const retry of this.waiting) {
      if (!this.admits(Infinity)) return;
      this.waiting.delete(retry);
      retry();
    }
  }

  private forget(sender: Sender): void {
    for (const part of this.writes.get(sender)?.parts ?? []) this.refer(part, -1);
    this.writes.delete(sender);
  }

  private refer(part: Buffer, change: 1 | -1): void {
    const before = this.references.get(part) ?? 0;
    const after = before + change;
    if (after === 0) this.references.delete(part);
    else this.references.set(part, after);
    this.unreadBytes += change * (referenceBytes + (before === 0 || after === 0 ? part.length : 0));
  }
}
