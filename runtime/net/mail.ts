/** The interfaces between mailbox resources and the network, for sending and for receiving. */

import type { PeerIdentity } from './transport.ts';

/** Decides whether an authenticated peer may receive the messages for a mailbox. */
export type Admits = (peer: PeerIdentity) => boolean;

/** Plain TCP has no identities, so it admits everyone. */
export function isAdmitted(peer: PeerIdentity | undefined, admits: Admits | undefined): boolean {
  return peer === undefined || admits === undefined || admits(peer);
}

/** The sending end of one mailbox of one process. */
export interface OutgoingChannel {
  /** True while a message that has been reserved or sent has not arrived. A channel that may drop messages does not tell. */
  readonly holdsMessages?: boolean;
  /** False if the buffer is full. Subscribers are then notified when it has room. */
  hasRoom(): boolean;
  /** Reserves room for a message. Always succeeds, so that a step that has started writing can finish. */
  reserve(bytes: number): void;
  /** Gives back the room of a message that will not be sent. */
  unreserve(bytes: number): void;
  /**
   * Sends a message after `reserve`. The caller must not modify the payload afterwards. If several processes use a relaxed
   * channel, each passes an object of its own as `source`, and so gets its share of a full queue.
   */
  send(payload: Uint8Array, source?: object): void;
  /** Calls `listener` when room frees up after `hasRoom` returned false. Returns a function that unsubscribes. */
  subscribe(listener: () => void): () => void;
  /** Signals that one user of the channel has finished sending. */
  leave?(): void;
  /** Opens a connection, unless there is one or the last attempt has just failed. */
  connect?(): void;
}

/** A channel that drops messages instead of blocking. It always has room, and reserves none. */
export abstract class LossyChannel implements OutgoingChannel {
  abstract send(payload: Uint8Array, source?: object): void;

  hasRoom(): boolean {
    return true;
  }

  reserve(): void {
    // No reservation is needed, because overflow is dropped.
  }

  unreserve(): void {
    // Nothing was reserved.
  }

  subscribe(): () => void {
    return () => undefined;
  }
}

/** A channel that has room while its buffer does. */
export abstract class BufferedChannel implements OutgoingChannel {
  /** Holds a message from its reservation until its delivery. */
  readonly buffer: SendBuffer;

  constructor(buffer: SendBuffer) {
    this.buffer = buffer;
  }

  get holdsMessages(): boolean {
    return this.buffer.messages > 0;
  }

  abstract send(payload: Uint8Array): void;

  hasRoom(): boolean {
    return this.buffer.hasRoom();
  }

  reserve(bytes: number): void {
    this.buffer.add(bytes);
  }

  unreserve(bytes: number): void {
    this.buffer.remove(bytes);
  }

  subscribe(listener: () => void): () => void {
    return this.buffer.subscribe(listener);
  }
}

/** Stands for the process that has sent a relaxed message. Compare two with `===`. */
export type MessageSource = object | string;

/** The receiving end: a mailbox of this process. */
export interface Inbox {
  /** The most unread messages that one reliable sender may have here before it is blocked. At least 1. */
  readonly capacityMessages: number;
  readonly capacityBytes: number;
  /**
   * Accepts a message. `payload` is valid only during the call.
   *
   * A message with an `origin` is within its sender's capacity. Call `origin.consumed` once, when the step that
   * reads it commits. A message without one may find the mailbox full. Return `invalid` or throw to reject a message,
   * which is then skipped, counted and reported.
   *
   * `peer` is the authenticated sender. It is undefined on plain TCP, and for a message from this process.
   * `features` are those that the sender announced on the relaxed connection that carried the message.
   * `source` is the same for all relaxed messages that one process sends on one connection.
   */
  accept(
    payload: Uint8Array,
    origin: MessageOrigin | undefined,
    peer?: PeerIdentity,
    features?: readonly string[],
    source?: object | string,
  ): 'taken' | 'full' | 'invalid';
}

/** The sender of a reliable message. It may send only as much as the mailbox has room for. */
export interface MessageOrigin {
  /** Reports that a message of this size has been read, which makes room for further ones. */
  consumed(bytes: number): void;
}

/** A message that waits for a mailbox to be opened. */
export interface Letter {
  readonly payload: Uint8Array;
  readonly origin: MessageOrigin;
  /** The sender, unless a mailbox has already accepted the message. */
  readonly peer?: PeerIdentity | undefined;
}

/** Tracks the count and size of outgoing messages against their limits, and notifies subscribers when room frees up. */
export class SendBuffer {
  private readonly limitMessages: number;
  private readonly limitBytes: number;
  private readonly listeners = new Set<() => void>();
  private heldMessages = 0;
  private heldBytes = 0;
  private turnedAway = false;

  constructor(limitMessages: number, limitBytes: number) {
    this.limitMessages = limitMessages;
    this.limitBytes = limitBytes;
  }

  hasRoom(): boolean {
    if (this.heldMessages < this.limitMessages && this.heldBytes < this.limitBytes) return true;
    this.turnedAway = true;
    return false;
  }

  /** True if at least half full. */
  get isPressed(): boolean {
    return this.heldMessages * 2 >= this.limitMessages || this.heldBytes * 2 >= this.limitBytes;
  }

  get messages(): number {
    return this.heldMessages;
  }

  add(bytes: number): void {
    this.heldMessages += 1;
    this.heldBytes += bytes;
  }

  remove(bytes: number): void {
    this.heldMessages -= 1;
    this.heldBytes -= bytes;
    if (!this.turnedAway || !this.hasRoom()) return;
    this.turnedAway = false;
    for (const listener of [...this.listeners]) listener();
  }

  subscribe(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }
}
