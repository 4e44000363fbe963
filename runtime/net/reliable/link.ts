import { setLongTimer } from '../../timers.ts';
import { ValueMap, encodeValue } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { formatAddress } from '../address.ts';
import type { Address } from '../address.ts';
import { ByteReader } from '../wire/bytes.ts';
import type { DropCause } from '../counters.ts';
import { Deque } from '../../deque.ts';
import { Dialer, shortestSilenceMilliseconds } from '../wire/dialer.ts';
import type { LinkTimeouts } from '../wire/dialer.ts';
import type { Duplex } from '../wire/duplex.ts';
import { NetworkError } from '../errors.ts';
import { comfortableBodyBytes } from '../wire/frames.ts';
import type { HubContext } from '../hub-context.ts';
import { introductionText, readIntroduction } from '../wire/introduction.ts';
import type { Moment, Sighting } from '../lives/known-lives.ts';
import { sendNotices } from '../lives/notices.ts';
import { SendBuffer } from '../mail.ts';
import type { Admits, OutgoingChannel } from '../mail.ts';
import { buildHello, frameKinds, lifeInLink, randomId, readWelcome } from '../wire/protocol.ts';
import { ReliableChannel } from './channel.ts';
import type { NetTimer } from '../transport.ts';
import { protocols } from '../wire/wire.ts';
import type { Wire } from '../wire/wire.ts';

/** The time that messages for an unreachable peer are kept after the last sender has closed. */
const forgetUnattendedMilliseconds = 600_000;

interface InFlight {
  readonly channel: ReliableChannel;
  readonly payload: Uint8Array;
  /** The moment at which it was first written to the present receiver. */
  readonly written: Moment;
}

/**
 * The sending side of a reliable link to one process. Every message arrives exactly once, in order per mailbox, even if
 * connections break.
 *
 * Messages are numbered from 1 when first sent, and kept until acknowledged. After a reconnect, the receiver reports
 * the last one it delivered and the rest are resent. Each message needs a grant for its mailbox, and waits in the
 * channel's bounded buffer until it has one. So an unread mailbox neither grows nor holds up the others.
 *
 * If the receiver restarts, its old process may or may not have delivered the unacknowledged messages. To avoid
 * duplicates they are not resent (`messagesLostToRestart`), unless they were written after the new process had started
 * (see KnownLives). Those go to the new process, as do the messages not yet sent.
 *
 * A peer that owes an acknowledgement or a grant must show that it is alive. It is probed after half the timeout.
 */
export class ReliableLink {
  private readonly context: HubContext;
  private readonly name: string;
  readonly target: string;
  private session: string;
  private readonly silenceMilliseconds: number;
  private readonly dialer: Dialer;
  private readonly channels = new ValueMap<ReliableChannel>();
  private readonly channelsByNumber: ReliableChannel[] = [];
  private readonly guards = new ValueMap<{ readonly id: Value; readonly admits: Admits }>();
  /** Channels not yet opened on the current connection. */
  private unopened: ReliableChannel[] = [];
  /** The send order: one entry per queued message, except those known to lack a grant. */
  private readonly order = new Deque<ReliableChannel>();
  private readonly inFlight = new Deque<InFlight>();
  /** Messages in the buffers of all channels, reservations not counted. */
  private waiting = 0;
  private link = '';
  /** The receiver's life, from the welcome that began this link. Undefined before that, and for an older version. */
  private receiver: Sighting | undefined = undefined;
  /** The moments of the last hello, and of the last hello or message that the receiver has answered. */
  private greeted: Moment | undefined = undefined;
  private answered: Moment | undefined = undefined;
  /** 1 <= firstUnacknowledged <= nextOnWire <= nextNumber. Messages between the last two need resending. */
  private firstUnacknowledged = 1;
  private nextOnWire = 1;
  private nextNumber = 1;
  private heardMilliseconds = 0;
  private watchdog: NetTimer | undefined = undefined;
  private readonly forgetAfterMilliseconds: number;
  /** The number of mailbox sets that can still send. */
  private users = 0;
  private closed = false;

