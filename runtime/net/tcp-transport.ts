import { createConnection, createServer } from 'node:net';
import type { AddressInfo, OnReadOpts, Server, Socket } from 'node:net';
import { formatAddress } from './address.ts';
import type { Address } from './address.ts';
import { Deque } from '../deque.ts';
import { simulated } from '../simulated.ts';
import { NetworkError } from './errors.ts';
import type { NetworkErrorCode } from './errors.ts';
import type { Connection, ConnectionHandler, Listener, PeerIdentity, Transport } from './transport.ts';

/** `write` returns false once this many bytes are queued. */
const highWaterBytes = 1024 * 1024;
/**
 * Larger buffers are written in parts, because a socket does not report progress within one write. Even a slow link
 * must move a few parts per second.
 */
const partBytes = 64 * 1024;
/** TCP keep-alive detects a peer whose machine has vanished. */
const keepAliveMilliseconds = 10_000;
/** The time a closing connection may stall before its remaining bytes are discarded. */
const lingerMilliseconds = 2_000;

/** The shared read buffer of dialled sockets. Copying from it is cheaper than Node's stream and per-read allocation. */
const readMemory = new ArrayBuffer(256 * 1024);

/** The default transport: TCP without encryption or authentication. */
export const tcpTransport: Transport = {
  acceptsPlain: true,

  listen: (address, onConnection) =>
    listenForSockets(address, (socket) => onConnection(acceptedConnection(socket))),

  connect(address) {
    const socket = createConnection({
      port: address.port,
      host: dialledHost(address),
      ...readingInto((bytes) => connection.receive(bytes)),
    });
    const connection = new TcpConnection(socket);
    socket.once('connect', () => {
      tune(socket);
      connection.open();
    });
    return connection;
  },
};

/** Rejects with a NetworkError. */
export function listenForSockets(address: Address, onSocket: (socket: Socket) => void): Promise<Listener> {
  return new Promise((resolve, reject) => {
    const server = createServer((socket) => onSocket(tune(socket)));
    server.once('error', (error: NodeJS.ErrnoException) => reject(listenError(address, error)));
    server.listen({ port: address.port, ...(address.host === '' ? {} : { host: address.host }) }, () => {
      server.removeAllListeners('error');
      // Later errors are failed accepts, such as too many open files. The peer will dial again.
      server.on('error', () => undefined);
      resolve(new TcpListener(server, address));
    });
  });
}

export function acceptedConnection(socket: Socket): Connection {
  const connection = new TcpConnection(socket);
  connection.open();
  return connection;
}

export function dialledHost({ host }: Address): string {
  return host === '' ? 'localhost' : host;
}

export function tune(socket: Socket): Socket {
  return socket.setNoDelay(true).setKeepAlive(true, keepAliveMilliseconds);
}

/** The option with which a dialled socket passes its input to `receive`. */
export function readingInto(receive: (bytes: Uint8Array) => void): { readonly onread: OnReadOpts } {
  // Bun passes a buffer of its own.
  const callback = (length: number, filled: Uint8Array): boolean => {
    const bytes = Buffer.allocUnsafe(length);
    bytes.set(filled.subarray(0, length));
    receive(bytes);
    return true;
  };
  return { onread: { buffer: new Uint8Array(readMemory), callback } };
}

/** TCP, or the network of a simulated process. */
export function defaultTransport(): Transport {
  return simulated.find?.()?.transport ?? tcpTransport;
}

class TcpListener implements Listener {
  readonly address: Address;
  private readonly server: Server;

  constructor(server: Server, asked: Address) {
    this.server = server;
    this.address = { host: asked.host, port: (server.address() as AddressInfo).port };
  }

  close(): Promise<void> {
    // The server's own callback would wait for every accepted connection; the port is free as soon as close returns.
    this.server.close();
    return Promise.resolve();
  }
}

