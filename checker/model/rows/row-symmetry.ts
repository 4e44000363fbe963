import { highShare, lowShare, spread, takeLesser } from '../fingerprint.ts';
import { Permutation } from '../machine/permutation.ts';
import type { SymmetricImage } from '../machine/symmetry.ts';
import type { Fingerprint } from '../model.ts';
import { highHash, lowHash } from '../words/hashes.ts';
import type { Heap } from '../words/heap.ts';
import { WordPermutation } from '../words/permutation.ts';
import type { Word } from '../words/word.ts';
import { BOXED, FUNCTION, SET, STRING } from '../words/word.ts';
import type { Shares } from './image-sums.ts';
import { ImageSums } from './image-sums.ts';
import type { RowLayout } from './row-layout.ts';
import type { Row } from './row.ts';

const RECENT_ROWS = 1 << 15;

interface RowImage {
  readonly permutation: WordPermutation;
  /** By slot of the image: the slot that it comes from. */
  readonly sources: readonly number[];
  /** By part: the part that it moves to. Undefined if the permutation changes the domain of a split slot. */
  readonly targets: Int32Array | undefined;
}

/**
 * Gives all symmetric images of a row one fingerprint. A cheap checksum first selects a few images, the same ones for
 * every member of the class. The least of their fingerprints is the result.
 */
export class RowSymmetry {
  private readonly rows: RowLayout;
  private readonly images: readonly RowImage[];
  private readonly sums: ImageSums;
  private readonly candidate: Fingerprint = { low: 0, high: 0 };
  /** Four numbers for each row: its own fingerprint, and that of its class. */
  private readonly recent = new Int32Array(4 * RECENT_ROWS);

  /** `others` are all images but the identity. */
  constructor(rows: RowLayout, others: readonly SymmetricImage[]) {
    const identity = {
      permutation: new Permutation(new Map()),
      sources: Array.from({ length: rows.slotCount }, (_, slot) => slot),
    };
    this.rows = rows;
    this.images = [identity, ...others].map((image) => ({
      permutation: new WordPermutation(rows.heap, image.permutation),
      sources: image.sources,
      targets: partTargets(rows, image),
    }));
    const movesParts = this.images.every(({ targets }) => targets !== undefined);
    this.sums = new ImageSums(rows, this.images.length, (part, word) =>
      movesParts && !isBulky(rows.heap, word) ? this.sharesOf(part, word) : undefined,
    );
  }

  /** Most successors were generated a moment ago, in the very same image. */
  fingerprint(row: Row, into: Fingerprint): void {
    const { recent } = this;
    this.rows.fingerprint(row, into);
    const at = (into.low & (RECENT_ROWS - 1)) << 2;
    if (recent[at] === into.low && recent[at + 1] === into.high) {
      into.low = recent[at + 2] as number;
      into.high = recent[at + 3] as number;
      return;
    }
    const { low, high } = into;
    this.leastFingerprint(row, into);
    recent[at] = low;
    recent[at + 1] = high;
    recent[at + 2] = into.low;
    recent[at + 3] = into.high;
  }

  private leastFingerprint(row: Row, into: Fingerprint): void {
    const { candidate } = this;
    const sums = this.sums.of(row);
    let first = 0;
    let last = 0;
    let least = sums[0] as number;
    for (let image = 1; image < sums.length; image += 1) {
      const sum = sums[image] as number;
      if (sum > least) continue;
      if (sum < least) first = image;
      last = image;
      least = sum;
    }
    into.low = into.high = 0x7fffffff;
    for (let image = first; image <= last; image += 1) {
      if (sums[image] !== least) continue;
      if (image === 0) this.rows.fingerprint(row, candidate);
      else this.fingerprintImage(row, image);
      takeLesser(candidate, into);
    }
    spread(into);
  }

  /** The least fingerprint among the images of a VIEW. */
  fingerprintOfView(view: Word, into: Fingerprint): void {
    into.low = into.high = 0x7fffffff;
    for (const { permutation } of this.images) {
      fingerprintOfWord(this.rows.heap, permutation.of(view), this.candidate);
      takeLesser(this.candidate, into);
    }
    spread(into);
  }

  private sharesOf(part: number, word: Word): Shares {
    const { heap } = this.rows;
    const count = this.images.length;
    const shares = new Int32Array(3 * count);
    this.images.forEach(({ permutation, targets }, image) => {
      const target = targets?.[part] as number;
      const permuted = permutation.compute(word);
      // The checksum is no half of the fingerprint, since choosing the least would cost that some of its bits.
      shares[image] = lowShare(target, highHash(heap, permuted));
      shares[count + 2 * image] = lowShare(target, lowHash(heap, permuted));
      shares[count + 2 * image + 1] = highShare(target, highHash(heap, permuted));
    });
    return shares;
  }

  private fingerprintImage(row: Row, index: number): void {
    const image = this.images[index] as RowImage;
    const { permutation, targets } = image;
    if (targets === undefined) return this.rows.fingerprint(this.rebuilt(row, image), this.candidate);
    const { heap } = this.rows;
    const at = this.images.length + 2 * index;
    let low = 0;
    let high = 0;
    for (let part = 0; part < targets.length; part += 1) {
      const shares = this.sums.shares[part];
      if (shares !== undefined) {
        low = (low + (shares[at] as number)) | 0;
        high = (high + (shares[at + 1] as number)) | 0;
        continue;
      }
      const word = permutation.of(row[part] as Word);
      low = (low + lowShare(targets[part] as number, lowHash(heap, word))) | 0;
      high = (high + highShare(targets[part] as number, highHash(heap, word))) | 0;
    }
    this.candidate.low = low;
    this.candidate.high = high;
  }

  private rebuilt(row: Row, { permutation, sources }: RowImage): Row {
    const { rows } = this;
    return rows.rowOfWords(sources.map((source) => permutation.of(rows.wordIn(row, source))));
  }
}

export function fingerprintOfWord(heap: Heap, word: Word, into: Fingerprint): void {
  into.low = lowShare(0, lowHash(heap, word));
  into.high = highShare(0, highHash(heap, word));
}

/** A set or bag of messages takes so many values that permuting each in every way would not pay. Its images are bulky too. */
function isBulky(heap: Heap, word: Word): boolean {
  const kind = heap.kindOf(word);
  if (kind === FUNCTION) return isBulky(heap, heap.linkOf(word));
  if (kind !== SET) return kind === BOXED;
  const size = heap.sizeOf(word);
  return size > 2 && heap.kindOf(heap.itemOf(word, size - 1)) > STRING;
}

function partTargets(rows: RowLayout, { permutation, sources }: SymmetricImage): Int32Array | undefined {
  const targets = new Int32Array(rows.size);
  for (const [slot, source] of sources.entries()) {
    if (rows.partCount(slot) !== rows.partCount(source)) return undefined;
    const first = rows.firstPart(source);
    targets[first] = rows.firstPart(slot);
    rows
      .keysOf(source)
      .forEach((key, index) => (targets[first + 1 + index] = rows.partAt(slot, permutation.of(key))));
  }
  return targets.includes(-1) ? undefined : targets;
}