  constructor(context: HubContext, name: string, address: Address, timeouts: LinkTimeouts) {
    this.context = context;
    this.name = name;
    this.target = formatAddress(address);
    this.session = this.newSession();
    this.forgetAfterMilliseconds = timeouts.forgetAfterMilliseconds ?? Infinity;
    this.silenceMilliseconds = Math.max(shortestSilenceMilliseconds, timeouts.writeTimeoutMilliseconds);
    this.dialer = new Dialer(context, address, protocols.reliable, timeouts, {
      onReady: (wire) => this.greet(wire),
      onFrame: (body, wire) => this.onFrame(new ByteReader(body), wire),
      onFlush: (wire) => this.flush(wire),
      onClosed: () => this.onClosed(),
    });
  }

  /** The channel to mailbox `id`. The first call sets its buffer size. */
  open(id: Value, bufferMessages: number, bufferBytes: number, admits?: Admits): OutgoingChannel {
    if (admits !== undefined) this.guards.set(id, { id, admits });
    this.users += 1;
    this.dialer.isUnattended = false;
    const known = this.channels.get(id);
    if (known !== undefined) return known;
    const channel = new ReliableChannel(
      this.channelsByNumber.length + 1,
      encodeValue(id),
      new SendBuffer(bufferMessages, bufferBytes),
      (sender) => this.enqueue(sender),
      () => this.noteLeft(),
    );
    this.channels.set(id, channel);
    this.channelsByNumber.push(channel);
    this.unopened.push(channel);
    return channel;
  }

  /** The number of unacknowledged messages, including those waiting for a sync. */
  get undelivered(): number {
    return this.channelsByNumber.reduce((sum, channel) => sum + channel.buffer.messages, 0);
  }

  get isConnected(): boolean {
    return this.dialer.wire !== undefined;
  }

  /**
   * Returns true if bytes have moved since the last call. Otherwise asks the peer for an immediate acknowledgement and
   * grants.
   */
  askForNews(): boolean {
    const { wire } = this.dialer;
    if (wire === undefined) return false;
    if (wire.hasMoved()) return true;
    this.ask(wire);
    return false;
  }

  /** Offers a connection that the peer opened and accepts messages on. */
  offer(duplex: Duplex): void {
    this.dialer.offer(duplex);
  }

  withdraw(duplex: Duplex): void {
    this.dialer.withdraw(duplex);
  }

  /** Redials now, because the peer has connected to us but cannot accept messages on that connection. */
  noteAlive(): void {
    this.dialer.hurry();
  }

  close(): void {
    this.closed = true;
    this.watchdog?.cancel();
    this.watchdog = undefined;
    const { wire } = this.dialer;
    if (wire !== undefined && this.waiting === 0) this.sayGoodbye(wire);
    this.dialer.close();
  }

  /** Says goodbye with an empty data frame, so that the receiver can drop the session. Older receivers ignore it. */
  private sayGoodbye(wire: Wire): void {
    const { frame } = wire;
    frame.begin(frameKinds.data);
    frame.integer(this.nextNumber);
    wire.sendFrame();
  }

  private newSession(): string {
    return introductionText(randomId(this.context.environment), this.context.peers.own);
  }

  private ask(wire: Wire): void {
    if (!wire.hasRoom) return;
    const { frame } = wire;
    frame.begin(frameKinds.data);
    frame.integer(this.nextOnWire);
    frame.integer(0);
    wire.sendFrame();
  }

  private noteLeft(): void {
    this.users -= 1;
    this.dialer.isUnattended = this.users === 0;
  }

  private enqueue(channel: ReliableChannel): void {
    // Messages that were waiting for a sync when the hub closed have already been reported as undelivered.
    if (this.closed) return;
    if (this.waiting === 0) this.heardMilliseconds = this.context.environment.clock.nowMilliseconds();
    this.waiting += 1;
    this.order.push(channel);
    const { wire } = this.dialer;
    if (wire !== undefined) wire.requestFlush();
    else this.dialer.request();
  }

  /** The messages of all channels share one sequence, so the peer must be entitled to them all. */
  private isTrusted({ peer }: Wire): boolean {
    const violated = peer && [...this.guards.values()].find(({ admits }) => !admits(peer));
    if (violated === undefined) return true;
    this.context.warnings.wrongReceiver(this.target, peer?.name, violated.id);
    this.dialer.fail('refused');
    return false;
  }

