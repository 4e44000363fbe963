import { MalformedBytes } from './bytes.ts';
import type { DropCause, MutableCounters } from '../counters.ts';
import { setLongTimer } from '../../timers.ts';
import { FrameBuilder, FrameDecoder } from './frames.ts';
import type { Connection, NetEnvironment, NetTimer, PeerIdentity, Transport } from '../transport.ts';

/** State shared by all parts of a network endpoint. */
export interface NetContext {
  readonly environment: NetEnvironment;
  readonly transport: Transport;
  readonly counters: MutableCounters;
  /** Largest frame body, in bytes, in either direction; the same in all processes that talk to each other. */
  readonly frameLimitBytes: number;
  /** A lower limit for the frames from an authenticated peer. */
  readonly frameLimitOf?: ((peer: PeerIdentity) => number) | undefined;
}

/** The purpose of a connection, as stated in both sides' preambles. */
export const protocols = { reliable: 1, relaxed: 2, monitor: 3 } as const;
export type Protocol = (typeof protocols)[keyof typeof protocols];

const magic = Buffer.from('MPCAL\0', 'latin1');
const wireVersion = 1;
const preambleBytes = magic.length + 2;

/** A TLS handshake starts with this byte, and a preamble never does. */
export const tlsFirstByte = 0x16;
/** The answer to a caller without TLS, in place of a preamble. Older versions take it for another version. */
export const tlsDemand = Buffer.concat([magic, Buffer.from([wireVersion, tlsFirstByte])]);

/** Largest frame a peer may send before its handshake is over. */
export const handshakeLimitBytes = 4 * 1024;

/** The longest a peer may pause in the middle of a frame. */
const frameTimeoutMilliseconds = 30_000;
/** The minimum interval between calls to `onProgress`. */
const progressMilliseconds = 250;

/** Larger reads indicate bulk traffic, so their replies are batched. */
const fewBytes = 4 * 1024;

export interface WireHandler {
  /** Both preambles are exchanged. */
  onReady(protocol: Protocol): void;
  /**
   * Handles a frame, which is valid only during the call. Return a cause or throw MalformedBytes to drop the
   * connection.
   */
  onFrame(body: Uint8Array): DropCause | undefined;
  /** Writes pending data. Called after `requestFlush`, once the connection has room. */
  onFlush(): void;
  /** Called while a slow frame is arriving, so that the handler can reassure a peer that expects a reply. */
  onProgress?(): void;
  /** The final event. Not called after the owner's `drop` or `end`. */
  onClosed(cause: DropCause): void;
}

/**
 * A connection that carries frames. It validates and counts incoming frames, and drops the connection at the first
 * invalid byte. All `requestFlush` calls in one event loop turn produce a single `onFlush`.
 */
export class Wire {
  /** Receives the events. It may be replaced once the protocol is known. */
  handler: WireHandler;
  readonly frame = new FrameBuilder();
  private readonly connection: Connection;
  private readonly context: NetContext;
  private readonly expected: Protocol | undefined;
  private readonly decoder = new FrameDecoder(handshakeLimitBytes);
  private preamble: Buffer | undefined = Buffer.alloc(0);
  private open = false;
  private openedMilliseconds = 0;
  private answeredMilliseconds = 0;
  private closed = false;
  private room = true;
  private flushRequested = false;
  private deadline: NetTimer | undefined = undefined;
  private bytesIn = 0;
  private bytesOut = 0;
  private bytesOutSeen = 0;
  private wasHeldUp = false;
  private progressSeen = -Infinity;
  private frameWatch: NetTimer | undefined = undefined;
  private readonly onReleased: () => void;
  private readonly takeBody = (body: Uint8Array): boolean => this.onBody(body);
  private readonly flushDeferred = (): void => {
    this.flushRequested = false;
    if (this.hasRoom) this.handler.onFlush();
  };

  /**
   * @param expected The protocol of a dialled connection. Undefined accepts the one that the peer requests.
   * @param onReleased Called once when the connection ends, whichever side ended it.
   */
  constructor(
    context: NetContext,
    connection: Connection,
    expected: Protocol | undefined,
    handler: WireHandler,
    onReleased: () => void = () => undefined,
  ) {
    this.context = context;
    this.connection = connection;
    this.expected = expected;
    this.handler = handler;
    this.onReleased = onReleased;
  }

