/** A call in the protocol of etcd's JSON gateway. */
import { STATUS_CODES } from 'node:http';
import { showValue } from '../../../shared/text.ts';
import type { Dialect, Responder, Route } from '../dialect.ts';
import { headerLimitBytes } from '../exchange.ts';
import type { Exchange, Fields } from '../exchange.ts';
import { messageLimitBytes, requireSize } from '../frames.ts';
import { decodeRequest } from '../grpc.ts';
import { pathOf } from '../messages.ts';
import type { MethodName } from '../messages.ts';
import type { Reply } from '../service.ts';
import { codes, headersTooLarge, ownError } from '../statuses.ts';
import type { Code, Status } from '../statuses.ts';
import { jsonOf, parseJson, textsOf } from './mapping.ts';
import { ObjectReader, textLimitBytes } from './reader.ts';

/** Below `/v3/` and `/v3beta/`. */
export const jsonPaths: Readonly<Record<MethodName, readonly string[]>> = {
  Range: ['kv/range'],
  Put: ['kv/put'],
  DeleteRange: ['kv/deleterange'],
  Txn: ['kv/txn'],
  Compact: ['kv/compaction'],
  Watch: ['watch'],
  LeaseGrant: ['lease/grant'],
  LeaseRevoke: ['lease/revoke', 'kv/lease/revoke'],
  LeaseKeepAlive: ['lease/keepalive'],
  LeaseTimeToLive: ['lease/timetolive', 'kv/lease/timetolive'],
  LeaseLeases: ['lease/leases', 'kv/lease/leases'],
  MemberList: ['cluster/member/list'],
  Status: ['maintenance/status'],
  Alarm: ['maintenance/alarm'],
  Authenticate: ['auth/authenticate'],
  AuthStatus: ['auth/status'],
};

const grpcPaths: ReadonlyMap<string, string> = new Map(
  Object.entries(jsonPaths).flatMap(([name, paths]) =>
    paths.flatMap((path) =>
      ['v3', 'v3beta'].map((root) => [`/${root}/${path}`, pathOf(name as MethodName)] as const),
    ),
  ),
);

const httpStatuses: Readonly<Record<Code, number>> = {
  OK: 200,
  CANCELLED: 408,
  INVALID_ARGUMENT: 400,
  DEADLINE_EXCEEDED: 504,
  NOT_FOUND: 404,
  PERMISSION_DENIED: 403,
  RESOURCE_EXHAUSTED: 429,
  FAILED_PRECONDITION: 412,
  OUT_OF_RANGE: 400,
  UNIMPLEMENTED: 501,
  INTERNAL: 500,
  UNAVAILABLE: 503,
  UNAUTHENTICATED: 401,
};

const responseHeaders: Fields = { ':status': '200', 'content-type': 'application/json' };

export class JsonDialect implements Dialect {
  readonly name = 'json';
  readonly prefixBytes = 0;
  protected readonly exchange: Exchange;
  private readonly objects = new ObjectReader();
  private found: Route | undefined = undefined;
  private isStream = false;
  private hasResponded = false;
  /** The headers of a refusal for which HTTP has a better status than gRPC. */
  private refusal: Fields = {};

  constructor(exchange: Exchange) {
    this.exchange = exchange;
  }

  get missingBytes(): number {
    return this.isStream ? 0 : textLimitBytes + 1 - this.objects.pendingBytes;
  }

  route(routes: ReadonlyMap<string, Route>): Route {
    const { headers } = this.exchange;
    const [path = ''] = (headers.get(':path') ?? '').split('?', 1);
    if (this.exchange.headerBytes > headerLimitBytes) {
      this.refusal = { ':status': '431' };
      throw headersTooLarge();
    }
    // A browser would send any site's requests, even with its user's certificate. It names the origin of every POST.
    if (headers.has('origin'))
      throw ownError(
        'PERMISSION_DENIED',
        'the request has the header Origin, but web pages may not use this API',
      );
    this.found = this.find(path, routes);
    return this.found;
  }

