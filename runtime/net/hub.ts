import { lenient, rule } from '../option-faults.ts';
import type { Rules } from '../option-faults.ts';
import { simulated } from '../simulated.ts';
import { ValueMap } from '../tla/index.ts';
import type { Value } from '../tla/index.ts';
import { clocksFeature, tracingOfEnvironment } from '../tracing/index.ts';
import { formatAddress, isWildcard, parseAddress } from './address.ts';
import type { Address } from './address.ts';
import { Announcements } from './relaxed/announcements.ts';
import { newCounters } from './counters.ts';
import type { NetworkCounters } from './counters.ts';
import type { LinkLimits } from './wire/dialer.ts';
import { Directory } from './directory.ts';
import type { Duplex } from './wire/duplex.ts';
import { checkNetworkOptions, NetworkError, requireOption } from './errors.ts';
import { gated } from './relaxed/gated-channel.ts';
import type { HubContext } from './hub-context.ts';
import { checkFeatures } from './wire/introduction.ts';
import { KnownLives } from './lives/known-lives.ts';
import { LatestLives } from './lives/latest-lives.ts';
import { LocalChannel, RelaxedLocalChannel } from './local-channel.ts';
import type { Admits, Inbox, Letter, OutgoingChannel } from './mail.ts';
import { Peers } from './peers.ts';
import { dataOverheadBytes, randomId } from './wire/protocol.ts';
import { Acceptor } from './acceptor.ts';
import type { RelaxedLink } from './relaxed/link.ts';
import { RelaxedLinks } from './relaxed/links.ts';
import { ReliableLink, undelivered } from './reliable/link.ts';
import { ReplyConnections } from './relaxed/reply-connections.ts';
import { Routes } from './relaxed/routes.ts';
import { Successions } from './relaxed/succession.ts';
import { transportOf } from './tls/index.ts';
import type { TransportOptions } from './tls/index.ts';
import type { Listener, NetEnvironment, PeerIdentity, Transport } from './transport.ts';
import { listenOn, usualHandshakeMilliseconds } from './listen.ts';
import { protocols } from './wire/wire.ts';

// prettier-ignore
const channelRules: Rules<ChannelOptions> = {
  blockWhenUnreachable: true, admits: true, bufferMessages: true, bufferBytes: true, isUrgent: true,
  dialTimeoutMilliseconds: true, writeTimeoutMilliseconds: true, forgetAfterMilliseconds: true,
};

// prettier-ignore
const optionRules: Rules<HubOptions> = {
  name: true, frameLimitBytes: true, frameLimitOf: true, connectionLimit: true, handshakeTimeoutMilliseconds: true,
  lingerMilliseconds: true, backoffMilliseconds: true, features: true, transport: rule.vital,
  listenAddress: { aliases: ['listen'] },
  advertisedAddress: { aliases: ['advertise'] },
  tls: { isVital: true, aliases: ['ssl'] },
  environment: rule.required('nodeEnvironment(), or that of a node'),
};

/** The options of `startHub`. Only `environment` is required, and `nodeEnvironment()` is the usual value. */
export interface HubOptions extends TransportOptions {
  /**
   * The `host:port` to listen on. Port 0 picks a free port. Without an address, peers can only reply on connections
   * that this process opened (see `MailboxesOptions.replyRoutes`).
   */
  readonly listenAddress?: string;
  /**
   * The `host:port` at which peers reach this process, if that is not where it listens. Port 0 stands for the port it
   * listens on.
   */
  readonly advertisedAddress?: string | undefined;
  /**
   * Identifies this process to receivers across restarts, so it must be unique. Default: the advertised address, or a
   * random name if that has no specific host.
   */
  readonly name?: string;
  /**
   * The maximum frame size, which is slightly above the maximum message size. All processes must use the same value.
   * Default: 64 MiB.
   */
  readonly frameLimitBytes?: number;
  /** A lower limit for the frames from an authenticated peer. A larger frame ends the connection at its header. */
  readonly frameLimitOf?: (peer: PeerIdentity) => number;
  /** The maximum number of incoming connections. Default: 1,024. */
  readonly connectionLimit?: number;
  /** The time an incoming connection has to finish its handshake. Default: 5,000. */
  readonly handshakeTimeoutMilliseconds?: number;
  /**
   * The time `close` keeps waiting after delivery stops making progress. Default: 1,000 for an unreachable peer and
   * 3,000 for a connected one.
   */
  readonly lingerMilliseconds?: number;
  /**
   * The longest pause between attempts to connect a relaxed link. Messages are dropped during it. With 0, any message
   * may start an attempt. Default: 1,000.
   */
  readonly backoffMilliseconds?: number;
  /**
   * Application-defined capabilities, announced to peers when a connection opens (see `featuresOf`). They may use
   * letters, digits and `_ . : / + -`, up to 240 characters in total.
   */
  readonly features?: readonly string[];
}

