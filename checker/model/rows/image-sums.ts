import type { Word } from '../words/word.ts';
import type { RowLayout } from './row-layout.ts';
import type { Row } from './row.ts';

/** The limit on the size of the cache, in 32-bit numbers. Each vector counts for this many more than it has. */
const MOST_CACHED = 1 << 23;
const VECTOR_OVERHEAD = 64;
/** Lower than any word. */
const NOTHING = -0x40000000;

/** For a word in a part, three numbers for each image: first all shares of checksums, then those of both halves of fingerprints. */
export type Shares = Int32Array;

/**
 * A checksum of each image of a row under a symmetry. It is a sum with one share for each part, and successive rows
 * differ in few parts. So the sums are updated by difference, from cached `Shares`.
 */
export class ImageSums {
  /** By part of the last row. Undefined for a word that does not count. */
  readonly shares: (Shares | undefined)[];
  private readonly sums: Int32Array;
  private readonly zeros: Shares;
  private readonly sharesOf: (part: number, word: Word) => Shares | undefined;
  private readonly lastRow: Int32Array;
  private readonly cache: readonly Map<Word, Shares>[];
  private cached = 0;

  constructor(
    { size, heap }: RowLayout,
    images: number,
    sharesOf: (part: number, word: Word) => Shares | undefined,
  ) {
    this.sums = new Int32Array(images);
    this.zeros = new Int32Array(images);
    this.sharesOf = sharesOf;
    this.lastRow = new Int32Array(size).fill(NOTHING);
    this.shares = Array.from(this.lastRow, () => undefined);
    this.cache = this.shares.map(() => new Map());
    heap.markers.push(() => {
      for (const words of [this.lastRow, ...this.cache.map((ofPart) => ofPart.keys())])
        for (const word of words) heap.mark(word);
    });
  }

  /** The sums by image, valid until the next call. */
  of(row: Row): Int32Array {
    const { shares, lastRow, zeros } = this;
    for (let part = 0; part < lastRow.length; part += 1) {
      const word = row[part] as Word;
      if (word === lastRow[part]) continue;
      const added = this.cache[part]?.get(word) ?? this.compute(part, word);
      exchange(this.sums, shares[part] ?? zeros, added ?? zeros);
      shares[part] = added;
      lastRow[part] = word;
    }
    return this.sums;
  }

  private compute(part: number, word: Word): Shares | undefined {
    const shares = this.sharesOf(part, word);
    if (shares === undefined) return undefined;
    if (this.cached > MOST_CACHED) {
      for (const ofPart of this.cache) ofPart.clear();
      this.cached = 0;
    }
    this.cache[part]?.set(word, shares);
    this.cached += shares.length + VECTOR_OVERHEAD;
    return shares;
  }
}

function exchange(sums: Int32Array, removed: Shares, added: Shares): void {
  for (let image = 0; image < sums.length; image += 1)
    sums[image] = (((sums[image] as number) + (added[image] as number)) | 0) - (removed[image] as number);
}
