import type { Heap } from './heap.ts';
import type { Word } from './word.ts';
import { ABSENT } from './word.ts';

/** `get` and `set` take this many keys. A cache with more takes them from the heap's stack. */
export const DIRECT_KEYS = 3;

const FIRST_SLOTS = 16;
const GROWTH = 4;
/** A table grows to this size without a hit. */
const FREE_SLOTS = 1 << 12;
/** The cells of the largest table, for each look-up that a hit saves. */
const CELLS_PER_GAIN = 1 << 16;

/**
 * The values of one expression by the words that it reads, with open addressing. A full table grows if its hits have paid
 * for its entries, and starts again otherwise.
 */
export class ExpressionCache {
  private readonly width: number;
  private readonly gain: number;
  /** Each slot has the keys and then the value, which is ABSENT in a free one. */
  private cells: Int32Array;
  private mask = 0;
  private count = 0;
  private hits = 0;

  /** A hit saves as much time as `gain` look-ups take. */
  constructor(heap: Heap, keys: number, gain: number) {
    this.width = Math.max(keys, DIRECT_KEYS);
    this.gain = gain;
    this.cells = new Int32Array(0);
    this.reset(FIRST_SLOTS);
    heap.markers.push(() => this.rebuild(this.mask + 1, heap));
  }

  /** Returns ABSENT if the value is unknown. */
  get(a: Word, b: Word, c: Word): Word {
    const { cells } = this;
    const at = (mixed(mixed(mixed(0, a), b), c) & this.mask) << 2;
    this.hits = (this.hits + 1) | 0;
    const isFirst = cells[at] === a && cells[at + 1] === b && cells[at + 2] === c;
    return cells[(isFirst ? at : this.probe(at, a, b, c)) + 3] as Word;
  }

  set(a: Word, b: Word, c: Word, value: Word): void {
    this.makeRoom();
    const { cells } = this;
    const at = this.probe((mixed(mixed(mixed(0, a), b), c) & this.mask) << 2, a, b, c);
    cells[at] = a;
    cells[at + 1] = b;
    cells[at + 2] = c;
    cells[at + 3] = value;
  }

  /** Like `get`, for the keys from `start` on. Pops them if it finds the value. */
  find(heap: Heap, start: number): Word {
    const value = this.cells[this.slotOf(heap.stack, start) + this.width] as Word;
    this.hits = (this.hits + 1) | 0;
    if (value !== ABSENT) heap.top = start;
    return value;
  }

  /** Like `set`, and pops the keys. */
  store(heap: Heap, start: number, value: Word): void {
    this.makeRoom();
    this.insert(heap.stack, start, value);
    heap.top = start;
  }

  private probe(first: number, a: Word, b: Word, c: Word): number {
    const { cells } = this;
    let at = first;
    while (cells[at + 3] !== ABSENT && (cells[at] !== a || cells[at + 1] !== b || cells[at + 2] !== c))
      at = (at + 4) & (cells.length - 1);
    return at;
  }

  /** The first cell of the slot that has the keys from `start` on, or is free for them. */
  private slotOf(keys: Int32Array, start: number): number {
    const { cells, width, mask } = this;
    let hash = 0;
    for (let index = 0; index < width; index += 1) hash = mixed(hash, keys[start + index] as Word);
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      const at = slot * (width + 1);
      if (cells[at + width] === ABSENT) return at;
      let index = 0;
      while (index < width && cells[at + index] === keys[start + index]) index += 1;
      if (index === width) return at;
    }
  }

  private insert(keys: Int32Array, start: number, value: Word): void {
    const { cells, width } = this;
    const at = this.slotOf(keys, start);
    for (let index = 0; index < width; index += 1) cells[at + index] = keys[start + index] as Word;
    cells[at + width] = value;
  }

  /** Counts a new entry. Its look-up was no hit after all. */
  private makeRoom(): void {
    const slots = this.mask + 1;
    if (2 * this.count >= slots) {
      const pays = this.hits * this.gain >= this.count && this.cells.length < CELLS_PER_GAIN * this.gain;
      if (slots < FREE_SLOTS || pays) this.rebuild(slots * GROWTH);
      else this.reset(slots);
      this.hits = 0;
    }
    this.count += 1;
    this.hits -= 1;
  }

  private reset(slots: number): void {
    const length = slots * (this.width + 1);
    if (this.cells.length !== length) this.cells = new Int32Array(length);
    this.cells.fill(ABSENT);
    this.mask = slots - 1;
    this.count = 0;
  }

  /** With a heap, it drops the entries that have a word which is about to be freed. */
  private rebuild(slots: number, heap?: Heap): void {
    const { width } = this;
    const old = slots === this.mask + 1 ? this.cells.slice() : this.cells;
    this.reset(slots);
    for (let at = 0; at < old.length; at += width + 1) {
      let isKept = old[at + width] !== ABSENT;
      for (let index = 0; isKept && heap !== undefined && index <= width; index += 1)
        isKept = heap.isKept(old[at + index] as Word);
      if (!isKept) continue;
      this.insert(old, at, old[at + width] as Word);
      this.count += 1;
    }
  }
}

function mixed(hash: number, word: Word): number {
  const product = Math.imul(hash ^ word, 0x9e3779b1);
  return product ^ (product >>> 16);
}