  /** Events may fire during this call. */
  start(): void {
    this.connection.start({
      onOpen: () => this.onOpen(),
      onData: (bytes) => {
        const { environment } = this.context;
        if (environment.respond === undefined || bytes.length > fewBytes) this.onData(bytes);
        else environment.respond(this, () => this.onData(bytes));
      },
      onDrain: () => {
        this.room = true;
        if (!this.closed) this.handler.onFlush();
      },
      onClose: (cause) => this.fail(cause === 'ended' && this.isMidway ? 'truncated' : cause),
    });
  }

  /** The machine at the other end, if the transport knows it. */
  get remoteHost(): string | undefined {
    return this.connection.remoteHost;
  }

  /** The authenticated peer. Undefined on plain TCP. */
  get peer(): PeerIdentity | undefined {
    return this.connection.peer;
  }

  /** True if the peer has ended the connection because it is plain TCP. */
  get isTlsDemanded(): boolean {
    return this.preamble?.equals(tlsDemand) === true;
  }

  /** The time the peer took to reply to the preamble. */
  get handshakeMilliseconds(): number {
    return this.answeredMilliseconds - this.openedMilliseconds;
  }

  /** True while the connection accepts writes without back-pressure. */
  get hasRoom(): boolean {
    return this.room && !this.closed;
  }

  /**
   * True if the peer has accepted bytes that were stuck at the last call. That shows it is alive, even if it cannot
   * reply yet. Bytes sent without delay prove nothing, because the OS buffers them even for a dead peer.
   */
  hasMoved(): boolean {
    const { waitingBytes = 0 } = this.connection;
    const left = this.bytesOut - waitingBytes;
    const moved = this.wasHeldUp && left > this.bytesOutSeen;
    this.wasHeldUp = waitingBytes > 0;
    this.bytesOutSeen = left;
    return moved;
  }

  /** Allows full-size frames. Call it after a valid handshake. */
  acceptLargeFrames(): void {
    const { frameLimitBytes, frameLimitOf } = this.context;
    this.decoder.limitBytes = Math.min(frameLimitBytes, (this.peer && frameLimitOf?.(this.peer)) ?? Infinity);
  }

  /** Fails the handshake unless `clearDeadline` is called in time. */
  setDeadline(delayMilliseconds: number): void {
    this.clearDeadline();
    const { clock } = this.context.environment;
    this.deadline = setLongTimer(clock, delayMilliseconds, () => this.fail('handshakeTimeout'));
  }

  clearDeadline(): void {
    this.deadline?.cancel();
    this.deadline = undefined;
  }

  /** Schedules `onFlush` for the end of the current turn, or for when there is room. */
  requestFlush(): void {
    if (this.flushRequested || this.closed) return;
    this.flushRequested = true;
    this.context.environment.defer(this.flushDeferred);
  }

  /** Writes the frame that was built with `frame`. */
  sendFrame(): void {
    if (this.closed) return;
    const { counters } = this.context;
    counters.framesOut += 1;
    const parts = this.frame.finish();
    if (parts.length === 1 || this.connection.writeParts === undefined) {
      for (const part of parts) this.write(part);
      return;
    }
    for (const part of parts) this.count(part);
    this.room = this.connection.writeParts(parts);
  }

  /** Closes immediately, without calling `onClosed`. */
  drop(cause: DropCause): void {
    if (this.closed) return;
    this.release(cause);
    this.connection.destroy();
  }

  /** Closes immediately and calls `onClosed`. */
  fail(cause: DropCause): void {
    if (this.closed) return;
    this.drop(cause);
    this.handler.onClosed(cause);
  }

  /** Flushes and closes, without calling `onClosed`. */
  end(): void {
    if (this.closed) return;
    this.release('local');
    this.connection.end();
  }

  private get isMidway(): boolean {
    return this.decoder.isPartial || (this.preamble !== undefined && this.preamble.length > 0);
  }

