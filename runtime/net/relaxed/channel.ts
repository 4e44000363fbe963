/**
 * The processes of a node share one link to each peer. The receiver must still tell them apart, to give each its share of a
 * full mailbox (shares.ts). So each gets a *lane*: a channel number of its own on the wire, opened for the same mailbox id.
 * All lanes of a link go through one queue, and so keep one order. Older versions deliver them like any other channel.
 */
import { LossyChannel } from '../mail.ts';
import type { Admits } from '../mail.ts';
import { channelLimit } from '../reliable/session.ts';
import type { ProbedChannel } from './gated-channel.ts';

/** The way from one process to one mailbox. */
export interface Lane {
  readonly channel: RelaxedChannel;
  readonly number: number;
  /** The number of the last connection on which it was opened. */
  openedOn: number;
}

/** A connection cannot close a channel, so processes that come and go must not use up its numbers. */
const mostFurtherLanes = 1024;

/** Numbers the lanes of one link. */
export class LaneNumbers {
  private count = 0;
  private furtherCount = 0;

  /** False once the link has more lanes than a receiver accepts on one connection. Only first lanes may be used then. */
  get areAllUsable(): boolean {
    return this.count <= channelLimit;
  }

  /** For the first lane to a mailbox. */
  first(): number {
    this.count += 1;
    return this.count;
  }

  /** For another lane to the same mailbox. Undefined if there are too many. */
  further(): number | undefined {
    if (this.furtherCount === mostFurtherLanes || this.count >= channelLimit) return undefined;
    this.furtherCount += 1;
    return this.first();
  }
}

/** What a channel needs from its link. */
interface ChannelLink extends Pick<ProbedChannel, 'probe' | 'watch'> {
  connect(): void;
  enqueue(lane: Lane, payload: Uint8Array): void;
}

/** A mailbox at the other end of a relaxed link. It always has room, because overflow is dropped. */
export class RelaxedChannel extends LossyChannel implements ProbedChannel {
  readonly id: Uint8Array;
  admits: Admits | undefined = undefined;
  private readonly numbers: LaneNumbers;
  private readonly link: ChannelLink;
  /** The lane of the first source, and of those that get none of their own. */
  private readonly firstLane: Lane;
  private hasSources = false;
  private readonly lanes = new WeakMap<object, Lane>();

  constructor(id: Uint8Array, numbers: LaneNumbers, link: ChannelLink) {
    super();
    this.id = id;
    this.numbers = numbers;
    this.link = link;
    this.firstLane = { channel: this, number: numbers.first(), openedOn: 0 };
  }

  send(payload: Uint8Array, source: object = this): void {
    this.link.enqueue(this.laneOf(source), payload);
  }

  connect(): void {
    this.link.connect();
  }

  probe(): boolean {
    return this.link.probe();
  }

  watch(listener: () => void): () => void {
    return this.link.watch(listener);
  }

  private laneOf(source: object): Lane {
    if (!this.numbers.areAllUsable) return this.firstLane;
    const known = this.lanes.get(source);
    if (known !== undefined) return known;
    const number = this.hasSources ? this.numbers.further() : undefined;
    const lane = number === undefined ? this.firstLane : { channel: this, number, openedOn: 0 };
    this.hasSources = true;
    this.lanes.set(source, lane);
    return lane;
  }
}
