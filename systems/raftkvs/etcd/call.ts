/** One gRPC call on an HTTP/2 stream, from its headers to its status. */
import { constants } from 'node:http2';
import type { IncomingHttpHeaders, ServerHttp2Stream } from 'node:http2';
import { showSize } from '../../shared/size.ts';
import { messageOf } from '../../shared/text.ts';
import type { Capacity } from '../gateway/capacity.ts';
import { FrameReader, lengthOf, prefixBytes, withPrefix } from './frames.ts';
import type { Pacer } from './pacer.ts';
import { OverBudget } from './protobuf.ts';
import type { Message } from './protobuf.ts';
import type { Handler, Reply, Stream } from './service.ts';
import { codes, etcdError, ownError, Status, statusOf } from './statuses.ts';

/** As in etcd: the largest request, and half a mebibyte. */
const messageLimitBytes = 2 * 1024 * 1024;

/** No valid transaction comes near these. They bound the stack and the memory of decoding. */
const [mostDepth, mostItems] = [32, 32_768];

/** The memory of a waiting message, besides its bytes. */
const messageOverheadBytes = 256;

/** The number of calls bounds the responses up to this size. */
const smallResponseBytes = 1024;

/** A stream stops reading while this much waits for its handler. */
const backlogBytes = 256 * 1024;

/** The time that a client gets to send the request of a unary call, and to take the end of any call. */
const patienceMilliseconds = 60_000;

const millisecondsOfUnit: Readonly<Record<string, number>> = {
  H: 3_600_000,
  M: 60_000,
  S: 1_000,
  m: 1,
  u: 1e-3,
  n: 1e-6,
};

const responseHeaders = { ':status': 200, 'content-type': 'application/grpc' };
const [withTrailers, withoutBody] = [
  { waitForTrailers: true, sendDate: false },
  { endStream: true, sendDate: false },
];
const success = { 'grpc-status': '0' };

export interface Route {
  readonly name: string;
  readonly request: Message<unknown>;
  readonly response: Message<unknown>;
  readonly handler: Handler<unknown, unknown>;
}

/** The port, as a call sees it. */
export interface CallHost {
  readonly capacity: Capacity;
  readonly pacer: Pacer;
  /** Throws unless the caller of `call` has the role. */
  authorize(call: ServerCall, role: 'read' | 'write'): void;
  /** The call has its status. Undefined means OK. */
  onStatus(call: ServerCall, status: Status | undefined): void;
  /** The stream is closed, and the handler has ended. */
  onGone(call: ServerCall): void;
}

export class ServerCall implements Stream<unknown, unknown> {
  readonly stream: ServerHttp2Stream;
  readonly headers: IncomingHttpHeaders;
  readonly startMilliseconds = performance.now();
  route: Route | undefined = undefined;
  isOver = false;
  private readonly host: CallHost;
  private readonly frames = new FrameReader(messageLimitBytes);
  private deadlineMilliseconds = Infinity;
  /** After this time, the stream is reset. */
  private resetMilliseconds = Infinity;
  private reservedBytes = 0;
  private state: 'new' | 'running' | 'ended' = 'new';
  private isClosed = false;
  private isWrite = false;
  private isStream = false;
  private controller: AbortController | undefined = undefined;
  /** The requests of a stream that its handler has not taken. */
  private backlog: Buffer[] = [];
  private wakeReader: (() => void) | undefined = undefined;
  private drained: Promise<void> | undefined = undefined;
  private wakeWriters: (() => void) | undefined = undefined;

  constructor(host: CallHost, stream: ServerHttp2Stream, headers: IncomingHttpHeaders) {
    this.host = host;
    this.stream = stream;
    this.headers = headers;
    stream.on('error', ignore).on('close', () => this.onClose());
  }

  get signal(): AbortSignal {
    this.controller ??= new AbortController();
    if (this.isOver) this.controller.abort();
    return this.controller.signal;
  }

