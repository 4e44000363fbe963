/** The ways in which a call can appear on an exchange: gRPC, or JSON. */
import type { Fields } from './exchange.ts';
import type { Message } from './protobuf.ts';
import type { Handler, Reply } from './service.ts';
import type { Status } from './statuses.ts';

export interface Route {
  readonly name: string;
  readonly request: Message<unknown>;
  readonly response: Message<unknown>;
  readonly handler: Handler<unknown, unknown>;
}

/** A unary call, as its dialect sees it. */
export interface Responder {
  /** True if the response holds room that other calls may need. It must then go through `deliver`. */
  readonly hasRoom: boolean;
  /** Counts a response that had to be encoded. It may throw, so call it before anything is sent. */
  hold(bytes: number): void;
  /** Sends a body as fast as the client reads, and ends the exchange. The headers must come first. */
  deliver(chunks: Iterable<Buffer>, trailers?: Fields): void;
}

/** Each call has its own. The methods that read throw a Status for a client's mistake. */
export interface Dialect {
  readonly name: 'grpc' | 'json';
  /** The bytes before each message of a request. */
  readonly prefixBytes: number;
  /** The most that the client has still to send of the present message. */
  readonly missingBytes: number;
  /** Checks the headers. Call it first. */
  route(routes: ReadonlyMap<string, Route>): Route;
  metadata(name: string): string | undefined;
  /** Returns the messages that a chunk completes. They may be parts of it. */
  read(chunk: Buffer): readonly Buffer[];
  /** More data have followed the message of a unary call. */
  readExcess?(): void;
  /** The request has ended. Returns the message that an empty body stands for, if any. */
  readEnd(): Buffer | undefined;
  decode(message: Buffer): unknown;
  /** The call is a stream, and was accepted. */
  begin(): void;
  /** Encodes a response of a stream for `write`. */
  encode(reply: Reply<unknown>): readonly Buffer[];
  /** In JSON, the parts of one write are one message. */
  write(parts: readonly Buffer[], onSent?: () => void): void;
  /** Ends a unary call. */
  answer(reply: Reply<unknown>, call: Responder): void;
  /** Ends any other call. Undefined means OK. */
  end(status: Status | undefined): void;
}
