import type { Value } from '../../tla/index.ts';
import { ByteReader } from '../wire/bytes.ts';
import type { DropCause } from '../counters.ts';
import type { Directory } from '../directory.ts';
import type { Duplex, Half } from '../wire/duplex.ts';
import { comfortableBodyBytes } from '../wire/frames.ts';
import type { HubContext } from '../hub-context.ts';
import { isNotice, takeNotice } from '../lives/notices.ts';
import type { MessageOrigin } from '../mail.ts';
import type { Deliverer, MailboxSlot } from '../mailbox-slot.ts';
import { buildWelcome, frameKinds, idLimitBytes, readId } from '../wire/protocol.ts';
import type { Hello } from '../wire/protocol.ts';
import type { NetTimer } from '../transport.ts';
import type { Wire } from '../wire/wire.ts';

/** An acknowledgement is sent after this many messages, bytes or milliseconds, or on request. */
const acknowledgeMessages = 128;
const acknowledgeBytes = 256 * 1024;
const acknowledgeMilliseconds = 20;
/** Mailboxes one sender may write to. */
export const channelLimit = 4096;
/** The memory of a channel and its mailbox slot, without the id. */
const channelBytes = 1024;

/**
 * The receiving side of a reliable link, which persists across one sender's connections. It delivers each message once,
 * acknowledges it, and grants more room as readers empty the mailboxes.
 */
export class ReliableSession implements Half {
  /** The sender's id for this link. A new link with the same sender and target replaces it. */
  private readonly session: string;
  /** Our id for this link. */
  readonly link: string;
  /** The id that the sender used before our welcome: that of our last life, or an empty one. */
  private readonly formerLink: string;
  /** An estimate of the memory that the channels take. */
  heldBytes = 0;
  /** The highest `serial` of its connections. */
  serial = 0;
  private readonly context: HubContext;
  private readonly channels = new Map<number, IncomingChannel>();
  private readonly granting = new Set<IncomingChannel>();
  /** Channels whose messages have been read since their last grant. */
  private read: IncomingChannel[] = [];
  private readonly disconnected: (session: ReliableSession) => void;
  private hasAccepted = false;
  private finished = false;
  private duplex: Duplex | undefined = undefined;
  /** A control frame is due. */
  private owesControl = false;
  private delivered = 0;
  private acknowledged = 0;
  private bytesSinceAcknowledged = 0;
  private timer: NetTimer | undefined = undefined;

  /** @param disconnected Called when the connection ends, unless this session dropped it. */
  constructor(
    context: HubContext,
    hello: Hello,
    link: string,
    disconnected: (session: ReliableSession) => void,
  ) {
    this.context = context;
    this.session = hello.session;
    this.formerLink = hello.link;
    this.link = link;
    this.disconnected = disconnected;
  }

  /** The sender has said that it will not come back. */
  get isFinished(): boolean {
    return this.finished;
  }

  /**
   * True if a hello with these ids belongs to this session. A sender that has missed the welcome gets a new one, because the
   * link's id tells the time. If it has opened a channel, it did get the welcome, and its hello is only late.
   */
  isContinuedBy(session: string, link: string): boolean {
    if (session !== this.session) return false;
    const isFromBeforeWelcome = link === '' || link === this.formerLink;
    return isFromBeforeWelcome ? this.channels.size > 0 : link === this.link;
  }

  private get wire(): Wire | undefined {
    return this.duplex?.wire;
  }

  /** Continues on a new connection, after its hello has been read. */
  resume(duplex: Duplex): void {
    this.leave('superseded');
    const { wire } = duplex;
    this.duplex = duplex;
    this.serial = Math.max(this.serial, duplex.serial);
    for (const channel of this.channels.values()) channel.setPresent(true);
    duplex.receiver = this;
    wire.acceptLargeFrames();
    buildWelcome(wire.frame, { link: this.link, delivered: this.delivered });
    wire.sendFrame();
    this.noteAcknowledged();
  }

  onFrame(body: Uint8Array): DropCause | undefined {
    const reader = new ByteReader(body);
    const kind = reader.integer();
    if (kind === frameKinds.data) return this.data(reader);
    return kind === frameKinds.open ? this.open(reader) : 'malformed';
  }

