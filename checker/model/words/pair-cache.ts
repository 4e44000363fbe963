import type { Word } from './word.ts';

const ENTRY_BITS = 12;

/** Recent results of one operation on two words. A newer entry replaces an older one. */
export class PairCache {
  private readonly entries = new Int32Array(3 << ENTRY_BITS);

  /** Returns 0 if the result is unknown. */
  get(a: Word, b: Word): number {
    const { entries } = this;
    const at = entryOf(a, b);
    return entries[at] === a && entries[at + 1] === b ? (entries[at + 2] as number) : 0;
  }

  /** Returns the result, which must not be 0. */
  set(a: Word, b: Word, result: number): number {
    const { entries } = this;
    const at = entryOf(a, b);
    entries[at] = a;
    entries[at + 1] = b;
    entries[at + 2] = result;
    return result;
  }

  clear(): void {
    this.entries.fill(0);
  }
}

function entryOf(a: Word, b: Word): number {
  return 3 * (Math.imul(a ^ (b << 11), 0x9e3779b1) >>> (32 - ENTRY_BITS));
}
