/**
 * The messages that wait for the connection of a relaxed link, in the order in which they were sent.
 *
 * All processes of a node share that queue, for all mailboxes of the peer. If an overflow simply dropped the oldest message,
 * a flood could push out each retry of another process. So the queue has a *lane* for each process and mailbox. It drops the
 * oldest message of a lane that has more than its *share*: the limit, divided by the number of lanes that have messages.
 *
 * A lane keeps its only message, unless that is too large for its share. And the newest message always stays.
 */
import type { LinkLimits } from '../wire/dialer.ts';

/** The way from one process to one mailbox. Only the queue changes its fields. */
export class Lane<Label> {
  readonly label: Label;
  messages = 0;
  bytes = 0;
  oldest: Entry<Label> | undefined = undefined;
  newest: Entry<Label> | undefined = undefined;

  constructor(label: Label) {
    this.label = label;
  }
}

export interface QueuedMessage<Label> {
  readonly lane: Lane<Label>;
  readonly payload: Uint8Array;
}

/** A message is in two linked lists, so that it can leave the middle of the queue in constant time. */
interface Entry<Label> extends QueuedMessage<Label> {
  previous: Entry<Label> | undefined;
  next: Entry<Label> | undefined;
  nextInLane: Entry<Label> | undefined;
}

export class SendQueue<Label> {
  private readonly limits: Pick<LinkLimits, 'bufferMessages' | 'bufferBytes'>;
  /** The lanes that have messages. */
  private readonly lanes = new Set<Lane<Label>>();
  private first: Entry<Label> | undefined = undefined;
  private last: Entry<Label> | undefined = undefined;
  private messages = 0;
  private bytes = 0;

  constructor(limits: Pick<LinkLimits, 'bufferMessages' | 'bufferBytes'>) {
    this.limits = limits;
  }

  get length(): number {
    return this.messages;
  }

  get oldest(): QueuedMessage<Label> | undefined {
    return this.first;
  }

  /** Returns the number of older messages that it has dropped to make room. */
  push(lane: Lane<Label>, payload: Uint8Array): number {
    this.append(lane, payload);
    let dropped = 0;
    for (let greedy = this.greedyLane(lane); greedy !== undefined; greedy = this.greedyLane(lane)) {
      this.removeOldestOf(greedy);
      dropped += 1;
    }
    return dropped;
  }

  /** Removes the oldest message, if there is one. */
  shift(): void {
    if (this.first !== undefined) this.removeOldestOf(this.first.lane);
  }

  clear(): void {
    while (this.messages > 0) this.shift();
  }

  /** A lane that must give up a message, if the queue overflows. In a flood that is the one that sends, so it is asked first. */
  private greedyLane(sending: Lane<Label>): Lane<Label> | undefined {
    const { bufferMessages, bufferBytes } = this.limits;
    const laneCount = this.lanes.size;
    const hasTooMany = this.messages > Math.max(bufferMessages, laneCount);
    const isTooLarge = this.bytes > bufferBytes;
    if (!hasTooMany && !isTooLarge) return undefined;
    const isGreedy = ({ messages, bytes, oldest }: Lane<Label>): boolean =>
      (hasTooMany && messages > 1 && messages * laneCount > bufferMessages) ||
      (isTooLarge && oldest !== this.last && bytes * laneCount > bufferBytes);
    if (isGreedy(sending)) return sending;
    for (const lane of this.lanes) if (isGreedy(lane)) return lane;
    return undefined;
  }

  private append(lane: Lane<Label>, payload: Uint8Array): void {
    const entry: Entry<Label> = {
      lane,
      payload,
      previous: this.last,
      next: undefined,
      nextInLane: undefined,
    };
    if (this.last === undefined) this.first = entry;
    else this.last.next = entry;
    this.last = entry;
    this.messages += 1;
    this.bytes += payload.length;

    if (lane.newest === undefined) {
      lane.oldest = entry;
      this.lanes.add(lane);
    } else lane.newest.nextInLane = entry;
    lane.newest = entry;
    lane.messages += 1;
    lane.bytes += payload.length;
  }

  private removeOldestOf(lane: Lane<Label>): void {
    const { payload, previous, next, nextInLane } = lane.oldest as Entry<Label>;
    if (previous === undefined) this.first = next;
    else previous.next = next;
    if (next === undefined) this.last = previous;
    else next.previous = previous;
    this.messages -= 1;
    this.bytes -= payload.length;

    lane.oldest = nextInLane;
    lane.messages -= 1;
    lane.bytes -= payload.length;
    if (nextInLane !== undefined) return;
    lane.newest = undefined;
    this.lanes.delete(lane);
  }
}
