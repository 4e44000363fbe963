import type { Waiter } from '../../kernel/contract/bookkeeping.ts';
import { Resource } from '../../kernel/resource.ts';
import type { Attempt, CommitScope } from '../../kernel/resource.ts';
import type {
  Hub,
  Inbox,
  Letter,
  MessageOrigin,
  MessageSource,
  PeerIdentity,
  Registration,
} from '../../net/index.ts';
import { TlaCodecError, decodeValue, encodeValue } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { unsealed } from '../../tracing/index.ts';
import type { Clock, Listener, Witness } from '../../tracing/index.ts';
import { closedError } from '../errors.ts';
import { Deque } from '../../deque.ts';
import { Shares } from './shares.ts';

interface Received {
  readonly value: Value;
  readonly bytes: number;
  readonly origin: MessageOrigin | undefined;
  /** Stands for the sending process, in a relaxed mailbox. */
  readonly source?: MessageSource | undefined;
  /** The sending section's clock, if it was recorded. */
  readonly clock?: Clock | undefined;
}

export interface MailboxCapacity {
  readonly messages: number;
  readonly bytes: number;
}

/** Decides on a message from outside the set. A consumed one is valid, but stays out of the mailbox. */
export type Reception = (
  message: Value,
  peer: PeerIdentity | undefined,
  features: readonly string[] | undefined,
) => 'kept' | 'consumed' | 'invalid';

/**
 * A full relaxed mailbox still takes the messages of a source that has not used up its share, up to this multiple of its
 * capacity. Floods that begin one after another may reach even that. But the reader then makes room, and a source that has
 * more than its share cannot take it again.
 */
const overfillFactor = 2;

/** A mailbox in this process. Its archetype reads it, and both the network and local sections write to it. */
export class LocalMailbox extends Resource implements Inbox {
  readonly capacityMessages: number;
  readonly capacityBytes: number;
  /** In a recording, a reader depends only on the message's sender, not on every earlier user of the mailbox. */
  readonly carriesClocks = true;
  private readonly dropsOverflow: boolean;
  private readonly receive: Reception;
  private readonly hub: Hub;
  private queue = new Deque<Received>();
  private queueBytes = 0;
  /** Undefined for TCP mailboxes. */
  private readonly shares: Shares | undefined;
  /** The part of the queue without an `origin`. A connected sender has room of its own, so its messages block no local one. */
  private localMessages = 0;
  private localBytes = 0;
  private readonly registration: Registration;
  /** The number of messages the current section has taken from the queue, and then from its own writes. */
  private taken = 0;
  private takenOwn = 0;
  /** The number of `localMessages` among those taken from the queue. */
  private takenLocal = 0;
  private written: Received[] = [];
  /** Local writes that are committed but not yet released. */
  private unreleased = 0;
  private unreleasedBytes = 0;
  /**
   * For each reader, the `localMessages` that it has taken and may still put back, up to the capacity. Another sender of its
   * node soon fills their places, and a reader that then waited for room would wait for itself. A context is the same
   * object in all its attempts, and serves only as a key here.
   */
  private readonly returnable = new WeakMap<Attempt, number>();
  /** The attempt that `takenLocal` and `written` belong to. */
  private user: Attempt | undefined = undefined;
  /** Told about reads and waits, which may need a connection. Undefined for TCP mailboxes, whose senders dial. */
  private readonly readers: Hub['readers'] | undefined;
  /** The value of the last call to `readers.noteAwaited`. */
  private isAwaited = false;
  private closed = false;

  constructor(
    hub: Hub,
    id: Value,
    addressOf: () => string | undefined,
    capacity: MailboxCapacity,
    dropsOverflow: boolean,
    receive: Reception,
  ) {
    super();
    this.hub = hub;
    this.capacityMessages = capacity.messages;
    this.capacityBytes = capacity.bytes;
    this.dropsOverflow = dropsOverflow;
    this.shares = dropsOverflow ? new Shares(capacity) : undefined;
    this.readers = dropsOverflow ? hub.readers : undefined;
    this.receive = receive;
    this.registration = hub.register(id, this, addressOf);
  }

  /**
   * Called by the network (see Inbox). Throws a TlaCodecError for invalid bytes, and propagates errors from
   * the host's hooks.
   */
  accept(
    payload: Uint8Array,
    origin: MessageOrigin | undefined,
    peer?: PeerIdentity,
    features?: readonly string[],
    source?: MessageSource,
  ): 'taken' | 'full' | 'invalid' {
    if (origin === undefined && !this.hasRoomFor(source)) return 'full';
    const { payload: message, clock } = unsealed(payload);
    const value = decodeValue(message);
    const outcome = this.receive(value, peer, features);
    if (outcome === 'invalid') return outcome;
    if (outcome === 'consumed') origin?.consumed(payload.length);
    else {
      this.push({ value, bytes: payload.length, origin, source, clock });
      this.wake();
    }
    return 'taken';
  }

  /** The number of messages that the section could still take; undefined while another section's commit holds the mailbox. */
  readLength(attempt: Attempt): number | undefined {
    attempt.touch(this);
    if (this.owner !== undefined && this.owner !== attempt) return undefined;
    if (this.closed) throw closedError('mailbox');
    this.readers?.noteRead();
    return this.queue.length - this.taken + this.written.length - this.takenOwn;
  }

