import { isIP } from 'node:net';
import type { Socket } from 'node:net';
import { connect, createServer, TLSSocket } from 'node:tls';
import type { Server as TlsServer, TlsOptions as ServerOptions } from 'node:tls';
import { formatAddress } from '../address.ts';
import type { Address } from '../address.ts';
import { NetworkError } from '../errors.ts';
import { usualHandshakeMilliseconds } from '../listen.ts';
import {
  acceptedConnection,
  dialledHost,
  listenForSockets,
  readingInto,
  tcpTransport,
  tune,
} from '../tcp-transport.ts';
import type {
  Admission,
  Connection,
  Listener,
  NetEnvironment,
  PeerIdentity,
  Transport,
} from '../transport.ts';
import { Throttle } from '../warnings.ts';
import { tlsDemand } from '../wire/wire.ts';
import { Authenticator } from './authenticator.ts';
import { lackOf } from './authorities.ts';
import { TlsConnection } from './connection.ts';
import { validityFault } from './credentials.ts';
import { Door, opensslReason } from './door.ts';
import type { DoorHandlers } from './door.ts';
import { Lobby } from './lobby.ts';
import type { TlsOptions } from './options.ts';
import { printable } from './peer-certificate.ts';
import { Reloader } from './reloader.ts';

const reviewMilliseconds = 1_000;
const usualAdmission: Admission = {
  timeoutMilliseconds: usualHandshakeMilliseconds,
  onDropped: () => undefined,
};
/** Both ends run this library, so no older version is needed. This one also encrypts the certificates. */
const minVersion = 'TLSv1.3';
const httpsDemand =
  'HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\nThis port requires TLS. Use https.\n';

/** A listener, an HTTPS server or a connection. */
interface User {
  /** Applies new credentials. */
  renew?(): void;
  /** Ends the connections that have lost their right, or all. */
  review?(endsAll: boolean): void;
}

/** TCP with mutual TLS. While it is in use, it reloads its files and reviews its peers every second. */
export class TlsTransport implements Transport {
  readonly acceptsPlain: boolean;
  private readonly options: TlsOptions;
  private readonly environment: NetEnvironment;
  private readonly files: Reloader;
  private readonly authenticator: Authenticator;
  private readonly refusals: Throttle;
  private readonly users = new Set<User>();
  /** The callers of HTTPS servers that have not authenticated yet. */
  private readonly strangers = new WeakMap<Socket, Lobby>();
  private timer: NodeJS.Timeout | undefined = undefined;

  /** Use `newTlsTransport`. */
  constructor(options: TlsOptions, environment: NetEnvironment) {
    this.options = options;
    this.environment = environment;
    this.acceptsPlain = options.mode === 'allow' || options.mode === 'prefer';
    this.files = new Reloader(options, environment, (action) => this.change(action));
    this.authenticator = new Authenticator(options, () => this.files.now());
    this.refusals = new Throttle(environment);
  }

  /** This process as its peers see it. Undefined without a certificate. */
  get identity(): PeerIdentity | undefined {
    const { own } = this.files.current;
    return own && this.authenticator.identityOf({ name: own.name, isToken: false }, own);
  }

  /** The time at which this process's certificate expires. */
  get expiryUnixMilliseconds(): number | undefined {
    return this.files.current.own?.endMilliseconds;
  }

  /** A sentence that says why a peer that dials `host` would refuse this process's certificate, if it would. */
  faultAt(host: string): string | undefined {
    const { own } = this.files.current;
    if (own === undefined) return 'this process has no certificate';
    const fault =
      validityFault(own.startMilliseconds, own.endMilliseconds, this.files.now()) ??
      (own.usages.includes('serverAuth') ? undefined : lackOf('serverAuth')) ??
      (own.covers(host) ? undefined : `does not name the host ${host}. Add that to its subjectAltName`);
    return fault && `the certificate ${this.options.cert} ${fault}`;
  }

