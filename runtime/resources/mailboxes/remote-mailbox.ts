import { Resource, UnsupportedOperation } from '../../kernel/resource.ts';
import type { Attempt, CommitScope } from '../../kernel/resource.ts';
import { NetworkError } from '../../net/index.ts';
import type { Hub, OutgoingChannel } from '../../net/index.ts';
import { encodeValue, toTlaString } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { sealed } from '../../tracing/index.ts';
import type { Clock, Witness } from '../../tracing/index.ts';
import { closedError } from '../errors.ts';

/** Callbacks into the mailbox set, used when a section commits. */
export interface SendingRules {
  /** The process with mailbox `id` is known to understand messages with clocks. */
  readonly readsClocks: (id: Value) => boolean;
  /** Messages may leave before the durable changes of their section are synced. */
  readonly skipsDisk: (() => boolean) | undefined;
  readonly onSent: ((message: Value) => void) | undefined;
}

/**
 * A write-only mailbox in another process. Messages are sent once the section's durable changes are synced, apart from
 * those that the host exempts with `urgentSkipsDisk`.
 */
export class RemoteMailbox extends Resource {
  private readonly id: Value;
  private readonly channel: OutgoingChannel;
  private readonly hub: Hub;
  private readonly rules: SendingRules;
  private readonly unsubscribe: () => void;
  private written: Uint8Array[] = [];
  /** The values of `written`, if `onSent` needs them. */
  private messages: Value[] | undefined = undefined;
  /** The `identity` of the context that has written them. */
  private writer: object | undefined = undefined;
  private closed = false;

  constructor(id: Value, channel: OutgoingChannel, hub: Hub, rules: SendingRules) {
    super();
    this.rules = rules;
    this.id = id;
    this.channel = channel;
    this.hub = hub;
    this.unsubscribe = channel.subscribe(() => this.wake());
  }

  get holdsMessages(): boolean {
    return this.channel.holdsMessages === true;
  }

  override commit(scope: CommitScope & Witness): void {
    if (this.written.length === 0) return;
    const { channel, messages, writer } = this;
    const skipsDisk = this.rules.skipsDisk?.() === true;
    // Validation takes a clock as proof that the sender's earlier writes are on disk.
    const clock = skipsDisk ? undefined : scope.clock;
    const written = clock === undefined ? this.written : this.withClock(this.written, clock);
    this.written = [];
    this.messages = undefined;
    const send = (): void => {
      for (const payload of written) channel.send(payload, writer);
      if (messages !== undefined) for (const message of messages) this.rules.onSent?.(message);
    };
    if (skipsDisk) {
      send();
      return;
    }
    scope.release(send, () => {
      for (const payload of written) channel.unreserve(payload.length);
    });
  }

  connect(): void {
    this.channel.connect?.();
  }

  private withClock(written: readonly Uint8Array[], clock: Clock): Uint8Array[] {
    return written.map((payload) => {
      const whole = this.rules.readsClocks(this.id) ? sealed(payload, clock) : payload;
      if (whole === payload || whole.length > this.hub.messageLimitBytes) return payload;
      this.channel.unreserve(payload.length);
      this.channel.reserve(whole.length);
      return whole;
    });
  }

  override abort(): void {
    if (this.written.length === 0) return;
    const { written } = this;
    this.written = [];
    this.messages = undefined;
    for (const payload of written) this.channel.unreserve(payload.length);
  }

  override close(): Promise<void> {
    if (!this.closed) {
      this.closed = true;
      this.unsubscribe();
      this.channel.leave?.();
      this.wake();
    }
    return Promise.resolve();
  }

  protected override readValue(): never {
    throw new UnsupportedOperation(
      this,
      'read',
      `${toTlaString(this.id)} is no local mailbox: only those of this node can be read here. ` +
        "Run all its readers on one node, and list it among that node's mailboxes, or in the option local",
    );
  }

  /** Only a section's first write checks for room. Its later writes may exceed the capacity. */
  protected override writeValue(value: Value, attempt: Attempt): boolean {
    if (this.closed) throw closedError('mailbox');
    const { hub } = this;
    if (hub.isClosed) {
      const message = `the hub was closed: nothing can be sent to mailbox ${toTlaString(this.id)}`;
      throw new NetworkError('CLOSED', message);
    }
    if (this.written.length === 0 && !this.channel.hasRoom()) return false;
    // Encode now rather than on commit, so that an unsendable value fails at the write.
    const payload = encodeValue(value);
    if (payload.length > hub.messageLimitBytes) {
      throw new NetworkError(
        'MESSAGE_TOO_LARGE',
        `a message of ${payload.length} bytes to ${toTlaString(this.id)} is over the limit of ${hub.messageLimitBytes}`,
      );
    }
    this.channel.reserve(payload.length);
    this.written.push(payload);
    this.writer = attempt.identity;
    if (this.rules.onSent !== undefined) (this.messages ??= []).push(value);
    return true;
  }
}
