/** The memory that all Watch streams of a server share. It is apart from that of other calls, so no watcher holds those up. */
import type { Parts } from './watch-events.ts';

export interface WatchLimits {
  readonly watches: number;
  /** The total length of their keys and ends. */
  readonly keyCharacters: number;
  /** Responses that clients have not read. A part that several streams send counts once. */
  readonly unreadBytes: number;
}

/** The memory of a write's reference to a part. */
const referenceBytes = 64;

interface Sender {
  /** Ends the stream, and discards what it has not sent. */
  reset(): void;
}

export class WatchRoom {
  private readonly limits: WatchLimits;
  private watches = 0;
  private keyCharacters = 0;
  private unreadBytes = 0;
  /** Each stream's write in progress. The first is the oldest. */
  private readonly writes = new Map<Sender, Parts>();
  private readonly references = new Map<Buffer, number>();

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

  /** Counts a write until `release`. To make room, it resets the streams that have been stuck longest. */
  hold(sender: Sender, parts: Parts): void {
    for (const part of parts) this.refer(part, 1);
    for (const oldest of this.writes.keys()) {
      if (this.unreadBytes <= this.limits.unreadBytes) break;
      this.release(oldest);
      oldest.reset();
    }
    this.writes.set(sender, parts);
  }

  release(sender: Sender): void {
    for (const part of this.writes.get(sender) ?? []) this.refer(part, -1);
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
