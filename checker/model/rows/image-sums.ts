import type { Row } from './row-layout.ts';

/** The cached shares take at most this many words. */
const MOST_WORDS = 1 << 23;

/**
 * The high halves of the fingerprints of all images of a row under a large symmetry. A fingerprint is a sum of one share for each part, and
 * successive rows differ in few parts. So the sums are updated by cached vectors, which hold the share of a value in a part under each permutation.
 */
export class ImageSums {
  private readonly sums: Int32Array;
  private readonly sharesOf: (part: number, id: number) => Int32Array | undefined;
  /** By part: the shares that `sums` contains. */
  private readonly added: Int32Array[];
  private readonly cache: readonly Map<number, Int32Array>[];
  private words = 0;

  /** `sharesOf` returns undefined if an image of the value has no number. */
  constructor(parts: number, images: number, sharesOf: (part: number, id: number) => Int32Array | undefined) {
    this.sums = new Int32Array(images);
    this.sharesOf = sharesOf;
    this.added = new Array<Int32Array>(parts).fill(new Int32Array(images));
    this.cache = this.added.map(() => new Map());
  }

  /** The sums by permutation, valid until the next call. Undefined if a value has no number. */
  of(row: Row): Int32Array | undefined {
    const { sums, added } = this;
    for (let part = 0; part < added.length; part += 1) {
      const id = row[part];
      const shares = typeof id === 'number' ? this.shares(part, id) : undefined;
      if (shares === undefined) return undefined;
      const old = added[part] as Int32Array;
      if (shares === old) continue;
      for (let image = 0; image < sums.length; image += 1)
        (sums[image] as number) += (shares[image] as number) - (old[image] as number);
      added[part] = shares;
    }
    return sums;
  }

  private shares(part: number, id: number): Int32Array | undefined {
    const known = this.cache[part]?.get(id);
    if (known !== undefined) return known;
    if (this.words > MOST_WORDS) {
      for (const ofPart of this.cache) ofPart.clear();
      this.words = 0;
    }
    const shares = this.sharesOf(part, id);
    if (shares !== undefined) this.cache[part]?.set(id, shares);
    this.words += this.sums.length;
    return shares;
  }
}
