import { setLongTimer } from '../../timers.ts';
import { formatAddress } from '../address.ts';
import type { Address } from '../address.ts';
import type { DropCause } from '../counters.ts';
import { Duplex } from './duplex.ts';
import type { HubContext } from '../hub-context.ts';
import type { Connection, NetTimer } from '../transport.ts';
import { protocols } from './wire.ts';
import type { Protocol, Wire } from './wire.ts';

export interface DialerHandler {
  /** The preambles have been exchanged. The owner calls `established` after its own handshake. */
  onReady(wire: Wire): void;
  onFrame(body: Uint8Array, wire: Wire): DropCause | undefined;
  onFlush(wire: Wire): void;
  /** The connection, or the attempt to open one, has ended. */
  onClosed(cause: DropCause): void;
}

export interface LinkTimeouts {
  /** The time allowed to connect and finish the handshake. At least one second. */
  readonly dialTimeoutMilliseconds: number;
  /** The time a peer may go without accepting or acknowledging pending data. At least one second. */
  readonly writeTimeoutMilliseconds: number;
  /** Reliable links: the time a peer may be unreachable before its queued messages are discarded. Default: no limit. */
  readonly forgetAfterMilliseconds?: number;
}

export interface LinkLimits extends LinkTimeouts {
  /** The size of the send buffer. When it is full, reliable links block writers and relaxed links drop messages. */
  readonly bufferMessages: number;
  readonly bufferBytes: number;
  /** Relaxed links: use a separate connection, so that these messages never queue behind others. */
  readonly isUrgent?: boolean;
}

/** A shorter silence proves nothing. Peers can be busy or distant, and they delay acknowledgements on purpose. */
export const shortestSilenceMilliseconds = 1_000;
const firstBackoffMilliseconds = 20;
const longestBackoffMilliseconds = 1_000;
const lastingMilliseconds = 100;
/** During a long outage, the delay between attempts is a sixtieth of the outage so far, up to this limit. */
const longestPauseMilliseconds = 30_000;

/** The pause after a failed attempt, which doubles with each further one. */
class Backoff {
  failures = 0;
  /** No attempt may start before this time. */
  earliestMilliseconds = -Infinity;

  noteFailure(nowMilliseconds: number, longestMilliseconds: number, factor: number): void {
    const regular = Math.min(longestMilliseconds, firstBackoffMilliseconds * 2 ** this.failures);
    this.failures += 1;
    this.earliestMilliseconds = nowMilliseconds + regular * factor;
  }
}

/**
 * Maintains at most one connection to a peer. It reuses one that the peer opened if it can, and dials otherwise.
 *
 * Failed attempts back off exponentially from 20 ms to 1 s, with a random factor of 0.5 to 1.5. The backoff resets only
 * after a connection has lasted 100 ms, so a peer that accepts and then disconnects does not cause a tight loop.
 * Reliable links keep dialling, but less often during a long outage.
 *
 * A *redial* is an attempt that only a reader wants (see ReplyConnections). Redials slow down like those of a reliable
 * link. They never delay a sender, whose relaxed message would be dropped during the pause.
 */
export class Dialer {
  private readonly context: HubContext;
  private readonly address: Address | undefined;
  private readonly protocol: Protocol;
  private readonly timeouts: LinkTimeouts;
  private readonly isUrgent: boolean;
  private readonly handler: DialerHandler;
  private current: Duplex | undefined = undefined;
  /** The peer's latest incoming connection, while it is open and we are not sending on it. */
  private offered: Duplex | undefined = undefined;
  /** The connection that we dialled last, which may know why it failed. */
  private dialled: Connection | undefined = undefined;
  /** `isGreeting` is set when our handshake starts, and `ready` when it finishes. */
  private isGreeting = false;
  private ready = false;
  /** Counts every failure, except those of redials. */
  private readonly backoff = new Backoff();
  /** Counts every failure. */
  private readonly redialBackoff = new Backoff();
  /** The attempt that is under way, or that `retry` waits for, is a redial. */
  private isRedialling = false;
  private establishedMilliseconds = Infinity;
  private retry: NetTimer | undefined = undefined;
  private connectedBefore = false;
  /** The last attempt failed over credentials. Repeating it at once would cost both sides a handshake for nothing. */
  private wasRefused = false;
  private closed = false;
  /** The time of the first attempt since the last established connection. */
  private wantedMilliseconds: number | undefined = undefined;
  /** No senders are left, only queued messages, so reconnecting is not urgent. */
  isUnattended = false;

