import { ValueMap, decodeValue, encodeValue } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import type { Address } from '../address.ts';
import { setLongTimer } from '../../timers.ts';
import { isAdmitted } from '../mail.ts';
import type { Admits } from '../mail.ts';
import { ByteReader } from '../wire/bytes.ts';
import type { DropCause } from '../counters.ts';
import { Deque } from '../../deque.ts';
import { Dialer, shortestSilenceMilliseconds } from '../wire/dialer.ts';
import type { LinkLimits } from '../wire/dialer.ts';
import { comfortableBodyBytes } from '../wire/frames.ts';
import { LifeCheck } from '../wire/life-check.ts';
import type { ProbedChannel } from './gated-channel.ts';
import { LaneNumbers, RelaxedChannel } from './channel.ts';
import type { Lane } from './channel.ts';
import { sendSuccession } from './succession.ts';
import type { Duplex } from '../wire/duplex.ts';
import type { HubContext } from '../hub-context.ts';
import { sendNotices } from '../lives/notices.ts';
import { frameKinds, randomId } from '../wire/protocol.ts';
import { Shares } from '../shares.ts';
import type { NetTimer } from '../transport.ts';
import { protocols } from '../wire/wire.ts';
import type { Wire } from '../wire/wire.ts';

interface Waiting {
  readonly lane: Lane;
  readonly payload: Uint8Array;
}

/**
 * The sending side of a relaxed link to one process. Messages arrive at most once and in order, and senders never block.
 *
 * Messages to an unreachable peer are dropped immediately. While the connection is opening or full, they wait in a
 * bounded queue. Overflow drops the oldest, because loss-tolerant protocols prefer the newest. It spares the lanes that
 * keep to their share of the queue. Every drop is counted.
 */
export class RelaxedLink {
  private readonly context: HubContext;
  private readonly limits: LinkLimits;
  private readonly dialer: Dialer;
  private readonly channels = new ValueMap<RelaxedChannel>();
  private readonly laneNumbers = new LaneNumbers();
  private readonly queue = new Deque<Waiting>();
  private queueBytes = 0;
  private readonly shares: Shares;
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
    this.limits = limits;
    this.shares = new Shares({ messages: limits.bufferMessages, bytes: limits.bufferBytes });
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

  open(id: Value, admits?: Admits): ProbedChannel {
    const channel = this.channels.get(id) ?? this.newChannel(id);
    if (admits !== undefined) channel.admits = admits;
    return channel;
  }

  private newChannel(id: Value): RelaxedChannel {
    const channel = new RelaxedChannel(encodeValue(id), this.laneNumbers, {
      enqueue: (lane, payload) => this.enqueue(lane, payload),
      connect: () => void this.dialer.requestNow(),
      probe: () => this.probe(id),
      watch: (listener) => this.addWatcher(listener),
    });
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
    const { counters } = this.context;
    if (!this.dialer.requestNow()) {
      counters.messagesDroppedPeerDown += 1;
      return;
    }
    this.queue.push({ lane, payload });
    this.queueBytes += payload.length;
    this.shares.add(lane, payload.length);
    while (
      this.queue.length > this.limits.bufferMessages ||
      (this.queueBytes > this.limits.bufferBytes && this.queue.length > 1)
    ) {
      this.take(this.positionToDrop());
      counters.messagesDroppedQueueFull += 1;
    }
    const { wire } = this.dialer;
    if (wire?.hasRoom === false) this.watch();
    wire?.requestFlush();
  }

  private onFrame(reader: ByteReader): DropCause | undefined {
    if (reader.integer() !== frameKinds.control) return 'malformed';
    this.lifeCheck.noteHeard();
    return undefined;
  }

  /** The oldest message of a lane that has more than its share. If there is no such lane, the oldest of all. */
  private positionToDrop(): number {
    for (let position = 0; position < this.queue.length; position += 1)
      if (this.shares.isExceededBy(this.queue.at(position)?.lane)) return position;
    return 0;
  }

  private take(position: number): Waiting {
    const message = this.queue.removeAt(position) as Waiting;
    this.queueBytes -= message.payload.length;
    this.shares.remove(message.lane, message.payload.length);
    return message;
  }

  private flush(wire: Wire): void {
    this.drains += 1;
    while (this.queue.length > 0 && wire.hasRoom) this.sendSome(wire);
    if (this.queue.length > 0) this.watch();
    this.lifeCheck.noteSent(wire);
  }

  /** Sends one data frame, preceded by an open frame for any new lanes. */
  private sendSome(wire: Wire): void {
    const { frame } = wire;
    const batch: Waiting[] = [];
    const unopened: Lane[] = [];
    let bytes = 0;
    for (;;) {
      const payloadBytes = this.queue.at(0)?.payload.length;
      if (payloadBytes === undefined || (batch.length > 0 && bytes + payloadBytes > comfortableBodyBytes))
        break;
      const message = this.take(0);
      if (!this.mayReceive(wire, message.lane.channel)) continue;
      batch.push(message);
      bytes += payloadBytes;
      if (message.lane.openedOn !== this.connections) {
        message.lane.openedOn = this.connections;
        unopened.push(message.lane);
      }
    }
    if (batch.length === 0) return;
    const { duplex } = this.dialer;
    if (duplex !== undefined) sendNotices(this.context, duplex);
    if (unopened.length > 0) {
      frame.begin(frameKinds.open);
      for (const { number, channel } of unopened) {
        frame.integer(number);
        frame.block(channel.id);
      }
      wire.sendFrame();
    }
    frame.begin(frameKinds.data);
    frame.integer(0);
    for (const { lane, payload } of batch) {
      frame.integer(lane.number);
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
    this.shares.clear();
    this.queueBytes = 0;
  }
}