  /** Reads the requests and runs the handler. Throws a Status if the headers are not acceptable. */
  start(route: Route): void {
    const { 'grpc-encoding': encoding = 'identity', 'grpc-timeout': timeout } = this.headers;
    if (encoding !== 'identity') {
      const text = `grpc: Decompressor is not installed for grpc-encoding ${JSON.stringify(encoding)}`;
      throw new Status('UNIMPLEMENTED', text);
    }
    if (timeout !== undefined)
      this.deadlineMilliseconds = this.startMilliseconds + durationOf(String(timeout));
    this.isWrite = route.handler.role === 'write';
    this.stream.on('data', (chunk: Buffer) => this.onData(route, chunk)).on('end', () => this.onEnd(route));
    if ('stream' in route.handler) {
      this.isStream = true;
      // Some clients wait for the headers before they send.
      this.stream.respond(responseHeaders, withTrailers);
      this.stream.on('drain', () => this.wakeWriters?.());
      this.run(route.handler.stream(this), ignore);
    } else this.resetMilliseconds = this.startMilliseconds + patienceMilliseconds;
  }

  requireWriter(): void {
    this.host.authorize(this, 'write');
    this.isWrite = true;
  }

  reserve(bytes: number): void {
    if (this.isGone) return;
    const { capacity } = this.host;
    if (bytes > 0 && this.reservedBytes + bytes > capacity.limitBytes) {
      const text = `the response needs more than this server's ${showSize(capacity.limitBytes)} for requests; set a limit`;
      throw ownError('RESOURCE_EXHAUSTED', text);
    }
    // A stream that keeps up must outlive other clients' unread responses, because locks depend on its renewals.
    const keepsUp = this.isStream && this.reservedBytes + bytes <= backlogBytes;
    if (!keepsUp || !capacity.overdraw(bytes, 'stream')) capacity.take(bytes);
    this.reservedBytes += bytes;
  }

  async *requests(): AsyncGenerator {
    while (!this.isOver) {
      if (this.backlog.length === 0) {
        if (this.stream.readableEnded) return;
        this.stream.resume();
        await new Promise<void>((resolve) => (this.wakeReader = resolve));
      }
      for (const message of this.backlog.splice(0)) {
        if (this.isOver) return;
        yield this.decode(message);
        this.reserve(-message.length - prefixBytes - messageOverheadBytes);
      }
    }
  }

  send(response: Reply<unknown>): Promise<void> {
    if (this.isOver || !this.isWritable) return Promise.resolve();
    const parts = this.encode(response);
    const frame = parts.length === 1 ? (parts[0] as Buffer) : Buffer.concat(parts);
    const bytes = frame.length + messageOverheadBytes;
    try {
      this.reserve(bytes);
    } catch (error) {
      this.fail(error);
      return Promise.resolve();
    }
    if (this.stream.write(frame, () => this.reserve(-bytes))) return Promise.resolve();
    return (this.drained ??= new Promise((resolve) => {
      this.wakeWriters = () => {
        this.drained = undefined;
        resolve();
      };
    }));
  }

  sendFrames(parts: readonly Buffer[], onSent: () => void): void {
    const { stream } = this;
    if (this.isOver || !this.isWritable) return void setImmediate(onSent);
    stream.cork();
    for (const [index, part] of parts.entries())
      stream.write(part, index === parts.length - 1 ? onSent : undefined);
    stream.uncork();
  }

  reset(code = constants.NGHTTP2_CANCEL): void {
    // Closing alone would wait for a client that does not read.
    this.stream.close(code);
    this.stream.destroy();
  }

  /** Ends the call with the status of an error, unless it is over. */
  fail(error: unknown): void {
    if (!this.isOver) this.finish(statusOf(error));
  }

  /** Enforces the deadline and the server's patience. */
  review(nowMilliseconds: number): void {
    // Node keeps a stream that the client has reset without an error until all of it has been read.
    if (nowMilliseconds > this.resetMilliseconds || this.stream.closed) this.reset();
    else if (nowMilliseconds > this.deadlineMilliseconds && !this.isOver)
      this.finish(new Status('DEADLINE_EXCEEDED', 'context deadline exceeded'));
  }

  private get isGone(): boolean {
    return this.isClosed && this.state !== 'running';
  }

  private get isWritable(): boolean {
    return !this.stream.destroyed && !this.stream.closed;
  }

  private onData({ handler }: Route, chunk: Buffer): void {
    if (this.isOver) return;
    try {
      if ('unary' in handler && this.state !== 'new') return;
      this.reserve(chunk.length);
      const messages = this.frames.read(chunk);
      if ('stream' in handler) this.enqueue(messages);
      else if (messages[0] !== undefined) {
        this.resetMilliseconds = Infinity;
        this.run(handler.unary(this.decode(messages[0]), this), (reply) => this.answer(reply));
      }
    } catch (error) {
      this.fail(error);
    }
  }

