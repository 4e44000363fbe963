import { formatAddress, parseAddress, tcpTransport } from 'mpcal-ts/runtime';
import type {
  Connection,
  ConnectionHandler,
  Environment,
  PeerIdentity,
  TlsTransport,
  Transport,
} from 'mpcal-ts/runtime';

/**
 * Lets a client inside a server reach that server in memory. The bytes are those of any connection, so the server
 * checks them as usual, and sees its own certificate as the caller's.
 */
export class Shortcut {
  private readonly address: string;
  private readonly environment: Environment;
  private accept: ((connection: Connection) => void) | undefined = undefined;
  private transport: TlsTransport | undefined = undefined;

  /** @param address The mailbox address by which others reach the server. */
  constructor(address: string, environment: Environment) {
    this.address = formatAddress(parseAddress(address));
    this.environment = environment;
  }

  /** Wraps the transport of the server's mailboxes. Undefined means plain TCP. A simulation keeps its own network. */
  serving(transport: TlsTransport | undefined): Transport | undefined {
    if (this.environment.simulation !== undefined) return transport;
    const inner = transport ?? tcpTransport;
    return {
      acceptsPlain: inner.acceptsPlain === true,
      connect: (address) => inner.connect(address),
      listen: async (address, accept, admission) => {
        const listener = await inner.listen(address, accept, admission);
        this.accept = accept;
        this.transport = transport;
        const close = (): Promise<void> => {
          this.accept = undefined;
          return listener.close();
        };
        return { address: listener.address, close };
      },
    };
  }

  /** Wraps the transport of a client. If that has TLS, it must have the server's certificate. */
  dialling(transport: TlsTransport | undefined): Transport | undefined {
    if (this.environment.simulation !== undefined) return transport;
    const inner = transport ?? tcpTransport;
    return {
      listen: (...parts) => inner.listen(...parts),
      connect: (address) => {
        const { accept, environment } = this;
        if (accept === undefined || formatAddress(address) !== this.address) return inner.connect(address);
        const near = new MemoryEnd(environment, transport?.identity);
        const far = new MemoryEnd(environment, transport && this.transport?.identity);
        near.other = far;
        far.other = near;
        environment.defer(() => {
          far.open();
          accept(far);
          near.open();
        });
        return near;
      },
    };
  }
}

/** One end of a connection. Each event reaches the other end in a later step, in order. */
class MemoryEnd implements Connection {
  readonly remoteHost = '127.0.0.1';
  readonly peer: PeerIdentity | undefined;
  other: MemoryEnd = this;
  private readonly environment: Environment;
  private handler: ConnectionHandler | undefined = undefined;
  private isOpen = false;

  constructor(environment: Environment, peer: PeerIdentity | undefined) {
    this.environment = environment;
    this.peer = peer;
  }

  open(): void {
    this.isOpen = true;
    this.handler?.onOpen();
  }

  start(handler: ConnectionHandler): void {
    this.handler = handler;
    if (this.isOpen) handler.onOpen();
  }

  write(bytes: Uint8Array): boolean {
    this.environment.defer(() => this.other.handler?.onData(bytes));
    return true;
  }

  end(): void {
    this.close('ended');
  }

  destroy(): void {
    this.close('reset');
  }

  private close(cause: 'ended' | 'reset'): void {
    this.handler = undefined;
    this.environment.defer(() => {
      const { handler } = this.other;
      this.other.handler = undefined;
      handler?.onClose(cause);
    });
  }
}
