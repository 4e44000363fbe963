import { highShare, lowShare, spread, takeLesser } from '../fingerprint.ts';
import { Permutation } from '../machine/permutation.ts';
import type { SymmetricImage } from '../machine/symmetry.ts';
import type { Fingerprint } from '../model.ts';
import { highHash, lowHash } from '../words/hashes.ts';
import type { Heap } from '../words/heap.ts';
import { ImageHashes } from '../words/image-hashes.ts';
import type { Word } from '../words/word.ts';
import { BOXED, FUNCTION, SET, STRING } from '../words/word.ts';
import { ImageSums, NOTHING, UNCOUNTED } from './image-sums.ts';
import type { RowLayout } from './row-layout.ts';
import type { Row } from './row.ts';

const RECENT_ROWS = 1 << 15;
/** With more images, the shares of all members would not stay in the cache. */
const MOST_IMAGES_OF_MEMBERS = 720;

/**
 * Gives all symmetric images of a row one fingerprint. A cheap checksum first selects a few images, the same ones for
 * every member of the class. The least of their fingerprints is the result.
 */
export class RowSymmetry {
  private readonly rows: RowLayout;
  private readonly images: readonly SymmetricImage[];
  /** By image and part: the part that it moves to. Undefined if an image changes the domain of a split slot. */
  readonly targets: readonly Int32Array[] | undefined;
  private readonly hashes: ImageHashes;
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
    this.images = [identity, ...others];
    const targets = this.images.map((image) => partTargets(rows, image));
    this.targets = targets.every((each) => each !== undefined) ? targets : undefined;
    this.hashes = new ImageHashes(
      rows.heap,
      this.images.map(({ permutation }) => permutation),
    );
    this.sums = new ImageSums(rows, this.images.length, {
      counting: (word) => this.counting(word),
      write: (part, key, value, shares, at) => this.writeShares(part, key, value, shares, at),
    });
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
      if (this.targets === undefined) this.fingerprintSlots(row, image);
      else this.fingerprintParts(row, image, this.targets[image] as Int32Array);
      takeLesser(candidate, into);
    }
    spread(into);
  }

  /** The least fingerprint among the images of a VIEW. */
  fingerprintOfView(view: Word, into: Fingerprint): void {
    into.low = into.high = 0x7fffffff;
    for (let image = 0; image < this.images.length; image += 1) {
      this.candidate.low = this.candidate.high = 0;
      this.addShare(0, view, image);
      takeLesser(this.candidate, into);
    }
    spread(into);
  }

  private counting(word: Word): 'whole' | 'members' | 'none' {
    const { heap } = this.rows;
    if (this.targets === undefined) return 'none';
    if (!isBulky(heap, word)) return 'whole';
    return heap.kindOf(word) === BOXED || this.images.length > MOST_IMAGES_OF_MEMBERS ? 'none' : 'members';
  }

  private writeShares(part: number, key: Word, value: Word, shares: Int32Array, at: number): void {
    const { hashes, targets = [] } = this;
    const count = targets.length;
    for (let image = 0; image < count; image += 1) {
      const target = (targets[image] as Int32Array)[part] as number;
      hashes.compute(value, image);
      let { low, high } = hashes;
      if (key !== NOTHING) {
        hashes.compute(key, image);
        low = lowShare(hashes.low, low);
        high = highShare(hashes.high, high);
      }
      // The checksum is no half of the fingerprint, since choosing the least would cost that some of its bits.
      shares[at + image] = lowShare(target, high);
      shares[at + count + 2 * image] = lowShare(target, low);
      shares[at + count + 2 * image + 1] = highShare(target, high);
    }
  }

  private fingerprintParts(row: Row, image: number, targets: Int32Array): void {
    const { candidate } = this;
    const { shares, places, members } = this.sums;
    const offset = this.images.length + 2 * image;
    let low = 0;
    let high = 0;
    candidate.low = candidate.high = 0;
    for (let part = 0; part < places.length; part += 1) {
      const place = places[part] as number;
      if (place === UNCOUNTED) this.addShare(targets[part] as number, row[part] as Word, image);
      low = (low + (shares[place + offset] as number)) | 0;
      high = (high + (shares[place + offset + 1] as number)) | 0;
      const { triples, end } = members[part] as (typeof members)[number];
      for (let at = 2; at < end; at += 3) {
        low = (low + (shares[(triples[at] as number) + offset] as number)) | 0;
        high = (high + (shares[(triples[at] as number) + offset + 1] as number)) | 0;
      }
    }
    candidate.low = (candidate.low + low) | 0;
    candidate.high = (candidate.high + high) | 0;
  }

  private fingerprintSlots(row: Row, image: number): void {
    this.candidate.low = this.candidate.high = 0;
    this.images[image]?.sources.forEach((source, slot) =>
      this.addShare(slot, this.rows.wordIn(row, source), image),
    );
  }

  private addShare(target: number, word: Word, image: number): void {
    const { candidate, hashes } = this;
    hashes.compute(word, image);
    candidate.low = (candidate.low + lowShare(target, hashes.low)) | 0;
    candidate.high = (candidate.high + highShare(target, hashes.high)) | 0;
  }
}

export function fingerprintOfWord(heap: Heap, word: Word, into: Fingerprint): void {
  into.low = lowShare(0, lowHash(heap, word));
  into.high = highShare(0, highHash(heap, word));
}

/** A set or bag of messages takes so many values that hashing all images of each would not pay. Its images are bulky too. */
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
