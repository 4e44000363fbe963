/** A call with one request and one response. It waits in the server's line: to send a large request, and to run. */
import { uncountedBytes } from '../gateway/claim.ts';
import { patienceMilliseconds, ServerCall } from './call.ts';
import type { Responder } from './dialect.ts';
import { firstWindowBytes } from './exchange.ts';
import type { Fields } from './exchange.ts';
import type { Reply, UnaryHandler } from './service.ts';
import { ownError } from './statuses.ts';
import type { Status } from './statuses.ts';
import { Throttle } from './throttle.ts';

export class UnaryCall extends ServerCall implements Responder {
  private readonly throttle = Throttle.of(this.exchange.connection, this.host.line.requests);
  /** A request that exceeds its first window is `held` until it has room, and is then `invited`. */
  private upload: 'starting' | 'held' | 'invited' | 'ended' = 'starting';
  private receivedBytes = 0;
  /** The bytes that the throttle counts. */
  private pendingBytes = 0;
  private runningBytes = 0;

  override get awaitsClient(): boolean {
    return this.upload === 'invited' || this.isOver;
  }

  get hasRoom(): boolean {
    return this.claim.roomBytes > 0;
  }

  override start(): void {
    super.start();
    this.resetMilliseconds = this.startMilliseconds + patienceMilliseconds;
  }

  onData(chunk: Buffer): void {
    if (this.isOver) return;
    try {
      if (this.upload === 'ended') return this.dialect.readExcess?.();
      this.claim.receive(chunk.length);
      this.receivedBytes += chunk.length;
      const message = this.dialect.read(chunk)[0];
      if (message !== undefined) this.receive(message);
      else if (this.upload === 'starting' && this.needsInvitation) this.holdUpload();
    } catch (error) {
      this.fail(error);
    }
  }

  onEnd(): void {
    if (this.upload === 'ended') return;
    try {
      this.receive(this.dialect.readEnd() as Buffer);
    } catch (error) {
      this.fail(error);
    }
  }

  /** Counts the encoded response. A write that has taken effect must not be reported as refused. */
  hold(bytes: number): void {
    const { claim } = this;
    const isExpected = !this.isWrite || claim.spareBytes > 0 || bytes <= uncountedBytes;
    if (!isExpected && !claim.tryKeep(bytes) && !claim.tryBorrow(bytes) && !claim.tryReceive(bytes))
      throw ownError(
        'UNAVAILABLE',
        'the request has taken effect, but this server has no room for the response',
      );
    claim.keepOnly(bytes);
  }

  deliver(chunks: Iterable<Buffer>, trailers?: Fields): void {
    const { exchange } = this;
    this.claim.deliver(chunks, {
      get isClosed() {
        return exchange.isClosed;
      },
      write: (slice, onSent) => {
        this.resetMilliseconds = performance.now() + patienceMilliseconds;
        exchange.write([slice], onSent);
      },
      end: () => exchange.end(trailers),
      reset: () => exchange.reset(),
    });
  }

  protected override finish(status: Status | undefined): void {
    this.endUpload();
    this.throttle.countPending(-this.pendingBytes);
    this.throttle.countRunning(-this.runningBytes);
    super.finish(status);
  }

  /** The most that the client has still to send. */
  private get missingBytes(): number {
    const announcedBytes = Number(this.exchange.headers.get('content-length')) - this.receivedBytes;
    return Math.min(this.dialect.missingBytes, announcedBytes > 0 ? announcedBytes : Infinity);
  }

  /** A client that announces a large request and sends little of it gets no room. */
  private get needsInvitation(): boolean {
    const { receivedBytes } = this;
    return receivedBytes >= firstWindowBytes / 2 && receivedBytes + this.missingBytes > firstWindowBytes;
  }

  private holdUpload(): void {
    this.upload = 'held';
    this.resetMilliseconds = Infinity;
    this.claim.waitFor(this.missingBytes, () => {
      this.upload = 'invited';
      this.resetMilliseconds = performance.now() + patienceMilliseconds;
      this.throttle.countUploads(1);
      this.exchange.allow(this.missingBytes);
    });
  }

  private endUpload(): void {
    if (this.upload === 'held') this.claim.stopWaiting();
    if (this.upload === 'invited') {
      this.throttle.countUploads(-1);
      this.claim.releaseSpare();
    }
    this.upload = 'ended';
  }

  private receive(message: Buffer): void {
    const { claim } = this;
    this.endUpload();
    this.resetMilliseconds = Infinity;
    this.pendingBytes = claim.roomBytes === 0 ? message.length : 0;
    this.throttle.countPending(this.pendingBytes);
    const kind = this.isWrite ? 'write' : 'read';
    if (claim.tryTake(kind)) return this.run(message);
    // The message may be part of a much larger buffer. Decoded, it could be many times as large.
    const copy = Buffer.from(message);
    claim.waitFor(kind, () => this.run(copy));
  }

  private run(message: Buffer): void {
    const handler = this.route?.handler as UnaryHandler<unknown, unknown>;
    this.isRunning = true;
    this.runningBytes = this.pendingBytes;
    this.throttle.countRunning(this.runningBytes);
    try {
      this.requireTime();
      handler.unary(this.dialect.decode(message), this).then(
        (reply) => this.answer(reply),
        (error: unknown) => this.giveUp(error),
      );
    } catch (error) {
      this.giveUp(error);
    }
  }

  private answer(reply: Reply<unknown>): void {
    try {
      if (!this.isOver) this.dialect.answer(reply, this);
    } catch (error) {
      return this.giveUp(error);
    }
    if (!this.isOver) this.finish(undefined);
    this.onHandlerEnd();
  }

  private giveUp(error: unknown): void {
    this.claim.keepOnly(0);
    this.onHandlerEnd();
    this.fail(error);
  }
}