export class TcpConnection implements Connection {
  failure: string | undefined = undefined;
  refusal: string | undefined = undefined;
  peer: PeerIdentity | undefined = undefined;
  private readonly socket: Socket;
  private isOpen = false;
  private silent = false;
  private handler: ConnectionHandler | undefined = undefined;
  /** Bytes that arrived before `start`. */
  private readonly early: Uint8Array[] = [];
  /** Bytes not yet handed to the socket. */
  private readonly parts = new Deque<Uint8Array>();
  private partsBytes = 0;
  private readonly fed = (): void => this.feed();

  constructor(socket: Socket) {
    this.socket = socket;
    // A socket can fail before `start`, and an error without a listener would crash the process.
    socket.on('error', (error: NodeJS.ErrnoException) => (this.failure = error.code));
    socket.on('data', (bytes: Buffer) => this.receive(bytes));
  }

  /** The transport calls this when the connection is ready, before or after `start`. */
  open(): void {
    this.isOpen = true;
    if (!this.silent) this.handler?.onOpen();
  }

  start(handler: ConnectionHandler): void {
    const { socket } = this;
    let ended = false;
    if (this.isOpen) handler.onOpen();
    this.handler = handler;
    for (const bytes of this.early.splice(0)) if (!this.silent) handler.onData(bytes);
    socket.on('drain', () => this.silent || handler.onDrain());
    socket.on('end', () => (ended = true));
    socket.on('close', (hadError) => {
      if (this.silent) return;
      this.silent = true;
      handler.onClose(ended && !hadError ? 'ended' : 'reset');
    });
  }

  receive(bytes: Uint8Array): void {
    if (this.silent) return;
    if (this.handler === undefined) this.early.push(bytes);
    else this.handler.onData(bytes);
  }

  write(bytes: Uint8Array): boolean {
    if (bytes.length > 2 * partBytes || this.parts.length > 0) return this.writeParts([bytes]);
    // A partial write makes the socket return false long before our limit. The drain event fires either way.
    return this.socket.write(bytes) || this.socket.writableLength < highWaterBytes;
  }

  writeParts(parts: readonly Uint8Array[]): boolean {
    for (const bytes of parts) {
      for (let start = 0; start < bytes.length; start += partBytes) {
        this.parts.push(bytes.subarray(start, start + partBytes));
      }
      this.partsBytes += bytes.length;
    }
    // Each separate write would wake the receiver.
    this.socket.cork();
    this.feed();
    this.socket.uncork();
    this.feed();
    return this.waitingBytes < highWaterBytes && this.parts.length === 0;
  }

  get remoteHost(): string | undefined {
    return this.socket.remoteAddress;
  }

  get waitingBytes(): number {
    return this.partsBytes + this.socket.writableLength;
  }

  /** Keeps the socket's own queue short, so that progress stays measurable. */
  private feed(limitBytes = 2 * partBytes): void {
    while (this.parts.length > 0 && this.socket.writableLength < limitBytes) {
      const part = this.parts.shift() as Uint8Array;
      this.partsBytes -= part.length;
      this.socket.write(part, this.fed);
    }
  }

  end(): void {
    this.silent = true;
    this.feed(Infinity);
    this.socket.setTimeout(lingerMilliseconds, () => this.socket.destroy());
    this.socket.end();
  }

  destroy(): void {
    this.silent = true;
    this.socket.destroy();
  }
}

const listenErrorCodes: Readonly<Record<string, readonly [NetworkErrorCode, string]>> = {
  EADDRINUSE: ['ADDRESS_IN_USE', 'another process listens there'],
  EADDRNOTAVAIL: ['ADDRESS_NOT_AVAILABLE', 'no interface of this machine has that address'],
  ENOTFOUND: ['ADDRESS_NOT_AVAILABLE', 'the host name is not known'],
  EACCES: ['ADDRESS_FORBIDDEN', 'this user may not listen on that port'],
};

export function listenError(address: Address, error: NodeJS.ErrnoException): NetworkError {
  const [code, reason] = listenErrorCodes[error.code ?? ''] ?? ['LISTEN_FAILED', error.message];
  return new NetworkError(code, `cannot listen on ${formatAddress(address)}: ${reason}`, { cause: error });
}
