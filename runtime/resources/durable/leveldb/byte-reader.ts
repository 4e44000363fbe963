/** Reads LevelDB's numbers and byte strings in sequence. Throws a RangeError past the end. */
export class ByteReader {
  readonly bytes: Uint8Array;
  position = 0;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }

  get isAtEnd(): boolean {
    return this.position >= this.bytes.length;
  }

  /** Seven bits per byte, low bits first. */
  varint(): number {
    let value = 0;
    for (let factor = 1; ; factor *= 128) {
      const byte = this.bytes[this.position];
      if (byte === undefined || factor > 2 ** 56) throw new RangeError('a number is cut off');
      this.position += 1;
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) return value;
    }
  }

  littleEndian(length: number): number {
    if (this.position + length > this.bytes.length) throw new RangeError('a number is cut off');
    let value = 0;
    for (let at = length - 1; at >= 0; at -= 1)
      value = value * 256 + (this.bytes[this.position + at] as number);
    this.position += length;
    return value;
  }

  take(length: number): Uint8Array {
    const end = this.position + length;
    if (end > this.bytes.length) throw new RangeError('a text is cut off');
    const taken = this.bytes.subarray(this.position, end);
    this.position = end;
    return taken;
  }
}

/** A little-endian 32-bit integer. */
export function uint32At(bytes: Uint8Array, position: number): number {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength).getUint32(position, true);
}

/**
 * A little-endian 64-bit integer, exact up to 53 bits. LevelDB's sequence numbers have 56, but 53 cover a million
 * writes a second for 285 years.
 */
export function uint64At(bytes: Uint8Array, position: number): number {
  return uint32At(bytes, position) + uint32At(bytes, position + 4) * 2 ** 32;
}
