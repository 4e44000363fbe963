import type { NeedsIndex, Supplies } from '../../kernel/contract/directions.ts';
import { Resource } from '../../kernel/resource.ts';
import type { Carrier } from '../../kernel/contract/carrier.ts';
import type { Attempt } from '../../kernel/resource.ts';
import { defaultMailboxBytes, defaultMailboxCapacity } from '../../load-limits.ts';
import { NetworkError } from '../../net/index.ts';
import type { ChannelOptions, Hub, PeerIdentity } from '../../net/index.ts';
import { rule } from '../../option-faults.ts';
import type { Rules } from '../../option-faults.ts';
import type { Schema } from '../../schema/index.ts';
import { abbreviate } from '../../tla/errors.ts';
import { ValueMap, makeTuple, requireValue, sameValue, toValue } from '../../tla/index.ts';
import type { Plain, Value } from '../../tla/index.ts';
import { clocksFeature } from '../../tracing/index.ts';
import { closedError, requireNumber } from '../errors.ts';
import { checkResourceOptions } from '../options.ts';
import { AwaitedClients } from './awaited-clients.ts';
import { DroppedMessages, unknownMailbox } from './dropped-messages.ts';
import { LocalMailbox } from './local-mailbox.ts';
import type { Reception } from './local-mailbox.ts';
import { RemoteMailboxes } from './remote-mailboxes.ts';
import type { OpenWay } from './remote-mailboxes.ts';
import type { RemoteMailbox } from './remote-mailbox.ts';

// prettier-ignore
export const mailboxesRules: Rules<MailboxesOptions<unknown>> = {
  name: true, addressOf: true, replyRoutes: true, dropsUnaddressed: true, blockWhenUnreachable: true,
  receiveChanSize: true, sendChanSize: true, receiveChanBytes: true, sendChanBytes: true, isUrgent: true,
  urgentSkipsDisk: true, schema: true, senderOf: rule.vital, isAcceptable: rule.vital, onReceived: true,
  keepsReceived: true, onSent: true, dialTimeoutMilliseconds: true, writeTimeoutMilliseconds: true,
  forgetAfterMilliseconds: true, connectTo: true,
  hub: rule.required('a hub, such as node.hub'),
  local: rule.required('the ids of the mailboxes of this process'),
};