  /** Without an address, the dialer uses only offered connections. */
  constructor(
    context: HubContext,
    address: Address | undefined,
    protocol: Protocol,
    timeouts: LinkTimeouts,
    handler: DialerHandler,
    isUrgent = false,
  ) {
    this.context = context;
    this.address = address;
    this.protocol = protocol;
    this.timeouts = timeouts;
    this.handler = handler;
    this.isUrgent = isUrgent;
  }

  /** The connection, once it is established. */
  get wire(): Wire | undefined {
    return this.ready ? this.current?.wire : undefined;
  }

  /** Like `wire`, with what the peer has said about itself. */
  get duplex(): Duplex | undefined {
    return this.ready ? this.current : undefined;
  }

  /** The time spent trying to connect without success. */
  get outageMilliseconds(): number {
    if (this.wantedMilliseconds === undefined) return 0;
    return this.context.environment.clock.nowMilliseconds() - this.wantedMilliseconds;
  }

  /** Offers a connection that the peer opened. It is used unless we already have our own. */
  offer(duplex: Duplex): void {
    this.offered = duplex;
    // If two processes dial each other simultaneously, they must not both drop their own connection.
    if (this.isGreeting || this.closed) return;
    const isWanted = this.current !== undefined || this.retry !== undefined;
    this.retry?.cancel();
    this.retry = undefined;
    const attempt = this.current;
    this.current = undefined;
    attempt?.wire.drop('local');
    this.isRedialling = false;
    this.forgetFailures();
    if (isWanted) this.adopt(duplex);
  }

  /** Skips the backoff, because the peer has shown that it is alive. */
  hurry(): void {
    this.backoff.earliestMilliseconds = -Infinity;
    this.forgetFailures();
    if (this.retry === undefined) return;
    this.retry.cancel();
    this.retry = undefined;
    this.request();
  }

  /** A connection that was offered has ended. */
  withdraw(duplex: Duplex): void {
    if (this.offered === duplex) this.offered = undefined;
  }

  /** Connects as soon as the backoff allows. */
  request(): void {
    this.takeOverRedial();
    if (this.isIdle) this.connectAfter(this.backoff);
  }

  /** Connects for a reader, as soon as the backoff of redials allows. */
  redial(): void {
    if (!this.isIdle) return;
    this.isRedialling = true;
    this.connectAfter(this.redialBackoff);
  }

  /** Like `redial`, but does nothing if it would have to set a timer. */
  redialIfDue(): void {
    if (this.isDue(this.redialBackoff)) this.redial();
  }

  /** Cancels a redial that has not started. One that has goes on, or a reader that often wakes would never connect. */
  cancelRedial(): void {
    if (!this.isRedialling || this.current !== undefined) return;
    this.retry?.cancel();
    this.retry = undefined;
    this.isRedialling = false;
  }

  /** Connects now, or returns false if the backoff forbids it. */
  requestNow(): boolean {
    if (this.current !== undefined) {
      this.takeOverRedial();
      return true;
    }
    if (!this.closed && this.adoptOffered()) return true;
    if (this.closed || this.address === undefined || !this.isDue(this.backoff)) return false;
    this.takeOverRedial();
    this.dial(this.address);
    return true;
  }

  /** The owner calls this when its handshake is complete. */
  established(): void {
    if (this.current === undefined) return;
    this.ready = true;
    this.isRedialling = false;
    this.wantedMilliseconds = undefined;
    if (this.address !== undefined) {
      this.context.warnings.connected(formatAddress(this.address));
      this.context.peers.noteConnected(formatAddress(this.address));
    }
    this.establishedMilliseconds = this.context.environment.clock.nowMilliseconds();
    this.current.wire.clearDeadline();
    this.current.wire.acceptLargeFrames();
    if (this.connectedBefore) this.context.counters.reconnects += 1;
    this.connectedBefore = true;
  }

  /** Drops the current connection, which triggers `onClosed`. */
  fail(cause: DropCause): void {
    this.current?.wire.fail(cause);
  }

  /** Closes permanently. Bytes already written are flushed first. */
  close(): void {
    this.closed = true;
    this.retry?.cancel();
    this.retry = undefined;
    const { current } = this;
    this.current = undefined;
    this.ready = false;
    // A redial has nothing to flush, and a peer that does not answer it would delay the end of the process.
    if (this.isRedialling) current?.wire.drop('local');
    else current?.wire.end();
  }

  /** True if there is no connection, and no attempt is under way or planned. */
  private get isIdle(): boolean {
    return this.current === undefined && this.retry === undefined && !this.closed;
  }