  async listen(
    address: Address,
    onConnection: (connection: Connection) => void,
    admission = usualAdmission,
  ): Promise<Listener> {
    if (this.files.current.own === undefined)
      throw new NetworkError('OPTION_INVALID', 'a process that listens needs tls.cert and tls.key');
    const options = (): ServerOptions => ({ ...this.serverOptions(), minVersion });
    // This server never listens. It only performs the handshakes.
    const server = createServer(options(), (socket) => this.admit(socket, door, onConnection));
    const door = this.newDoor(admission, {
      server,
      demand: tlsDemand,
      onTls: (socket) => server.emit('connection', socket),
      onPlain: (socket) => onConnection(acceptedConnection(socket)),
    });
    const listener = await listenForSockets(address, (socket) => door.receive(socket));
    this.files.noteHost(address.host);
    const release = this.hold({
      renew: () => server.setSecureContext(options()),
      review: (endsAll) => endsAll && door.lobby.close(),
    });
    const close = (): Promise<void> => {
      release();
      door.lobby.close();
      return listener.close();
    };
    return { address: listener.address, close };
  }

  connect(address: Address): Connection {
    if (this.options.mode === 'allow') return tcpTransport.connect(address);
    const host = dialledHost(address);
    const peer = formatAddress(address);
    const user: User = {};
    const release = this.hold(user);
    const socket = connect({
      host,
      port: address.port,
      ...(isIP(host) === 0 && { servername: host }),
      secureContext: this.files.current.context,
      minVersion,
      // We judge the certificate ourselves, to name the fault. Nothing is sent before that.
      rejectUnauthorized: false,
      ...readingInto((bytes) => connection.receive(bytes)),
    });
    const fail = (message: string): void => {
      connection.refusal = message;
      this.warn(message);
      socket.destroy();
    };
    const connection = new TlsConnection(socket, (reason = 'it speaks another protocol') => {
      if (reason !== '') fail(`${peer} refused the connection: ${printable(reason)}`);
    });
    socket.once('connect', () => tune(socket)).once('close', release);
    socket.on('error', (error: NodeJS.ErrnoException) => {
      const reason = opensslReason(error);
      if (error.code === 'ERR_SSL_WRONG_VERSION_NUMBER' || error.code === 'ERR_SSL_PACKET_LENGTH_TOO_LONG')
        fail(`${peer} does not use TLS. Turn it on there, or off here`);
      else if (reason !== undefined) fail(`TLS with ${peer} failed: ${reason}`);
    });
    user.review = (endsAll) => endsAll && socket.destroy();
    socket.once('secureConnect', () => {
      const identity = this.authenticator.identify(socket);
      if (typeof identity === 'string') {
        fail(`${peer} is not trusted: ${identity}`);
        return;
      }
      user.review = this.reviewer(socket, '', identity);
      connection.peer = identity;
      connection.greet(this.options.token ?? '');
      connection.open();
    });
    return connection;
  }

  /** Options for `https.createServer`, with which callers may present a certificate. Pass the server to `secure`. */
  serverOptions(): ServerOptions {
    return { ...this.files.current.options, requestCert: true, rejectUnauthorized: false };
  }

  /**
   * Gives an HTTPS server this transport's mode and limits, and each new certificate. Requests are not checked until you
   * call `identify`. A caller without a valid certificate stays under the limits until that has accepted its token.
   */
  secure<Server extends TlsServer & { closeAllConnections(): void }>(server: Server): Server {
    const [handshake] = server.listeners('connection');
    const door = this.newDoor(usualAdmission, {
      server,
      demand: httpsDemand,
      onTls: (socket) => handshake?.call(server, socket),
      onPlain: (socket) => server.emit('secureConnection', socket),
    });
    const renew = (): void => server.setSecureContext(this.serverOptions());
    const review = (endsAll: boolean): void => {
      if (!endsAll) return;
      door.lobby.close();
      server.closeAllConnections();
    };
    server.removeAllListeners('connection').on('connection', (socket: Socket) => door.receive(socket));
    server.prependListener('secureConnection', (socket) => {
      if (!(socket instanceof TLSSocket)) return;
      this.strangers.set(socket, door.lobby);
      if (typeof this.authenticator.identify(socket) !== 'string') this.welcome(socket);
    });
    // The server does not know the callers in the lobby as its own, but would wait for them.
    const close = server.close.bind(server);
    server.close = (callback) => {
      door.lobby.close();
      return close(callback);
    };
    return server.on('listening', () => {
      const place = server.address();
      if (typeof place === 'object' && place !== null) this.files.noteHost(place.address);
      server.once('close', this.hold({ renew, review }));
      renew();
    });
  }

