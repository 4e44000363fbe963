import { Resource } from '../kernel/resource.ts';
import type { Attempt, Carrier } from '../kernel/resource.ts';
import { NetworkError } from '../net/index.ts';
import type { ChannelOptions, Hub } from '../net/index.ts';
import { ValueMap, makeTuple, toTlaString } from '../tla/index.ts';
import type { Value } from '../tla/index.ts';
import { clocksFeature } from '../tracing/index.ts';
import { closedError, requireNumber } from './errors.ts';
import { LocalMailbox } from './mailboxes-local.ts';
import { MailboxesElsewhere } from './mailboxes-elsewhere.ts';
import type { OpenWay } from './mailboxes-elsewhere.ts';
import type { RemoteMailbox } from './mailboxes-remote.ts';

export interface MailboxesOptions {
  /** Carries the messages; shared by any number of mailbox sets, and not closed with them. */
  readonly hub: Hub;
  /** The ids whose mailboxes are in this process; each may be local to one mailbox set of a hub, among those with the same `name`. */
  readonly local: readonly Value[];
  /**
   * Tells this set from others whose ids are the same, such as requests to servers and replies to clients that are both counted from 1. All
   * processes must give a set the same name, or none.
   */
  readonly name?: string;
  /** The address of the hub that has mailbox `id`, `host:port`; undefined for an id that nobody has. Asked once per id; see `readdress`. */
  readonly addressOf: (id: Value) => string | undefined;
  /**
   * Relaxed mailboxes: ids without an address belong to processes that connect to us, such as clients. Messages to them return on the connection that has
   * announced the mailbox last. Those to a process that is not connected are dropped and counted under `messagesDroppedNoRoute`. Unless given,
   * a write to an id without an address fails with UNKNOWN_MAILBOX.
   *
   *     const net = newRelaxedMailboxes({ hub, local: [1], addressOf: serverAddress, replyRoutes: true });
   */
  readonly replyRoutes?: boolean;
  /**
   * Messages a local mailbox holds: 1,024 unless given. For TCP mailboxes, each sending process may fill that much and is then kept from
   * sending; relaxed ones drop what arrives beyond it, whoever sent it.
   */
  readonly receiveChanSize?: number;
  /** Messages to one remote mailbox that may wait on this side, before a writer is blocked or, relaxed, the oldest are dropped: as many. */
  readonly sendChanSize?: number;
  /**
   * Bytes at which a local mailbox is full, whatever the number of messages: 16 MiB unless given. As with `receiveChanSize`, each process that
   * sends to a TCP mailbox has that much. One message may overrun it, so that a message of any size arrives.
   */
  readonly receiveChanBytes?: number;
  /** Bytes to one remote mailbox that may wait on this side: as many. */
  readonly sendChanBytes?: number;
  /**
   * Relaxed mailboxes: whether a message must not wait for others, as the heartbeats of a leader that sends large values over a slow line. Urgent messages
   * travel on a connection of their own, so they may overtake others, and others them.
   *
   *     isUrgent: (message) => fieldOf(message, 'mtype') === 'heartbeat'
   */
  readonly isUrgent?: (message: Value) => boolean;
  /**
   * While this answers true, urgent messages do not wait for the disk either. Give it only if they promise nothing that a crash could take back.
   */
  readonly urgentSkipsDisk?: () => boolean;
  /**
   * Whether the archetypes of this process can work with a message; all are taken unless given. If it answers false or throws, the message is
   * left out, counted under `messagesRefused` and reported as a warning; the others arrive. A connection that brings nothing else is dropped.
   */
  readonly isAcceptable?: (message: Value) => boolean;
  /** From dialling a process to the end of the handshake: 2,000 unless given. The first to write to a process decides for its link. */
  readonly dialTimeoutMilliseconds?: number;
  /** For how long a peer may take no bytes, or acknowledge none, before its connection is made anew: 10,000 unless given. */
  readonly writeTimeoutMilliseconds?: number;
  /**
   * TCP mailboxes: for how long a process may be out of reach before it is forgotten, and the messages that wait for it are given up: for ever
   * unless given, and ten minutes once the set is closed. For servers that answer clients who come and go.
   */
  readonly forgetAfterMilliseconds?: number;
}