  private greet(wire: Wire): void {
    if (!this.isTrusted(wire)) return;
    this.greeted = this.context.lives.now();
    buildHello(wire.frame, { name: this.name, session: this.session, target: this.target, link: this.link });
    wire.sendFrame();
  }

  private onFrame(reader: ByteReader, wire: Wire): DropCause | undefined {
    const kind = reader.integer();
    this.heardMilliseconds = this.context.environment.clock.nowMilliseconds();
    if (this.dialer.wire === undefined)
      return kind === frameKinds.welcome ? this.welcome(reader, wire) : 'malformed';
    return kind === frameKinds.control ? this.control(reader, wire) : 'malformed';
  }

  private welcome(reader: ByteReader, wire: Wire): DropCause | undefined {
    const { link, delivered } = readWelcome(reader);
    if (link === this.link) {
      if (delivered >= this.nextNumber) return 'malformed';
    } else {
      if (delivered !== 0) return 'malformed';
      this.startAnew(link);
    }
    this.context.peers.note(this.target, readIntroduction(link));
    this.dialer.established();
    this.acknowledge(delivered);
    this.answered = this.greeted;
    this.nextOnWire = this.firstUnacknowledged;
    this.flush(wire);
    return undefined;
  }

  /** Starts over, because the receiver has no record of this link. */
  private startAnew(link: string): void {
    const life = lifeInLink(link);
    const successor = life && { life, moment: this.context.lives.now() };
    const lost = this.countDoubtful(successor);
    this.context.counters.messagesLostToRestart += lost;
    this.acknowledge(this.firstUnacknowledged + lost - 1);
    this.queueAgain();
    this.receiver = successor;
    this.beginLink(link);
  }

  /** The number of the oldest messages in flight that a process may have delivered before `successor` took over. */
  private countDoubtful(successor: Sighting | undefined): number {
    const { inFlight, answered, receiver } = this;
    const { lives } = this.context;
    // The same life has only evicted its record of this link.
    if (successor === undefined || successor.life.id === receiver?.life.id) return inFlight.length;
    // Behind a proxy, the old process may have gone on beside the new one.
    if (answered !== undefined && lives.seemsStarted(successor, answered)) return inFlight.length;
    let count = inFlight.length;
    while (count > 0 && lives.hadStarted(successor, (inFlight.at(count - 1) as InFlight).written, receiver))
      count -= 1;
    return count;
  }

  /** Treats the messages in flight as not yet sent. */
  private queueAgain(): void {
    for (let position = this.inFlight.length - 1; position >= 0; position -= 1) {
      const { channel, payload } = this.inFlight.at(position) as InFlight;
      channel.takeBack(payload);
      this.order.unshift(channel);
    }
    this.inFlight.clear();
  }

  private beginLink(link: string): void {
    this.link = link;
    this.firstUnacknowledged = 1;
    this.nextOnWire = 1;
    this.nextNumber = 1;
    for (const channel of this.channelsByNumber) channel.forgetGrants();
  }

  private control(reader: ByteReader, wire: Wire): DropCause | undefined {
    const delivered = reader.integer();
    if (delivered >= this.nextOnWire) return 'malformed';
    this.acknowledge(delivered);
    while (!reader.atEnd) {
      const channel = this.channelsByNumber[reader.integer() - 1];
      const limitMessages = reader.integer();
      const limitBytes = reader.integer();
      if (channel === undefined) return 'malformed';
      for (let count = channel.grant(limitMessages, limitBytes); count > 0; count -= 1) {
        this.order.push(channel);
      }
    }
    if (this.order.length > 0) wire.requestFlush();
    return undefined;
  }

  private acknowledge(delivered: number): void {
    while (this.firstUnacknowledged <= delivered) {
      const message = this.inFlight.shift() as InFlight;
      this.firstUnacknowledged += 1;
      this.answered = message.written;
      this.waiting -= 1;
      message.channel.buffer.remove(message.payload.length);
    }
    if (this.nextOnWire < this.firstUnacknowledged) this.nextOnWire = this.firstUnacknowledged;
  }

  private flush(wire: Wire): void {
    if (this.unopened.length > 0 && !this.isTrusted(wire)) return;
    while (this.unopened.length > 0 && wire.hasRoom) this.sendOpen(wire);
    while (this.hasNext() && wire.hasRoom) this.sendData(wire);
    if (this.waiting > 0 && this.watchdog === undefined) {
      wire.hasMoved();
      this.watch(this.silenceMilliseconds / 2);
    }
  }

