import type { Heap } from '../words/heap.ts';
import type { Word } from '../words/word.ts';
import { ABSENT, FUNCTION } from '../words/word.ts';
import type { RowLayout } from './row-layout.ts';
import type { Row } from './row.ts';

/** The limit on the size of the cache, in 32-bit numbers. Each entry counts for this many more than it has. */
const MOST_CACHED = 1 << 22;
const ENTRY_OVERHEAD = 16;
const FIRST_SLOTS = 1 << 8;
/** Lower than any word. As the key of an entry, it stands for a whole word. */
export const NOTHING = -0x40000000;

/** The place of a word that does not count. Its shares are zero. */
export const UNCOUNTED = 0;

/** Decides how the words of a row count, and computes their shares. */
export interface Shares {
  /** A set or function that counts by its members takes many values, which differ in few members. */
  counting(word: Word): 'whole' | 'members' | 'none';
  /**
   * Writes the shares of a word or a member in a part from `at` on, three for each image: first all shares of checksums,
   * then those of both halves of fingerprints. A member of a set has the value ABSENT.
   */
  write(part: number, key: Word, value: Word, shares: Int32Array, at: number): void;
}

/** The members of a part in the last row, as triples of a key, a value and their place in `shares`. */
interface Members {
  triples: number[];
  end: number;
}

/**
 * A checksum of each image of a row under a symmetry. It is a sum with one share for each part or member, and successive
 * rows differ in few of them. So the sums are updated by difference, from cached shares.
 */
export class ImageSums {
  shares: Int32Array;
  /** By part of the last row: the place of its word in `shares`. That of a word with members has zeros. */
  readonly places: Int32Array;
  /** By part. */
  readonly members: readonly Members[];
  private readonly heap: Heap;
  private readonly sums: Int32Array;
  private readonly source: Shares;
  private readonly lastRow: Int32Array;
  /** Open addressing, with a part, a key, a value and a place in each slot. */
  private cache = new Int32Array(4 * FIRST_SLOTS);
  private spare: number[] = [];
  private entries = 0;
  private used = 0;
  private mostUsed = Infinity;

  constructor({ size, heap }: RowLayout, images: number, source: Shares) {
    this.heap = heap;
    this.sums = new Int32Array(images);
    this.shares = new Int32Array(6 * images);
    this.places = new Int32Array(size);
    this.members = Array.from(this.places, () => ({ triples: [], end: 0 }));
    this.source = source;
    this.lastRow = new Int32Array(size);
    this.clear();
    heap.markers.push(() => this.clear());
  }

  /** The sums by image, valid until the next call. */
  of(row: Row): Int32Array {
    if (this.used + this.entries * ENTRY_OVERHEAD > this.mostUsed) this.clear();
    const { lastRow } = this;
    for (let part = 0; part < lastRow.length; part += 1)
      if (row[part] !== lastRow[part]) this.change(part, row[part] as Word);
    // A row that alone exceeds the limit must not empty the cache each time.
    if (this.mostUsed === Infinity) this.mostUsed = this.used + this.entries * ENTRY_OVERHEAD + MOST_CACHED;
    return this.sums;
  }

  private change(part: number, word: Word): void {
    const members = this.members[part] as Members;
    const counting = this.source.counting(word);
    let place = UNCOUNTED;
    if (counting === 'whole') place = this.placeOf(part, NOTHING, word);
    else if (counting === 'members') place = 3 * this.sums.length;
    if (counting === 'members' || members.end > 0)
      this.changeMembers(part, members, counting === 'members' ? word : ABSENT);
    if (place !== this.places[part]) this.exchange(this.places[part] as number, place);
    this.places[part] = place;
    this.lastRow[part] = word;
  }

  /** The old and the new members are in the same order. ABSENT has none. */
  private changeMembers(part: number, members: Members, word: Word): void {
    const { heap, spare } = this;
    const { triples, end } = members;
    const keys = heap.kindOf(word) === FUNCTION ? heap.linkOf(word) : word;
    const size = heap.sizeOf(word);
    let next = 0;
    for (let index = 0; index < size; index += 1) {
      const key = heap.itemOf(keys, index);
      const value = keys === word ? ABSENT : heap.itemOf(word, index);
      let at = next;
      while (at < end && triples[at] !== key) at += 3;
      const old = at < end ? (triples[at + 2] as number) : UNCOUNTED;
      const place = at < end && triples[at + 1] === value ? old : this.placeOf(part, key, value);
      if (place !== old) this.exchange(old, place);
      if (at < end) {
        for (; next < at; next += 3) this.exchange(triples[next + 2] as number, UNCOUNTED);
        next += 3;
      }
      spare[3 * index] = key;
      spare[3 * index + 1] = value;
      spare[3 * index + 2] = place;
    }
    for (; next < end; next += 3) this.exchange(triples[next + 2] as number, UNCOUNTED);
    this.spare = triples;
    members.triples = spare;
    members.end = 3 * size;
  }

  private exchange(removed: number, added: number): void {
    const { sums, shares } = this;
    for (let image = 0; image < sums.length; image += 1)
      (sums[image] as number) +=
        ((shares[added + image] as number) - (shares[removed + image] as number)) | 0;
  }

  private placeOf(part: number, key: Word, value: Word): number {
    const slot = slotIn(this.cache, part, key, value);
    return (this.cache[slot + 3] as number) || this.add(slot, part, key, value);
  }

  private add(slot: number, part: number, key: Word, value: Word): number {
    const { used, cache } = this;
    if (used === this.shares.length) {
      const shares = new Int32Array(2 * used);
      shares.set(this.shares);
      this.shares = shares;
    }
    this.source.write(part, key, value, this.shares, used);
    cache.set([part, key, value, used], slot);
    this.used += 3 * this.sums.length;
    if ((this.entries += 1) * 8 > cache.length) this.cache = enlarged(cache);
    return used;
  }

  private clear(): void {
    this.cache.fill(0);
    for (const members of this.members) members.end = 0;
    this.lastRow.fill(NOTHING);
    this.places.fill(UNCOUNTED);
    this.sums.fill(0);
    this.used = 6 * this.sums.length;
    this.entries = 0;
    this.mostUsed = Infinity;
  }
}

/** The slot that has this entry, or else the empty one for it. */
function slotIn(cache: Int32Array, part: number, key: Word, value: Word): number {
  const hash = Math.imul(Math.imul(key ^ (part << 20), 0x9e3779b1) ^ value, 0x85ebca6b);
  const mask = cache.length - 4;
  let slot = (hash ^ (hash >>> 15)) & mask;
  while (
    cache[slot + 3] !== 0 &&
    (cache[slot + 2] !== value || cache[slot + 1] !== key || cache[slot] !== part)
  )
    slot = (slot + 4) & mask;
  return slot;
}

function enlarged(old: Int32Array): Int32Array<ArrayBuffer> {
  const cache = new Int32Array(2 * old.length);
  for (let at = 0; at < old.length; at += 4) {
    if (old[at + 3] === 0) continue;
    const slot = slotIn(cache, old[at] as number, old[at + 1] as Word, old[at + 2] as Word);
    for (let field = 0; field < 4; field += 1) cache[slot + field] = old[at + field] as number;
  }
  return cache;
}