/**
 * The buffers and time limits of an outgoing channel. A link keeps the options of the first channel that is opened on
 * it. Only the buffer of a relaxed link grows to the largest that a channel asks for.
 */
export interface ChannelOptions extends LinkLimits {
  /** Relaxed channels to an address: have no room while the mailbox is unreachable. */
  readonly blockWhenUnreachable?: boolean;
  /**
   * With TLS: the peers that may receive this channel's messages. Such a peer is believed if it claims the channel's
   * address. Default: any peer that we reach by dialling the address.
   */
  readonly admits?: Admits;
}

/** A mailbox's handle on its hub. */
export interface Registration {
  /** Unregisters the mailbox. Its unread messages go to the next mailbox with this id. */
  end(unread?: readonly Letter[]): void;
  /** Counts a message that the mailbox dropped because it was full. */
  noteDropped(): void;
}

/**
 * A process's network endpoint, shared by any number of mailboxes. It has one listening address, and one outgoing
 * connection per peer address and kind of link.
 */
export class Hub {
  /** The largest payload that `send` accepts. */
  readonly messageLimitBytes: number;
  private readonly options: HubOptions;
  private readonly context: HubContext;
  private readonly directory: Directory;
  private readonly acceptor: Acceptor;
  private readonly reliableLinks = new Map<string, ReliableLink>();
  private readonly relaxedLinks: RelaxedLinks;
  private readonly localChannels = new ValueMap<LocalChannel>();
  private readonly ownAddresses = new ValueMap<() => string | undefined>();
  private readonly closeListeners = new Set<() => void>();
  private name: string;
  private listener: Listener | undefined = undefined;
  private closing: Promise<void> | undefined = undefined;
  private lossOnClose: NetworkError | undefined = undefined;

  /** Use `startHub`. */
  constructor(options: HubOptions) {
    checkNetworkOptions('a hub', options, optionRules);
    this.options = options;
    const { environment, frameLimitOf, frameLimitBytes = 64 * 1024 * 1024 } = options;
    const {
      connectionLimit = 1024,
      handshakeTimeoutMilliseconds = usualHandshakeMilliseconds,
      lingerMilliseconds = 0,
    } = options;
    // A recording process needs its peers to attach clocks to their messages.
    const ofRecording = (simulated.find?.() ?? tracingOfEnvironment()) === undefined ? [] : [clocksFeature];
    const features = [...(options.features ?? []), ...ofRecording];
    requireOption('frameLimitBytes', frameLimitBytes, 2 * dataOverheadBytes, true);
    requireOption('connectionLimit', connectionLimit, 1, true);
    requireOption('handshakeTimeoutMilliseconds', handshakeTimeoutMilliseconds, 1, false);
    requireOption('lingerMilliseconds', lingerMilliseconds, 0, false);
    requireOption('backoffMilliseconds', options.backoffMilliseconds ?? 0, 0, false);
    checkFeatures(features);
    const counters = newCounters();
    const life = randomId(environment);
    this.directory = new Directory(counters, environment);
    this.context = {
      environment,
      transport: transportOf(options),
      counters,
      frameLimitBytes,
      frameLimitOf,
      backoffMilliseconds: options.backoffMilliseconds,
      directory: this.directory,
      warnings: this.directory.warnings,
      peers: new Peers({ address: '', features }),
      lives: new KnownLives(life, environment),
      latestLives: new LatestLives(),
      announcements: new Announcements(() => this.directory.mailboxes()),
      routes: new Routes(),
      replyConnections: new ReplyConnections(),
      successions: new Successions(),
      receive: (duplex) => this.acceptor.receive(duplex),
      introduced: (duplex, introduction) => this.acceptor.introduced(duplex, introduction),
    };
    this.acceptor = new Acceptor(
      this.context,
      { connectionLimit, handshakeTimeoutMilliseconds },
      {
        callerCame: (duplex) => this.linkOf(duplex)?.offer(duplex),
        callerLeft: (duplex) => this.linkOf(duplex)?.withdraw(duplex),
        senderCame: (name) => this.reliableLinks.get(name)?.noteAlive(),
      },
    );
    this.relaxedLinks = new RelaxedLinks(this.context);
    this.messageLimitBytes = frameLimitBytes - dataOverheadBytes;
    this.name = options.name ?? life;
    this.context.lives.name = options.name;
  }

