/** One stream of HTTP/2, with its two windows and the part of its response that has not left. */
import { firstWindowBytes } from '../exchange.ts';
import type { Connection, Exchange, Fields, Receiver, RequestHeaders } from '../exchange.ts';
import type { Sender, Source } from './sender.ts';
import { errors, flags, mostOf31Bits, payloadLimitBytes, types, words } from './wire.ts';
import type { FrameWriter } from './wire.ts';

/** A window opens this much wider than needed, so that small messages do not each cost a frame. */
const slackBytes = 32 * 1024;

/** curl 7.88 drops a response whose stream is reset during the upload. So we discard a request up to this length first. */
const mostDrainedBytes = 16 * 1024 * 1024;

const noHeaders: RequestHeaders = new Map();

export interface StreamHost extends Connection {
  readonly sender: Sender;
  /** The peer's setting for the window of each stream. */
  readonly streamWindowBytes: number;
  remove(stream: Http2Stream): void;
}

export class Http2Stream implements Exchange, Source {
  readonly id: number;
  readonly connection: StreamHost;
  headers: RequestHeaders;
  readonly headerBytes: number;
  receiver: Receiver | undefined = undefined;
  sentBytes = 0;
  private state: 'open' | 'draining' | 'ending' | 'closed' = 'open';
  private hasWholeRequest = false;
  /** The part of the request's `content-length` that has not arrived. Undefined without that header. */
  private owedBytes: number | undefined;
  private allowedBytes = firstWindowBytes;
  /** The peer's updates of the window, less the data that it has got. */
  private creditBytes = 0;
  private head: Fields | undefined = undefined;
  private trailers: Fields | undefined = undefined;
  private readonly queue: (Buffer | (() => void))[] = [];
  private queuedBytes = 0;

  constructor(connection: StreamHost, id: number, headers: RequestHeaders, headerBytes: number) {
    this.connection = connection;
    this.id = id;
    this.headers = headers;
    this.headerBytes = headerBytes;
    const length = headers.get('content-length');
    this.owedBytes = length === undefined ? undefined : Number(length);
  }

  get isClosed(): boolean {
    return this.state === 'closed';
  }

  allow(bytes: number): void {
    if (this.allowedBytes < bytes) this.invite(bytes + slackBytes - this.allowedBytes);
  }

  respond(headers: Fields): void {
    this.head = headers;
    this.wake();
  }

  write(parts: readonly Buffer[], onSent?: () => void): void {
    if (this.state !== 'open') return void (onSent && setImmediate(onSent));
    for (const part of parts) {
      if (part.length > 0) this.queue.push(part);
      this.queuedBytes += part.length;
    }
    if (onSent !== undefined) this.queue.push(onSent);
    this.wake();
  }

  end(trailers?: Fields): void {
    if (this.state !== 'open') return;
    const length =
      trailers === undefined && !this.hasWholeRequest ? Number(this.headers.get('content-length')) : NaN;
    const drains = Number.isInteger(length) && length <= mostDrainedBytes;
    if (drains) this.allow(length);
    this.state = drains ? 'draining' : 'ending';
    this.trailers = trailers;
    // A refusal may stay unread, and nothing counts the memory of its request.
    this.headers = noHeaders;
    this.wake();
  }

  /** etcd's clients resume their watches after the default code, but not after CANCEL. */
  reset(code: number = errors.internal): void {
    if (this.state !== 'closed') this.connection.sender.control(types.reset, 0, this.id, words(code));
    this.discard();
  }

  /** Closes the stream without a word to the peer. */
  discard(): void {
    if (this.state !== 'closed') {
      this.connection.sender.forget(this);
      this.close();
    }
    const unsent = this.queue.splice(0);
    process.nextTick(() => {
      this.release();
      for (const item of unsent) if (typeof item === 'function') item();
    });
  }

  /** `frameBytes` include the padding. */
  receive(data: Buffer, frameBytes: number, isLast: boolean): void {
    if (this.hasWholeRequest) return this.reset(errors.streamClosed);
    if ((this.allowedBytes -= frameBytes) < 0) return this.reset(errors.flowControl);
    if (this.owedBytes !== undefined) {
      this.owedBytes -= data.length;
      if (this.owedBytes < 0 || (isLast && this.owedBytes > 0)) return this.reset(errors.protocol);
    }
    this.hasWholeRequest = isLast;
    if (this.state === 'draining') {
      if (isLast || this.allowedBytes === 0) this.state = 'ending';
      return this.wake();
    }
    if (frameBytes > data.length) this.invite(frameBytes - data.length);
    if (data.length > 0) this.receiver?.onData(data);
    if (isLast) this.receiver?.onEnd();
  }

  widen(bytes: number): void {
    this.creditBytes += bytes;
    if (this.windowBytes > mostOf31Bits) this.reset(errors.flowControl);
    else if (this.queuedBytes > 0) this.wake();
  }

  fill(writer: FrameWriter): void {
    const { sender } = this.connection;
    if (this.state === 'closed' || this.state === 'draining') return;
    if (this.head !== undefined) sender.addFields(this.id, this.head, 0);
    this.head = undefined;
    this.addData(writer, Math.min(this.queuedBytes, payloadLimitBytes, this.windowBytes, sender.windowBytes));
    if (this.queuedBytes === 0) {
      if (this.state === 'ending') this.addEnd(writer);
    } else if (sender.windowBytes <= 0) sender.starve(this);
    else if (this.windowBytes > 0) sender.wake(this);
  }

  private get windowBytes(): number {
    return this.connection.streamWindowBytes + this.creditBytes;
  }

  private addData(writer: FrameWriter, bytes: number): void {
    const { queue } = this;
    const { sender } = this.connection;
    if (bytes > 0) {
      writer.begin(types.data, 0, this.id, bytes);
      this.queuedBytes -= bytes;
      this.sentBytes += bytes;
      this.creditBytes -= bytes;
      sender.windowBytes -= bytes;
    }
    let left = Math.max(0, bytes);
    let taken = 0;
    for (const item of queue) {
      if (typeof item === 'function') sender.afterWrite(item);
      else if (item.length <= left) {
        writer.append(item);
        left -= item.length;
      } else {
        writer.append(item.subarray(0, left));
        queue[taken] = item.subarray(left);
        break;
      }
      taken += 1;
    }
    queue.splice(0, taken);
  }

  private addEnd(writer: FrameWriter): void {
    const { sender } = this.connection;
    if (this.trailers === undefined) writer.begin(types.data, flags.endStream, this.id, 0);
    else sender.addFields(this.id, this.trailers, flags.endStream);
    if (!this.hasWholeRequest) writer.add(types.reset, 0, this.id, words(errors.none));
    sender.afterWrite(() => this.release());
    this.close();
  }

  private invite(bytes: number): void {
    if (this.hasWholeRequest || this.state !== 'open') return;
    this.allowedBytes += bytes;
    this.connection.sender.control(types.windowUpdate, 0, this.id, words(bytes));
  }

  private wake(): void {
    if (this.state !== 'closed') this.connection.sender.wake(this);
  }

  private close(): void {
    this.state = 'closed';
    this.connection.remove(this);
  }

  private release(): void {
    const { receiver } = this;
    this.receiver = undefined;
    receiver?.onClose();
  }
}
