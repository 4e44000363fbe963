import { ValueMap, decodeValue, encodeValue } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { formatAddress } from '../address.ts';
import type { Address } from '../address.ts';
import { setLongTimer } from '../../timers.ts';
import { isAdmitted, LossyChannel } from '../mail.ts';
import type { Admits } from '../mail.ts';
import { ByteReader } from '../wire/bytes.ts';
import type { DropCause } from '../counters.ts';
import { Dialer, shortestSilenceMilliseconds } from '../wire/dialer.ts';
import type { LinkLimits } from '../wire/dialer.ts';
import { comfortableBodyBytes } from '../wire/frames.ts';
import { LifeCheck } from '../wire/life-check.ts';
import type { ProbedChannel } from './gated-channel.ts';
import { SendQueue } from './send-queue.ts';
import type { LaneLoad, QueuedMessage } from './send-queue.ts';
import { sendSuccession } from './succession.ts';
import type { Duplex } from '../wire/duplex.ts';
import type { HubContext } from '../hub-context.ts';
import { sendNotices } from '../lives/notices.ts';
import { frameKinds, randomId, relaxedLayouts } from '../wire/protocol.ts';
import type { NetTimer } from '../transport.ts';
import { protocols } from '../wire/wire.ts';
import type { Wire } from '../wire/wire.ts';

/** The way from one process to one mailbox. */
interface Lane extends LaneLoad {
  readonly channel: RelaxedChannel;
  /** Tells the processes that send on the channel apart. */
  readonly sourceNumber: number;
}

/**
 * The sending side of a relaxed link to one process. Messages arrive at most once and in order, and senders never block.
 *
 * Messages to an unreachable peer are dropped immediately. While the connection is opening or full, they wait in a
 * bounded queue. Overflow drops old messages, because loss-tolerant protocols prefer the newest. Every drop is counted.
 */
export class RelaxedLink {
  private readonly context: HubContext;
  private readonly address: Address | undefined;
  private readonly limits: LinkLimits;
  private readonly dialer: Dialer;
  private readonly channels = new ValueMap<RelaxedChannel>();
  private channelCount = 0;
  private readonly queue: SendQueue<Lane>;
  private hasOverflowed = false;
  private connections = 0;
  /** Undefined without an address. The peer then dials, and reads only its latest connection. */
  private readonly id: string | undefined;
  private drains = 0;
  private watchdog: NetTimer | undefined = undefined;
  private readonly lifeCheck: LifeCheck;
  private readonly watchers = new Set<() => void>();
  /** The number of `expectReplies` calls that are in force. */
  private expectations = 0;
  /** The peer is known to have no address for us. */
  private isOnlyWayBack = false;
  /** The established connection. The dialer has forgotten it by the time it reports its end. */
  private established: Duplex | undefined = undefined;

  constructor(context: HubContext, address: Address | undefined, limits: LinkLimits) {
    this.context = context;
    this.address = address;
    this.limits = limits;
    this.queue = new SendQueue(limits);
    this.id = address && randomId(context.environment);
    const { writeTimeoutMilliseconds } = limits;
    this.lifeCheck = new LifeCheck(context.environment, writeTimeoutMilliseconds, () =>
      this.dialer.fail('stalled'),
    );
    this.dialer = new Dialer(
      context,
      address,
      protocols.relaxed,
      limits,
      {
        onReady: (wire) => {
          this.connections += 1;
          this.dialer.established();
          this.established = this.dialer.duplex;
          context.replyConnections.delete(this.dialer);
          if (this.id !== undefined) sendSuccession(wire, this.id, this.connections);
          this.flush(wire);
          this.notifyWatchers();
        },
        onFrame: (body) => this.onFrame(new ByteReader(body)),
        onFlush: (wire) => this.flush(wire),
        onClosed: () => this.onClosed(),
      },
      limits.isUrgent,
    );
  }

  /** All sets of mailboxes on a hub share the link, so its buffer must have room for what any of them has asked for. */
  widenBuffer(limits: LinkLimits): void {
    this.queue.widen(limits);
  }

  open(id: Value, admits?: Admits): ProbedChannel {
    const channel = this.channels.get(id) ?? this.newChannel(id);
    if (admits !== undefined) channel.admits = admits;
    return channel;
  }

