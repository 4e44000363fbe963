/** Tables for eight bytes at a time: tables[k][n] is the checksum of byte n followed by k zero bytes. */
const tables = Array.from({ length: 8 }, () => new Int32Array(256));
const [table0, table1, table2, table3, table4, table5, table6, table7] = tables as [
  Int32Array,
  Int32Array,
  Int32Array,
  Int32Array,
  Int32Array,
  Int32Array,
  Int32Array,
  Int32Array,
];
for (let n = 0; n < 256; n += 1) {
  let rest = n;
  for (let bit = 0; bit < 8; bit += 1) rest = (rest & 1) === 1 ? (rest >>> 1) ^ 0x82f63b78 : rest >>> 1;
  table0[n] = rest;
}
for (const [position, table] of tables.entries()) {
  const previous = tables[position - 1];
  if (previous === undefined) continue;
  for (const [n, crc] of previous.entries()) table[n] = (crc >>> 8) ^ (table0[crc & 0xff] as number);
}

/** CRC-32C (Castagnoli) of the range [from, to). Node's crc32 uses a different polynomial. */
export function crc32c(bytes: Uint8Array, from: number, to: number): number {
  let crc = -1;
  let i = from;
  for (; i + 8 <= to; i += 8) {
    crc ^=
      (bytes[i] as number) |
      ((bytes[i + 1] as number) << 8) |
      ((bytes[i + 2] as number) << 16) |
      ((bytes[i + 3] as number) << 24);
    crc =
      (table7[crc & 0xff] as number) ^
      (table6[(crc >>> 8) & 0xff] as number) ^
      (table5[(crc >>> 16) & 0xff] as number) ^
      (table4[crc >>> 24] as number) ^
      (table3[bytes[i + 4] as number] as number) ^
      (table2[bytes[i + 5] as number] as number) ^
      (table1[bytes[i + 6] as number] as number) ^
      (table0[bytes[i + 7] as number] as number);
  }
  for (; i < to; i += 1) crc = (table0[(crc ^ (bytes[i] as number)) & 0xff] as number) ^ (crc >>> 8);
  return ~crc >>> 0;
}

/** The checksum as LevelDB stores it. Masking makes it safe to checksum data that contains checksums. */
export function maskedCrc32c(bytes: Uint8Array, from: number, to: number): number {
  const crc = crc32c(bytes, from, to);
  return (((crc >>> 15) | (crc << 17)) + 0xa282ead8) >>> 0;
}
