/**
 * The messages that wait for the connection of a relaxed link, in the order in which they were sent.
 *
 * An overflow pushes out the oldest message. But all processes of a node share the queue, for all mailboxes of the peer, so
 * a flood could push out each retry of another process. The queue therefore counts what it has in each *lane*, which is the
 * way from one process to one mailbox. A message of a quiet lane is not dropped, but moves to a *reserve*, which leaves first.
 *
 * A lane is quiet if it has only one message, or at most half its *share*. That is the limit, divided by the number of lanes
 * with messages.
 *
 * Quiet lanes can be so many that they alone saturate the connection, as in a broadcast. If they could keep the reserve
 * filled, no other message would ever leave. So once the reserve has sent something, it takes nothing until the rest of the
 * queue has sent as many bytes, or is empty.
 */
import { Deque } from '../../deque.ts';
import { channelLimit } from '../reliable/session.ts';
import type { LinkLimits } from '../wire/dialer.ts';

/** What one lane has in the queue. Only the queue changes it. */
export interface LaneLoad {
  messages: number;
  bytes: number;
}

export interface QueuedMessage<Lane> {
  readonly lane: Lane;
  readonly payload: Uint8Array;
}

type BufferLimits = Pick<LinkLimits, 'bufferMessages' | 'bufferBytes'>;

export class SendQueue<Lane extends LaneLoad> {
  private readonly limits: { bufferMessages: number; bufferBytes: number };
  /** The newest messages, up to the limits. */
  private readonly recent = new Messages<Lane>();
  /** Each of these is older than all recent ones. */
  private readonly reserve = new Messages<Lane>();
  private laneCount = 0;
  /** The bytes that `recent` may send before the reserve takes another message. */
  private owedBytes = 0;

  constructor({ bufferMessages, bufferBytes }: BufferLimits) {
    this.limits = { bufferMessages, bufferBytes };
  }

  /** Raises each limit that is below the given one. */
  widen({ bufferMessages, bufferBytes }: BufferLimits): void {
    this.limits.bufferMessages = Math.max(this.limits.bufferMessages, bufferMessages);
    this.limits.bufferBytes = Math.max(this.limits.bufferBytes, bufferBytes);
  }

  get length(): number {
    return this.reserve.length + this.recent.length;
  }

  get oldest(): QueuedMessage<Lane> | undefined {
    return this.reserve.oldest ?? this.recent.oldest;
  }

  /** Returns the number of older messages that it has dropped to make room. */
  push(lane: Lane, payload: Uint8Array): number {
    this.recent.push({ lane, payload });
    if (lane.messages === 0) this.laneCount += 1;
    lane.messages += 1;
    lane.bytes += payload.length;

    let dropped = 0;
    while (this.overflows) {
      const message = this.recent.shift() as QueuedMessage<Lane>;
      if (this.isQuiet(message.lane) && this.reserveIsOpen) this.reserve.push(message);
      else {
        this.forget(message);
        dropped += 1;
      }
    }
    return dropped;
  }

  /** Removes the oldest message, if there is one. */
  shift(): void {
    const isOfReserve = this.reserve.length > 0;
    const message = isOfReserve ? this.reserve.shift() : this.recent.shift();
    if (message === undefined) return;
    this.forget(message);
    const bytes = message.payload.length;
    if (isOfReserve) this.owedBytes += bytes;
    else this.owedBytes = this.length === 0 ? 0 : Math.max(0, this.owedBytes - bytes);
  }

  clear(): void {
    while (this.length > 0) this.shift();
  }

  /** A single message may exceed the limit in bytes. */
  private get overflows(): boolean {
    const { length, bytes } = this.recent;
    return length > this.limits.bufferMessages || (bytes > this.limits.bufferBytes && length > 1);
  }

  /** Even the reserve of a small queue has room for a broadcast to all mailboxes of a connection. */
  private get reserveIsOpen(): boolean {
    if (this.owedBytes > 0) return false;
    const { length, bytes } = this.reserve;
    return length < Math.max(this.limits.bufferMessages, channelLimit) && bytes < this.limits.bufferBytes;
  }

  private isQuiet({ messages, bytes }: Lane): boolean {
    const partOfLimit = Math.max(messages / this.limits.bufferMessages, bytes / this.limits.bufferBytes);
    const halfShare = 0.5 / this.laneCount;
    return messages === 1 || partOfLimit <= halfShare;
  }

  private forget({ lane, payload }: QueuedMessage<Lane>): void {
    lane.messages -= 1;
    lane.bytes -= payload.length;
    if (lane.messages === 0) this.laneCount -= 1;
  }
}

/** A queue that knows the size of its messages. */
class Messages<Lane> {
  bytes = 0;
  private readonly queue = new Deque<QueuedMessage<Lane>>();

  get length(): number {
    return this.queue.length;
  }

  get oldest(): QueuedMessage<Lane> | undefined {
    return this.queue.at(0);
  }

  push(message: QueuedMessage<Lane>): void {
    this.queue.push(message);
    this.bytes += message.payload.length;
  }

  shift(): QueuedMessage<Lane> | undefined {
    const message = this.queue.shift();
    this.bytes -= message?.payload.length ?? 0;
    return message;
  }
}
