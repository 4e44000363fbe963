import type { Word } from '../words/word.ts';
import type { RowLayout } from './row-layout.ts';
import type { Row } from './row.ts';

/** The limit on the size of the cache, in 32-bit numbers. Each word in it counts for this many more than it has. */
const MOST_CACHED = 1 << 22;
const WORD_OVERHEAD = 16;
/** Lower than any word. */
const NOTHING = -0x40000000;

/** The place of a word that does not count. Its shares are zero. */
export const UNCOUNTED = 0;

/**
 * Writes the shares of a word in a part from `at` on, three for each image: first all shares of checksums, then those of
 * both halves of fingerprints. Returns false, and writes nothing, if the word does not count.
 */
export type ShareWriter = (part: number, word: Word, shares: Int32Array, at: number) => boolean;

/**
 * A checksum of each image of a row under a symmetry. It is a sum with one share for each part, and successive rows
 * differ in few parts. So the sums are updated by difference, from cached shares.
 */
export class ImageSums {
  shares: Int32Array;
  /** By part of the last row: the place of its word in `shares`. */
  readonly places: Int32Array;
  private readonly sums: Int32Array;
  private readonly write: ShareWriter;
  private readonly lastRow: Int32Array;
  private readonly cache: readonly Map<Word, number>[];
  private used = 0;
  private cached = 0;

  constructor({ size, heap }: RowLayout, images: number, write: ShareWriter) {
    this.sums = new Int32Array(images);
    this.shares = new Int32Array(3 * images);
    this.places = new Int32Array(size);
    this.write = write;
    this.lastRow = new Int32Array(size);
    this.cache = Array.from(this.lastRow, () => new Map());
    this.clear();
    heap.markers.push(() => this.clear());
  }

  /** The sums by image, valid until the next call. */
  of(row: Row): Int32Array {
    if (this.cached > MOST_CACHED) this.clear();
    const { places, lastRow } = this;
    for (let part = 0; part < lastRow.length; part += 1) {
      const word = row[part] as Word;
      if (word === lastRow[part]) continue;
      const place = this.cache[part]?.get(word) ?? this.add(part, word);
      this.exchange(places[part] as number, place);
      places[part] = place;
      lastRow[part] = word;
    }
    return this.sums;
  }

  private exchange(removed: number, added: number): void {
    const { sums, shares } = this;
    for (let image = 0; image < sums.length; image += 1)
      (sums[image] as number) +=
        ((shares[added + image] as number) - (shares[removed + image] as number)) | 0;
  }

  private add(part: number, word: Word): number {
    const { used } = this;
    const length = 3 * this.sums.length;
    if (used === this.shares.length) {
      const shares = new Int32Array(2 * used);
      shares.set(this.shares);
      this.shares = shares;
    }
    if (!this.write(part, word, this.shares, used)) return UNCOUNTED;
    this.cache[part]?.set(word, used);
    this.used += length;
    // A row that alone exceeds the limit must not empty the cache each time.
    if (this.lastRow[part] !== NOTHING) this.cached += length + WORD_OVERHEAD;
    return used;
  }

  private clear(): void {
    for (const ofPart of this.cache) ofPart.clear();
    this.lastRow.fill(NOTHING);
    this.places.fill(UNCOUNTED);
    this.sums.fill(0);
    this.used = 3 * this.sums.length;
    this.cached = 0;
  }
}
