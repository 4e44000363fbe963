import type { Value } from '../tla/index.ts';
import { Deque } from '../deque.ts';
import type { Directory } from './directory.ts';
import type { ProbedChannel } from './relaxed/gated-channel.ts';
import { BufferedChannel, LossyChannel, SendBuffer } from './mail.ts';
import type { MessageOrigin } from './mail.ts';
import type { Deliverer, MailboxSlot } from './mailbox-slot.ts';

/**
 * A reliable channel to a mailbox on the same hub, bypassing the network. Messages queue here while the mailbox does
 * not exist or has reached its per-sender capacity.
 */
export class LocalChannel extends BufferedChannel implements Deliverer, MessageOrigin {
  private readonly slot: MailboxSlot;
  private readonly queue = new Deque<Uint8Array>();
  /** Messages that the mailbox has received from this channel and not consumed. */
  private unreadMessages = 0;
  private unreadBytes = 0;

  constructor(directory: Directory, id: Value, bufferMessages: number, bufferBytes: number) {
    super(new SendBuffer(bufferMessages, bufferBytes));
    this.slot = directory.attach(id, this);
  }

  send(payload: Uint8Array): void {
    this.queue.push(payload);
    this.deliver();
  }

  inboxChanged(): void {
    this.deliver();
  }

  consumed(bytes: number): void {
    this.unreadMessages -= 1;
    this.unreadBytes -= bytes;
    this.deliver();
  }

  private deliver(): void {
    while (this.queue.length > 0 && this.mailboxHasRoom) {
      const payload = this.queue.shift() as Uint8Array;
      this.unreadMessages += 1;
      this.unreadBytes += payload.length;
      this.slot.deliver(payload, this);
      this.buffer.remove(payload.length);
    }
  }

  private get mailboxHasRoom(): boolean {
    const { inbox } = this.slot;
    if (inbox === undefined) return false;
    return this.unreadMessages < inbox.capacityMessages && this.unreadBytes < inbox.capacityBytes;
  }
}

/**
 * A relaxed channel to a mailbox on the same hub. Messages that cannot be delivered immediately are dropped and
 * counted.
 */
export class RelaxedLocalChannel extends LossyChannel implements ProbedChannel, Deliverer {
  private readonly watchers = new Set<() => void>();
  private readonly slot: MailboxSlot;

  constructor(directory: Directory, id: Value) {
    super();
    this.slot = directory.attach(id, this);
  }

  send(payload: Uint8Array, source: object = this): void {
    this.slot.deliver(payload, undefined, undefined, source);
  }

  inboxChanged(): void {
    for (const watcher of [...this.watchers]) watcher();
  }

  probe(): boolean {
    return this.slot.inbox !== undefined;
  }

  watch(listener: () => void): () => void {
    this.watchers.add(listener);
    return () => void this.watchers.delete(listener);
  }
}