/** The options of a set of mailboxes. A node supplies `hub`, `local` and `addressOf`. */
export interface MailboxesOptions<T = Plain> {
  /** Carries the messages. Any number of mailbox sets can share a hub, and closing a set leaves it open. */
  readonly hub: Hub;
  /** The ids of the mailboxes in this process. Sets with the same hub and `name` cannot share a local id. */
  readonly local: readonly Plain[];
  /**
   * Distinguishes sets that use the same ids, such as servers and clients that are both numbered from 1. Every process
   * must use the same name for a set.
   */
  readonly name?: string;
  /**
   * Returns the `host:port` of the hub with mailbox `id`, or undefined for an unknown id. Called once per id (see
   * `readdress`).
   */
  readonly addressOf: (id: Value) => string | undefined;
  /**
   * Relaxed mailboxes only. Treats ids without an address as clients that connect to us. A message to one uses the
   * connection that last announced its mailbox. If there is none, it is dropped and counted in
   * `messagesDroppedNoRoute`. By default, writing to an id without an address fails with UNKNOWN_MAILBOX.
   */
  readonly replyRoutes?: boolean;
  /**
   * Relaxed mailboxes only. The ids of the peers that may send to this process before it has sent to them. The set
   * connects to them at once, because they cannot dial a process that does not listen. Default: none.
   */
  readonly connectTo?: readonly Plain[];
  /**
   * Treats an id without an address as a process that is down for ever: messages to it are dropped, with a warning. A peer
   * that gives a wrong id for its answer then cannot end the archetype. With `replyRoutes`, it only adds the warning,
   * for an id that does not connect within five seconds.
   */
  readonly dropsUnaddressed?: boolean;
  /**
   * Relaxed mailboxes only. A write blocks until the peer is connected and has opened the mailbox, so the step waits
   * or takes another branch, as in PGo. Replies through `replyRoutes` never block. By default, the message is dropped.
   */
  readonly blockWhenUnreachable?: boolean;
  /**
   * The capacity of a local mailbox in messages. Default: 1,024. TCP mailboxes apply it per sending process, and block
   * that sender. Relaxed mailboxes apply it to the total, and drop the excess. But they take the messages of a sender that
   * has less than its share, until they hold twice as many.
   */
  readonly receiveChanSize?: number;
  /**
   * The send buffer for one remote mailbox, in messages. When it is full, TCP mailboxes block and relaxed ones drop the
   * oldest, unless its sender has only few there. Default: `receiveChanSize`.
   */
  readonly sendChanSize?: number;
  /** Like `receiveChanSize`, in bytes. Default: 16 MiB. One message may exceed it, so that large messages still arrive. */
  readonly receiveChanBytes?: number;
  /** Like `sendChanSize`, in bytes. Default: `receiveChanBytes`. */
  readonly sendChanBytes?: number;
  /**
   * Relaxed mailboxes only. Selects messages that must not queue behind others, such as heartbeats on a slow link:
   * `(message) => fieldOf(message, 'mtype') === 'heartbeat'`. They use a separate connection, so they are not ordered
   * relative to other messages.
   */
  readonly isUrgent?: (message: Value) => boolean;
  /**
   * While this returns true, urgent messages do not wait for a sync either. Use it only if they promise nothing that a
   * crash could undo.
   */
  readonly urgentSkipsDisk?: () => boolean;
  /**
   * The type of incoming messages. Any other is skipped and counted in `messagesRefused`. The warning gives the path of
   * the wrong part and the expected type. Default: accept all.
   */
  readonly schema?: Schema<T>;
  /**
   * With TLS: returns the id of the process that a message claims to come from, as in
   * `(message) => fieldOf(message, 'from')`. It runs after `schema`. The message is refused unless the peer may act as
   * that id. Default: any authenticated peer may send any message.
   */
  readonly senderOf?: (message: Value) => Plain;
  /**
   * Validates incoming messages, after `senderOf`. If it returns false or throws, the message is skipped, counted in
   * `messagesRefused` and reported as a warning. A connection that delivers only invalid messages is dropped. `peer` is
   * the authenticated sender; it is undefined without TLS and within one process. In relaxed mailboxes, `features`
   * are those that the sender announced on the message's connection, if any. The answer `'ignore'` drops a valid
   * message quietly, as if it were lost. Default: accept all.
   */
  readonly isAcceptable?: (
    message: Value,
    peer: PeerIdentity | undefined,
    features?: readonly string[],
  ) => boolean | 'ignore';
  /**
   * Sees each incoming message that has passed all tests, before any step can read it. If it throws, the message is
   * refused.
   */
  readonly onReceived?: (message: Value, peer: PeerIdentity | undefined) => void;
  /** False if `onReceived` is the only reader. Messages then take no room, and no step gets them. Default: true. */
  readonly keepsReceived?: boolean;
  /** Sees each message to another process as it leaves, which is after the sync that it waited for. */
  readonly onSent?: (message: Value) => void;
  /**
   * The time allowed to connect and finish the handshake. Default: 2,000. The first set to write to a peer fixes it for
   * that link.
   */
  readonly dialTimeoutMilliseconds?: number;
  /** The time a peer may go without accepting or acknowledging bytes before we reconnect. Default: 10,000. */
  readonly writeTimeoutMilliseconds?: number;
  /**
   * TCP mailboxes only. The time a peer may be unreachable before its queued messages are discarded. Set it on servers
   * whose clients come and go. Default: no limit, or ten minutes once the set is closed.
   */
  readonly forgetAfterMilliseconds?: number;
}

