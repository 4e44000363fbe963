import { Deque } from '../../deque.ts';
import { BufferedChannel } from '../mail.ts';
import type { SendBuffer } from '../mail.ts';

/** One mailbox at the other end of a reliable link. */
export class ReliableChannel extends BufferedChannel {
  readonly number: number;
  readonly id: Uint8Array;
  private readonly enqueued: (channel: ReliableChannel) => void;
  private readonly left: () => void;
  private readonly queue = new Deque<Uint8Array>();
  /** The number of queued messages taken out of the link's send order because they lack a grant. */
  private aside = 0;
  private sentMessages = 0;
  private sentBytes = 0;
  private limitMessages = 0;
  private limitBytes = 0;

  constructor(
    number: number,
    id: Uint8Array,
    buffer: SendBuffer,
    enqueued: (channel: ReliableChannel) => void,
    left: () => void,
  ) {
    super(buffer);
    this.number = number;
    this.id = id;
    this.enqueued = enqueued;
    this.left = left;
  }

  send(payload: Uint8Array): void {
    this.queue.push(payload);
    this.enqueued(this);
  }

  leave(): void {
    this.left();
  }

  /** The byte limit may be overrun by one message, so that a message of any size gets through. */
  get hasGrant(): boolean {
    return this.sentMessages < this.limitMessages && this.sentBytes < this.limitBytes;
  }

  get next(): Uint8Array {
    return this.queue.at(0) as Uint8Array;
  }

  take(): void {
    const payload = this.queue.shift() as Uint8Array;
    this.sentMessages += 1;
    this.sentBytes += payload.length;
  }

  /** Returns a message that was taken to the front of the queue. */
  takeBack(payload: Uint8Array): void {
    this.queue.unshift(payload);
  }

  putAside(): void {
    this.aside += 1;
  }

  /** Raises the limits, which never shrink. Returns the number of messages to put back in the send order. */
  grant(limitMessages: number, limitBytes: number): number {
    this.limitMessages = Math.max(this.limitMessages, limitMessages);
    this.limitBytes = Math.max(this.limitBytes, limitBytes);
    const count = this.hasGrant ? this.aside : 0;
    this.aside -= count;
    return count;
  }

  /** Discards the queued messages. */
  clear(): void {
    for (let payload = this.queue.shift(); payload !== undefined; payload = this.queue.shift()) {
      this.buffer.remove(payload.length);
    }
    this.aside = 0;
  }

  forgetGrants(): void {
    this.sentMessages = 0;
    this.sentBytes = 0;
    this.limitMessages = 0;
    this.limitBytes = 0;
  }
}
