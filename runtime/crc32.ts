/** Eight tables of 256 entries: the checksum of each byte followed by 0 to 7 zero bytes. */
function tablesOf(polynomial: number): Int32Array {
  const result = new Int32Array(8 * 256);
  for (let byte = 0; byte < 256; byte += 1) {
    let code = byte;
    for (let bit = 0; bit < 8; bit += 1) code = (code & 1) === 0 ? code >>> 1 : (code >>> 1) ^ polynomial;
    result[byte] = code;
  }
  for (let index = 256; index < result.length; index += 1) {
    const before = result[index - 256] as number;
    result[index] = (before >>> 8) ^ (result[before & 0xff] as number);
  }
  return result;
}

let ieee: Int32Array | undefined;
let castagnoli: Int32Array | undefined;

/** The unsigned CRC-32 of the range [start, end), without zlib, which browsers lack. */
export function plainCrc32(bytes: Uint8Array, start = 0, end = bytes.length): number {
  return checksum((ieee ??= tablesOf(0xedb88320)), bytes, start, end);
}

/** The CRC-32C as LevelDB stores it. Masking makes it safe to checksum data that contains checksums. */
export function maskedCrc32c(bytes: Uint8Array, start: number, end: number): number {
  const code = checksum((castagnoli ??= tablesOf(0x82f63b78)), bytes, start, end);
  return (((code >>> 15) | (code << 17)) + 0xa282ead8) >>> 0;
}

function checksum(tables: Int32Array, bytes: Uint8Array, start: number, end: number): number {
  let code = -1;
  let at = start;
  for (; at + 8 <= end; at += 8) {
    code ^=
      (bytes[at] as number) |
      ((bytes[at + 1] as number) << 8) |
      ((bytes[at + 2] as number) << 16) |
      ((bytes[at + 3] as number) << 24);
    code =
      (tables[1792 + (code & 0xff)] as number) ^
      (tables[1536 + ((code >>> 8) & 0xff)] as number) ^
      (tables[1280 + ((code >>> 16) & 0xff)] as number) ^
      (tables[1024 + (code >>> 24)] as number) ^
      (tables[768 + (bytes[at + 4] as number)] as number) ^
      (tables[512 + (bytes[at + 5] as number)] as number) ^
      (tables[256 + (bytes[at + 6] as number)] as number) ^
      (tables[bytes[at + 7] as number] as number);
  }
  for (; at < end; at += 1) code = (code >>> 8) ^ (tables[(code ^ (bytes[at] as number)) & 0xff] as number);
  return ~code >>> 0;
}
