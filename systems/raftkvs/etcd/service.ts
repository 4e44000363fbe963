/** The interface between the port and the services behind it. */
import type { Claim } from '../gateway/claim.ts';
import type { Gateway } from '../gateway/gateway.ts';
import type { KeyRange, Operation, Result, ResultOf } from '../protocol/operations.ts';
import type { RunningServer } from '../server/running-server.ts';
import type { MethodName, RequestOf, ResponseHeader, ResponseOf } from './messages.ts';
import type { Draft } from './protobuf.ts';
import { etcdError, ownError } from './statuses.ts';
import type { Status } from './statuses.ts';

/** The server, as a service sees it. */
export interface Backend {
  readonly server: RunningServer;
  readonly gateway: Gateway;
  /** The operation is withdrawn when `call` is over, unless a leader has it already. */
  execute(operation: Operation, call?: Call): Promise<Result>;
  /** The latest revision in a header. The server's own state may be behind that. */
  readonly revision: number;
  header(revision: number): ResponseHeader;
}

/** A response, or the consecutive parts of its encoding. */
export type Reply<Response> = Draft<Response> | readonly Buffer[];

export interface Call {
  readonly exchange: { readonly connection: object };
  /** Counts the call's memory until it ends. A handler counts its results through results.ts. */
  readonly claim: Claim;
  /** True once the client has cancelled, the deadline has passed, or the server has ended the call. */
  readonly isOver: boolean;
  /** Throws unless the caller has the role `write`. */
  requireWriter(): void;
}

export interface Stream<Request, Response> extends Call {
  /** Aborts when the call is over. */
  readonly signal: AbortSignal;
  /** A stopping server calls this, and waits briefly for it before it ends the call. It must not reject. */
  beforeStop: (() => Promise<void>) | undefined;
  /** Ends when the client has sent its last request, or when the call is over. */
  requests(): AsyncIterable<Request>;
  /** Ends the call with the status of an error, unless it is over. */
  fail(error: unknown): void;
  /**
   * Queues a response at once. Resolves when the connection takes more, or is closed. If the server has no
   * room for the responses that wait, it ends the call. Never rejects.
   */
  send(response: Reply<Response>): Promise<void>;
  readonly dialectName: 'grpc' | 'json';
  /** Grows while the client reads. */
  readonly sentBytes: number;
  /**
   * Queues bytes in the call's dialect: whole messages, and in JSON only one. The caller bounds their memory. `onSent`
   * follows later, once they have left or were discarded.
   */
  write(parts: readonly Buffer[], onSent?: () => void): void;
  /** Ends the call without a status, and discards what has not left. */
  reset(): void;
}

export interface UnaryHandler<Request, Response> {
  unary(request: Request, call: Call): Promise<Reply<Response>>;
}

export interface StreamHandler<Request, Response> {
  stream(stream: Stream<Request, Response>): Promise<void>;
}

/** `role` is the least that a caller needs. The call ends when the promise settles; `statusOf` translates errors. */
export type Handler<Request, Response> = { readonly role: 'read' | 'write' } & (
  UnaryHandler<Request, Response> | StreamHandler<Request, Response>
);

export type Service = { readonly [Name in MethodName]?: Handler<RequestOf<Name>, ResponseOf<Name>> };

export function requireKey({ key }: { readonly key: string }): void {
  if (key === '') throw etcdError('emptyKey');
}

/** In etcd, an empty end means one key, and a zero byte means no end. */
export function keyRangeOf({ key, rangeEnd }: { readonly key: string; readonly rangeEnd: string }): KeyRange {
  return { key, end: rangeEnd === '' ? [] : [rangeEnd === '\0' ? '' : rangeEnd] };
}

/** Returns a result as the kind that its operation has. Throws etcd's error if the store has refused it. */
export function accepted<Kind extends Result['kind']>(result: Result): ResultOf<Kind> {
  if (result.kind === 'error') throw refusalOf(result.error);
  return result as ResultOf<Kind>;
}

function refusalOf(cause: ResultOf<'error'>['error']): Status {
  switch (cause) {
    case 'no key':
      return etcdError('keyNotFound');
    case 'no lease':
      return etcdError('leaseNotFound');
    case 'lease exists':
      return etcdError('leaseExists');
    case 'compacted':
      return etcdError('compacted');
    case 'future':
      return etcdError('futureRevision');
    default:
      return ownError(
        'RESOURCE_EXHAUSTED',
        'the request would read too much in one step, and had no effect; use smaller ranges, or a Range call',
      );
  }
}