  /** The caller of such a server, or a sentence that says why it is refused. Undefined if it came without TLS. */
  identify(socket: Socket, token?: string): PeerIdentity | string | undefined {
    if (!(socket instanceof TLSSocket)) return undefined;
    const identity = this.authenticator.identify(socket, token);
    if (typeof identity === 'string') this.reportRefusal(socket, identity);
    else this.welcome(socket);
    return identity;
  }

  /** Warns with `PEER_REFUSED`, as `identify` does, of a request that the host refuses for a reason of its own. */
  reportRefusal({ remoteAddress }: Socket, reason: string): void {
    this.warn(`refused a request from ${remoteAddress}: ${reason}`);
  }

  /** Reloads the files, and ends the connections of peers that would no longer be admitted. */
  review(): void {
    this.change(() => this.files.reload());
  }

  private change(action: () => void): void {
    const before = this.files.current;
    action();
    const after = this.files.current;
    // A connection does not remember which authority vouched for it. Good peers just connect again.
    const endsAll = before.authorities.some((authority) => !after.authorities.includes(authority));
    for (const user of this.users) {
      if (after !== before) user.renew?.();
      user.review?.(endsAll);
    }
  }

  private welcome(socket: TLSSocket): void {
    const lobby = this.strangers.get(socket);
    if (lobby === undefined) return;
    this.strangers.delete(socket);
    lobby.release(socket);
    this.noteDialledHost(socket);
  }

  /** A caller names the host in its handshake, unless it has dialled an IP address. */
  private noteDialledHost({ servername, localAddress = '' }: TLSSocket & { servername?: unknown }): void {
    this.files.noteHost(typeof servername === 'string' ? servername : localAddress.replace(/^::ffff:/, ''));
  }

  private newDoor(admission: Admission, handlers: DoorHandlers): Door {
    const lobby = new Lobby(this.environment.clock, admission);
    return new Door(lobby, this.acceptsPlain, handlers, (cause, message) => {
      admission.onDropped(cause);
      this.warn(message);
    });
  }

  /** Reads the caller's greeting and answers it. */
  private admit(socket: TLSSocket, door: Door, accept: (connection: Connection) => void): void {
    const connection: TlsConnection = new TlsConnection(socket, (token) => {
      const identity =
        token === undefined ? 'the token is too long' : this.authenticator.identify(socket, token);
      connection.greet(typeof identity === 'string' ? identity : '');
      if (typeof identity === 'string') {
        door.reportRefusal(socket, identity);
        connection.end();
      } else if (door.lobby.leave(socket)) {
        socket.once('close', this.hold({ review: this.reviewer(socket, token, identity) }));
        this.noteDialledHost(socket);
        connection.peer = identity;
        connection.open();
        accept(connection);
      } else {
        connection.destroy();
      }
    });
  }

  /** The peer learns the reason when it connects again. */
  private reviewer(
    socket: TLSSocket,
    token: string | undefined,
    { name }: PeerIdentity,
  ): (endsAll: boolean) => void {
    return (endsAll) => {
      const identity = this.authenticator.identify(socket, token);
      if (endsAll || typeof identity === 'string' || identity.name !== name) socket.destroy();
    };
  }

  /** Returns a function that removes the user. Without users nothing runs, so a transport needs no `close`. */
  private hold(user: User): () => void {
    if (this.timer === undefined) {
      this.timer = setInterval(() => this.review(), reviewMilliseconds).unref();
      this.files.reload();
      user.renew?.();
    }
    this.users.add(user);
    return () => {
      this.users.delete(user);
      if (this.users.size > 0) return;
      clearInterval(this.timer);
      this.timer = undefined;
    };
  }

  private warn(message: string): void {
    this.refusals.warn('PEER_REFUSED', message);
  }
}
