import { complaintOf } from '../tla/host/refusal.ts';
import type { Value } from '../tla/index.ts';
import { TlaValueError, toTlaString } from '../tla/index.ts';
import type { MutableCounters } from './counters.ts';
import { NetworkError } from './errors.ts';
import type { Inbox, Letter, MessageOrigin, MessageSource } from './mail.ts';
import type { NetEnvironment, PeerIdentity } from './transport.ts';
import type { Warnings } from './warnings.ts';

/** A sender attached to a mailbox id. The mailbox may not currently exist. */
export interface Deliverer {
  /** Called whenever the mailbox is registered or unregistered. */
  inboxChanged(): void;
  /** Called when room frees up after `MailboxSlot.roomFor` returned less than the mailbox's capacity. */
  roomMade?(): void;
}

/** The connection on which a message arrived. A peer that does not listen has only a host. */
interface Sender {
  readonly address?: string | undefined;
  readonly features?: readonly string[] | undefined;
  readonly wire: { readonly remoteHost?: string | undefined; readonly peer: PeerIdentity | undefined };
}

/** State that all places of one hub share. */
export interface SlotContext {
  readonly counters: MutableCounters;
  readonly environment: NetEnvironment;
  readonly warnings: Warnings;
  /** Reports a change in the bytes held at `slot`. */
  noteKept(slot: MailboxSlot, bytes: number): void;
  /** Reports that `slot` may no longer be in use. */
  noteIdle(slot: MailboxSlot): void;
}

/** A mailbox's first refusal is reported immediately, and later ones at most this often. */
const warningIntervalMilliseconds = 60_000;

/**
 * The destination of every message to one mailbox id. It outlives the mailbox. Reliable messages that arrive while
 * there is no mailbox, or that a closed one left unread, are held for the next one.
 */
export class MailboxSlot {
  readonly id: Value;
  inbox: Inbox | undefined = undefined;
  readonly deliverers = new Set<Deliverer>();
  private readonly context: SlotContext;
  private kept: Letter[] = [];
  private keptBytes = 0;
  /** Unread messages from disconnected senders. */
  private absentMessages = 0;
  private absentBytes = 0;
  private readonly curtailed = new Set<Deliverer>();
  private refusals = 0;
  private warnedMilliseconds = -Infinity;
  private hasOverflowed = false;

  constructor(context: SlotContext, id: Value) {
    this.context = context;
    this.id = id;
  }

  /** Counts a relaxed message that has found no room, and reports the first. */
  noteDropped(): void {
    this.context.counters.messagesDroppedMailboxFull += 1;
    if (this.hasOverflowed) return;
    this.hasOverflowed = true;
    this.context.warnings.mailboxFull(this.id);
  }

  /** The number of messages that are held for the next mailbox. */
  get keptMessages(): number {
    return this.kept.length;
  }

  /** Nothing would be lost if this slot were forgotten. */
  get isIdle(): boolean {
    return (
      this.inbox === undefined &&
      this.deliverers.size === 0 &&
      this.kept.length === 0 &&
      this.absentMessages === 0
    );
  }

  change(inbox: Inbox | undefined): void {
    this.inbox = inbox;
    if (inbox !== undefined) {
      const letters = this.kept;
      this.forgetKept();
      for (const { payload, origin, peer } of letters) this.hand(inbox, payload, origin, { wire: { peer } });
    }
    for (const deliverer of [...this.deliverers]) deliverer.inboxChanged();
    this.context.noteIdle(this);
  }

  /**
   * Delivers a message. A reliable one has an origin and always fits. Returns `refused` if the mailbox rejects it as
   * invalid. See `Inbox.accept` for `source`.
   */
  deliver(
    payload: Uint8Array,
    origin: MessageOrigin | undefined,
    sender?: Sender,
    source?: MessageSource,
  ): 'taken' | 'full' | 'refused' | 'gone' {
    if (this.inbox !== undefined) return this.hand(this.inbox, payload, origin, sender, source);
    if (origin === undefined) {
      this.context.counters.messagesDroppedNoMailbox += 1;
      return 'gone';
    }
    // The payload is part of a larger buffer; a copy releases the rest.
    this.keep({ payload: Uint8Array.from(payload), origin, peer: sender?.wire.peer });
    return 'taken';
  }

