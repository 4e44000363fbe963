import type { Word } from './word.ts';
import { ABSENT } from './word.ts';

/** Recent results of one operation on up to three words. A newer entry replaces an older one. */
export class ResultCache {
  private readonly entries: Int32Array;
  private readonly shift: number;

  /** The cache has `2 ** bits` entries. */
  constructor(bits: number) {
    this.entries = new Int32Array(4 << bits).fill(ABSENT);
    this.shift = 32 - bits;
  }

  /** Returns ABSENT if the result is unknown. */
  get(a: Word, b: Word, c: Word): Word {
    const { entries } = this;
    const at = (hashOf(a, b, c) >>> this.shift) << 2;
    return entries[at] === a && entries[at + 1] === b && entries[at + 2] === c
      ? (entries[at + 3] as Word)
      : ABSENT;
  }

  set(a: Word, b: Word, c: Word, result: Word): Word {
    const { entries } = this;
    const at = (hashOf(a, b, c) >>> this.shift) << 2;
    entries[at] = a;
    entries[at + 1] = b;
    entries[at + 2] = c;
    return (entries[at + 3] = result);
  }

  clear(): void {
    this.entries.fill(ABSENT);
  }
}

function hashOf(a: Word, b: Word, c: Word): number {
  return Math.imul(a ^ (b << 9) ^ (c << 17), 0x9e3779b1);
}