  private newChannel(id: Value): RelaxedChannel {
    this.channelCount += 1;
    const channel = new RelaxedChannel(
      this.channelCount,
      encodeValue(id),
      (lane, payload) => this.enqueue(lane, payload),
      {
        connect: () => void this.dialer.requestNow(),
        probe: () => this.probe(id),
        watch: (listener) => this.addWatcher(listener),
      },
    );
    this.channels.set(id, channel);
    return channel;
  }

  /**
   * Lets readers reopen the connection if the peer cannot. Returns a function that ends this, to be called once.
   * @param isListening False if no peer can dial this hub. Otherwise the peer's messages show whether it can.
   */
  expectReplies(isListening: boolean): () => void {
    this.expectations += 1;
    if (!isListening) this.isOnlyWayBack = true;
    return () => {
      this.expectations -= 1;
      if (this.expectations === 0) this.context.replyConnections.delete(this.dialer);
    };
  }

  /** Offers a connection that the peer opened and accepts messages on. */
  offer(duplex: Duplex): void {
    this.dialer.offer(duplex);
  }

  withdraw(duplex: Duplex): void {
    this.dialer.withdraw(duplex);
  }

  /** Flushes the queue to the connection, if there is one, and closes it. */
  close(): void {
    const { wire } = this.dialer;
    if (wire !== undefined) this.flush(wire);
    this.stopWatching();
    this.dialer.close();
    this.dropQueue('messagesDroppedConnectionLost');
  }

  private probe(id: Value): boolean {
    this.dialer.request();
    const { duplex } = this.dialer;
    return duplex !== undefined && this.context.routes.mayLeadTo(duplex, id);
  }

  /** `listener` is called when the connection opens or ends, and when a peer announces mailboxes. */
  private addWatcher(listener: () => void): () => void {
    const unsubscribe = this.context.peers.subscribe(listener);
    this.watchers.add(listener);
    return () => {
      unsubscribe();
      this.watchers.delete(listener);
    };
  }

  private notifyWatchers(): void {
    for (const watcher of [...this.watchers]) watcher();
  }

  private enqueue(lane: Lane, payload: Uint8Array): void {
    if (!this.dialer.requestNow()) {
      this.context.counters.messagesDroppedPeerDown += 1;
      return;
    }
    const dropped = this.queue.push(lane, payload);
    const { wire } = this.dialer;
    if (wire?.hasRoom === false) this.watch();
    wire?.requestFlush();
    if (dropped > 0) this.noteDropped(dropped);
  }

  /** Counts the messages that an overflow has pushed out, and reports the first. */
  private noteDropped(count: number): void {
    this.context.counters.messagesDroppedQueueFull += count;
    if (this.hasOverflowed) return;
    this.hasOverflowed = true;
    this.context.warnings.sendBufferFull(this.address && formatAddress(this.address));
  }

  private onFrame(reader: ByteReader): DropCause | undefined {
    if (reader.integer() !== frameKinds.control) return 'malformed';
    this.lifeCheck.noteHeard();
    return undefined;
  }

  private flush(wire: Wire): void {
    this.drains += 1;
    while (this.queue.length > 0 && wire.hasRoom) this.sendSome(wire);
    if (this.queue.length > 0) this.watch();
    this.lifeCheck.noteSent(wire);
  }

  /** Sends one data frame, preceded by an open frame for any new channels. */
  private sendSome(wire: Wire): void {
    const { frame } = wire;
    const batch: QueuedMessage<Lane>[] = [];
    const unopened: RelaxedChannel[] = [];
    let bytes = 0;
    for (;;) {
      const message = this.queue.oldest;
      if (message === undefined) break;
      const { lane, payload } = message;
      if (batch.length > 0 && bytes + payload.length > comfortableBodyBytes) break;
      this.queue.shift();
      const { channel } = lane;
      if (!this.mayReceive(wire, channel)) continue;
      batch.push(message);
      bytes += payload.length;
      if (channel.openedOn !== this.connections) {
        channel.openedOn = this.connections;
        unopened.push(channel);
      }
    }
    if (batch.length === 0) return;
    const { duplex } = this.dialer;
    if (duplex !== undefined) sendNotices(this.context, duplex);
    if (unopened.length > 0) {
      frame.begin(frameKinds.open);
      for (const channel of unopened) {
        frame.integer(channel.number);
        frame.block(channel.id);
      }
      wire.sendFrame();
    }
    frame.begin(frameKinds.data);
    const namesSources = duplex?.readsSources === true;
    frame.integer(namesSources ? relaxedLayouts.withSources : relaxedLayouts.plain);
    for (const { lane, payload } of batch) {
      frame.integer(lane.channel.number);
      if (namesSources) frame.integer(lane.sourceNumber);
      frame.block(payload);
    }
    wire.sendFrame();
    this.context.counters.messagesOut += batch.length;
  }

