import { crc32 } from 'node:zlib';
import { plainCrc32 } from '../../crc32.ts';
import { ByteView } from '../../tla/codec/byte-view.ts';
import { integerSize, writeInteger } from './bytes.ts';

/**
 * A frame is a header followed by a body. The header has three little-endian 32-bit numbers: the body's length, the
 * body's CRC-32, and the CRC-32 of those two. Without the last one, a corrupt length would make us wait for bytes that
 * never come. Small messages share a frame to amortise the header and checksums.
 */
export const frameHeaderBytes = 12;

export type FrameFault = 'oversized' | 'checksum';

const nothing = Buffer.alloc(0);

/**
 * Splits a byte stream into frames. It buffers at most one frame, and never allocates more than twice the bytes
 * received.
 */
export class FrameDecoder {
  /** Largest body accepted; may be changed between frames. */
  limitBytes: number;
  private pending: Buffer = nothing;
  private pendingLength = 0;

  constructor(limitBytes: number) {
    this.limitBytes = limitBytes;
  }

  /** True in the middle of a frame. */
  get isPartial(): boolean {
    return this.pendingLength > 0;
  }

  /**
   * Consumes bytes and passes each complete body to `onBody`, as a view that stays valid. Stops if `onBody` returns
   * false. Do not use the decoder after a fault.
   */
  push(bytes: Uint8Array, onBody: (body: Uint8Array) => boolean): FrameFault | undefined {
    let chunk = Buffer.isBuffer(bytes)
      ? bytes
      : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    while (chunk.length > 0) {
      const isFresh = this.pendingLength === 0;
      if (!isFresh) chunk = this.fill(chunk, frameHeaderBytes);
      const begun = isFresh ? chunk : this.pending;
      if ((isFresh ? chunk.length : this.pendingLength) < frameHeaderBytes) {
        if (isFresh) this.fill(chunk, chunk.length);
        return undefined;
      }
      if (checksum(begun, 0, 8) !== begun.readUInt32LE(8)) return 'checksum';
      const bodyLength = begun.readUInt32LE(0);
      if (bodyLength > this.limitBytes) return 'oversized';
      const frameLength = frameHeaderBytes + bodyLength;
      let frame = chunk;
      if (isFresh && chunk.length >= frameLength) {
        chunk = chunk.length === frameLength ? nothing : chunk.subarray(frameLength);
      } else {
        chunk = this.fill(chunk, frameLength);
        if (this.pendingLength < frameLength) return undefined;
        frame = this.pending;
        this.pending = nothing;
        this.pendingLength = 0;
      }
      if (checksum(frame, frameHeaderBytes, frameLength) !== frame.readUInt32LE(4)) return 'checksum';
      if (!onBody(frame.subarray(frameHeaderBytes, frameLength))) return undefined;
    }
    return undefined;
  }

  /** Buffers bytes from `chunk` until `wanted` are pending. Returns the rest of the chunk. */
  private fill(chunk: Buffer, wanted: number): Buffer {
    const count = Math.min(chunk.length, wanted - this.pendingLength);
    if (count <= 0) return chunk;
    const needed = this.pendingLength + count;
    if (needed > this.pending.length) {
      // Doubling keeps copying linear. Allocating the declared length up front would let a peer exhaust our memory.
      const grown = Buffer.allocUnsafe(Math.max(Math.min(wanted, 2 * needed), 64));
      this.pending.copy(grown, 0, 0, this.pendingLength);
      this.pending = grown;
    }
    chunk.copy(this.pending, this.pendingLength, 0, count);
    this.pendingLength = needed;
    return chunk.subarray(count);
  }
}

/** Senders start a new frame rather than let a body exceed this. */
export const comfortableBodyBytes = 32 * 1024;
/** Blocks of at least this size are written without copying. */
const separateBlockBytes = 16 * 1024;
const chunkBytes = 64 * 1024;

/**
 * Builds consecutive frames in chunks of memory. Bytes handed to the network are never overwritten. Call `begin`, then
 * any number of `integer`, `block` and `text`, then `finish`.
 */
export class FrameBuilder {
  private chunk = Buffer.alloc(0);
  private memory: ArrayBufferLike = this.chunk.buffer;
  private start = 0;
  private position = 0;
  private parts: Buffer[] = [];
  private partsBytes = 0;

  /** Bytes in the body so far. */
  get bodyBytes(): number {
    return this.partsBytes + this.position - this.start - frameHeaderBytes;
  }

  /** Starts a frame. Its body begins with `kind`, if that is given. */
  begin(kind?: number): void {
    this.parts = [];
    this.partsBytes = 0;
    this.start = this.position;
    this.require(frameHeaderBytes);
    this.position += frameHeaderBytes;
    if (kind !== undefined) this.integer(kind);
  }

  integer(value: number): void {
    this.require(integerSize(value));
    this.position = writeInteger(this.chunk, this.position, value);
  }

  /** Adds length-prefixed bytes. The caller must not modify them afterwards. */
  block(bytes: Uint8Array): void {
    this.integer(bytes.length);
    if (bytes.length >= separateBlockBytes) {
      this.closePart();
      this.parts.push(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength));
      this.partsBytes += bytes.length;
      return;
    }
    this.require(bytes.length);
    this.chunk.set(bytes, this.position);
    this.position += bytes.length;
  }

  text(text: string): void {
    this.block(Buffer.from(text, 'utf8'));
  }

  /** The frame, in parts to be written in order. */
  finish(): readonly Uint8Array[] {
    const bodyBytes = this.bodyBytes;
    this.closePart();
    const [first] = this.parts as [Buffer];
    let sum = checksum(first, frameHeaderBytes, first.length);
    for (let index = 1; index < this.parts.length; index += 1) {
      sum = crc32(this.parts[index] as Buffer, sum);
    }
    first.writeUInt32LE(bodyBytes, 0);
    first.writeUInt32LE(sum, 4);
    first.writeUInt32LE(checksum(first, 0, 8), 8);
    return this.parts;
  }

  private closePart(): void {
    if (this.position === this.start) return;
    this.parts.push(new ByteView(this.memory, this.start, this.position - this.start));
    this.partsBytes += this.position - this.start;
    this.start = this.position;
  }

  private require(bytes: number): void {
    if (this.position + bytes <= this.chunk.length) return;
    // Move the partial frame too, so that a frame of small messages stays contiguous.
    const begun = this.chunk.subarray(this.start, this.position);
    this.chunk = Buffer.allocUnsafeSlow(Math.max(chunkBytes, begun.length + bytes));
    this.memory = this.chunk.buffer;
    begun.copy(this.chunk);
    this.start = 0;
    this.position = begun.length;
  }
}

/** Most frames are so small that calling zlib would cost more than computing the sum. */
function checksum(bytes: Buffer, start: number, end: number): number {
  return end - start < 256 ? plainCrc32(bytes, start, end) : crc32(bytes.subarray(start, end));
}
