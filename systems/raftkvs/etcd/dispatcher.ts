import type { Http2Session, IncomingHttpHeaders, ServerHttp2Stream } from 'node:http2';
import type { Logger } from '../../shared/log.ts';
import { messageOf } from '../../shared/text.ts';
import type { Capacity } from '../gateway/capacity.ts';
import type { RunningServer } from '../server/running-server.ts';
import type { Socket } from '../server/security.ts';
import { ServerCall } from './call.ts';
import type { CallHost, Route } from './call.ts';
import { methods, pathOf } from './messages.ts';
import type { MethodName } from './messages.ts';
import { Pacer } from './pacer.ts';
import type { Service } from './service.ts';
import { etcdError, ownError } from './statuses.ts';
import type { Status } from './statuses.ts';

/** Streams last, so they do not count as requests in progress. This bounds them, and the calls that were refused. */
const mostCalls = 32_768;

/** A stream that requires a leader outlasts an election of this length, as in etcd. */
const leaderlessMilliseconds = 3_000;

/** A call that meets the end of its connection gets UNAVAILABLE, which hides the cause. So that end is rare. */
const dismissalMilliseconds = 10_000;

/** A command that needs each role. */
const commandOfRole = { read: 'get', write: 'put' } as const;

interface Caller {
  readonly socket: Socket;
  /** True if the call counts as a request in progress. */
  isAdmitted: boolean;
}

/** Admits calls, gives them to their handlers, and ends those that may not continue. */
export class Dispatcher implements CallHost {
  readonly capacity: Capacity;
  readonly pacer = new Pacer();
  private readonly server: RunningServer;
  private readonly logger: Logger;
  private readonly routes = new Map<string | undefined, Route>();
  private readonly calls = new Map<ServerCall, Caller>();
  private readonly dismissed = new WeakSet<Http2Session>();
  private leaderSeenMilliseconds = performance.now();

  constructor(service: Service, server: RunningServer, capacity: Capacity, logger: Logger) {
    this.server = server;
    this.capacity = capacity;
    this.logger = logger;
    for (const name of Object.keys(service) as MethodName[])
      this.routes.set(pathOf(name), { name, ...methods[name], handler: service[name] } as Route);
  }

  accept(socket: Socket, stream: ServerHttp2Stream, headers: IncomingHttpHeaders): void {
    if (headers[':method'] !== 'POST' || headers['content-type']?.startsWith('application/grpc') !== true) {
      stream.on('error', () => undefined).respond({ ':status': 415 }, { endStream: true });
      stream.close();
      return;
    }
    const call = new ServerCall(this, stream, headers);
    const caller = { socket, isAdmitted: false };
    this.calls.set(call, caller);
    try {
      const route = this.routes.get(headers[':path']);
      if (route === undefined) throw ownError('UNIMPLEMENTED', `${headers[':path']} is not implemented`);
      call.route = route;
      this.authorize(call, route.handler.role);
      if (requiresLeader(call) && this.server.glance().leader === null) throw etcdError('noLeader');
      if (this.calls.size > mostCalls) throw etcdError('tooManyRequests');
      if ('unary' in route.handler) {
        this.capacity.enter();
        caller.isAdmitted = true;
      }
      call.start(route);
    } catch (error) {
      call.fail(error);
      if (this.calls.size > mostCalls) stream.close();
    }
  }

  authorize(call: ServerCall, role: 'read' | 'write'): void {
    const { socket } = this.calls.get(call) as Caller;
    // etcd's clients send the bare token under this name.
    const { token, authorization = token && `Bearer ${String(token)}` } = call.headers;
    this.server.security.authorize({ socket, headers: { authorization } }, commandOfRole[role]);
  }

  onStatus({ route, stream, startMilliseconds }: ServerCall, status: Status | undefined): void {
    if (status?.cause !== undefined) {
      const { cause } = status;
      this.logger.error({ event: 'etcd-failed', err: cause }, `a gRPC call failed: ${messageOf(cause)}`);
    }
    if (status?.code === 'UNAUTHENTICATED') this.dismiss(stream.session);
    const seconds = (performance.now() - startMilliseconds) / 1000;
    this.server.recordEtcdCall(route?.name ?? 'unknown', status?.code ?? 'OK', seconds);
  }

  onGone(call: ServerCall): void {
    if (this.calls.get(call)?.isAdmitted === true) this.capacity.leave();
    this.calls.delete(call);
  }

  /** Call every second. A stream ends when its caller has lost the role, or when it lacks the leader it requires. */
  review(): void {
    const now = performance.now();
    if (this.server.glance().leader !== null) this.leaderSeenMilliseconds = now;
    const isLeaderless = now - this.leaderSeenMilliseconds > leaderlessMilliseconds;
    for (const call of this.calls.keys()) {
      call.review(now);
      if (call.isOver || !isStream(call)) continue;
      try {
        this.authorize(call, (call.route as Route).handler.role);
        if (isLeaderless && requiresLeader(call)) throw etcdError('noLeader');
      } catch (error) {
        call.fail(error);
      }
    }
  }

  /** Their clients continue at another server. */
  endStreams(): void {
    for (const call of this.calls.keys()) if (isStream(call)) call.fail(etcdError('stopped'));
  }

  /** A caller whose credentials have lapsed does not keep its connection. The next one may present a new certificate. */
  private dismiss(session: Http2Session | undefined): void {
    if (session?.encrypted !== true || this.dismissed.has(session)) return;
    this.dismissed.add(session);
    setTimeout(() => session.close(), dismissalMilliseconds).unref();
  }
}

function isStream({ route }: ServerCall): boolean {
  return route !== undefined && 'stream' in route.handler;
}

function requiresLeader({ headers }: ServerCall): boolean {
  return headers['hasleader'] === 'true';
}
