import { ByteView } from '../../tla/codec/byte-view.ts';

/** The bytes violate the protocol. ByteReader throws it, and Wire catches it. */
export class MalformedBytes extends Error {}

/** Reads a frame's body. Throws MalformedBytes on invalid input. */
export class ByteReader {
  private readonly bytes: Uint8Array;
  private memory: ArrayBufferLike | undefined = undefined;
  private position = 0;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }

  get atEnd(): boolean {
    return this.position >= this.bytes.length;
  }

  /** An unsigned varint of up to 53 bits: seven bits per byte, low bits first. */
  integer(): number {
    let result = 0;
    let scale = 1;
    for (let count = 0; count < 8; count += 1) {
      const byte = this.bytes[this.position];
      if (byte === undefined) throw new MalformedBytes('integer cut off');
      this.position += 1;
      result += (byte & 0x7f) * scale;
      if (byte < 0x80) {
        if (!Number.isSafeInteger(result)) break;
        return result;
      }
      scale *= 128;
    }
    throw new MalformedBytes('integer too large');
  }

  /** Length-prefixed bytes, as a view rather than a copy. */
  block(limitBytes: number): Buffer {
    const length = this.integer();
    if (length > limitBytes || length > this.bytes.length - this.position) {
      throw new MalformedBytes('block too long');
    }
    const start = this.position;
    this.position += length;
    this.memory ??= this.bytes.buffer;
    return new ByteView(this.memory, this.bytes.byteOffset + start, length);
  }

  /** Length-prefixed UTF-8. */
  text(limitBytes: number): string {
    return this.block(limitBytes).toString('utf8');
  }

  /** Throws if any bytes are left in the frame. */
  expectEnd(): void {
    if (!this.atEnd) throw new MalformedBytes('bytes left over');
  }
}

/** The encoded size of a varint. */
export function integerSize(value: number): number {
  let size = 1;
  for (let rest = value; rest >= 128; rest = Math.floor(rest / 128)) size += 1;
  return size;
}

/** Writes a varint and returns the position after it. */
export function writeInteger(target: Uint8Array, position: number, value: number): number {
  let rest = value;
  let at = position;
  while (rest >= 128) {
    target[at] = (rest % 128) | 0x80;
    at += 1;
    rest = Math.floor(rest / 128);
  }
  target[at] = rest;
  return at + 1;
}