// prettier-ignore
export const mailboxesOptionNames: readonly (keyof MailboxesOptions)[] = [
  'hub', 'local', 'name', 'addressOf', 'replyRoutes', 'dropsUnaddressed', 'blockWhenUnreachable', 'receiveChanSize',
  'sendChanSize', 'receiveChanBytes', 'sendChanBytes', 'isUrgent', 'urgentSkipsDisk', 'schema', 'senderOf', 'isAcceptable',
  'onReceived', 'keepsReceived', 'onSent', 'dialTimeoutMilliseconds', 'writeTimeoutMilliseconds', 'forgetAfterMilliseconds',
  'connectTo',
];

/** Peers can make up any number of ids. */
const mostUnaddressedWarnings = 10;

const relaxedOptions = ['replyRoutes', 'connectTo', 'isUrgent', 'blockWhenUnreachable'] as const;

/**
 * A system's mailboxes, indexed by node id. Any of them can be written, and local ones can be read in arrival order. A
 * message is sent once the durable changes of its step and all earlier ones are synced.
 * @example
 * ```ts
 * import { openNode } from 'mpcal-ts/runtime';
 * import { newAGreet } from './demo.js';
 *
 * const peers = new Map<number, string>();
 * const nodes = [];
 * for (const self of [1, 2]) {
 *   const node = await openNode({ self, listen: '127.0.0.1:0', peers: (id) => peers.get(Number(id)) });
 *   peers.set(self, `${node.address}`);
 *   nodes.push(node);
 * }
 * const heard: unknown[] = [];
 * await Promise.all(
 *   nodes.map((node) => node.run(newAGreet, { params: { net: node.tcpMailboxes(), out: (m) => heard.push(m) } })),
 * );
 * console.log(heard.join(' ')); // => hello hello
 * await Promise.all(nodes.map((node) => node.close()));
 * ```
 */
export class Mailboxes<T = Plain> extends Resource {
  declare readonly '~read'?: NeedsIndex;
  declare readonly '~write'?: NeedsIndex;
  declare readonly '~index'?: (id: unknown) => Resource & { readonly '~read'?: Supplies<T> };
  private readonly options: MailboxesOptions<unknown>;
  private readonly isRelaxed: boolean;
  private readonly capacity: { readonly messages: number; readonly bytes: number };
  private readonly locals = new ValueMap<LocalMailbox>();
  private readonly localIds: Value[] = [];
  private readonly usual: RemoteMailboxes;
  private readonly urgent: RemoteMailboxes;
  /** Ends the subscription that wakes blocked writers when the hub closes. */
  private readonly unsubscribe: () => void;
  /** The ids from `connectTo`. */
  private readonly senders = new ValueMap<true>();
  private areSendersNamed = false;
  private unaddressedWarnings = 0;
  private readonly awaitedClients: AwaitedClients;
  private closed = false;