  get counters(): NetworkCounters {
    return this.context.counters;
  }

  get environment(): NetEnvironment {
    return this.context.environment;
  }

  /** The listening address with the actual port, or undefined if the hub does not listen. */
  get address(): string | undefined {
    return this.listener === undefined ? undefined : formatAddress(this.listener.address);
  }

  /** The address at which peers reach this process. Undefined if it does not listen, or only knows a wildcard. */
  get advertisedAddress(): string | undefined {
    return this.context.peers.own.address || undefined;
  }

  /** Node only: relaxed mailboxes report their readers here. */
  get readers(): Pick<ReplyConnections, 'noteRead' | 'noteAwaited'> {
    return this.context.replyConnections;
  }

  get transport(): Transport {
    return this.context.transport;
  }

  /** The features that this process announces. */
  get features(): readonly string[] {
    return this.context.peers.own.features;
  }

  /** Launcher only: the number of reliable messages that a closed mailbox has left unread, or that came later. */
  keptFor(id: Value): number {
    return this.directory.keptFor(id);
  }

  /** Describes the reliable messages that were undelivered when the hub closed, if any. */
  get loss(): NetworkError | undefined {
    return this.lossOnClose;
  }

  /** The number of reliable messages that their receivers have not acknowledged. */
  get undelivered(): number {
    return [...this.reliableLinks.values()].reduce((sum, link) => sum + link.undelivered, 0);
  }

  get isClosed(): boolean {
    return this.closing !== undefined;
  }

  /** Use `startHub`. */
  async listen(): Promise<void> {
    const { listenAddress, advertisedAddress, handshakeTimeoutMilliseconds } = this.options;
    const advertised = advertisedAddress === undefined ? undefined : parseAddress(advertisedAddress);
    if (advertised !== undefined && (listenAddress === undefined || isWildcard(advertised))) {
      const remedy = listenAddress === undefined ? 'an address to listen on' : 'a host that peers can dial';
      throw new NetworkError('OPTION_INVALID', `cannot advertise ${advertisedAddress}: give ${remedy}`);
    }
    if (listenAddress === undefined) return;
    const accept = this.acceptor.accept.bind(this.acceptor);
    this.listener = await listenOn(this.context, listenAddress, accept, handshakeTimeoutMilliseconds);
    this.context.lives.start();
    const { host, port } = advertised ?? this.listener.address;
    if (isWildcard({ host, port })) return;
    const ownAddress = formatAddress({ host, port: port || this.listener.address.port });
    this.context.peers.own = { ...this.context.peers.own, address: ownAddress };
    if (this.options.name === undefined) this.name = ownAddress;
    this.context.lives.name = this.name;
  }

  /**
   * Node only: lets peers recognise the next life of a process that has no fixed address.
   * @param incarnation The id of its data, which only one process can have open. Several running ones may share a `self`.
   */
  nameAfter(incarnation: string): void {
    const { name, listenAddress, advertisedAddress = listenAddress } = this.options;
    if (name === undefined && this.name !== advertisedAddress) this.context.lives.name = incarnation;
  }

  /**
   * Delivers messages for `id` to `inbox`, including reliable ones sent earlier. Throws NetworkError `MAILBOX_TAKEN`.
   * @param addressOf The address that local senders use for this mailbox. Called only if the hub does not listen.
   */
  register(id: Value, inbox: Inbox, addressOf?: () => string | undefined): Registration {
    const slot = this.directory.register(id, inbox);
    this.context.announcements.changed(id, true);
    if (addressOf !== undefined) this.ownAddresses.set(id, addressOf);
    return {
      end: (unread = []) => {
        if (slot.inbox === inbox) {
          this.ownAddresses.delete(id);
          this.context.announcements.changed(id, false);
          slot.change(undefined);
        }
        this.directory.takeBack(id, unread);
      },
      noteDropped: () => slot.noteDropped(),
    };
  }