  override commit(scope: CommitScope & Witness): void {
    const { taken, written, takenOwn } = this;
    if (taken === 0 && written.length === 0) return;
    if (!this.dropsOverflow && this.user !== undefined)
      this.returnable.set(this.user, Math.min(this.returnableBy(this.user), this.capacityMessages));
    this.forget();
    for (let count = taken; count > 0; count -= 1) {
      const message = this.queue.shift();
      if (message === undefined) break;
      this.queueBytes -= message.bytes;
      this.shares?.remove(message.source, message.bytes);
      if (message.origin === undefined) {
        this.localMessages -= 1;
        this.localBytes -= message.bytes;
      } else message.origin.consumed(message.bytes);
    }
    if (written.length > takenOwn) this.sendOwn(written.slice(takenOwn), scope);
    // There is room again for writers, and the length has changed.
    if (taken > 0) this.wake();
  }

  override abort(): void {
    this.forget();
    if (this.closed) this.handOver();
  }

  override close(): Promise<void> {
    if (!this.closed) {
      this.closed = true;
      this.handOver();
      this.reportWaiting();
      this.wake();
    }
    return Promise.resolve();
  }

  override unpark(waiter: Waiter): void {
    super.unpark(waiter);
    this.reportWaiting();
  }

  protected override onParked(): void {
    this.reportWaiting();
  }

  protected override readValue(attempt: Attempt & Listener): Value | undefined {
    if (this.closed) throw closedError('mailbox');
    this.readers?.noteRead();
    const message = this.queue.at(this.taken);
    if (message !== undefined) {
      this.taken += 1;
      if (message.origin === undefined) {
        this.takenLocal += 1;
        this.user = attempt;
      }
      attempt.learn?.(message.clock);
      return message.value;
    }
    // An earlier message that waits for the disk must come first.
    const own = this.unreleased > 0 ? undefined : this.written[this.takenOwn];
    if (own !== undefined) this.takenOwn += 1;
    return own?.value;
  }

  /** A section that finds room may write any number of messages. At a full mailbox, it may only put messages back. */
  protected override writeValue(value: Value, attempt: Attempt): boolean {
    if (this.closed) throw closedError('mailbox');
    const waiting = this.localMessages + this.unreleased - this.takenLocal;
    const waitingBytes = this.localBytes + this.unreleasedBytes;
    const isFull = waiting >= this.capacityMessages || (waiting > 0 && waitingBytes >= this.capacityBytes);
    if (!this.dropsOverflow && isFull && this.returnableBy(attempt) === 0) return false;
    this.user = attempt;
    const source = attempt.identity;
    this.written.push({ value, bytes: encoded(value)?.length ?? 0, origin: undefined, source });
    return true;
  }

  private reportWaiting(): void {
    const isAwaited = this.hasParked && !this.closed;
    if (isAwaited === this.isAwaited) return;
    this.isAwaited = isAwaited;
    this.readers?.noteAwaited(isAwaited);
  }

  /** Includes the reads and writes of the current section. */
  private returnableBy(attempt: Attempt): number {
    const earlier = this.returnable.get(attempt) ?? 0;
    return Math.max(0, earlier + this.takenLocal + this.takenOwn - this.written.length);
  }

  /** For a message that is dropped if it finds no room. */
  private hasRoomFor(source: MessageSource | undefined): boolean {
    const fill = Math.max(this.queue.length / this.capacityMessages, this.queueBytes / this.capacityBytes);
    return fill < 1 || (fill < overfillFactor && this.shares?.hasRoom(source) === true);
  }

  private push(message: Received): void {
    this.queue.push(message);
    this.queueBytes += message.bytes;
    this.shares?.add(message.source, message.bytes);
    if (message.origin !== undefined) return;
    this.localMessages += 1;
    this.localBytes += message.bytes;
  }

  private sendOwn(own: readonly Received[], scope: CommitScope & Witness): void {
    const { clock } = scope;
    const sent = clock === undefined ? own : own.map((message) => ({ ...message, clock }));
    const sentBytes = sent.reduce((sum, { bytes }) => sum + bytes, 0);
    this.unreleased += sent.length;
    this.unreleasedBytes += sentBytes;
    const arrive = (messages: readonly Received[]): void => {
      this.unreleased -= sent.length;
      this.unreleasedBytes -= sentBytes;
      this.deliver(messages);
    };
    scope.release(
      () => arrive(sent),
      () => arrive([]),
    );
  }

  private deliver(messages: readonly Received[]): void {
    for (const message of messages) {
      if (this.dropsOverflow && !this.hasRoomFor(message.source)) this.registration.noteDropped();
      else this.push(message);
    }
    if (this.closed) this.handOver();
    this.wake();
  }

  /** Passes unread messages to the next mailbox with this id. A committing section keeps the ones it has taken. */
  private handOver(): void {
    const all = this.queue;
    this.queue = new Deque();
    this.queueBytes = 0;
    this.shares?.clear();
    this.localMessages = 0;
    this.localBytes = 0;
    while (this.queue.length < this.taken) this.push(all.shift() as Received);
    const unread: Letter[] = [];
    for (let message = all.shift(); message !== undefined; message = all.shift()) {
      const { value, bytes, origin } = message;
      if (this.dropsOverflow || this.hub.isClosed) continue;
      const payload = encoded(value);
      if (payload !== undefined)
        unread.push({ payload, origin: { consumed: () => origin?.consumed(bytes) } });
    }
    this.registration.end(unread);
  }

  private forget(): void {
    this.user = undefined;
    this.taken = 0;
    this.takenOwn = 0;
    this.takenLocal = 0;
    if (this.written.length > 0) this.written = [];
  }
}

/** Values that cannot be encoded, such as the subsets of a large set, can still be written to a mailbox of the same process. */
function encoded(value: Value): Uint8Array | undefined {
  try {
    return encodeValue(value);
  } catch (error) {
    if (error instanceof TlaCodecError) return undefined;
    throw error;
  }
}