  constructor(options: MailboxesOptions<T>, isRelaxed: boolean) {
    super();
    checkResourceOptions('mailboxes', options, mailboxesRules);
    const receiveChanSize = options.receiveChanSize ?? defaultMailboxCapacity;
    const bufferMessages = options.sendChanSize ?? receiveChanSize;
    const receiveChanBytes = options.receiveChanBytes ?? defaultMailboxBytes;
    const bufferBytes = options.sendChanBytes ?? receiveChanBytes;
    const dialTimeoutMilliseconds = options.dialTimeoutMilliseconds ?? 2_000;
    const writeTimeoutMilliseconds = options.writeTimeoutMilliseconds ?? 10_000;
    requireNumber('receiveChanSize', receiveChanSize, 1, true);
    requireNumber('sendChanSize', bufferMessages, 1, true);
    requireNumber('receiveChanBytes', receiveChanBytes, 1, true);
    requireNumber('sendChanBytes', bufferBytes, 1, true);
    requireNumber('dialTimeoutMilliseconds', dialTimeoutMilliseconds, 1, false);
    requireNumber('writeTimeoutMilliseconds', writeTimeoutMilliseconds, 1, false);
    const localIds = Array.from(options.local, (id) => toValue(id, 'the id of a local mailbox'));
    if (options.name !== undefined) requireValue(options.name, 'the name of a mailbox set');
    this.options = options;
    this.isRelaxed = isRelaxed;
    const relaxedOnly = relaxedOptions.find((name) => Boolean(options[name]));
    if (relaxedOnly !== undefined && !isRelaxed) {
      throw new NetworkError('OPTION_INVALID', `${relaxedOnly} is for relaxed mailboxes only`);
    }
    if (options.keepsReceived === false && options.onReceived === undefined)
      throw new NetworkError(
        'OPTION_INVALID',
        'keepsReceived is false, so give onReceived to read the messages',
      );
    const { forgetAfterMilliseconds = Infinity } = options;
    requireNumber('forgetAfterMilliseconds', forgetAfterMilliseconds, 0, false);
    const channelOptions = {
      bufferMessages,
      bufferBytes,
      dialTimeoutMilliseconds,
      writeTimeoutMilliseconds,
      forgetAfterMilliseconds,
      blockWhenUnreachable: options.blockWhenUnreachable ?? false,
    };
    this.usual = this.newGroup(channelOptions);
    this.urgent = this.newGroup({ ...channelOptions, isUrgent: true }, options.urgentSkipsDisk);
    this.awaitedClients = new AwaitedClients(options.hub.environment.clock, (id) => {
      if (this.featuresOf(id) === undefined) this.reportUnaddressed(id);
    });
    this.unsubscribe = options.hub.onClose(() => {
      for (const mailbox of this.others()) mailbox.wake();
    });
    this.capacity = { messages: receiveChanSize, bytes: receiveChanBytes };
    const senders = options.connectTo && this.sendersIn(options.connectTo, localIds);
    for (const id of localIds) this.openLocal(id);
    if (senders !== undefined) this.keepConnected(senders);
  }

  /** Node only: true if the host has said who may send to this set, in `connectTo` or by calling `connect`. */
  get hasNamedSenders(): boolean {
    return this.areSendersNamed;
  }

  /** Node only: applies the option `connectTo` of a further start that uses this set. */
  addSenders(connectTo: readonly Plain[]): void {
    this.keepConnected(this.sendersIn(connectTo, this.localIds));
  }

  /** Node only: adds a mailbox of this process. `rules` replace the set's options on incoming messages. */
  openLocal(id: Value, rules: Partial<MailboxesOptions<unknown>> = this.options): void {
    if (this.closed) throw closedError('mailbox set');
    const receive: Reception = (message, peer, features) => {
      const problem = rules.schema?.problemWith(message, 'the message');
      if (problem !== undefined) throw problem;
      if (peer !== undefined && rules.senderOf !== undefined) requireSender(peer, rules.senderOf(message));
      const verdict = rules.isAcceptable === undefined || rules.isAcceptable(message, peer, features);
      if (!verdict) return 'invalid';
      if (verdict === 'ignore') return 'consumed';
      rules.onReceived?.(message, peer);
      return rules.keepsReceived === false ? 'consumed' : 'kept';
    };
    const addressOf = (): string | undefined => this.options.addressOf(id);
    this.locals.set(
      id,
      new LocalMailbox(this.options.hub, this.hubIdOf(id), addressOf, this.capacity, this.isRelaxed, receive),
    );
    this.localIds.push(id);
  }

  /** Urgent messages overtake others, which neither model allows. Forgetting a peer loses messages. */
  override satisfiedModels(): readonly string[] | undefined {
    const { isUrgent, forgetAfterMilliseconds = Infinity } = this.options;
    if (isUrgent !== undefined) return [];
    return this.isRelaxed || forgetAfterMilliseconds < Infinity
      ? ['RelaxedMailbox']
      : ['TcpMailbox', 'RelaxedMailbox'];
  }

  /** The mailbox of a local id; undefined for others. */
  localMailbox(id: Value): LocalMailbox | undefined {
    return this.locals.get(id);
  }

  /** Launcher only: once the set has closed, its local ids, each with the number of its unread TCP messages. */
  leftUnread(): (readonly [id: Value, count: number])[] {
    return this.localIds.map((id) => [id, this.options.hub.keptFor(this.hubIdOf(id))]);
  }

