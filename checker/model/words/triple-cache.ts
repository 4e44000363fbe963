import type { Word } from './word.ts';

const ENTRY_BITS = 12;

/** A `PairCache` for an operation on three words. */
export class TripleCache {
  private readonly entries = new Int32Array(4 << ENTRY_BITS);

  /** Returns 0 if the result is unknown. */
  get(a: Word, b: Word, c: Word): number {
    const { entries } = this;
    const at = entryOf(a, b, c);
    return entries[at] === a && entries[at + 1] === b && entries[at + 2] === c
      ? (entries[at + 3] as number)
      : 0;
  }

  /** Returns the result, which must not be 0. */
  set(a: Word, b: Word, c: Word, result: number): number {
    const { entries } = this;
    const at = entryOf(a, b, c);
    entries[at] = a;
    entries[at + 1] = b;
    entries[at + 2] = c;
    return (entries[at + 3] = result);
  }

  clear(): void {
    this.entries.fill(0);
  }
}

function entryOf(a: Word, b: Word, c: Word): number {
  return 4 * (Math.imul(a ^ (b << 9) ^ (c << 17), 0x9e3779b1) >>> (32 - ENTRY_BITS));
}