/**
 * The mailboxes of a system, indexed by node id: those of this process are read, in the order of arrival; all can be written. What a section
 * writes leaves when its durable changes, and those of the sections before it, are synced.
 */
export class Mailboxes extends Resource {
  private readonly options: MailboxesOptions;
  private readonly isRelaxed: boolean;
  private readonly locals = new ValueMap<LocalMailbox>();
  private readonly usual: MailboxesElsewhere;
  private readonly urgent: MailboxesElsewhere;
  /** Writers that wait have to learn that nothing leaves any more. */
  private readonly unsubscribe: () => void;
  private closed = false;

  constructor(options: MailboxesOptions, isRelaxed: boolean) {
    super();
    const receiveChanSize = options.receiveChanSize ?? 1024;
    const bufferMessages = options.sendChanSize ?? receiveChanSize;
    const receiveChanBytes = options.receiveChanBytes ?? 16 * 1024 * 1024;
    const bufferBytes = options.sendChanBytes ?? receiveChanBytes;
    const dialTimeoutMilliseconds = options.dialTimeoutMilliseconds ?? 2_000;
    const writeTimeoutMilliseconds = options.writeTimeoutMilliseconds ?? 10_000;
    requireNumber('receiveChanSize', receiveChanSize, 1, true);
    requireNumber('sendChanSize', bufferMessages, 1, true);
    requireNumber('receiveChanBytes', receiveChanBytes, 1, true);
    requireNumber('sendChanBytes', bufferBytes, 1, true);
    requireNumber('dialTimeoutMilliseconds', dialTimeoutMilliseconds, 1, false);
    requireNumber('writeTimeoutMilliseconds', writeTimeoutMilliseconds, 1, false);
    this.options = options;
    this.isRelaxed = isRelaxed;
    const relaxedOnly = options.replyRoutes === true ? 'replyRoutes' : options.isUrgent && 'isUrgent';
    if (relaxedOnly !== undefined && !isRelaxed) {
      throw new NetworkError('OPTION_INVALID', `${relaxedOnly} is for relaxed mailboxes only`);
    }
    const { forgetAfterMilliseconds = Infinity } = options;
    requireNumber('forgetAfterMilliseconds', forgetAfterMilliseconds, 0, false);
    const channelOptions = {
      bufferMessages,
      bufferBytes,
      dialTimeoutMilliseconds,
      writeTimeoutMilliseconds,
      forgetAfterMilliseconds,
    };
    this.usual = this.newGroup(channelOptions);
    this.urgent = this.newGroup({ ...channelOptions, isUrgent: true }, options.urgentSkipsDisk);
    this.unsubscribe = options.hub.onClose(() => {
      for (const mailbox of this.others()) mailbox.wake();
    });
    for (const id of options.local) {
      const { hub, isAcceptable = () => true } = options;
      const capacity = { messages: receiveChanSize, bytes: receiveChanBytes };
      const addressOf = (): string | undefined => options.addressOf(id);
      const hubId = this.hubIdOf(id);
      this.locals.set(id, new LocalMailbox(hub, hubId, addressOf, capacity, isRelaxed, isAcceptable));
    }
  }

  /** The mailbox of a local id; undefined for others. */
  localMailbox(id: Value): LocalMailbox | undefined {
    return this.locals.get(id);
  }

  override sharedCarriers(): readonly Carrier[] {
    return [this.options.hub];
  }

  override index(id: Value, _attempt: Attempt): Resource {
    return this.locals.get(id) ?? this.usual.get(id) ?? this.openRemote(id, this.usual);
  }

  override writeAt(attempt: Attempt, id: Value, value: Value): boolean {
    const isUrgent = this.options.isUrgent?.(value) === true && this.locals.get(id) === undefined;
    if (!isUrgent) return super.writeAt(attempt, id, value);
    return (this.urgent.get(id) ?? this.openRemote(id, this.urgent)).write(attempt, value);
  }

