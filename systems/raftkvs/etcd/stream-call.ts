/** A call with any number of requests and responses. Its client may send only while its handler reads. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ServerCall } from './call.ts';
import type { Dialect } from './dialect.ts';
import { firstWindowBytes } from './exchange.ts';
import { lengthOf } from './frames.ts';
import type { Reply, Stream, StreamHandler } from './service.ts';
import { etcdError } from './statuses.ts';
import type { Status } from './statuses.ts';

/** The memory of a waiting message, besides its bytes. */
const messageOverheadBytes = 256;

/** `send` makes its caller wait while this much has not left. */
const mostUnsentBytes = 64 * 1024;

export class StreamCall extends ServerCall implements Stream<unknown, unknown> {
  beforeStop: (() => Promise<void>) | undefined = undefined;
  private readonly controller = new AbortController();
  /** The requests that the handler has not taken. */
  private readonly backlog: Buffer[] = [];
  private hasAllRequests = false;
  private unsentBytes = 0;
  private wakeReader: (() => void) | undefined = undefined;

  get signal(): AbortSignal {
    return this.controller.signal;
  }

  override start(): void {
    super.start();
    this.dialect.begin();
    void this.run(this.route?.handler as StreamHandler<unknown, unknown>);
  }

  onData(chunk: Buffer): void {
    if (this.isOver) return;
    try {
      this.claim.receive(chunk.length);
      const messages = this.dialect.read(chunk);
      this.claim.receive(messages.length * messageOverheadBytes);
      for (const message of messages) this.backlog.push(Buffer.from(message));
      this.wakeReader?.();
    } catch (error) {
      this.fail(error);
    }
  }

  onEnd(): void {
    this.hasAllRequests = true;
    this.wakeReader?.();
    try {
      this.dialect.readEnd();
    } catch (error) {
      this.fail(error);
    }
  }

  async *requests(): AsyncGenerator {
    while (!this.isOver) {
      if (this.backlog.length === 0) {
        if (this.hasAllRequests) return;
        this.exchange.allow(Math.max(firstWindowBytes, this.dialect.missingBytes));
        await new Promise<void>((resolve) => (this.wakeReader = resolve));
      }
      for (const [count, message] of this.backlog.splice(0).entries()) {
        if (count % 1_024 === 1_023) await nextTurn();
        if (this.isOver) return;
        yield this.dialect.decode(message);
        this.claim.adjust(-message.length - this.dialect.prefixBytes - messageOverheadBytes);
      }
    }
  }

  async send(response: Reply<unknown>): Promise<void> {
    const parts = this.dialect.encode(response);
    const bytes = lengthOf(parts) + messageOverheadBytes;
    try {
      this.claim.receive(bytes);
    } catch (error) {
      return this.fail(error);
    }
    this.unsentBytes += bytes;
    await new Promise<void>((resolve) => {
      if (this.unsentBytes < mostUnsentBytes) resolve();
      this.write(parts, () => {
        this.unsentBytes -= bytes;
        this.claim.adjust(-bytes);
        resolve();
      });
    });
  }

  get dialectName(): Dialect['name'] {
    return this.dialect.name;
  }

  get sentBytes(): number {
    return this.exchange.sentBytes;
  }

  write(parts: readonly Buffer[], onSent?: () => void): void {
    if (!this.isOver) this.dialect.write(parts, onSent);
    else if (onSent !== undefined) setImmediate(onSent);
  }

  /** Its client continues at another server. */
  async stop(patience: Promise<void>): Promise<void> {
    await Promise.race([this.beforeStop?.(), patience]);
    this.fail(etcdError('stopped'));
  }

  protected override finish(status: Status | undefined): void {
    super.finish(status);
    this.controller.abort(status);
    this.wakeReader?.();
  }

  private async run(handler: StreamHandler<unknown, unknown>): Promise<void> {
    this.isRunning = true;
    await handler.stream(this).catch((error: unknown) => this.fail(error));
    this.onHandlerEnd();
    if (this.isOver) return;
    this.dialect.end(undefined);
    this.finish(undefined);
  }
}