  metadata(name: string): string | undefined {
    const { headers } = this.exchange;
    const value = headers.get(name) ?? headers.get(`grpc-metadata-${name}`);
    // Some clients still send a password, which etcd ignores while it has no users.
    return name === 'authorization' && /^Basic /iu.test(value ?? '') ? undefined : value;
  }

  read(chunk: Buffer): readonly Buffer[] {
    return this.objects.read(chunk, this.isStream ? Infinity : 1, this.found?.name === 'Txn');
  }

  readEnd(): Buffer {
    if (this.objects.isInObject) throw ownError('INVALID_ARGUMENT', 'the request ends within its JSON');
    return Buffer.from('{}');
  }

  /** The way through gRPC's encoding gives a request the same defaults and limits. */
  decode(message: Buffer): unknown {
    const { request } = this.found as Route;
    const encoded = request.encode(parseJson(request, message.toString()));
    requireSize(encoded.length, messageLimitBytes);
    return decodeRequest(request, encoded);
  }

  /** The headers wait for the first response, so that an early error has its HTTP status. */
  begin(): void {
    this.isStream = true;
    this.exchange.beginStream?.();
  }

  encode(reply: Reply<unknown>): readonly Buffer[] {
    const { response } = this.found as Route;
    const message = Array.isArray(reply) ? Buffer.concat(reply as readonly Buffer[]) : response.encode(reply);
    return [lineOf({ result: jsonOf(response, response.decode(message)) })];
  }

  write(parts: readonly Buffer[], onSent?: () => void): void {
    if (!this.hasResponded) this.exchange.respond(responseHeaders);
    this.hasResponded = true;
    this.exchange.write(parts, onSent);
  }

  answer(reply: Reply<unknown>, call: Responder): void {
    const { response } = this.found as Route;
    if (Array.isArray(reply)) {
      this.exchange.respond(responseHeaders);
      this.hasResponded = true;
      return call.deliver(buffersOf(textsOf(response, reply as readonly Buffer[])));
    }
    const body = Buffer.from(JSON.stringify(jsonOf(response, reply)));
    call.hold(body.length);
    if (!call.hasRoom) return this.endWith(body);
    this.exchange.respond({ ...responseHeaders, 'content-length': String(body.length) });
    call.deliver([body]);
  }

  end(status: Status | undefined): void {
    if (status === undefined) return this.endWith(Buffer.alloc(0));
    const { message } = status;
    const code = codes[status.code];
    const http = httpStatuses[status.code];
    const body = this.isStream
      ? { error: { grpc_code: code, http_code: http, message, http_status: STATUS_CODES[http] } }
      : { error: message, message, code };
    this.endWith(lineOf(body), { ':status': String(http), ...this.refusal });
  }

  protected find(path: string, routes: ReadonlyMap<string, Route>): Route {
    const route = routes.get(grpcPaths.get(path) ?? '');
    if (route !== undefined && this.exchange.headers.get(':method') === 'POST') return route;
    this.refusal = route === undefined ? { ':status': '404' } : { ':status': '405', allow: 'POST' };
    const remedy = route
      ? 'takes only POST'
      : "is not implemented; this port has etcd's v3 API, and --status has /metrics";
    throw ownError('UNIMPLEMENTED', `${showValue(path)} ${remedy}`);
  }

  protected endWith(body: Buffer, headers?: Fields): void {
    const { exchange } = this;
    if (!this.hasResponded)
      exchange.respond({ ...responseHeaders, ...headers, 'content-length': String(body.length) });
    if (exchange.headers.get(':method') !== 'HEAD') exchange.write([body]);
    exchange.end();
  }
}

/** A long response is translated only as far as it is needed. */
function* buffersOf(texts: Iterable<string>): Generator<Buffer> {
  for (const text of texts) yield Buffer.from(text);
}

function lineOf(json: object): Buffer {
  return Buffer.from(`${JSON.stringify(json)}\n`);
}