  /** Takes back the unread messages of a closed mailbox. */
  takeBack(letters: readonly Letter[]): void {
    for (const letter of letters) {
      if (this.inbox === undefined) this.keep(letter);
      else this.hand(this.inbox, letter.payload, letter.origin);
    }
  }

  /** Discards the messages held for a mailbox that was not reopened. */
  dropKept(): void {
    const letters = this.kept;
    this.forgetKept();
    this.context.counters.messagesDroppedNoMailbox += letters.length;
    for (const { payload, origin } of letters) origin.consumed(payload.length);
    this.context.noteIdle(this);
  }

  /**
   * The capacity available to one sender. Unread messages from disconnected senders count against everyone. Otherwise
   * each restart of a sender could add another mailbox's worth.
   */
  roomFor(deliverer: Deliverer): { readonly messages: number; readonly bytes: number } {
    if (this.inbox === undefined) return { messages: 0, bytes: 0 };
    const { capacityMessages, capacityBytes } = this.inbox;
    if (this.absentMessages > 0) this.curtailed.add(deliverer);
    return {
      messages: Math.max(0, capacityMessages - this.absentMessages),
      bytes: Math.max(0, capacityBytes - this.absentBytes),
    };
  }

  /**
   * Adds the unread messages of a sender that disconnected. The numbers are negative when it reconnects or a message is
   * read.
   */
  noteAbsent(messages: number, bytes: number): void {
    this.absentMessages += messages;
    this.absentBytes += bytes;
    if (messages >= 0) return;
    if (this.curtailed.size > 0) {
      const waiting = [...this.curtailed];
      this.curtailed.clear();
      for (const deliverer of waiting) deliverer.roomMade?.();
    }
    if (this.absentMessages === 0) this.context.noteIdle(this);
  }

  private hand(
    inbox: Inbox,
    payload: Uint8Array,
    origin: MessageOrigin | undefined,
    sender?: Sender,
    source?: MessageSource,
  ): 'taken' | 'full' | 'refused' {
    const { counters } = this.context;
    let answer: 'taken' | 'full' | 'invalid';
    let cause: unknown;
    try {
      answer = inbox.accept(payload, origin, sender?.wire.peer, sender?.features, source);
    } catch (error) {
      answer = 'invalid';
      cause = error;
    }
    if (answer === 'taken') {
      counters.messagesIn += 1;
      return answer;
    }
    origin?.consumed(payload.length);
    if (answer === 'full') {
      this.noteDropped();
      return answer;
    }
    counters.messagesRefused += 1;
    this.warnOfRefusal(cause, sender);
    return 'refused';
  }

  private warnOfRefusal(cause: unknown, sender: Sender | undefined): void {
    this.refusals += 1;
    const { environment } = this.context;
    const now = environment.clock.nowMilliseconds();
    if (now - this.warnedMilliseconds < warningIntervalMilliseconds) return;
    this.warnedMilliseconds = now;
    const peer = sender?.wire.peer;
    const name =
      peer === undefined ? (sender?.address ?? sender?.wire.remoteHost) : JSON.stringify(peer.name);
    const from = name === undefined ? '' : `${this.refusals === 1 ? '' : ', the last'} from ${name}`;
    const count = this.refusals === 1 ? 'a message' : `${this.refusals} messages`;
    const reason =
      cause === undefined
        ? 'isAcceptable answered false'
        : cause instanceof TlaValueError
          ? complaintOf(cause)
          : cause instanceof NetworkError
            ? cause.message
            : String(cause);
    environment.warn?.(
      new NetworkError(
        'MESSAGE_REFUSED',
        `mailbox ${toTlaString(this.id)} refused ${count}${from}, which it left out: ${reason}`,
        { cause },
      ),
    );
    this.refusals = 0;
  }

  private keep(letter: Letter): void {
    this.kept.push(letter);
    this.keptBytes += letter.payload.length;
    this.context.noteKept(this, letter.payload.length);
  }

  private forgetKept(): void {
    this.kept = [];
    this.context.noteKept(this, -this.keptBytes);
    this.keptBytes = 0;
  }
}