  /**
   * What the process with mailbox `id` is able to do: the `features` of its hub, as they were announced when it was last connected. None if it is of a
   * released version that knows no features; undefined while nothing is known, since nobody has written to it, nor has it to us.
   */
  featuresOf(id: Value): readonly string[] | undefined {
    const { hub, addressOf } = this.options;
    if (this.locals.get(id) !== undefined) return hub.features;
    const address = addressOf(id);
    return address === undefined ? hub.featuresOfMailbox(this.hubIdOf(id)) : hub.featuresOf(address);
  }

  /** Relaxed mailboxes: tries to connect to the process with mailbox `id` without sending a message, so that its features become known. */
  connect(id: Value): void {
    if (!this.isRelaxed) throw new NetworkError('OPTION_INVALID', 'connect is for relaxed mailboxes only');
    if (this.locals.get(id) === undefined) (this.usual.get(id) ?? this.openRemote(id, this.usual)).connect();
  }

  /** Asks `addressOf` again before the next message to `id`. Messages that were sent before go to the old address. */
  readdress(id: Value): void {
    this.usual.forget(id);
    this.urgent.forget(id);
  }

  /** Calls `listener` whenever an answer of `featuresOf` may have changed; answers how to stop that. */
  onFeaturesChange(listener: () => void): () => void {
    return this.options.hub.onFeaturesChange(listener);
  }

  override commit(): void {
    // The mailboxes take part in sections themselves.
  }

  override abort(): void {
    // The mailboxes take part in sections themselves.
  }

  /** Takes the local mailboxes off the hub; reads and writes fail with RESOURCE_CLOSED from now on. What was committed still leaves. */
  override async close(): Promise<void> {
    this.closed = true;
    this.unsubscribe();
    const mailboxes = [...this.locals.values(), ...this.others()];
    await Promise.all(mailboxes.map((mailbox) => mailbox.close()));
  }

  private *others(): Generator<RemoteMailbox> {
    yield* this.usual.values();
    yield* this.urgent.values();
  }

  private openRemote(id: Value, group: MailboxesElsewhere): RemoteMailbox {
    if (this.closed) throw closedError('mailbox set');
    const { addressOf, replyRoutes = false } = this.options;
    const address = addressOf(id);
    if (address === undefined && !replyRoutes) {
      throw new NetworkError('UNKNOWN_MAILBOX', `no address is known for mailbox ${toTlaString(id)}`);
    }
    return group.add(id, address);
  }

  private newGroup(channelOptions: ChannelOptions, skipsDisk?: () => boolean): MailboxesElsewhere {
    const { hub } = this.options;
    const open: OpenWay = (id, address) => {
      const hubId = this.hubIdOf(id);
      if (address === undefined) return hub.openRouted(hubId, channelOptions);
      return this.isRelaxed
        ? hub.openRelaxed(address, hubId, channelOptions)
        : hub.openReliable(address, hubId, channelOptions);
    };
    const readsClocks = (id: Value): boolean => this.featuresOf(id)?.includes(clocksFeature) === true;
    return new MailboxesElsewhere(hub, open, { readsClocks, skipsDisk });
  }

  /** The id of a mailbox on its hub. */
  private hubIdOf(id: Value): Value {
    return this.options.name === undefined ? id : makeTuple(this.options.name, id);
  }
}

/**
 * Mailboxes that lose nothing: messages from one process to one mailbox arrive exactly once and in order, across reconnects; a writer is blocked
 * while the buffers on the way are full. A process that dies takes the contents of its mailboxes, and what was under way to it, along.
 */
export function newTcpMailboxes(options: MailboxesOptions): Mailboxes {
  return new Mailboxes(options, false);
}

/**
 * Mailboxes whose writers never wait: messages arrive at most once, those to a process that cannot be reached and those that find no room
 * are dropped and counted by the hub.
 */
export function newRelaxedMailboxes(options: MailboxesOptions): Mailboxes {
  return new Mailboxes(options, true);
}
