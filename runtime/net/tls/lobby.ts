import type { Socket } from 'node:net';
import type { DropCause } from '../counters.ts';
import type { Admission, NetEnvironment, NetTimer } from '../transport.ts';

/** The most connections of one listener that have not authenticated yet. */
export const lobbyLimit = 256;
/** A handshake with a long chain of RSA certificates takes about 10 KiB. */
export const lobbyLimitBytes = 64 * 1024;
/** OpenSSL reads a handshake without telling us, so we poll. It refuses an oversized message by itself. */
const sweepMilliseconds = 50;

interface Visitor {
  readonly socket: Socket;
  readonly host: string | undefined;
  readonly deadlineMilliseconds: number;
  /** A busy process sweeps less often. Its own delays then do not use up a visitor's time. */
  sweepsLeft: number;
}

/** Limits the number, the time and the bytes of incoming connections until they have authenticated. */
export class Lobby {
  private readonly clock: NetEnvironment['clock'];
  private readonly admission: Admission;
  /** Oldest first. A TLS socket has the same key as the TCP socket under it. */
  private readonly visitors = new Map<string, Visitor>();
  private timer: NetTimer | undefined = undefined;

  constructor(clock: NetEnvironment['clock'], admission: Admission) {
    this.clock = clock;
    this.admission = admission;
  }

  enter(socket: Socket): void {
    const key = keyOf(socket);
    const host = socket.remoteAddress;
    if (this.visitors.size >= lobbyLimit) this.makeRoomFor(host);
    const deadlineMilliseconds = this.clock.nowMilliseconds() + this.admission.timeoutMilliseconds;
    const sweepsLeft = Math.floor(this.admission.timeoutMilliseconds / sweepMilliseconds);
    this.visitors.get(key)?.socket.destroy();
    this.visitors.set(key, { socket, host, deadlineMilliseconds, sweepsLeft });
    socket.on('error', () => undefined);
    socket.once('close', () => this.visitors.get(key)?.socket === socket && this.remove(key));
    this.timer ??= this.clock.setTimer(sweepMilliseconds, () => this.sweep());
  }

  /** Lifts the limits. Returns false if the connection has already exceeded one, or has closed. */
  leave(socket: Socket): boolean {
    const key = keyOf(socket);
    this.check(key);
    return this.remove(key);
  }

  /** Lifts the limits without a last check. An HTTP request's body may arrive together with its credentials. */
  release(socket: Socket): void {
    this.remove(keyOf(socket));
  }

  close(): void {
    for (const key of this.visitors.keys()) this.drop(key, 'local');
  }

  /** Refusing the newcomer would let idle connections lock everyone out. A host that floods displaces only itself. */
  private makeRoomFor(host: string | undefined): void {
    const counts = new Map([[host, 1]]);
    for (const visitor of this.visitors.values())
      counts.set(visitor.host, (counts.get(visitor.host) ?? 0) + 1);
    const most = Math.max(...counts.values());
    const [key = ''] = [...this.visitors].find(([, visitor]) => counts.get(visitor.host) === most) ?? [];
    this.drop(key, 'tooMany');
  }

  private sweep(): void {
    this.timer = this.clock.setTimer(sweepMilliseconds, () => this.sweep());
    for (const [key, visitor] of this.visitors) {
      visitor.sweepsLeft -= 1;
      this.check(key);
    }
  }

  private check(key: string): void {
    const visitor = this.visitors.get(key);
    if (visitor === undefined) return;
    if (visitor.socket.bytesRead > lobbyLimitBytes) this.drop(key, 'oversized');
    else if (visitor.sweepsLeft <= 0 && this.clock.nowMilliseconds() >= visitor.deadlineMilliseconds)
      this.drop(key, 'handshakeTimeout');
  }

  private drop(key: string, cause: DropCause): void {
    this.visitors.get(key)?.socket.destroy();
    this.remove(key);
    this.admission.onDropped(cause);
  }

  private remove(key: string): boolean {
    const wasThere = this.visitors.delete(key);
    if (this.visitors.size > 0) return wasThere;
    this.timer?.cancel();
    this.timer = undefined;
    return wasThere;
  }
}

function keyOf({ remoteAddress, remotePort, localAddress }: Socket): string {
  return `${remoteAddress} ${remotePort} ${localAddress}`;
}
