/**
 * Two independent 32-bit hashes of a word. They depend on its value and not on addresses, so all threads agree on them.
 * Changing them needs a new VERSION in checker/search/checkpoint.ts.
 */
import type { Heap } from './heap.ts';
import type { Word } from './word.ts';
import { ABSENT, BASE, HEAD, HIGH, ITEMS, KIND_BITS, LINK, LOW } from './word.ts';

export function lowHash(heap: Heap, word: Word): number {
  if (word < BASE) return lowOfInteger(word);
  if (heap.cells[word + LOW] === ABSENT) computeHashes(heap.cells, word);
  return heap.cells[word + LOW] as number;
}

export function highHash(heap: Heap, word: Word): number {
  if (word < BASE) return highOfInteger(word);
  if (heap.cells[word + LOW] === ABSENT) computeHashes(heap.cells, word);
  return heap.cells[word + HIGH] as number;
}

function lowOfInteger(integer: number): number {
  const product = Math.imul(integer ^ 0x2545f491, 0xcc9e2d51);
  return product ^ (product >>> 16);
}

function highOfInteger(integer: number): number {
  const product = Math.imul(integer ^ 0x6c8e9cf5, 0x1b873593);
  return product ^ (product >>> 15);
}

/** Most objects never become part of a state, so hashes are computed on demand. */
function computeHashes(cells: Int32Array, word: Word): void {
  const head = cells[word + HEAD] as number;
  let low = Math.imul(head, 0x9e3779b1);
  let high = Math.imul(head, 0x7feb352d);
  for (let index = -1; index < head >> KIND_BITS; index += 1) {
    const item = cells[index < 0 ? word + LINK : word + ITEMS + index] as Word;
    if (item < BASE) {
      low ^= lowOfInteger(item);
      high ^= highOfInteger(item);
    } else {
      if (cells[item + LOW] === ABSENT) computeHashes(cells, item);
      low ^= cells[item + LOW] as number;
      high ^= cells[item + HIGH] as number;
    }
    low = Math.imul(low, 0x85ebca6b);
    low ^= low >>> 15;
    high = Math.imul(high, 0x846ca68b);
    high ^= high >>> 16;
  }
  cells[word + LOW] = low;
  cells[word + HIGH] = high;
}