  onFlush(): void {
    if (this.owesControl) this.sendControl();
  }

  onProgress(): void {
    this.reportSoon();
  }

  onClosed(): void {
    this.disconnect();
    this.disconnected(this);
  }

  /** Ends the session. For `local`, sends a final acknowledgement and leaves the connection open. */
  close(cause: 'local' | 'superseded'): void {
    if (cause === 'local') this.sendControl();
    else this.leave(cause);
    this.disconnect();
    for (const channel of this.channels.values()) channel.detach();
  }

  /** Drops the current connection. */
  private leave(cause: DropCause): void {
    const { duplex } = this;
    if (duplex === undefined) return;
    duplex.receiver = undefined;
    this.duplex = undefined;
    duplex.wire.fail(cause);
  }

  private reportSoon(): void {
    this.owesControl = true;
    this.wire?.requestFlush();
  }

  private disconnect(): void {
    this.duplex = undefined;
    this.timer?.cancel();
    this.timer = undefined;
    for (const channel of this.channels.values()) channel.setPresent(false);
  }

  private open(reader: ByteReader): DropCause | undefined {
    while (!reader.atEnd) {
      const number = reader.integer();
      const encodedId = reader.block(idLimitBytes);
      if (isNotice(number)) {
        const notice = readId(encodedId);
        const fault =
          notice === undefined
            ? 'malformed'
            : takeNotice(this.context, this.duplex as Duplex, number, notice);
        if (fault !== undefined) return fault;
        continue;
      }
      const known = this.channels.get(number);
      if (known !== undefined) {
        if (!known.isFor(encodedId)) return 'malformed';
        this.noteGrant(known);
        continue;
      }
      if (number === 0) return 'malformed';
      if (this.channels.size >= channelLimit) return 'tooMany';
      const id = readId(encodedId);
      if (id === undefined) return 'badMessage';
      const channel = new IncomingChannel(
        this,
        this.context.directory,
        number,
        Uint8Array.from(encodedId),
        id,
      );
      this.channels.set(number, channel);
      this.heldBytes += channelBytes + 2 * encodedId.length;
      channel.inboxChanged();
    }
    return undefined;
  }

  private data(reader: ByteReader): DropCause | undefined {
    const { counters } = this.context;
    let number = reader.integer();
    if (number === 0 || number > this.delivered + 1) return 'malformed';
    this.finished = reader.atEnd;
    let isAsked = false;
    let hasRefused = false;
    while (!reader.atEnd) {
      const channelNumber = reader.integer();
      if (channelNumber === 0) {
        isAsked = true;
        continue;
      }
      const payload = reader.block(this.context.frameLimitBytes);
      if (number <= this.delivered) {
        counters.messagesDuplicate += 1;
      } else {
        const channel = this.channels.get(channelNumber);
        if (channel === undefined) return 'malformed';
        if (!channel.hasGrant) return 'creditExceeded';
        // A refused message counts as delivered, because resending it would not help.
        if (channel.deliver(payload, this.duplex)) this.hasAccepted = true;
        else hasRefused = true;
        this.delivered = number;
        this.bytesSinceAcknowledged += payload.length;
      }
      number += 1;
    }
    if (hasRefused && !this.hasAccepted) return 'badMessage';
    if (isAsked) {
      for (const channel of this.read) this.granting.add(channel);
      this.read = [];
    }
    this.acknowledgeSoon(isAsked);
    return undefined;
  }

  private acknowledgeSoon(isAsked: boolean): void {
    const owed = this.delivered - this.acknowledged;
    if (isAsked || owed >= acknowledgeMessages || this.bytesSinceAcknowledged >= acknowledgeBytes) {
      this.reportSoon();
    } else if (owed > 0 && this.timer === undefined) {
      this.timer = this.context.environment.clock.setTimer(acknowledgeMilliseconds, () => {
        this.timer = undefined;
        if (this.delivered > this.acknowledged) this.reportSoon();
      });
    }
  }

  private noteAcknowledged(): void {
    this.acknowledged = this.delivered;
    this.bytesSinceAcknowledged = 0;
  }

  /** Schedules a grant for the channel. */
  noteGrant(channel: IncomingChannel): void {
    this.granting.add(channel);
    this.reportSoon();
  }

