/** Presents the requests of node:http as exchanges. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from '../server/security.ts';
import { firstWindowBytes } from './exchange.ts';
import type { Accept, Connection, Exchange, Fields, Receiver } from './exchange.ts';
import { ChunkWriter } from './http1-chunks.ts';

export class Http1Connection implements Connection {
  readonly socket: Socket;
  isClosing = false;
  private readonly accept: Accept;
  private readonly receivers = new Map<Http1Exchange, Receiver>();

  constructor(socket: Socket, accept: Accept) {
    this.socket = socket;
    this.accept = accept;
    socket.allowHalfOpen = true;
    socket.once('end', () => {
      if ([...this.receivers.keys()].some((exchange) => !exchange.outlastsInput)) socket.end();
    });
    // A response that waits behind another gets no event when its connection ends.
    socket.once('close', () => this.receivers.forEach((_, exchange) => this.remove(exchange)));
  }

  serve(request: IncomingMessage, response: ServerResponse): void {
    const exchange = new Http1Exchange(this, request, response);
    this.receivers.set(exchange, this.accept(exchange));
    request.on('data', (chunk: Buffer) => {
      exchange.count(chunk.length);
      this.receivers.get(exchange)?.onData(chunk);
    });
    request.on('end', () => this.receivers.get(exchange)?.onEnd());
    response.on('close', () => this.remove(exchange));
  }

  throttle(): void {
    // A client of HTTP/1 waits for each answer. One that does not meets the server's limit on memory.
  }

  close(): void {
    this.isClosing = true;
    if (this.receivers.size === 0) this.socket.destroySoon();
  }

  private remove(exchange: Http1Exchange): void {
    this.receivers.get(exchange)?.onClose();
    this.receivers.delete(exchange);
    for (const onSent of exchange.unsent) onSent();
    if (this.isClosing) this.close();
  }
}

class Http1Exchange implements Exchange {
  readonly connection: Http1Connection;
  readonly headers = new Map<string, string>();
  readonly headerBytes: number = 0;
  readonly unsent = new Set<() => void>();
  /**
   * A client that has closed its sending half looks like one that has gone. Scripts do the first when they ask for a page,
   * or speak HTTP/1.0. Any other call is cancelled then, as in etcd.
   */
  outlastsInput: boolean;
  private readonly request: IncomingMessage;
  private readonly response: ServerResponse;
  private allowedBytes = firstWindowBytes;
  private hasLength = false;
  private chunks: ChunkWriter | undefined = undefined;

  constructor(connection: Http1Connection, request: IncomingMessage, response: ServerResponse) {
    this.connection = connection;
    this.request = request;
    this.response = response;
    this.outlastsInput = request.method !== 'POST' || request.httpVersion === '1.0';
    for (const [name, value] of Object.entries({
      ...request.headers,
      ':method': request.method,
      ':path': pathOf(request.url ?? ''),
    })) {
      this.headers.set(name, String(value));
      this.headerBytes += name.length + String(value).length + 32;
    }
  }

  get isClosed(): boolean {
    return this.connection.socket.destroyed;
  }

  get isBehind(): boolean {
    return this.response.socket === null;
  }

  get sentBytes(): number {
    return this.chunks?.sentBytes ?? 0;
  }

  count(bytes: number): void {
    if ((this.allowedBytes -= bytes) < 0) this.request.pause();
  }

  allow(bytes: number): void {
    this.allowedBytes = Math.max(this.allowedBytes, bytes);
    this.request.resume();
  }

  beginStream(): void {
    this.outlastsInput = false;
  }

  respond({ ':status': status, ...headers }: Fields): void {
    this.hasLength = 'content-length' in headers;
    this.response.writeHead(
      Number(status),
      this.connection.isClosing ? { ...headers, connection: 'close' } : headers,
    );
    if (!this.hasLength) this.chunks = new ChunkWriter(this.response);
  }

  write(parts: readonly Buffer[], onSent?: () => void): void {
    if (this.isClosed) return void (onSent && setImmediate(onSent));
    const report = (): void => void (this.unsent.delete(report) && onSent && setImmediate(onSent));
    this.unsent.add(report);
    if (this.chunks !== undefined) return this.chunks.write(parts, report);
    parts.forEach((part, index) =>
      this.response.write(part, index === parts.length - 1 ? report : undefined),
    );
  }

  end(): void {
    const { request, response } = this;
    this.allow(Infinity);
    if (this.chunks !== undefined) return this.chunks.end();
    // Many clients read nothing until they have sent everything, and the end may close the connection.
    if (this.hasLength && !request.complete) request.once('end', () => response.end());
    else response.end();
  }

  reset(): void {
    this.connection.socket.destroy();
  }
}

/** A client that expects a proxy sends a whole URL, such as `http://host/health`. */
function pathOf(target: string): string {
  return target.replace(/^https?:\/\/[^/?]*\/?/iu, '/');
}
