/** Describes bytes by their difference from an earlier version. */

export interface Patch {
  /** Triples: so many of the `literals`, and then the base from a start to an end. */
  readonly pieces: readonly number[];
  readonly literals: Uint8Array;
}

/** After a difference, so many equal bytes show where the base goes on, if that is within the window. */
const anchorBytes = 16;
const windowBytes = 2048;
const bytesPerPiece = 16;

const bufferOf = ({ buffer, byteOffset, length }: Uint8Array): Buffer =>
  Buffer.from(buffer, byteOffset, length);
const viewOf = ({ buffer, byteOffset, length }: Uint8Array): DataView =>
  new DataView(buffer, byteOffset, length);

/** Undefined if the patch would take more than `mostBytes`. */
export function patchBetween(base: Uint8Array, bytes: Uint8Array, mostBytes: number): Patch | undefined {
  const old = bufferOf(base);
  const oldWords = viewOf(base);
  const words = viewOf(bytes);
  const pieces: number[] = [];
  const literals: Uint8Array[] = [];
  for (let at = 0, from = 0, left = mostBytes; at < bytes.length; left -= bytesPerPiece) {
    const first = at;
    const window = old.subarray(from, from + windowBytes);
    let found = 0;
    // The empty anchor at the end is always found.
    while (left >= 0 && (found = window.indexOf(bytes.subarray(at, at + anchorBytes))) < 0) {
      at = Math.min(at + anchorBytes, bytes.length);
      left -= anchorBytes;
    }
    if (left < 0) return undefined;
    from += found;
    const most = Math.min(base.length - from, bytes.length - at);
    let equal = 0;
    while (equal + 4 <= most && oldWords.getInt32(from + equal) === words.getInt32(at + equal)) equal += 4;
    while (equal < most && base[from + equal] === bytes[at + equal]) equal += 1;
    literals.push(bytes.subarray(first, at));
    pieces.push(at - first, from, from + equal);
    at += equal;
    from += equal;
  }
  return { pieces, literals: Buffer.concat(literals) };
}

export function patched(base: Uint8Array, { pieces, literals }: Patch): Uint8Array {
  const parts: Uint8Array[] = [];
  for (let at = 0, used = 0; at < pieces.length; at += 3)
    parts.push(
      literals.subarray(used, (used += pieces[at] as number)),
      base.subarray(pieces[at + 1], pieces[at + 2]),
    );
  return Buffer.concat(parts);
}
