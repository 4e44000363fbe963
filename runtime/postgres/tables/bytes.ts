/**
 * Three parameters for an array of byte strings: all bytes, and the starts and lengths for `substr`. `pg` would send the
 * array itself as hexadecimal text.
 */
export function packed(parts: readonly Uint8Array[]): [Buffer, number[], number[]] {
  let end = 1;
  const starts = parts.map(({ length }) => (end += length) - length);
  return [Buffer.concat(parts), starts, parts.map(({ length }) => length)];
}

/** Reads `encode(column, 'hex')`. A copy, because a small Buffer would keep its whole pool alive. */
export function fromHex(text: string | null | undefined): Uint8Array {
  return new Uint8Array(Buffer.from(text ?? '', 'hex'));
}
