/** One port for both versions of HTTP, with or without TLS. A connection's first bytes tell its version. */
import { createServer } from 'node:http';
import type { Server } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { mostConnections } from '../gateway/front.ts';
import type { ServerSecurity, Socket } from '../server/security.ts';
import { headerLimitBytes } from './exchange.ts';
import type { Accept, Connection } from './exchange.ts';
import { Http1Connection } from './http1.ts';
import { Http2Connection } from './http2/connection.ts';
import { preface } from './http2/wire.ts';

/** The time that a client gets for its first bytes, and for the headers of HTTP/1. */
const greetingMilliseconds = 10_000;

/** A connection may be idle for as long as its peer lives. */
const tcpKeepAliveMilliseconds = 60_000;

/** The requests of a stream have no end, so each call keeps its own time. */
const limits = {
  maxConnections: mostConnections,
  maxHeaderSize: headerLimitBytes,
  // Http1Connection decides what the end of a client's input means.
  httpAllowHalfOpen: true,
  headersTimeout: greetingMilliseconds,
  requestTimeout: 0,
  keepAliveTimeout: 65_000,
};

export class EtcdPort {
  readonly listener: Server;
  private readonly accept: Accept;
  /** Undefined until the version is known. */
  private readonly connections = new Map<Socket, Connection | undefined>();

  constructor(security: Pick<ServerSecurity, 'createServer'>, accept: Accept) {
    this.accept = accept;
    this.listener = security.createServer(
      () => this.adopt(createServer(), 'connection'),
      (tls) =>
        this.adopt(
          createSecureServer({ ...tls, ALPNProtocols: ['h2', 'http/1.1', 'http/1.0'] }),
          'secureConnection',
        ),
    );
  }

  /** Waits for the exchanges in progress, but not for a client that stalls. */
  async close(timeoutMilliseconds: number): Promise<void> {
    const closed = new Promise((resolve) => this.listener.close(resolve));
    for (const [socket, connection] of this.connections)
      if (connection === undefined) socket.destroy();
      else connection.close();
    const deadline = setTimeout(() => this.listener.closeAllConnections(), timeoutMilliseconds);
    await closed;
    clearTimeout(deadline);
  }

  /** Steps in before the listener with which Node starts HTTP/1. */
  private adopt<Kind extends Server>(server: Kind, event: string): Kind {
    const { connections, accept } = this;
    const [startHttp1] = server.listeners(event) as [(socket: Socket) => void];
    server.off(event, startHttp1).on(event, (socket: Socket) => {
      connections.set(socket, undefined);
      socket.on('error', () => undefined).once('close', () => connections.delete(socket));
      socket.setNoDelay().setKeepAlive(true, tcpKeepAliveMilliseconds);
      greet(socket, (isHttp2) => {
        connections.set(socket, new (isHttp2 ? Http2Connection : Http1Connection)(socket, accept));
        if (!isHttp2) startHttp1.call(server, socket);
        socket.resume();
      });
    });
    server.on('request', (request, response) =>
      (connections.get(request.socket) as Http1Connection | undefined)?.serve(request, response),
    );
    const closeAllConnections = (): void => connections.forEach((_, socket) => socket.destroy());
    return Object.assign(server, limits, { closeAllConnections });
  }
}

/** Calls `proceed` with the socket paused, and with all bytes unread but the preface of HTTP/2. */
function greet(socket: Socket, proceed: (isHttp2: boolean) => void): void {
  let bytes = Buffer.alloc(0);
  const drop = (): void => void socket.destroy();
  const timer = setTimeout(drop, greetingMilliseconds);
  const read = (chunk: Buffer): void => {
    bytes = Buffer.concat([bytes, chunk]);
    const isHttp2 = preface.subarray(0, bytes.length).equals(bytes.subarray(0, preface.length));
    if (isHttp2 && bytes.length < preface.length) return;
    clearTimeout(timer);
    socket
      .off('data', read)
      .pause()
      .unshift(bytes.subarray(isHttp2 ? preface.length : 0));
    // TLS may be in the middle of delivering several records.
    setImmediate(() => socket.off('end', drop).destroyed || proceed(isHttp2));
  };
  socket.once('close', () => clearTimeout(timer));
  socket.on('end', drop).on('data', read).resume();
}
