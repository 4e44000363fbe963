/** The numbers and the frames of HTTP/2 (RFC 9113). */

export const preface = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');

export const frameHeadBytes = 9;

/** Every peer takes payloads of this size, and we invite no larger ones. */
export const payloadLimitBytes = 16_384;

/** The largest limit on payloads that a peer may announce. */
export const mostOf24Bits = 0xff_ffff;

/** The largest window, and the largest id of a stream. */
export const mostOf31Bits = 0x7fff_ffff;

export const types = {
  data: 0,
  headers: 1,
  priority: 2,
  reset: 3,
  settings: 4,
  pushPromise: 5,
  ping: 6,
  goAway: 7,
  windowUpdate: 8,
  continuation: 9,
} as const;

export const flags = { endStream: 1, ack: 1, endHeaders: 4, padded: 8, priority: 32 } as const;

export const settings = {
  tableSize: 1,
  push: 2,
  streams: 3,
  window: 4,
  frameSize: 5,
  headerListSize: 6,
} as const;

export const errors = {
  none: 0,
  protocol: 1,
  internal: 2,
  flowControl: 3,
  streamClosed: 5,
  frameSize: 6,
  refusedStream: 7,
  compression: 9,
  excessiveLoad: 11,
} as const;

/** A mistake of the peer that ends its connection. */
export class Violation extends Error {
  readonly code: number;

  constructor(kind: keyof typeof errors, message: string) {
    super(message);
    this.code = errors[kind];
  }
}

export function words(...values: readonly number[]): Buffer {
  const bytes = Buffer.allocUnsafe(4 * values.length);
  values.forEach((value, index) => bytes.writeUInt32BE(value, 4 * index));
  return bytes;
}

/** One write to a socket has about this size at most. */
const writeBytes = 256 * 1024;

/** Collects the frames of one write. */
export class FrameWriter {
  /** A stream may still add its headers, one payload and its trailers to a write that is nearly full. */
  private readonly bytes = Buffer.allocUnsafeSlow(writeBytes + 4 * payloadLimitBytes);
  private length = 0;

  get isFull(): boolean {
    return this.length >= writeBytes;
  }

  /** The payload must follow through `append`. */
  begin(type: number, bits: number, id: number, payloadBytes: number): void {
    const { bytes, length } = this;
    bytes.writeInt32BE((payloadBytes << 8) | type, length);
    bytes[length + 4] = bits;
    this.length = bytes.writeInt32BE(id, length + 5);
  }

  append(part: Buffer): void {
    this.bytes.set(part, this.length);
    this.length += part.length;
  }

  add(type: number, bits: number, id: number, payload: Buffer): void {
    this.begin(type, bits, id, payload.length);
    this.append(payload);
  }

  take(): Buffer {
    const taken = Buffer.allocUnsafe(this.length);
    this.bytes.copy(taken, 0, 0, this.length);
    this.length = 0;
    return taken;
  }
}
