import { encodeValue, makeTuple } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { noteAnnouncement } from './announcements.ts';
import { ByteReader } from '../wire/bytes.ts';
import type { DropCause } from '../counters.ts';
import type { Directory } from '../directory.ts';
import type { Duplex, Half } from '../wire/duplex.ts';
import type { HubContext } from '../hub-context.ts';
import { introductionId, readIntroductionId } from '../wire/introduction.ts';
import { isNotice, takeNotice } from '../lives/notices.ts';
import type { MessageSource } from '../mail.ts';
import type { Deliverer, MailboxSlot } from '../mailbox-slot.ts';
import {
  frameKinds,
  idLimitBytes,
  introductionChannel,
  readId,
  relaxedLayouts,
  sourcesChannel,
  successionChannel,
} from '../wire/protocol.ts';
import { channelLimit } from '../reliable/session.ts';
import type { NetTimer } from '../transport.ts';

/**
 * A peer introduces itself right after its preamble. If it has not after this time or four round trips, whichever is
 * longer, we take it for an older version until it does.
 */
const introductionMilliseconds = 200;

/** The receiving half of a relaxed connection. It delivers a message if the mailbox exists and has room. */
export class RelaxedSession implements Half {
  private readonly context: HubContext;
  private readonly duplex: Duplex;
  private readonly channels = new Map<number, RelaxedIncoming>();
  private hasAccepted = false;
  /** The sender has probed us before, so it understands replies. */
  private hasAsked = false;
  private owesAnswer = false;
  private isIntroduced = false;
  /** Undefined if the sender does not number its connections. */
  private isSuperseded: (() => boolean) | undefined = undefined;
  /** Spares the next message of the same source a new string. */
  private latestSource: { readonly number: number; readonly name: string } | undefined = undefined;
  private introductionTimer: NetTimer | undefined = undefined;

  constructor(context: HubContext, duplex: Duplex) {
    this.context = context;
    this.duplex = duplex;
    if (!duplex.isDialled) return;
    this.introduce();
    const { handshakeMilliseconds } = duplex.wire;
    this.introductionTimer = context.environment.clock.setTimer(
      Math.max(introductionMilliseconds, 4 * handshakeMilliseconds),
      () => this.noteReleased(),
    );
  }

  onFlush(): void {
    if (!this.owesAnswer) return;
    this.owesAnswer = false;
    const { wire } = this.duplex;
    wire.frame.begin(frameKinds.control);
    wire.sendFrame();
  }

  onProgress(): void {
    if (this.hasAsked) this.answerSoon();
  }

  onFrame(body: Uint8Array): DropCause | undefined {
    const reader = new ByteReader(body);
    const kind = reader.integer();
    if (kind === frameKinds.data) return this.data(reader);
    return kind === frameKinds.open ? this.open(reader) : 'malformed';
  }

  onClosed(): void {
    this.introductionTimer?.cancel();
    this.context.announcements.end(this.duplex);
    if (this.context.routes.forget(this.duplex)) this.context.peers.announceChange();
    for (const channel of this.channels.values()) channel.detach();
  }

  private answerSoon(): void {
    this.owesAnswer = true;
    this.duplex.wire.requestFlush();
  }

  private noteReleased(): void {
    this.context.announcements.suspend(this.duplex);
    this.context.introduced(this.duplex, undefined);
    this.duplex.isAnonymous = true;
    this.context.peers.announceChange();
  }

  /** Sends our introduction and announces our mailboxes. */
  private introduce(): void {
    const { wire } = this.duplex;
    wire.frame.begin(frameKinds.open);
    wire.frame.integer(introductionChannel);
    wire.frame.block(introductionId(this.context.peers.own, this.duplex.isUrgent));
    wire.frame.integer(sourcesChannel);
    wire.frame.block(encodeValue(makeTuple(false)));
    wire.sendFrame();
    this.context.announcements.begin(this.duplex);
  }

  private open(reader: ByteReader): DropCause | undefined {
    if (reader.atEnd) {
      this.hasAsked = true;
      this.answerSoon();
    }
    while (!reader.atEnd) {
      const number = reader.integer();
      const id = readId(reader.block(idLimitBytes));
      if (id === undefined) return 'badMessage';
      if (number === successionChannel) {
        if (this.isSuperseded !== undefined) return 'malformed';
        this.isSuperseded = this.context.successions.note(this.duplex.wire, id);
        if (this.isSuperseded === undefined) return 'malformed';
        continue;
      }
      if (number >= introductionChannel) {
        const fault = this.openReserved(number, id);
        if (fault !== undefined) return fault;
        continue;
      }
      if (number === 0 || this.channels.has(number)) return 'malformed';
      if (this.channels.size >= channelLimit) return 'tooMany';
      this.channels.set(number, new RelaxedIncoming(this.context.directory, id));
    }
    return undefined;
  }

  private openReserved(number: number, id: Value): DropCause | undefined {
    if (number === sourcesChannel) {
      this.duplex.readsSources = true;
      return undefined;
    }
    if (isNotice(number)) return takeNotice(this.context, this.duplex, number, id);
    return number === introductionChannel ? this.noteIntroduction(id) : this.noteMailboxes(id);
  }

  private noteIntroduction(id: Value): DropCause | undefined {
    const read = readIntroductionId(id);
    if (read === undefined || this.isIntroduced) return 'malformed';
    this.isIntroduced = true;
    this.duplex.isAnonymous = false;
    this.introductionTimer?.cancel();
    this.duplex.isUrgent = read.isUrgent;
    if (this.duplex.isDialled) this.context.announcements.resume(this.duplex);
    else this.introduce();
    this.context.introduced(this.duplex, read.introduction);
    return undefined;
  }

  private noteMailboxes(id: Value): DropCause | undefined {
    if (!this.isIntroduced) return 'malformed';
    const fault = noteAnnouncement(this.context.routes, this.duplex, id);
    this.context.peers.announceChange();
    return fault;
  }

  private data(reader: ByteReader): DropCause | undefined {
    const layout = reader.integer();
    if (layout !== relaxedLayouts.plain && layout !== relaxedLayouts.withSources) return 'malformed';
    if (this.isSuperseded?.() === true) return 'superseded';
    // Only a link with an address numbers its connections.
    if (this.isSuperseded === undefined) this.duplex.carriesRoutedMessages = true;
    let hasRefused = false;
    while (!reader.atEnd) {
      const channel = this.channels.get(reader.integer());
      if (channel === undefined) return 'malformed';
      const source = this.sourceOf(layout === relaxedLayouts.withSources ? reader.integer() : 0);
      const payload = reader.block(this.context.frameLimitBytes);
      const answer = channel.slot.deliver(payload, undefined, this.duplex, source);
      if (answer === 'taken') this.hasAccepted = true;
      else if (answer === 'refused') hasRefused = true;
    }
    return hasRefused && !this.hasAccepted ? 'badMessage' : undefined;
  }

  /** The peer numbers the sources of each mailbox, and other connections have the same numbers. */
  private sourceOf(number: number): MessageSource {
    if (this.latestSource?.number !== number)
      this.latestSource = { number, name: `${this.duplex.serial}/${number}` };
    return this.latestSource.name;
  }
}

class RelaxedIncoming implements Deliverer {
  readonly slot: MailboxSlot;
  private readonly directory: Directory;

  constructor(directory: Directory, id: Value) {
    this.directory = directory;
    this.slot = directory.attach(id, this);
  }

  detach(): void {
    this.directory.detach(this.slot, this);
  }

  inboxChanged(): void {
    // Messages that arrive while there is no mailbox are dropped.
  }
}