  private isDue({ earliestMilliseconds }: Backoff): boolean {
    return earliestMilliseconds <= this.context.environment.clock.nowMilliseconds();
  }

  private connectAfter(backoff: Backoff): void {
    if (this.adoptOffered() || this.address === undefined) return;
    const wait = backoff.earliestMilliseconds - this.context.environment.clock.nowMilliseconds();
    if (wait <= 0) {
      this.dial(this.address);
      return;
    }
    this.retry = setLongTimer(this.context.environment.clock, wait, () => {
      this.retry = undefined;
      if (this.isIdle) this.connectAfter(backoff);
    });
  }

  /** A sender wants the connection too. A redial under way becomes its attempt, and a planned one gives way. */
  private takeOverRedial(): void {
    this.cancelRedial();
    this.isRedialling = false;
  }

  private forgetFailures(): void {
    this.backoff.failures = 0;
    this.redialBackoff.failures = 0;
  }

  private adoptOffered(): boolean {
    if (this.offered === undefined || this.offered.sender !== undefined) return false;
    this.adopt(this.offered);
    return true;
  }

  private adopt(duplex: Duplex): void {
    this.offered = undefined;
    this.use(duplex);
    this.isGreeting = true;
    this.handler.onReady(duplex.wire);
  }

  private dial(address: Address): void {
    const connection = this.context.transport.connect(address);
    this.dialled = connection;
    const duplex: Duplex = new Duplex(this.context, connection, this.protocol, formatAddress(address), () => {
      this.isGreeting = true;
      this.context.receive(duplex);
      this.handler.onReady(duplex.wire);
    });
    duplex.isUrgent = this.isUrgent;
    this.use(duplex);
    duplex.wire.start();
  }

  /** Sends on `duplex` from now on. */
  private use(duplex: Duplex): void {
    const { handler } = this;
    duplex.sender = {
      onFrame: (body) => handler.onFrame(body, duplex.wire),
      onFlush: () => {
        if (this.ready) handler.onFlush(duplex.wire);
      },
      onClosed: (cause) => this.lost(duplex, cause),
    };
    this.current = duplex;
    this.wantedMilliseconds ??= this.context.environment.clock.nowMilliseconds();
    const { dialTimeoutMilliseconds } = this.timeouts;
    duplex.wire.setDeadline(Math.max(shortestSilenceMilliseconds, dialTimeoutMilliseconds));
  }

  private lost(duplex: Duplex, cause: DropCause): void {
    if (this.current !== duplex) return;
    if (this.address !== undefined) this.reportLoss(formatAddress(this.address), duplex.wire, cause);
    this.current = undefined;
    this.isGreeting = false;
    this.ready = false;
    const now = this.context.environment.clock.nowMilliseconds();
    if (now - this.establishedMilliseconds >= lastingMilliseconds) this.forgetFailures();
    this.establishedMilliseconds = Infinity;
    const factor = 0.5 + this.context.environment.random();
    const longest = this.longestWaitMilliseconds;
    if (!this.isRedialling) this.backoff.noteFailure(now, longest, factor);
    this.redialBackoff.noteFailure(now, Math.max(longest, this.outagePauseMilliseconds), factor);
    this.isRedialling = false;
    this.handler.onClosed(cause);
  }

  private reportLoss(address: string, wire: Wire, cause: DropCause): void {
    const failure = this.dialled?.failure;
    const demand = `${address} refused the connection: it requires TLS, and no certificate was presented`;
    const refusal = wire.isTlsDemanded ? demand : this.dialled?.refusal;
    if (wire.isTlsDemanded) this.context.warnings.refused(demand);
    this.wasRefused = refusal !== undefined;
    this.context.peers.noteLoss(address, refusal);
    // Without senders, a peer's absence holds up nothing. Discarding its messages has a warning of its own.
    if (!this.isUnattended)
      this.context.warnings.dialFailed(address, this.outageMilliseconds, cause, { failure, refusal });
  }

  private get longestWaitMilliseconds(): number {
    if (this.protocol !== protocols.reliable)
      return (this.wasRefused ? undefined : this.context.backoffMilliseconds) ?? longestBackoffMilliseconds;
    return this.isUnattended ? longestPauseMilliseconds : this.outagePauseMilliseconds;
  }

  private get outagePauseMilliseconds(): number {
    const share = this.outageMilliseconds / 60;
    return Math.min(longestPauseMilliseconds, Math.max(longestBackoffMilliseconds, share));
  }
}
