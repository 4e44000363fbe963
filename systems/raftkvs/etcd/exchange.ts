/** A request with its response, in either version of HTTP. */
import type { Socket } from '../server/security.ts';

/** Names are in lower case. The method and the path are `:method` and `:path`. */
export type RequestHeaders = ReadonlyMap<string, string>;

/** Headers with `:status`, or trailers. All are ASCII. A connection encodes the same object only once. */
export type Fields = Readonly<Record<string, string>>;

/** A client may send this much of a body before `allow`. */
export const firstWindowBytes = 65_535;

/** A request with larger headers is refused. Its exchange may lack some of them. */
export const headerLimitBytes = 64 * 1024;

export interface Connection {
  readonly socket: Socket;
  /** While this is on, the client is asked to send no more bodies. */
  throttle(isOn: boolean): void;
  /** Ends the connection after the exchanges in progress. */
  close(): void;
}

/** No method calls the receiver or `onSent` before it returns. */
export interface Exchange {
  readonly connection: Connection;
  /** May be empty after `end`. */
  readonly headers: RequestHeaders;
  readonly headerBytes: number;
  readonly isClosed: boolean;
  /** In HTTP/1, true until the responses to the connection's earlier requests have left. */
  readonly isBehind?: boolean;
  /** The bytes of a response without a length that have gone to the socket. */
  readonly sentBytes: number;
  /** Lets the client send at least this much more of the body. */
  allow(bytes: number): void;
  /** The response is a stream without a natural end, so the exchange must notice when the client leaves. */
  beginStream?(): void;
  respond(headers: Fields): void;
  /** In HTTP/1, the parts are one chunk. `onSent` follows once the parts have left or were discarded. */
  write(parts: readonly Buffer[], onSent?: () => void): void;
  /** Ends the response, and discards the rest of the request. Only HTTP/2 has trailers. */
  end(trailers?: Fields): void;
  /** Breaks off, and discards what has not left. */
  reset(): void;
}

/** None of these may throw. */
export interface Receiver {
  /** The chunk may be part of a much larger buffer. */
  onData(chunk: Buffer): void;
  onEnd(): void;
  /** The response has left, or never will. This is the last event. */
  onClose(): void;
}

export type Accept = (exchange: Exchange) => Receiver;