  override sharedCarriers(): readonly Carrier[] {
    return [this.options.hub];
  }

  override index(id: Value, _attempt: Attempt): Resource {
    return this.locals.get(id) ?? this.usual.get(id) ?? this.openRemote(id, this.usual);
  }

  override writeAt(attempt: Attempt, id: Value, value: Value): boolean {
    const local = this.locals.get(id);
    if (local === undefined) {
      const group = this.options.isUrgent?.(value) === true ? this.urgent : this.usual;
      return (group.get(id) ?? this.openRemote(id, group)).write(attempt, value);
    }
    // Messages from before the mailbox was opened may still be in a channel, and this one must not overtake them.
    const earlier = this.usual.get(id);
    return (earlier?.holdsMessages === true ? earlier : local).write(attempt, value);
  }

  /**
   * The `features` that the process with mailbox `id` announced when it last connected. Empty if its version predates
   * features, and undefined if there has been no connection yet.
   */
  featuresOf(id: Value): readonly string[] | undefined {
    const { hub, addressOf } = this.options;
    if (this.locals.get(id) !== undefined) return hub.features;
    const address = addressOf(id);
    if (address !== undefined) return hub.featuresOf(address);
    return hub.featuresOfMailbox(this.hubIdOf(id), (peer) => peer.mayActAs(id));
  }

  /** Relaxed mailboxes: true while another process with mailbox `id` is connected. `onFeaturesChange` reports changes. */
  isConnected(id: Value): boolean {
    return this.options.hub.featuresOfMailbox(this.hubIdOf(id), (peer) => peer.mayActAs(id)) !== undefined;
  }

  /** Relaxed mailboxes: tries to connect to the process with mailbox `id` without sending a message, so that its features become known. */
  connect(id: Value): void {
    if (!this.isRelaxed) throw new NetworkError('OPTION_INVALID', 'connect is for relaxed mailboxes only');
    this.areSendersNamed = true;
    if (this.locals.get(id) === undefined) (this.usual.get(id) ?? this.openRemote(id, this.usual)).connect();
  }

  /**
   * Calls `addressOf` again before the next message to `id`, or at once for an id in `connectTo`. Earlier messages still
   * go to the old address.
   */
  readdress(id: Value): void {
    this.usual.forget(id);
    this.urgent.forget(id);
    if (this.senders.get(id) === true && !this.closed && !this.options.hub.isClosed) this.connect(id);
  }

  /** Calls `listener` whenever a result of `featuresOf` may have changed. Returns a function that unsubscribes. */
  onFeaturesChange(listener: () => void): () => void {
    return this.options.hub.onFeaturesChange(listener);
  }

  override commit(): void {
    // Each mailbox commits itself.
  }

  override abort(): void {
    // Each mailbox aborts itself.
  }

  /**
   * Unregisters the local mailboxes. Later reads and writes fail with RESOURCE_CLOSED, but committed messages are still
   * sent.
   */
  override async close(): Promise<void> {
    this.closed = true;
    this.unsubscribe();
    this.awaitedClients.close();
    const mailboxes = [...this.locals.values(), ...this.others()];
    await Promise.all(mailboxes.map((mailbox) => mailbox.close()));
  }

  private *others(): Generator<RemoteMailbox> {
    yield* this.usual.values();
    yield* this.urgent.values();
  }

  /** Checks the option `connectTo`, and returns its ids. Throws NetworkError `OPTION_INVALID`. */
  private sendersIn(connectTo: readonly Plain[], localIds: readonly Value[]): readonly Value[] {
    if (!this.isRelaxed) throw new NetworkError('OPTION_INVALID', 'connectTo is for relaxed mailboxes only');
    if (!Array.isArray(connectTo))
      throw new NetworkError('OPTION_INVALID', 'connectTo must be a list of ids, such as [1, 2]');
    const ids = connectTo.map((id: Plain) => toValue(id, 'an id in connectTo'));
    const own = ids.find((id) => localIds.some((local) => sameValue(local, id)));
    if (own !== undefined)
      throw new NetworkError(
        'OPTION_INVALID',
        `connectTo: ${abbreviate(own)} is a mailbox of this process. If a server has that id in another set of mailboxes, give the option to that set.`,
      );
    const unknown = ids.find((id) => this.options.addressOf(id) === undefined);
    if (unknown !== undefined)
      throw new NetworkError('OPTION_INVALID', `connectTo: ${unknownMailbox(unknown)}. Add it to the peers.`);
    return ids;
  }

