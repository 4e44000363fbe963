import type { Connection, ConnectionHandler } from '../runtime/net/transport.ts';
import type { Host } from './network.ts';
import type { VirtualTime } from './virtual-time.ts';

/** The conditions in one direction between two machines. */
export interface Route {
  /** Nothing passes. As with TCP, the bytes wait, and arrive if the connection outlives the cut. */
  readonly isCut: boolean;
  readonly latencyMilliseconds: number;
  /** The time to send a piece of up to 16 KiB, before up to a millisecond of jitter. */
  readonly pieceMilliseconds: number;
  /** The bytes that a connection buffers before it applies back-pressure. */
  readonly bufferBytes: number;
  /** The chance that a piece ends at an arbitrary byte. */
  readonly splitChance: number;
  /** The chance that the connection breaks after a piece, and loses the bytes behind it. */
  readonly breakChance: number;
  /** Changes a piece on its way. */
  readonly tamper?: (piece: Buffer) => void;
}

export const soundRoute: Route = {
  isCut: false,
  latencyMilliseconds: 0,
  pieceMilliseconds: 0.1,
  bufferBytes: 64 * 1024,
  splitChance: 0.1,
  breakChance: 0,
};

/** The part of the network that a connection uses. */
export interface Medium {
  readonly time: VirtualTime;
  readonly ends: Set<SimulatedConnection>;
  random(): number;
  routeOf(from: string, to: string): Route;
  /** Runs `action` after the next cut has ended. */
  hold(action: () => void): void;
}

/** One end of a connection. */
export class SimulatedConnection implements Connection {
  readonly host: Host;
  /** The address that was dialled. */
  readonly address: string;
  remoteHost: string | undefined = undefined;
  /** The other end, once the connection is open. */
  other: SimulatedConnection | undefined = undefined;
  private readonly medium: Medium;
  private handler: ConnectionHandler | undefined = undefined;
  private outgoing: Buffer = Buffer.alloc(0);
  private lastArrivalMilliseconds = 0;
  private isSending = false;
  private isFull = false;
  /** The event that the other end receives after the last byte. */
  private ending: 'ended' | 'reset' | undefined = undefined;

  constructor(medium: Medium, host: Host, address: string) {
    this.medium = medium;
    this.host = host;
    this.address = address;
    medium.ends.add(this);
  }

  get waitingBytes(): number {
    return this.outgoing.length;
  }

  /** Completes the dial of this end. */
  join(far: SimulatedConnection, accept: (connection: Connection) => void, ip: string): void {
    this.other = far;
    far.other = this;
    far.remoteHost = ip;
    far.host.dispatch(() => accept(far));
    this.host.dispatch(() => this.handler?.onOpen());
    if (this.outgoing.length > 0 || this.ending !== undefined) this.schedule();
  }

  start(handler: ConnectionHandler): void {
    this.handler = handler;
    if (this.other !== undefined) handler.onOpen();
  }

  write(bytes: Uint8Array): boolean {
    this.outgoing = Buffer.concat([this.outgoing, bytes]);
    this.schedule();
    this.isFull = this.outgoing.length >= this.route().bufferBytes;
    return !this.isFull;
  }

  end(): void {
    this.handler = undefined;
    this.ending ??= 'ended';
    this.schedule();
  }

  /** The operating system may have sent some or all of the queued bytes already. */
  destroy(): void {
    this.handler = undefined;
    if (!this.medium.ends.delete(this)) return;
    const sent = Math.floor(2 * this.medium.random() * Math.min(this.outgoing.length, 16_384));
    this.outgoing = this.outgoing.subarray(0, sent);
    this.ending = 'reset';
    this.schedule();
  }

  /** Closes this end because of the other one, or of the network. */
  finish(cause: 'ended' | 'reset'): void {
    if (!this.medium.ends.delete(this)) return;
    this.host.dispatch(() => {
      const { handler } = this;
      this.handler = undefined;
      handler?.onClose(cause);
    });
  }

  private route(): Route {
    return this.medium.routeOf(this.host.name, (this.other ?? this).host.name);
  }

  private schedule(): void {
    if (this.isSending || this.other === undefined) return;
    this.isSending = true;
    this.medium.time.setTimer(this.route().pieceMilliseconds + this.medium.random(), () => this.send());
  }

  private send(): void {
    const { medium } = this;
    const other = this.other as SimulatedConnection;
    const route = this.route();
    if (!medium.ends.has(other)) return;
    if (route.isCut) {
      medium.hold(() => this.send());
      return;
    }
    this.isSending = false;
    if (this.outgoing.length > 0) {
      const isBreaking = medium.random() < route.breakChance;
      const most = Math.min(this.outgoing.length, 16_384);
      const isSplit = isBreaking || medium.random() < route.splitChance;
      const piece = Buffer.from(this.outgoing.subarray(0, isSplit ? 1 + medium.random() * most : most));
      this.outgoing = this.outgoing.subarray(piece.length);
      route.tamper?.(piece);
      this.arrive(route, () => other.host.dispatch(() => other.handler?.onData(piece)));
      if (isBreaking) {
        this.outgoing = Buffer.alloc(0);
        this.ending = 'reset';
      }
    }
    const { ending } = this;
    if (this.outgoing.length > 0) this.schedule();
    else if (ending !== undefined) {
      // Nothing more may be sent.
      this.isSending = true;
      this.arrive(route, () => other.finish(ending));
      this.finish(ending);
    } else if (this.isFull) {
      this.isFull = false;
      this.host.dispatch(() => this.handler?.onDrain());
    }
  }

  /** Keeps the order of the bytes when the latency falls. */
  private arrive({ latencyMilliseconds }: Route, action: () => void): void {
    const { time } = this.medium;
    const now = time.nowMilliseconds();
    if (latencyMilliseconds === 0 && this.lastArrivalMilliseconds < now) action();
    else {
      this.lastArrivalMilliseconds = Math.max(this.lastArrivalMilliseconds, now + latencyMilliseconds);
      time.at(this.lastArrivalMilliseconds, action);
    }
  }
}