  private onOpen(): void {
    if (this.closed) return;
    this.open = true;
    this.openedMilliseconds = this.context.environment.clock.nowMilliseconds();
    if (this.expected === undefined) {
      this.context.counters.connectionsAccepted += 1;
    } else {
      this.context.counters.connectionsOpened += 1;
      this.sendPreamble(this.expected);
    }
  }

  private sendPreamble(protocol: Protocol): void {
    this.write(Buffer.concat([magic, Buffer.from([wireVersion, protocol])]));
  }

  private write(bytes: Uint8Array): void {
    this.count(bytes);
    this.room = this.connection.write(bytes);
  }

  private count(bytes: Uint8Array): void {
    this.context.counters.bytesOut += bytes.length;
    this.bytesOut += bytes.length;
  }

  private onData(bytes: Uint8Array): void {
    if (this.closed) return;
    this.context.counters.bytesIn += bytes.length;
    this.bytesIn += bytes.length;
    const rest = this.preamble === undefined ? bytes : this.takePreamble(this.preamble, bytes);
    if (rest.length === 0 || this.closed) return;
    const fault = this.decoder.push(rest, this.takeBody);
    if (fault !== undefined) this.fail(fault);
    else if (this.isMidway) this.watchFrame();
  }

  private noteProgress(): void {
    if (this.handler.onProgress === undefined) return;
    const now = this.context.environment.clock.nowMilliseconds();
    if (now - this.progressSeen < progressMilliseconds) return;
    this.progressSeen = now;
    this.handler.onProgress();
  }

  /** Drops a connection that stalls mid-frame, because the partial frame holds memory. */
  private watchFrame(): void {
    if (this.closed) return;
    this.noteProgress();
    if (this.frameWatch !== undefined) return;
    const { environment } = this.context;
    const seen = this.bytesIn;
    this.frameWatch = environment.clock.setTimer(frameTimeoutMilliseconds, () => {
      this.frameWatch = undefined;
      if (!this.isMidway) return;
      if (this.bytesIn === seen) this.fail('stalled');
      else this.watchFrame();
    });
  }

  /** Returns the bytes after the preamble, or none if the preamble is incomplete or invalid. */
  private takePreamble(begun: Buffer, bytes: Uint8Array): Uint8Array {
    const missing = preambleBytes - begun.length;
    const preamble = Buffer.concat([begun, bytes.subarray(0, missing)]);
    const comparable = Math.min(preamble.length, magic.length);
    if (preamble.compare(magic, 0, comparable, 0, comparable) !== 0) {
      // An answer shows a caller with TLS that we have none. A reset could have any cause.
      if (preamble[0] === tlsFirstByte && this.expected === undefined) this.write(magic);
      this.fail('garbage');
      return nothing;
    }
    this.preamble = preamble;
    if (preamble.length < preambleBytes) return nothing;
    if (this.isTlsDemanded) {
      this.fail('refused');
      return nothing;
    }
    this.preamble = undefined;
    this.answeredMilliseconds = this.context.environment.clock.nowMilliseconds();
    const protocol = preamble[magic.length + 1];
    if (preamble[magic.length] !== wireVersion || !isProtocol(protocol)) {
      this.fail('version');
      return nothing;
    }
    if (this.expected === undefined) this.sendPreamble(protocol);
    else if (this.expected !== protocol) {
      this.fail('malformed');
      return nothing;
    }
    this.handler.onReady(protocol);
    return bytes.subarray(missing);
  }

  /** Returns false to stop decoding. */
  private onBody(body: Uint8Array): boolean {
    this.context.counters.framesIn += 1;
    let fault: DropCause | undefined;
    try {
      fault = this.handler.onFrame(body);
    } catch (error) {
      if (!(error instanceof MalformedBytes)) throw error;
      fault = 'malformed';
    }
    if (fault !== undefined) this.fail(fault);
    return !this.closed;
  }

  private release(cause: DropCause): void {
    this.closed = true;
    this.clearDeadline();
    this.frameWatch?.cancel();
    if (this.open) this.context.counters.droppedConnections[cause] += 1;
    else this.context.counters.dialFailures += 1;
    this.onReleased();
  }
}

const nothing = new Uint8Array(0);

function isProtocol(value: number | undefined): value is Protocol {
  return Object.values(protocols).some((protocol) => protocol === value);
}