  private enqueue(messages: readonly Buffer[]): void {
    this.reserve(messages.length * messageOverheadBytes);
    for (const message of messages) this.backlog.push(Buffer.from(message));
    if (this.backlog.length > 0 && this.reservedBytes > backlogBytes) this.stream.pause();
    this.wakeReader?.();
  }

  private onEnd({ handler }: Route): void {
    if ('unary' in handler ? this.state === 'new' : this.frames.pendingBytes > 0)
      this.fail(new Status('INTERNAL', 'grpc: the request ended before a whole message had arrived'));
    this.wakeReader?.();
  }

  private onClose(): void {
    if (!this.isOver) this.finish(new Status('CANCELLED', 'context canceled'));
    this.isClosed = true;
    this.leaveIfGone();
  }

  private run<T>(work: Promise<T>, deliver: (outcome: T) => void): void {
    this.state = 'running';
    const end = (): void => {
      this.state = 'ended';
      this.leaveIfGone();
    };
    const fail = (error: unknown): void => {
      this.fail(error);
      end();
    };
    const conclude = (outcome: T): void => {
      try {
        if (!this.isOver) deliver(outcome);
        if (!this.isOver) this.finish(undefined);
        end();
      } catch (error) {
        fail(error);
      }
    };
    work.then((outcome) => this.host.pacer.run(() => conclude(outcome)), fail);
  }

  private leaveIfGone(): void {
    if (!this.isGone) return;
    this.host.capacity.take(-this.reservedBytes);
    this.host.onGone(this);
  }

  private decode(message: Buffer): unknown {
    try {
      return (this.route as Route).request.decode(message, { depth: mostDepth, items: mostItems });
    } catch (error) {
      if (error instanceof OverBudget) throw etcdError('tooManyOperations');
      throw new Status('INTERNAL', `grpc: error unmarshalling request: ${messageOf(error)}`);
    }
  }

  private encode(reply: Reply<unknown>): readonly Buffer[] {
    if (!Array.isArray(reply)) return [withPrefix((this.route as Route).response.encode(reply, prefixBytes))];
    const parts = reply as readonly Buffer[];
    return [withPrefix(Buffer.alloc(prefixBytes), lengthOf(parts)), ...parts];
  }

  private answer(reply: Reply<unknown>): void {
    if (!this.isWritable) return;
    const parts = this.encode(reply);
    // A handler reserves the parts that it encodes.
    const bytes = Array.isArray(reply) ? 0 : lengthOf(parts);
    if (bytes > smallResponseBytes) this.hold(bytes);
    this.stream.respond(responseHeaders, withTrailers);
    this.finish(undefined, parts);
  }

  /** A write that has taken effect must not be reported as refused. */
  private hold(bytes: number): void {
    if (!this.isWrite) this.reserve(bytes);
    else if (this.host.capacity.overdraw(bytes, 'write')) this.reservedBytes += bytes;
    else
      throw ownError(
        'UNAVAILABLE',
        'the request has taken effect, but this server has no room for the response',
      );
  }

  private finish(status: Status | undefined, parts: readonly Buffer[] = []): void {
    const { stream } = this;
    this.isOver = true;
    this.resetMilliseconds = performance.now() + patienceMilliseconds;
    this.host.onStatus(this, status);
    this.controller?.abort(status);
    this.wakeReader?.();
    this.wakeWriters?.();
    if (!this.isWritable) return;
    const trailers = status === undefined ? success : trailersOf(status);
    if (stream.headersSent) {
      stream.on('wantTrailers', () => this.isWritable && stream.sendTrailers(trailers));
      for (let index = 0; index < parts.length - 1; index += 1) stream.write(parts[index]);
      stream.end(parts.at(-1));
    } else stream.respond({ ...responseHeaders, ...trailers }, withoutBody);
    // The stream closes only when the rest of the request has been read.
    stream.resume();
  }
}

function ignore(): void {
  // The event `close` follows every error of a stream.
}

function durationOf(timeout: string): number {
  if (!/^\d{1,8}[HMSmun]$/u.test(timeout)) throw new Status('INTERNAL', 'malformed time-out');
  return Number.parseInt(timeout) * (millisecondsOfUnit[timeout.slice(-1)] as number);
}

function trailersOf({ code, message }: Status): Record<string, string> {
  const text = message.slice(0, 1_000).toWellFormed();
  return {
    'grpc-status': String(codes[code]),
    'grpc-message': text.replace(/[^ -$&-~]/gu, (character) => encodeURIComponent(character)),
  };
}
