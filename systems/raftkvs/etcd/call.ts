/** What unary calls and streams share: a deadline, counted memory, and one status. */
import { Claim, uncountedBytes } from '../gateway/claim.ts';
import type { Caller, WaitingLine } from '../gateway/waiting-line.ts';
import type { Dialect, Route } from './dialect.ts';
import type { Exchange, Receiver } from './exchange.ts';
import type { Call } from './service.ts';
import { Status, statusOf } from './statuses.ts';

/** The time that a client gets to send the request of a unary call, and to take each slice of a response. */
export const patienceMilliseconds = 60_000;

/** The period of `review`. */
export const reviewMilliseconds = 1_000;

const millisecondsOfUnit: Readonly<Record<string, number>> = {
  H: 3_600_000,
  M: 60_000,
  S: 1_000,
  m: 1,
  u: 1e-3,
  n: 1e-6,
};

/** The port, as a call sees it. */
export interface CallHost {
  readonly line: WaitingLine;
  /** Throws unless the caller of `call` has the role. */
  authorize(call: ServerCall, role: 'read' | 'write'): void;
  /** The call has its status. Undefined means OK. */
  onStatus(call: ServerCall, status: Status | undefined, milliseconds: number): void;
  /** The exchange is closed, and the handler has ended. */
  onGone(call: ServerCall): void;
}

export abstract class ServerCall implements Call, Caller, Receiver {
  readonly exchange: Exchange;
  readonly dialect: Dialect;
  /** Undefined if the headers name none. */
  readonly route: Route | undefined;
  readonly claim: Claim;
  readonly startMilliseconds = performance.now();
  isOver = false;
  /** True while the handler runs. */
  isRunning = false;
  protected readonly host: CallHost;
  protected isWrite: boolean;
  /** After this time, the exchange is reset. */
  protected resetMilliseconds = Infinity;
  private deadlineMilliseconds = Infinity;
  private timer: NodeJS.Timeout | undefined = undefined;
  private isClosed = false;

  constructor(host: CallHost, exchange: Exchange, dialect: Dialect, route: Route | undefined) {
    this.host = host;
    this.exchange = exchange;
    this.dialect = dialect;
    this.route = route;
    this.isWrite = route?.handler.role === 'write';
    const budget = route !== undefined && 'stream' in route.handler ? 'streams' : 'requests';
    this.claim = new Claim(host.line, exchange.connection.socket, this, budget);
  }

  get awaitsClient(): boolean {
    return this.isOver;
  }

  get isBehind(): boolean {
    return this.exchange.isBehind === true;
  }

  abstract onData(chunk: Buffer): void;
  abstract onEnd(): void;

  /** Throws a Status if the headers are not acceptable. */
  start(): void {
    if (this.exchange.headerBytes > uncountedBytes) this.claim.receive(this.exchange.headerBytes);
    const timeout = this.dialect.metadata('grpc-timeout');
    if (timeout === undefined) return;
    this.deadlineMilliseconds = this.startMilliseconds + durationOf(timeout);
    this.review(this.startMilliseconds);
  }

  requireWriter(): void {
    this.host.authorize(this, 'write');
    this.isWrite = true;
  }

  reset(): void {
    this.exchange.reset();
  }

  /** Ends the call with the status of an error, unless it is over. */
  fail(error: unknown): void {
    if (this.isOver) return;
    const status = statusOf(error);
    this.dialect.end(status);
    this.finish(status);
  }

  /** Enforces the server's patience. Only a deadline that is near gets a timer, since most calls end long before. */
  review(nowMilliseconds: number): void {
    const left = this.deadlineMilliseconds - nowMilliseconds;
    if (nowMilliseconds > this.resetMilliseconds) this.exchange.reset();
    else if (left < 2 * reviewMilliseconds && !this.isOver)
      this.timer ??= setTimeout(() => this.fail(lateness()), Math.max(1, Math.ceil(left)));
  }

  onClose(): void {
    if (!this.isOver) this.finish(cancelled);
    this.isClosed = true;
    if (this.isGone) this.leave();
  }

  protected requireTime(): void {
    if (this.deadlineMilliseconds < Infinity && performance.now() >= this.deadlineMilliseconds)
      throw lateness();
  }

  /** The dialect has ended the exchange with this status, or the exchange is closed. */
  protected finish(status: Status | undefined): void {
    const now = performance.now();
    this.isOver = true;
    this.resetMilliseconds = now + patienceMilliseconds;
    this.claim.abandon();
    clearTimeout(this.timer);
    this.host.onStatus(this, status, now - this.startMilliseconds);
  }

  protected onHandlerEnd(): void {
    this.isRunning = false;
    this.claim.stopRunning();
    if (this.isGone) this.leave();
  }

  private leave(): void {
    this.claim.close();
    this.host.onGone(this);
  }

  private get isGone(): boolean {
    return this.isClosed && !this.isRunning;
  }
}

const cancelled = new Status('CANCELLED', 'context canceled');

function lateness(): Status {
  return new Status('DEADLINE_EXCEEDED', 'context deadline exceeded');
}

function durationOf(timeout: string): number {
  if (!/^\d{1,8}[HMSmun]$/u.test(timeout)) throw new Status('INTERNAL', 'malformed time-out');
  return Number.parseInt(timeout) * (millisecondsOfUnit[timeout.slice(-1)] as number);
}
