/** Four tables of 256 entries: the CRC-32 of each byte followed by 0 to 3 zero bytes. */
const tables = buildTables();

function buildTables(): Int32Array {
  const result = new Int32Array(4 * 256);
  for (let byte = 0; byte < 256; byte += 1) {
    let code = byte;
    for (let bit = 0; bit < 8; bit += 1) code = (code & 1) === 0 ? code >>> 1 : (code >>> 1) ^ 0xedb88320;
    result[byte] = code;
  }
  for (let index = 256; index < result.length; index += 1) {
    const before = result[index - 256] as number;
    result[index] = (before >>> 8) ^ (result[before & 0xff] as number);
  }
  return result;
}

/** The unsigned CRC-32 of the range [start, end), without zlib, which browsers lack. */
export function plainCrc32(bytes: Uint8Array, start = 0, end = bytes.length): number {
  let code = -1;
  let at = start;
  for (; at + 4 <= end; at += 4) {
    code ^=
      (bytes[at] as number) |
      ((bytes[at + 1] as number) << 8) |
      ((bytes[at + 2] as number) << 16) |
      ((bytes[at + 3] as number) << 24);
    code =
      (tables[768 + (code & 0xff)] as number) ^
      (tables[512 + ((code >>> 8) & 0xff)] as number) ^
      (tables[256 + ((code >>> 16) & 0xff)] as number) ^
      (tables[code >>> 24] as number);
  }
  for (; at < end; at += 1) {
    code = (code >>> 8) ^ (tables[(code ^ (bytes[at] as number)) & 0xff] as number);
  }
  return ~code >>> 0;
}
