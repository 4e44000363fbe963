/** A change to these hashes needs a new VERSION in checker/search/checkpoint.ts. */
import { highShare, lowShare } from '../fingerprint.ts';
import type { Permutation } from '../machine/permutation.ts';
import { highHash, lowHash } from './hashes.ts';
import type { Heap } from './heap.ts';
import { pack, unpack } from './packing.ts';
import type { Word } from './word.ts';
import { ABSENT, BOXED, FUNCTION, MODEL_VALUE, SEQUENCE, STRING } from './word.ts';

const CACHE_BITS = 16;

/**
 * Two hashes of the value that a word becomes when its model values are permuted. That image is never built: a set or
 * function is hashed as a sum over its members, so their order does not matter.
 */
export class ImageHashes {
  /** The results of the last `compute`. */
  low = 0;
  high = 0;
  private readonly heap: Heap;
  private readonly permutations: readonly Permutation[];
  /** Entries of a word, an image and their two hashes. The images of one word are neighbours. */
  private readonly cache = new Int32Array(4 << CACHE_BITS);

  constructor(heap: Heap, permutations: readonly Permutation[]) {
    this.heap = heap;
    this.permutations = permutations;
    heap.markers.push(() => this.cache.fill(0));
  }

  /** `image` is an index into the permutations. */
  compute(word: Word, image: number): void {
    const { heap, cache } = this;
    const kind = heap.kindOf(word);
    if (word === ABSENT || (kind !== MODEL_VALUE && kind <= STRING)) return this.takeHashesOf(word);
    const at = (((Math.imul(word, 0x9e3779b1) >>> (32 - CACHE_BITS)) + image) << 2) & (cache.length - 1);
    if (cache[at] === word && cache[at + 1] === image) {
      this.low = cache[at + 2] as number;
      this.high = cache[at + 3] as number;
      return;
    }
    if (kind !== MODEL_VALUE && kind !== BOXED) this.sumMembers(word, kind, image);
    else this.takeHashesOf(pack(heap, (this.permutations[image] as Permutation).of(unpack(heap, word))));
    cache[at] = word;
    cache[at + 1] = image;
    cache[at + 2] = this.low;
    cache[at + 3] = this.high;
  }

  private takeHashesOf(word: Word): void {
    this.low = lowHash(this.heap, word);
    this.high = highHash(this.heap, word);
  }

  private sumMembers(word: Word, kind: number, image: number): void {
    const { heap } = this;
    const size = heap.sizeOf(word);
    let low = size;
    let high = size;
    for (let index = 0; index < size; index += 1) {
      if (kind === FUNCTION) this.compute(heap.itemOf(heap.linkOf(word), index), image);
      else this.low = this.high = kind === SEQUENCE ? index : size;
      const { low: lowOfKey, high: highOfKey } = this;
      this.compute(heap.itemOf(word, index), image);
      low = (low + lowShare(lowOfKey, this.low)) | 0;
      high = (high + highShare(highOfKey, this.high)) | 0;
    }
    this.low = lowShare(kind, low);
    this.high = highShare(kind, high);
  }
}