  /** Notes a small gain in room, which is granted only when the sender asks. */
  noteRead(channel: IncomingChannel): void {
    this.read.push(channel);
  }

  private sendControl(): void {
    const { wire } = this;
    if (wire === undefined) return;
    this.owesControl = false;
    const { frame } = wire;
    frame.begin(frameKinds.control);
    frame.integer(this.delivered);
    for (const channel of this.granting) {
      if (frame.bodyBytes >= comfortableBodyBytes) {
        this.reportSoon();
        break;
      }
      this.granting.delete(channel);
      frame.integer(channel.number);
      const { limitMessages, limitBytes } = channel.grant();
      frame.integer(limitMessages);
      frame.integer(limitBytes);
    }
    wire.sendFrame();
    this.noteAcknowledged();
  }
}

/** One reliable sender's channel to one mailbox. All counts run from the start of the link. */
class IncomingChannel implements Deliverer, MessageOrigin {
  readonly number: number;
  private readonly session: ReliableSession;
  private readonly directory: Directory;
  private readonly encodedId: Uint8Array;
  private readonly slot: MailboxSlot;
  private receivedMessages = 0;
  private receivedBytes = 0;
  private consumedMessages = 0;
  private consumedBytes = 0;
  private limitMessages = 0;
  private limitBytes = 0;
  private isPresent = true;
  private isRead = false;

  constructor(
    session: ReliableSession,
    directory: Directory,
    number: number,
    encodedId: Uint8Array,
    id: Value,
  ) {
    this.session = session;
    this.directory = directory;
    this.number = number;
    this.encodedId = encodedId;
    this.slot = directory.attach(id, this);
  }

  isFor(encodedId: Uint8Array): boolean {
    return Buffer.compare(this.encodedId, encodedId) === 0;
  }

  detach(): void {
    this.directory.detach(this.slot, this);
  }

  inboxChanged(): void {
    if (this.slot.inbox !== undefined) this.session.noteGrant(this);
  }

  roomMade(): void {
    this.session.noteGrant(this);
  }

  /** While the sender is disconnected, its unread messages are charged to the mailbox's slot. */
  setPresent(isPresent: boolean): void {
    if (this.isPresent === isPresent) return;
    this.isPresent = isPresent;
    const messages = this.receivedMessages - this.consumedMessages;
    const bytes = this.receivedBytes - this.consumedBytes;
    if (messages > 0) this.slot.noteAbsent(isPresent ? -messages : messages, isPresent ? -bytes : bytes);
  }

  get hasGrant(): boolean {
    return this.receivedMessages < this.limitMessages && this.receivedBytes < this.limitBytes;
  }

  /** False if the mailbox refused the message. */
  deliver(payload: Uint8Array, sender: Duplex | undefined): boolean {
    this.receivedMessages += 1;
    this.receivedBytes += payload.length;
    return this.slot.deliver(payload, this, sender) === 'taken';
  }

  consumed(bytes: number): void {
    this.consumedMessages += 1;
    this.consumedBytes += bytes;
    if (!this.isPresent) {
      this.slot.noteAbsent(-1, -bytes);
      return;
    }
    const { inbox } = this.slot;
    if (inbox === undefined) return;
    const { capacityMessages, capacityBytes } = inbox;
    // Granting half the capacity at a time keeps grants rare, and never starves the sender of a reader that keeps up.
    const messages = this.consumedMessages + capacityMessages - this.limitMessages;
    const bytesMore = this.consumedBytes + capacityBytes - this.limitBytes;
    if (messages * 2 >= capacityMessages || bytesMore * 2 >= capacityBytes) {
      this.session.noteGrant(this);
    } else if (!this.isRead) {
      this.isRead = true;
      this.session.noteRead(this);
    }
  }

  /** Returns the updated limits. They do not grow while the mailbox is closed. */
  grant(): { readonly limitMessages: number; readonly limitBytes: number } {
    this.isRead = false;
    const room = this.slot.roomFor(this);
    this.limitMessages = Math.max(this.limitMessages, this.consumedMessages + room.messages);
    this.limitBytes = Math.max(this.limitBytes, this.consumedBytes + room.bytes);
    return { limitMessages: this.limitMessages, limitBytes: this.limitBytes };
  }
}