  /** Calls `listener` when `close` is called. Returns a function that unsubscribes. */
  onClose(listener: () => void): () => void {
    this.closeListeners.add(listener);
    return () => void this.closeListeners.delete(listener);
  }

  /** An exactly-once, in-order channel to mailbox `id` of the process at `address`; see ReliableLink. */
  openReliable(address: string, id: Value, options: ChannelOptions): OutgoingChannel {
    checkNetworkOptions('openReliable', options, channelRules, lenient, this.options.environment);
    const target = this.targetOf(address, options);
    const key = formatAddress(target);
    if (this.isHere(key, id)) {
      return this.localChannels.get(id) ?? this.openLocal(id, options);
    }
    let link = this.reliableLinks.get(key);
    if (link === undefined) {
      link = new ReliableLink(this.context, this.name, target, options);
      this.reliableLinks.set(key, link);
      this.context.peers.hold(key);
      const caller = this.acceptor.callerOf(protocols.reliable, key);
      if (caller !== undefined) link.offer(caller);
    }
    return link.open(id, options.bufferMessages, options.bufferBytes, options.admits);
  }

  /** An at-most-once channel to mailbox `id` of the process at `address`; see RelaxedLink. */
  openRelaxed(address: string, id: Value, options: ChannelOptions): OutgoingChannel {
    checkNetworkOptions('openRelaxed', options, channelRules, lenient, this.options.environment);
    const target = this.targetOf(address, options);
    const key = formatAddress(target);
    const channel = this.isHere(key, id)
      ? new RelaxedLocalChannel(this.directory, id)
      : this.relaxedLinks
          .to(target, options, () => this.acceptor.callerOf(protocols.relaxed, key, options.isUrgent))
          .open(id, options.admits);
    return options.blockWhenUnreachable === true ? gated(channel) : channel;
  }

  /**
   * Node only: after `openRelaxed`, lets readers reopen that connection if its peer cannot; see ReplyConnections.
   * Returns a function that ends this, or undefined if the mailbox is on this hub.
   */
  expectReplies(address: string, isUrgent: boolean): (() => void) | undefined {
    const link = this.relaxedLinks.of({ address: formatAddress(parseAddress(address)), isUrgent });
    return link?.expectReplies(this.listener !== undefined);
  }

  /**
   * An at-most-once channel to a mailbox whose process need not listen. It uses the last connection that announced the
   * mailbox. While there is none, messages are dropped and counted in `messagesDroppedNoRoute`.
   */
  openRouted(id: Value, options: ChannelOptions): OutgoingChannel {
    checkNetworkOptions('openRouted', options, channelRules, lenient, this.options.environment);
    if (this.isClosed) throw new NetworkError('CLOSED', 'this hub has been closed');
    return this.relaxedLinks.toMailbox(id, options, options.admits);
  }

  /**
   * The `features` that the process at `address` announced when it last connected. Empty if its version predates
   * features, and undefined if there has been no connection yet.
   */
  featuresOf(address: string): readonly string[] | undefined {
    const { peers } = this.context;
    // Recording asks for every message, and most addresses are in canonical form already.
    return peers.featuresOf(address) ?? peers.featuresOf(formatAddress(parseAddress(address)));
  }

  /** Like `featuresOf`, for the connected process that announced mailbox `id`. Undefined if there is none. */
  featuresOfMailbox(id: Value, admits?: Admits): readonly string[] | undefined {
    return this.context.routes.get(id, false, admits)?.features;
  }

  /** The authenticated peer that announced mailbox `id` first, among those that are still connected. */
  holderOf(id: Value): PeerIdentity | undefined {
    return this.context.routes.holderOf(id);
  }

  /** If the last attempt to connect to `address` failed over either side's credentials, a sentence that says why. */
  refusalAt(address: string): string | undefined {
    return this.context.peers.refusalAt(formatAddress(parseAddress(address)));
  }

