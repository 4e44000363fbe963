import { ByteReader } from './byte-reader.ts';

/** Decompresses a Snappy block. Throws a RangeError if it is invalid. */
export function decompressSnappy(compressed: Uint8Array): Uint8Array {
  const input = new ByteReader(compressed);
  const length = input.varint();
  // At best, 3 bytes of input produce 64 bytes of output.
  if (length > compressed.length * 22 + 64) throw new RangeError('a compressed block announces too much');
  const output = new Uint8Array(length);
  let end = 0;
  const little = (count: number): number => input.littleEndian(count);
  while (!input.isAtEnd) {
    const tag = little(1);
    const kind = tag & 3;
    if (kind === 0) {
      const short = tag >>> 2;
      const literal = input.take(1 + (short < 60 ? short : little(short - 59)));
      output.set(literal, end);
      end += literal.length;
      continue;
    }
    const count = kind === 1 ? 4 + ((tag >>> 2) & 7) : 1 + (tag >>> 2);
    const offset = kind === 1 ? (tag >>> 5) * 256 + little(1) : little(kind === 2 ? 2 : 4);
    if (offset === 0 || offset > end || end + count > length) throw new RangeError('a copy is out of range');
    // The source and destination may overlap.
    for (let last = end + count; end < last; end += 1) output[end] = output[end - offset] as number;
  }
  if (end !== length) throw new RangeError('a compressed block is too short');
  return output;
}
