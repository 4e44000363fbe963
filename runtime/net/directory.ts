import { ValueMap } from '../tla/index.ts';
import type { Value } from '../tla/index.ts';
import type { MutableCounters } from './counters.ts';
import { NetworkError } from './errors.ts';
import type { Inbox, Letter } from './mail.ts';
import { MailboxSlot } from './mailbox-slot.ts';
import type { Deliverer, SlotContext } from './mailbox-slot.ts';
import type { NetEnvironment } from './transport.ts';
import { Warnings } from './warnings.ts';

/** A hub's mailboxes by id. An id is kept only while it is in use. */
export class Directory {
  readonly warnings: Warnings;
  private readonly slots = new ValueMap<MailboxSlot>();
  private readonly context: SlotContext;
  private readonly keptLimitBytes: number;
  /** The bytes held for each closed mailbox, oldest first. */
  private readonly keeping = new Map<MailboxSlot, number>();
  private keptBytes = 0;

  /** @param keptLimitBytes The total held for closed mailboxes. Beyond it, the oldest ones lose their messages. */
  constructor(
    counters: MutableCounters,
    environment: NetEnvironment,
    keptLimitBytes: number = 64 * 1024 * 1024,
  ) {
    this.keptLimitBytes = keptLimitBytes;
    this.warnings = new Warnings(environment, () => this.mailboxes());
    this.context = {
      counters,
      environment,
      warnings: this.warnings,
      noteKept: (slot, bytes) => this.noteKept(slot, bytes),
      noteIdle: (slot) => this.forgetIdle(slot),
    };
  }

  /** Puts a mailbox at `id`. Throws NetworkError `MAILBOX_TAKEN`. */
  register(id: Value, inbox: Inbox): MailboxSlot {
    const slot = this.slotOf(id);
    if (slot.inbox !== undefined) {
      throw new NetworkError(
        'MAILBOX_TAKEN',
        `this hub has a mailbox ${String(id)} already: give one of the mailbox sets a \`name\``,
      );
    }
    this.warnings.mailboxOpened(id);
    slot.change(inbox);
    return slot;
  }

  /** Takes back the unread messages of a closed mailbox. Its slot is gone if no sender was attached. */
  takeBack(id: Value, letters: readonly Letter[]): void {
    if (letters.length > 0) this.slotOf(id).takeBack(letters);
  }

  /** Attaches a sender to the slot of mailbox `id`, until `detach`. */
  attach(id: Value, deliverer: Deliverer): MailboxSlot {
    const slot = this.slotOf(id);
    slot.deliverers.add(deliverer);
    if (slot.inbox === undefined) this.warnings.mailboxWanted(id);
    return slot;
  }

  detach(slot: MailboxSlot, deliverer: Deliverer): void {
    slot.deliverers.delete(deliverer);
    this.forgetIdle(slot);
  }

  /** The number of ids in use. */
  get size(): number {
    return [...this.slots.values()].length;
  }

  /** The ids of the mailboxes that exist. */
  *mailboxes(): IterableIterator<Value> {
    for (const slot of this.slots.values()) if (slot.inbox !== undefined) yield slot.id;
  }

  /** The number of reliable messages that wait for a mailbox to open at `id`. */
  keptFor(id: Value): number {
    return this.slots.get(id)?.keptMessages ?? 0;
  }

  has(id: Value): boolean {
    return this.slots.get(id)?.inbox !== undefined;
  }

  private slotOf(id: Value): MailboxSlot {
    const known = this.slots.get(id);
    if (known !== undefined) return known;
    const slot = new MailboxSlot(this.context, id);
    this.slots.set(id, slot);
    return slot;
  }

  private forgetIdle(slot: MailboxSlot): void {
    if (slot.isIdle && this.slots.get(slot.id) === slot) this.slots.delete(slot.id);
  }

  private noteKept(slot: MailboxSlot, bytes: number): void {
    const kept = (this.keeping.get(slot) ?? 0) + bytes;
    this.keptBytes += bytes;
    if (bytes < 0) this.keeping.delete(slot);
    else this.keeping.set(slot, kept);
    for (const oldest of this.keeping.keys()) {
      if (this.keptBytes <= this.keptLimitBytes || this.keeping.size === 1) return;
      oldest.dropKept();
    }
  }
}