  /** True if the last connection to `address` has ended or failed, and no later one has succeeded. */
  isLostAt(address: string): boolean {
    return this.context.peers.isLostAt(formatAddress(parseAddress(address)));
  }

  /** Calls `listener` whenever a result of `featuresOf` may have changed. Returns a function that unsubscribes. */
  onFeaturesChange(listener: () => void): () => void {
    return this.context.peers.subscribe(listener);
  }

  /**
   * Rejects new messages, waits for reliable ones to arrive, and closes every connection. It stops waiting after the
   * linger time passes without progress. Undelivered messages are counted in `messagesUndelivered` and reported as a
   * warning. Safe to call more than once.
   */
  close(): Promise<void> {
    if (this.closing === undefined) {
      this.closing = this.shutDown();
      for (const listener of [...this.closeListeners]) listener();
    }
    return this.closing;
  }

  private targetOf(address: string, { admits }: ChannelOptions): Address {
    if (this.isClosed) throw new NetworkError('CLOSED', 'this hub has been closed');
    const target = parseAddress(address);
    if (admits !== undefined) this.acceptor.claims.expect(formatAddress(target), admits);
    return target;
  }

  /** True if the mailbox is on this hub. The id alone is not enough, because another process may use it too. */
  private isHere(target: string, id: Value): boolean {
    if (this.address !== undefined) return target === (this.advertisedAddress ?? this.address);
    if (!this.directory.has(id)) return false;
    const ownAddress = this.ownAddresses.get(id);
    return ownAddress === undefined || ownAddress() === target;
  }

  private openLocal(id: Value, options: ChannelOptions): OutgoingChannel {
    const { bufferMessages, bufferBytes } = options;
    const channel = new LocalChannel(this.directory, id, bufferMessages, bufferBytes);
    this.localChannels.set(id, channel);
    return channel;
  }

  /** The link that could send on `duplex`. */
  private linkOf(duplex: Duplex): ReliableLink | RelaxedLink | undefined {
    if (duplex.protocol === protocols.relaxed) return this.relaxedLinks.of(duplex);
    return this.reliableLinks.get(duplex.address ?? '');
  }

  private async shutDown(): Promise<void> {
    this.context.warnings.close();
    this.acceptor.stopAccepting();
    await this.listener?.close();
    await this.linger();
    this.acceptor.sayGoodbye();
    for (const link of this.reliableLinks.values()) link.close();
    this.relaxedLinks.close(this.acceptor.accepted);
    this.acceptor.close();
  }

  /** Waits until all messages are delivered, or the linger time passes without progress. */
  private async linger(): Promise<void> {
    const { clock } = this.environment;
    let before = Infinity;
    let sinceMilliseconds = clock.nowMilliseconds();
    for (let turn = 0; ; turn += 1) {
      const waiting = [...this.reliableLinks.values()].filter((link) => link.undelivered > 0);
      if (waiting.length === 0) return;
      const count = waiting.reduce((sum, link) => sum + link.undelivered, 0);
      const hasMoved =
        turn % turnsPerQuestion === 0 && waiting.filter((link) => link.askForNews()).length > 0;
      if (count < before || hasMoved) sinceMilliseconds = clock.nowMilliseconds();
      before = count;
      const usual = waiting.some((link) => link.isConnected) ? 3_000 : 1_000;
      if (clock.nowMilliseconds() - sinceMilliseconds >= (this.options.lingerMilliseconds ?? usual)) {
        for (const link of waiting) this.reportUndelivered(link);
        return;
      }
      await new Promise<void>((resolve) => void clock.setTimer(turnMilliseconds, resolve));
    }
  }

  private reportUndelivered(link: ReliableLink): void {
    const { undelivered: count, target } = link;
    this.context.counters.messagesUndelivered += count;
    const loss = undelivered(count, target, 'the hub was closed while nothing got through');
    this.lossOnClose ??= loss;
    this.environment.warn?.(loss);
  }
}

/** A closing hub checks for delivery at this interval, and probes its peers every `turnsPerQuestion` checks. */
const turnMilliseconds = 5;
const turnsPerQuestion = 50;

/** Creates a hub, listening if `listenAddress` is set. Rejects with a NetworkError if it cannot listen. */
export async function startHub(options: HubOptions): Promise<Hub> {
  const hub = new Hub(options);
  await hub.listen();
  return hub;
}