  private keepConnected(ids: readonly Value[]): void {
    this.areSendersNamed = true;
    for (const id of ids) {
      this.senders.set(id, true);
      this.connect(id);
    }
  }

  private openRemote(id: Value, group: RemoteMailboxes): RemoteMailbox {
    if (this.closed) throw closedError('mailbox set');
    const { addressOf, replyRoutes = false } = this.options;
    const address = addressOf(id);
    if (address === undefined && replyRoutes) this.expectConnection(id);
    else if (address === undefined) this.reportUnaddressed(id);
    return group.add(id, address);
  }

  private expectConnection(id: Value): void {
    if (this.options.dropsUnaddressed === true && this.featuresOf(id) === undefined)
      this.awaitedClients.add(id);
  }

  private reportUnaddressed(id: Value): void {
    const { hub, dropsUnaddressed = false, replyRoutes = false } = this.options;
    if (!dropsUnaddressed) throw new NetworkError('UNKNOWN_MAILBOX', unknownMailbox(id));
    if (this.unaddressedWarnings >= mostUnaddressedWarnings) return;
    this.unaddressedWarnings += 1;
    hub.environment.warn?.(new DroppedMessages(id, replyRoutes));
  }

  private newGroup(limits: ChannelOptions, skipsDisk?: () => boolean): RemoteMailboxes {
    const { hub } = this.options;
    // Each lasts until its id has another address. Closing ends none, since the replies may go to another set.
    const expectations = new ValueMap<() => void>();
    const open: OpenWay = (id, address) => {
      const hubId = this.hubIdOf(id);
      const channelOptions: ChannelOptions = { ...limits, admits: (peer) => peer.mayActAs(id) };
      if (address === undefined) return hub.openRouted(hubId, channelOptions);
      if (!this.isRelaxed) return hub.openReliable(address, hubId, channelOptions);
      const channel = hub.openRelaxed(address, hubId, channelOptions);
      const stopExpecting = hub.expectReplies(address, limits.isUrgent === true);
      expectations.get(id)?.();
      if (stopExpecting === undefined) expectations.delete(id);
      else expectations.set(id, stopExpecting);
      return channel;
    };
    const readsClocks = (id: Value): boolean => this.featuresOf(id)?.includes(clocksFeature) === true;
    return new RemoteMailboxes(hub, open, { readsClocks, skipsDisk, onSent: this.options.onSent });
  }

  /** The id of a mailbox on its hub. */
  private hubIdOf(id: Value): Value {
    return this.options.name === undefined ? id : makeTuple(this.options.name, id);
  }
}

function requireSender(peer: PeerIdentity, claimed: Plain): void {
  const sender = toValue(claimed, 'the result of senderOf');
  if (!peer.mayActAs(sender))
    throw new NetworkError('MESSAGE_REFUSED', `this peer may not send as ${abbreviate(sender)}`);
}

/**
 * Reliable mailboxes. Messages from one process to one mailbox arrive exactly once and in order, even across
 * reconnects. Writers block while the buffers are full. A crash loses the process's mailbox contents and the messages
 * in flight to it.
 */
export function newTcpMailboxes<T = Plain>(options: MailboxesOptions<T>): Mailboxes<T> {
  return new Mailboxes(options, false);
}

/**
 * Lossy mailboxes. Messages arrive at most once. If the receiver is unreachable or full, the hub drops and counts them.
 * Writers never block, unless `blockWhenUnreachable` is set.
 */
export function newRelaxedMailboxes<T = Plain>(options: MailboxesOptions<T>): Mailboxes<T> {
  return new Mailboxes(options, true);
}