  /** Counts and reports a message that this peer must not get. The other mailboxes at its address may still be its own. */
  private mayReceive({ peer }: Wire, { admits, id }: RelaxedChannel): boolean {
    if (isAdmitted(peer, admits)) return true;
    this.context.counters.messagesDroppedPeerDown += 1;
    this.context.warnings.wrongReceiver(this.dialer.duplex?.address, peer?.name, decodeValue(id));
    return false;
  }

  /** Drops a connection that makes no progress while messages are queued. */
  private watch(): void {
    if (this.watchdog !== undefined) return;
    const before = this.drains;
    const { clock } = this.context.environment;
    const patienceMilliseconds = Math.max(shortestSilenceMilliseconds, this.limits.writeTimeoutMilliseconds);
    this.dialer.wire?.hasMoved();
    this.watchdog = setLongTimer(clock, patienceMilliseconds, () => {
      this.watchdog = undefined;
      const { wire } = this.dialer;
      if (this.queue.length === 0 || wire === undefined) return;
      if (this.drains === before && !wire.hasMoved()) this.dialer.fail('stalled');
      else this.watch();
    });
  }

  private stopWatching(): void {
    this.watchdog?.cancel();
    this.watchdog = undefined;
    this.lifeCheck.stop();
  }

  private onClosed(): void {
    this.stopWatching();
    const { established } = this;
    this.established = undefined;
    this.dropQueue(established === undefined ? 'messagesDroppedPeerDown' : 'messagesDroppedConnectionLost');
    if (established?.isDialled === true && established.carriesRoutedMessages) this.isOnlyWayBack = true;
    if (this.isOnlyWayBack && this.expectations > 0) this.context.replyConnections.add(this.dialer);
    this.notifyWatchers();
  }

  private dropQueue(counter: 'messagesDroppedPeerDown' | 'messagesDroppedConnectionLost'): void {
    this.context.counters[counter] += this.queue.length;
    this.queue.clear();
  }
}

/** A mailbox at the other end of a relaxed link. It always has room, because overflow is dropped. */
class RelaxedChannel extends LossyChannel implements ProbedChannel {
  readonly number: number;
  readonly id: Uint8Array;
  /** The number of the last connection on which this channel was opened. */
  openedOn = 0;
  admits: Admits | undefined = undefined;
  readonly connect: () => void;
  readonly probe: ProbedChannel['probe'];
  readonly watch: ProbedChannel['watch'];
  private readonly enqueued: (lane: Lane, payload: Uint8Array) => void;
  /** By source. */
  private readonly lanes = new WeakMap<object, Lane>();
  private sourceCount = 0;

  constructor(
    number: number,
    id: Uint8Array,
    enqueued: (lane: Lane, payload: Uint8Array) => void,
    link: Pick<RelaxedChannel, 'connect' | 'probe' | 'watch'>,
  ) {
    super();
    this.connect = link.connect;
    this.probe = link.probe;
    this.watch = link.watch;
    this.number = number;
    this.id = id;
    this.enqueued = enqueued;
  }

  send(payload: Uint8Array, source: object = this): void {
    this.enqueued(this.lanes.get(source) ?? this.newLane(source), payload);
  }

  private newLane(source: object): Lane {
    const lane: Lane = { channel: this, sourceNumber: this.sourceCount, messages: 0, bytes: 0 };
    this.sourceCount += 1;
    this.lanes.set(source, lane);
    return lane;
  }
}
