import { messageOf } from '../../shared/text.ts';
import { uncountedBytes } from '../gateway/claim.ts';
import type { ApiOptions } from '../gateway/front.ts';
import type { WaitingLine } from '../gateway/waiting-line.ts';
import type { CallHost, ServerCall } from './call.ts';
import type { Dialect, Route } from './dialect.ts';
import type { Connection, Exchange, Receiver } from './exchange.ts';
import { GrpcDialect, isGrpc } from './grpc.ts';
import { JsonDialect } from './json/gateway.ts';
import { methods, pathOf } from './messages.ts';
import type { MethodName } from './messages.ts';
import { isPage, PageDialect } from './pages.ts';
import { pagesOf } from './probes.ts';
import type { Backend, Service } from './service.ts';
import { etcdError } from './statuses.ts';
import type { Status } from './statuses.ts';
import { StreamCall } from './stream-call.ts';
import { UnaryCall } from './unary-call.ts';

/** The memory of a call that waits. It bounds the number of all calls, with streams and those that were refused. */
const callBytes = 2 * 1024;
const leastCalls = 32_768;

/** The large headers of all refused calls. They must not take the memory of callers that have a role. */
const mostRefusedBytes = 8 * 1024 * 1024;

/** The time that streams get for their last responses when the server stops. */
const farewellMilliseconds = 2_000;

/** A stream that requires a leader outlasts an election of this length, as in etcd. */
const leaderlessMilliseconds = 3_000;

/** Clients come back to a restarted server before its leader does, and give up their watches if it has none. */
const startingMilliseconds = 15_000;

/** A call that meets the end of its connection gets UNAVAILABLE, which hides the cause. So that end is rare. */
const dismissalMilliseconds = 10_000;

/** A command that needs each role. */
const commandOfRole = { read: 'get', write: 'put' } as const;

type Options = Omit<ApiOptions, 'address'>;

/** Admits calls, gives them to their handlers, and ends those that may not continue. */
export class Dispatcher implements CallHost {
  readonly line: WaitingLine;
  private readonly backend: Backend;
  private readonly options: Options;
  private readonly mostCalls: number;
  private readonly routes = new Map<string, Route>();
  private readonly calls = new Set<ServerCall>();
  private readonly dismissed = new WeakSet<Connection>();
  private readonly refused = new Set<ServerCall>();
  private refusedBytes = 0;
  /** Until this time, a missing leader is expected soon. */
  private graceMilliseconds = performance.now() + startingMilliseconds;

  constructor(service: Service, backend: Backend, line: WaitingLine, options: Options) {
    this.backend = backend;
    this.line = line;
    this.options = options;
    this.mostCalls = Math.max(leastCalls, line.room.limitBytes / callBytes);
    for (const name of Object.keys(service) as MethodName[])
      this.routes.set(pathOf(name), { name, ...methods[name], handler: service[name] } as Route);
    for (const page of pagesOf(backend)) this.routes.set(`GET /${page.name}`, page);
  }

  accept(exchange: Exchange): Receiver {
    const dialect = dialectOf(exchange, this.routes);
    let call: ServerCall | undefined;
    try {
      const route = dialect.route(this.routes);
      call = new ('unary' in route.handler ? UnaryCall : StreamCall)(this, exchange, dialect, route);
      this.authorize(call, route.handler.role);
      const lacksLeader = requiresLeader(call) && this.backend.server.glance().leader === null;
      if (lacksLeader && (call instanceof UnaryCall || call.startMilliseconds > this.graceMilliseconds))
        throw etcdError('noLeader');
      if (this.calls.size >= this.mostCalls) throw etcdError('tooManyRequests');
      call.start();
    } catch (error) {
      (call ??= new UnaryCall(this, exchange, dialect, undefined)).fail(error);
      this.limitRefusals(call);
    }
    this.calls.add(call);
    return call;
  }

  authorize({ exchange, dialect }: ServerCall, role: 'read' | 'write'): void {
    // etcd's clients send the bare token, under either name.
    const given = dialect.metadata('authorization') ?? dialect.metadata('token') ?? '';
    const authorization = given === '' ? undefined : given.replace(/^\S+$/u, 'Bearer $&');
    const { socket } = exchange.connection;
    this.backend.server.security.authorize({ socket, headers: { authorization } }, commandOfRole[role]);
  }

  onStatus(
    { route, exchange, isRunning }: ServerCall,
    status: Status | undefined,
    milliseconds: number,
  ): void {
    this.backend.server.recordEtcdCall(route?.name ?? 'unknown', status?.code ?? 'OK', milliseconds / 1000);
    if (status === undefined) return;
    const { cause, code } = status;
    if (cause !== undefined)
      this.options.logger.error(
        { event: 'etcd-failed', err: cause },
        `a call of the etcd API failed: ${messageOf(cause)}`,
      );
    if (code === 'UNAUTHENTICATED') this.dismiss(exchange.connection);
    if (isRunning) this.backend.gateway.withdraw();
  }

  onGone(call: ServerCall): void {
    this.calls.delete(call);
    if (this.refused.delete(call)) this.refusedBytes -= call.exchange.headerBytes;
  }

  /** Call every second. A call that lasts ends when its caller has lost the role, or when it lacks the leader it needs. */
  review(): void {
    const now = performance.now();
    if (this.backend.server.glance().leader !== null) this.graceMilliseconds = now + leaderlessMilliseconds;
    const isLeaderless = now > this.graceMilliseconds;
    for (const call of this.calls) {
      call.review(now);
      const isUnary = call instanceof UnaryCall;
      if (call.isOver || (isUnary && !call.claim.isWaiting)) continue;
      try {
        this.authorize(call, (call.route as Route).handler.role);
        if (!isLeaderless) continue;
        if (requiresLeader(call)) throw etcdError('noLeader');
        if (isUnary && now - call.startMilliseconds > this.options.timeoutMilliseconds)
          throw etcdError('timeout');
      } catch (error) {
        call.fail(error);
      }
    }
  }

  /** Ends the streams. */
  async stop(): Promise<void> {
    let timer: NodeJS.Timeout | undefined;
    const milliseconds = Math.min(farewellMilliseconds, this.options.timeoutMilliseconds);
    const patience = new Promise<void>((resolve) => (timer = setTimeout(resolve, milliseconds)));
    await Promise.all(
      [...this.calls].filter((call) => call instanceof StreamCall).map((call) => call.stop(patience)),
    );
    clearTimeout(timer);
  }

  /** Breaks off a refusal if too many are not being read. */
  private limitRefusals(call: ServerCall): void {
    const { exchange } = call;
    if (this.calls.size >= 1.25 * this.mostCalls) return exchange.reset();
    if (exchange.headerBytes <= uncountedBytes) return;
    this.refused.add(call);
    if ((this.refusedBytes += exchange.headerBytes) > mostRefusedBytes) exchange.reset();
  }

  /** A caller whose credentials have lapsed does not keep its connection. The next one may present a new certificate. */
  private dismiss(connection: Connection): void {
    if (!('encrypted' in connection.socket) || this.dismissed.has(connection)) return;
    this.dismissed.add(connection);
    setTimeout(() => connection.close(), dismissalMilliseconds).unref();
  }
}

function dialectOf(exchange: Exchange, routes: ReadonlyMap<string, Route>): Dialect {
  if (isGrpc(exchange)) return new GrpcDialect(exchange);
  return isPage(exchange, routes) ? new PageDialect(exchange) : new JsonDialect(exchange);
}

function requiresLeader({ dialect }: ServerCall): boolean {
  return dialect.metadata('hasleader') === 'true';
}
