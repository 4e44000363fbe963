import { encodeValue } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { parseAddress } from '../address.ts';
import type { Address } from '../address.ts';
import { ByteReader } from '../wire/bytes.ts';
import type { DropCause } from '../counters.ts';
import { NetworkError } from '../errors.ts';
import { monitorFrames, watchLimit } from './protocol.ts';
import { RoundTrips } from '../wire/round-trips.ts';
import { protocols, Wire } from '../wire/wire.ts';
import type { NetContext } from '../wire/wire.ts';

/** The body size of a watch frame. Monitors reject large frames. */
const watchFrameBytes = 1024;
/** A new connection needs one round trip to open, one for any TLS, one for the preambles and one for the first poll. */
const firstRoundTrips = { plain: 3, tls: 4 };
/** Node's timers can fire this much early relative to the clock. */
const timerSlackMilliseconds = 1;

/**
 * Polls one monitor over a persistent connection. It has no timer, so its owner calls `poll` periodically and `expire`
 * when a reply is due.
 */
export class MonitorClient {
  private readonly context: NetContext;
  private readonly address: Address;
  private readonly watched: { readonly id: Uint8Array; readonly report: (isAlive: boolean) => void }[] = [];
  private wire: Wire | undefined = undefined;
  /** The number of `watched` entries sent on this connection. */
  private told = 0;
  private polls = 0;
  /** The time of the oldest unanswered poll, if any. */
  private waitingSince: number | undefined = undefined;
  /** The time of the last dial or poll on the current connection. */
  private busySince = 0;
  private hasAnswered = false;
  private readonly roundTrips = new RoundTrips();
  /** True if the connection has broken and been redialled since the last poll. */
  private hasRedialled = false;
  private closed = false;

  /** Throws NetworkError `ADDRESS_INVALID`. */
  constructor(context: NetContext, address: string) {
    this.context = context;
    this.address = parseAddress(address);
  }

  /** Calls `report` with the state of `id` after each reply. A missing reply counts as dead. */
  watch(id: Value, report: (isAlive: boolean) => void): void {
    if (this.watched.length >= watchLimit)
      throw new NetworkError('OPTION_INVALID', `more than ${watchLimit} nodes watched at one monitor`);
    // A monitor can vouch only for the nodes that its certificate may act as.
    const mayVouch = (): boolean => this.wire?.peer?.mayActAs(id) ?? true;
    this.watched.push({ id: encodeValue(id), report: (isAlive) => report(isAlive && mayVouch()) });
  }

  /** Sends a poll unless one is outstanding. Reconnects if that one is older than `patienceMilliseconds`. */
  poll(patienceMilliseconds: number): void {
    if (this.closed) return;
    const now = this.context.environment.clock.nowMilliseconds();
    this.hasRedialled = false;
    const isWaiting = this.waitingSince !== undefined;
    this.waitingSince ??= now;
    if (isWaiting && this.wire !== undefined) {
      if (now - this.busySince < patienceMilliseconds) return;
      this.wire.drop('stalled');
      this.wire = undefined;
    }
    if (this.wire === undefined) this.dial();
    else this.ask(this.wire);
  }

  /**
   * Reports the nodes as dead if a poll has timed out. The timeout is extended if measured round trips need it. Returns
   * the delay until the next call is due, or `Infinity` if there is nothing to wait for.
   */
  expire(timeoutMilliseconds: number): number {
    if (this.waitingSince === undefined) return Infinity;
    const now = this.context.environment.clock.nowMilliseconds();
    const first = firstRoundTrips[this.wire?.peer === undefined ? 'plain' : 'tls'];
    const needed = this.roundTrips.limitMilliseconds(this.hasAnswered ? 1 : first);
    const rest = this.waitingSince + Math.max(timeoutMilliseconds, needed) - now;
    if (rest > timerSlackMilliseconds) return rest;
    this.reportSilence();
    return Infinity;
  }

  close(): void {
    this.closed = true;
    this.wire?.drop('local');
    this.wire = undefined;
  }

  private dial(): void {
    this.hasAnswered = false;
    this.told = 0;
    this.busySince = this.context.environment.clock.nowMilliseconds();
    const connection = this.context.transport.connect(this.address);
    const wire: Wire = new Wire(this.context, connection, protocols.monitor, {
      onReady: () => {
        wire.acceptLargeFrames();
        this.ask(wire);
      },
      onFrame: (body) => this.onFrame(new ByteReader(body)),
      onFlush: () => undefined,
      onClosed: () => this.onClosed(),
    });
    this.wire = wire;
    wire.start();
  }

  private ask(wire: Wire): void {
    if (!wire.hasRoom) return;
    this.busySince = this.context.environment.clock.nowMilliseconds();
    const { frame } = wire;
    while (this.told < this.watched.length) {
      frame.begin(monitorFrames.watch);
      do {
        frame.block(this.watched[this.told]?.id ?? new Uint8Array(0));
        this.told += 1;
      } while (this.told < this.watched.length && frame.bodyBytes < watchFrameBytes);
      wire.sendFrame();
    }
    this.polls += 1;
    frame.begin(monitorFrames.poll);
    frame.integer(this.polls);
    wire.sendFrame();
  }

  private onFrame(reader: ByteReader): DropCause | undefined {
    if (reader.integer() !== monitorFrames.states) return 'malformed';
    const poll = reader.integer();
    if (poll > this.polls) return 'malformed';
    if (poll === this.polls && this.waitingSince !== undefined) {
      this.waitingSince = undefined;
      this.roundTrips.add(this.context.environment.clock.nowMilliseconds() - this.busySince);
    }
    for (let index = 0; !reader.atEnd; index += 1) {
      const state = reader.integer();
      if (index >= this.told || state > 1) return 'malformed';
      this.watched[index]?.report(state === 1);
    }
    this.hasAnswered = true;
    return undefined;
  }

  private onClosed(): void {
    this.wire = undefined;
    // A working connection can break while the monitor is fine, so retry once right away before suspecting it.
    if (this.hasAnswered && !this.hasRedialled) {
      this.hasRedialled = true;
      this.waitingSince ??= this.context.environment.clock.nowMilliseconds();
      this.dial();
    } else {
      this.reportSilence();
    }
  }

  private reportSilence(): void {
    for (const { report } of this.watched) report(false);
  }
}
