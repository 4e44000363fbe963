/** A call with one request and one response. It waits in its connection's lines: to send a large request, and to run. */
import type { Applicant, Line, Share } from './admission.ts';
import { patienceMilliseconds, ServerCall, smallBytes } from './call.ts';
import { firstWindowBytes } from './exchange.ts';
import type { Reply, UnaryHandler } from './service.ts';
import { ownError } from './statuses.ts';
import type { Status } from './statuses.ts';

/** Makes a read give up its response, and wait for another turn. */
const postponement = new Error('the connection has too many unread responses');

export class UnaryCall extends ServerCall implements Applicant {
  private readonly share: Share = this.host.admission.shareOf(this.exchange.connection);
  /** The line in which the call waits, or which it has charged. */
  private line: Line | undefined = undefined;
  private charge = 0;
  private hasRequest = false;
  private requestBytes = 0;
  /** The request, while it waits for its first turn. Decoded, it could be many times as large. */
  private message: Buffer | undefined = undefined;
  private request: unknown = undefined;
  /** The memory that the call needed when it was postponed. That happens only once. */
  private knownBytes = 0;

  get isWaiting(): boolean {
    return this.line?.waiting.has(this) === true;
  }

  override start(): void {
    super.start();
    this.resetMilliseconds = this.startMilliseconds + patienceMilliseconds;
  }

  onData(chunk: Buffer): void {
    if (this.isOver) return;
    try {
      if (this.hasRequest) return this.dialect.readExcess?.();
      this.reserve(chunk.length);
      const message = this.dialect.read(chunk)[0];
      if (message !== undefined) this.receive(message);
      else if (this.line === undefined && this.reservedBytes + this.dialect.missingBytes > firstWindowBytes)
        this.wait(this.share.upload);
    } catch (error) {
      this.fail(error);
    }
  }

  onEnd(): void {
    if (this.isOver || this.hasRequest) return;
    try {
      this.receive(this.dialect.readEnd() as Buffer);
    } catch (error) {
      this.fail(error);
    }
  }

  proceed(line: Line): void {
    const { message, dialect } = this;
    this.stopWaiting();
    if (this.hasRequest) return this.run(line, message);
    this.charge = line.charge(0, this.reservedBytes + dialect.missingBytes);
    this.resetMilliseconds = performance.now() + patienceMilliseconds;
    this.exchange.allow(dialect.missingBytes);
  }

  /** Counts the response. A write that has taken effect must not be reported as refused. */
  hold(bytes: number): void {
    if (bytes <= smallBytes) return;
    if (!this.isWrite) return this.reserve(bytes);
    if (!this.host.capacity.overdraw(bytes, 'write'))
      throw ownError(
        'UNAVAILABLE',
        'the request has taken effect, but this server has no room for the response',
      );
    this.reservedBytes += bytes;
    this.charge = (this.line as Line).charge(this.charge, this.reservedBytes);
  }

  protected take(bytes: number): void {
    const { line, charge } = this;
    if (this.isRunning && line !== undefined) {
      this.charge = line.charge(charge, this.reservedBytes + bytes);
      const mayRepeat = !this.isWrite && this.knownBytes === 0;
      if (this.charge > charge && line.isOverrun && mayRepeat) throw postponement;
    }
    this.host.capacity.take(bytes);
  }

  protected override finish(status: Status | undefined): void {
    super.finish(status);
    if (status !== undefined) this.stopWaiting();
  }

  protected override leave(): void {
    this.leaveLine(this.reservedBytes);
    super.leave();
  }

  private get handler(): UnaryHandler<unknown, unknown> {
    return this.route?.handler as UnaryHandler<unknown, unknown>;
  }

  private receive(message: Buffer): void {
    const line = this.isWrite ? this.share.write : this.share.read;
    this.stopWaiting();
    this.leaveLine(0);
    this.hasRequest = true;
    this.requestBytes = this.reservedBytes;
    this.resetMilliseconds = Infinity;
    if (this.host.admission.isOpen(line)) return this.run(line, message);
    this.message = Buffer.from(message);
    this.share.countWaiting(message.length);
    this.wait(line);
  }

  private wait(line: Line): void {
    this.line = line;
    this.resetMilliseconds = Infinity;
    line.waiting.add(this);
    this.host.admission.review(line);
  }

  private stopWaiting(): void {
    this.line?.waiting.delete(this);
    if (this.message !== undefined) this.share.countWaiting(-this.message.length);
    this.message = undefined;
  }

  private leaveLine(usedBytes: number): void {
    if (this.charge === 0) return;
    this.line?.refund(this.charge, usedBytes);
    this.charge = 0;
    this.host.admission.review(this.line);
  }

  private run(line: Line, message: Buffer | undefined): void {
    this.line = line;
    this.charge = line.charge(0, Math.max(this.reservedBytes, this.knownBytes, line.usualBytes));
    this.host.capacity.enter();
    this.isRunning = true;
    try {
      this.requireTime();
      if (message !== undefined) this.request = this.dialect.decode(message);
      this.handler.unary(this.request, this).then(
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
    this.onHandlerEnd();
    if (error !== postponement || this.isOver) return this.fail(error);
    this.knownBytes = this.charge;
    this.leaveLine(this.charge);
    this.reserve(this.requestBytes - this.reservedBytes);
    this.wait(this.line as Line);
  }

  protected override onHandlerEnd(): void {
    this.host.capacity.leave();
    this.host.admission.review();
    super.onHandlerEnd();
  }
}