  private sendOpen(wire: Wire): void {
    const { frame } = wire;
    frame.begin(frameKinds.open);
    let count = 0;
    for (const channel of this.unopened) {
      if (frame.bodyBytes >= comfortableBodyBytes) break;
      frame.integer(channel.number);
      frame.block(channel.id);
      count += 1;
    }
    this.unopened = this.unopened.slice(count);
    wire.sendFrame();
  }

  /** True if a message can be sent now. Sets aside messages that lack a grant. */
  private hasNext(): boolean {
    if (this.nextOnWire < this.nextNumber) return true;
    for (;;) {
      const channel = this.order.at(0);
      if (channel === undefined) return false;
      if (channel.hasGrant) return true;
      this.order.shift();
      channel.putAside();
    }
  }

  private sendData(wire: Wire): void {
    const { frame } = wire;
    const { counters, lives } = this.context;
    if (this.receiver !== undefined) sendNotices(this.context, this.dialer.duplex as Duplex);
    const written = lives.recently();
    let isPressed = false;
    frame.begin(frameKinds.data);
    frame.integer(this.nextOnWire);
    for (let isFirst = true; this.hasNext(); isFirst = false) {
      const isRepeated = this.nextOnWire < this.nextNumber;
      const again = isRepeated ? this.inFlight.at(this.nextOnWire - this.firstUnacknowledged) : undefined;
      const channel = again?.channel ?? (this.order.at(0) as ReliableChannel);
      const payload = again?.payload ?? channel.next;
      if (!isFirst && frame.bodyBytes + payload.length > comfortableBodyBytes) break;
      if (isRepeated) {
        counters.messagesResent += 1;
      } else {
        this.order.shift();
        channel.take();
        this.inFlight.push({ channel, payload, written });
        this.nextNumber += 1;
        counters.messagesOut += 1;
      }
      this.nextOnWire += 1;
      frame.integer(channel.number);
      frame.block(payload);
      isPressed ||= channel.buffer.isPressed;
    }
    if (isPressed) frame.integer(0);
    wire.sendFrame();
  }

  /** Drops the connection if the peer stays silent while it owes an acknowledgement or a grant. */
  private watch(delayMilliseconds: number): void {
    const { clock } = this.context.environment;
    this.watchdog = setLongTimer(clock, delayMilliseconds, () => {
      this.watchdog = undefined;
      const { wire } = this.dialer;
      if (this.waiting === 0 || wire === undefined) return;
      const now = clock.nowMilliseconds();
      if (wire.hasMoved()) this.heardMilliseconds = now;
      const rest = this.heardMilliseconds + this.silenceMilliseconds - now;
      if (rest <= 0) {
        this.dialer.fail('stalled');
        return;
      }
      const half = this.silenceMilliseconds / 2;
      if (rest <= half) this.ask(wire);
      this.watch(rest <= half ? rest : rest - half);
    });
  }

  private onClosed(): void {
    this.unopened = [...this.channelsByNumber];
    if (this.waiting === 0) return;
    const limit = this.users > 0 ? this.forgetAfterMilliseconds : forgetUnattendedMilliseconds;
    if (this.dialer.outageMilliseconds >= Math.min(limit, this.forgetAfterMilliseconds)) this.forgetPeer();
    else this.dialer.request();
  }

  /** Gives up on the peer. A later process at its address gets a new session. */
  private forgetPeer(): void {
    const { counters, environment } = this.context;
    const count = this.waiting;
    this.acknowledge(this.nextNumber - 1);
    for (const channel of this.channelsByNumber) channel.clear();
    this.order.clear();
    this.waiting = 0;
    this.session = this.newSession();
    this.beginLink('');
    counters.messagesUndelivered += count;
    environment.warn?.(undelivered(count, this.target, 'it has been out of reach for too long'));
  }
}

/** The error that reports discarded messages. */
export function undelivered(count: number, target: string, reason: string): NetworkError {
  return new NetworkError(
    'MESSAGES_UNDELIVERED',
    `${count} message${count === 1 ? '' : 's'} to ${target} may not have arrived: ${reason}`,
  );
}
