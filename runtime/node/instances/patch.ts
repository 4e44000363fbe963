/**
 * A section that appends one item to a large state changes only a few bytes of its encoding. Writing all of it again
 * would make each commit cost as much as the state is long. So entry-table.ts stores the new bytes as a patch against
 * earlier ones, the *base*:
 *
 *     base       the 1,000 bytes of A, then the 1,000 bytes of B
 *     new bytes  A, then 16 new bytes, then B
 *     patch      pieces [0, 0, 1000,  16, 1000, 2000], and the 16 bytes as literals
 *
 * The search is greedy, and looks only a short way ahead in the base. It finds insertions and small replacements, but
 * not moved or long deleted parts. If the patch gets too large, the caller writes the state whole.
 */

export interface Patch {
  /**
   * Triples of `count, start, end`: take the next `count` bytes of `literals`, and then the base from `start` to `end`.
   */
  readonly pieces: readonly number[];
  readonly literals: Uint8Array;
}

/** After a difference, this many equal bytes show where the base continues. They must lie within `windowBytes`. */
const anchorBytes = 16;
const windowBytes = 2048;
/** The estimated size of one stored triple. */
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
  // `at` is the position in `bytes`, `from` that in `base`, and `left` the remaining budget. Each round adds one piece.
  for (let at = 0, from = 0, left = mostBytes; at < bytes.length; left -= bytesPerPiece) {
    const first = at;
    const window = old.subarray(from, from + windowBytes);
    let found = -1;
    // Skip bytes as literals until an anchor occurs in the window. At the end, the anchor is empty and is always found.
    while (left >= 0) {
      found = window.indexOf(bytes.subarray(at, at + anchorBytes));
      if (found >= 0) break;
      at = Math.min(at + anchorBytes, bytes.length);
      left -= anchorBytes;
    }
    if (left < 0) return undefined;
    from += found;
    const most = Math.min(base.length - from, bytes.length - at);
    let equal = 0;
    // Extend the match, four bytes at a time and then singly.
    while (equal + 4 <= most && oldWords.getInt32(from + equal) === words.getInt32(at + equal)) equal += 4;
    while (equal < most && base[from + equal] === bytes[at + equal]) equal += 1;
    literals.push(bytes.subarray(first, at));
    pieces.push(at - first, from, from + equal);
    at += equal;
    from += equal;
  }
  return { pieces, literals: Buffer.concat(literals) };
}

/** Rebuilds the bytes from their base and their patch. */
export function patched(base: Uint8Array, { pieces, literals }: Patch): Uint8Array {
  const parts: Uint8Array[] = [];
  for (let at = 0, used = 0; at < pieces.length; at += 3) {
    const count = pieces[at] as number;
    parts.push(literals.subarray(used, used + count), base.subarray(pieces[at + 1], pieces[at + 2]));
    used += count;
  }
  return Buffer.concat(parts);
}
