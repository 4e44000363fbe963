import type { Value } from '../../../runtime/tla/index.ts';
import { hashOf, secondHashOf } from '../../../runtime/tla/index.ts';
import { Arena } from './arena.ts';
import { ResultCache } from './result-cache.ts';
import { Shapes } from './shapes.ts';
import type { Word } from './word.ts';
import {
  ABSENT,
  BASE,
  BOOLEAN,
  HEAD,
  HIGH,
  INTEGER,
  ITEMS,
  KIND_BITS,
  KIND_MASK,
  LAZY,
  LINK,
  LIST,
  LOW,
  MEMO,
  SLOT,
} from './word.ts';

export interface HeapLimits {
  /** Larger collections are boxed. They are persistent trees, so an update does not copy them. */
  readonly largestCollection: number;
  /** The number of cells to allocate before a garbage collection, given the work that the last one took. */
  cellsBetweenCollections(work: number): number;
}

const usualLimits: HeapLimits = {
  largestCollection: 256,
  cellsBetweenCollections: (work) => Math.max(1 << 20, work),
};

/** The approximate size of a cached `Value`, in cells. */
const CELLS_PER_VALUE = 32;

/** The cells that packed code may allocate for one value or successor. No garbage is collected meanwhile. */
export const CELLS_PER_RUN = 1 << 23;

/**
 * Stores each distinct value once (hash-consing). An object is built by pushing its items and interning them:
 *
 *     const start = heap.top;
 *     heap.push(1);
 *     heap.push(2);
 *     const pair = heap.intern(SEQUENCE, 0, start);
 */
export class Heap extends Arena {
  readonly largestCollection: number;
  stack = new Int32Array(0);
  top = 0;
  /** Packed code bails out at its next loop or recursive call once `allocated` exceeds this. */
  ceiling = 0;
  /** Cleared whenever a word is handed out. A collector stores itself here, to detect other users of the heap. */
  lastUser: object | undefined = undefined;
  /** Indexed by an object's SLOT. */
  readonly values: Value[] = [false];
  /** The inverse of `values`, without lazy values. Objects are found by identity. */
  readonly words = new Map<Value, Word>();
  /** The BOXED objects, by hash. */
  readonly boxes = new Map<number, readonly Word[]>();
  readonly shapes = new Shapes();
  readonly orders = new ResultCache(12);
  /** For sets that are not packed. */
  readonly memberships = new ResultCache(12);
  /** Results of EXCEPT, by function, key and value. */
  readonly updates = new ResultCache(12);
  /** Called before each garbage collection, to mark or drop the words that a cache holds. */
  readonly markers: (() => void)[] = [];
  /** The pinned sets `1..n`, by n. */
  readonly ranges: Int32Array;
  private readonly limits: HeapLimits;
  private readonly owners: Word[] = [0];
  /** Open addressing, with pairs of a hash and a word. */
  private table = new Int32Array(4);
  private count = 0;
  private computations = 0;
  private allowance: number;

  constructor(limits: HeapLimits = usualLimits) {
    super();
    this.limits = limits;
    this.largestCollection = limits.largestCollection;
    this.ranges = new Int32Array(limits.largestCollection + 1);
    this.allowance = limits.cellsBetweenCollections(0);
    // These are ABSENT, FALSE and TRUE.
    this.pin(this.allocate(LIST, 0, 0));
    this.pin(this.wrap(BOOLEAN, false));
    this.pin(this.wrap(BOOLEAN, true));
  }

  kindOf(word: Word): number {
    return word < BASE ? INTEGER : (this.cells[word + HEAD] as number) & KIND_MASK;
  }

  /** The number of items of an object. */
  sizeOf(word: Word): number {
    return (this.cells[word + HEAD] as number) >> KIND_BITS;
  }

  itemOf(word: Word, index: number): Word {
    return this.cells[word + ITEMS + index] as Word;
  }

  linkOf(word: Word): Word {
    return this.cells[word + LINK] as Word;
  }

  push(word: Word): void {
    if (this.top === this.stack.length) this.growStack();
    this.stack[this.top++] = word;
  }

  /** Pushes the first `count` of four words. One call costs V8 less to run and to optimise than several. */
  pushSome(count: number, a: Word, b: Word, c: Word, d: Word): void {
    const { top } = this;
    if (top + 4 > this.stack.length) this.growStack();
    const { stack } = this;
    stack[top] = a;
    stack[top + 1] = b;
    stack[top + 2] = c;
    stack[top + 3] = d;
    this.top = top + count;
  }

  /** Pushes the items of an object from index `from` up to, but not including, `to`. */
  pushItems(word: Word, from: number, to: number): void {
    while (this.top + to - from > this.stack.length) this.growStack();
    const { cells, stack } = this;
    let { top } = this;
    for (let at = word + ITEMS + from, end = word + ITEMS + to; at < end; at += 1)
      stack[top++] = cells[at] as Word;
    this.top = top;
  }

  /** Pops the items from `start` on, and returns the one object that has them. */
  intern(kind: number, link: Word, start: number): Word {
    const { stack, top, table, cells } = this;
    const head = ((top - start) << KIND_BITS) | kind;
    let hash = Math.imul(head ^ (link << 8), 0x9e3779b1);
    for (let at = start; at < top; at += 1)
      hash = Math.imul(hash ^ (hash >>> 15) ^ (stack[at] as Word), 0x85ebca6b);
    hash ^= hash >>> 15;
    this.top = start;
    this.lastUser = undefined;
    const mask = table.length - 2;
    for (let slot = hash & mask; ; slot = (slot + 2) & mask) {
      const word = table[slot + 1] as Word;
      if (word === 0) return this.add(kind, link, top - start, hash, slot);
      if (table[slot] !== hash || cells[word + HEAD] !== head || cells[word + LINK] !== link) continue;
      const offset = word + ITEMS - start;
      let at = start;
      while (at < top && cells[offset + at] === stack[at]) at += 1;
      if (at === top) return word;
    }
  }

  /** Allocates an atom or a box for a value that has no word yet. */
  wrap(kind: number, value: Value): Word {
    const low = hashOf(value);
    const high = secondHashOf(value);
    const word = this.allocate(kind, 0, 0);
    // ABSENT would mean that the hashes are yet to be computed from the items.
    this.cells[word + LOW] = low === ABSENT ? 0 : low;
    this.cells[word + HIGH] = high;
    this.attach(word, value);
    return word;
  }

  /** Caches the `Value` of an object. */
  attach(word: Word, value: Value): void {
    if (this.kindOf(word) !== LAZY) this.words.set(value, word);
    this.cells[word + SLOT] = this.values.push(value) - 1;
    this.owners.push(word);
    this.allocated += CELLS_PER_VALUE;
  }

  /** Returns an unused LINK for MEMO objects. Negative numbers are reserved for this folder. */
  newComputation(): number {
    return (this.computations += 1);
  }

  /** Packed code calls this when it starts, since its caches may hand out any word. */
  resetCeiling(): void {
    this.lastUser = undefined;
    this.ceiling = this.allocated + CELLS_PER_RUN;
  }

  get needsCollection(): boolean {
    return this.allocated >= this.allowance;
  }

  /** Pins every value that exists now. */
  pinAll(): void {
    const { table } = this;
    for (let slot = 1; slot < table.length; slot += 2)
      if (this.kindOf(table[slot] as Word) !== MEMO) this.pin(table[slot] as Word);
    for (const word of this.owners) this.pin(word);
  }

  /** Frees everything that is neither pinned nor marked. `roots` is the number of words that the caller marked. */
  collect(roots: number): void {
    for (const markAll of this.markers) markAll();
    this.rehash(this.table.length, true);
    this.dropValues();
    this.orders.clear();
    this.updates.clear();
    this.memberships.clear();
    const work = this.sweep() + roots + this.owners.length * CELLS_PER_VALUE;
    // Sweeping takes time in proportion to the arena, which does not shrink.
    this.allowance = this.limits.cellsBetweenCollections(Math.max(work, this.cells.length >> 3));
  }

  private add(kind: number, link: Word, size: number, hash: number, slot: number): Word {
    const word = this.allocate(kind, link, size);
    const { cells, stack, top, table } = this;
    for (let index = 0; index < size; index += 1) cells[word + ITEMS + index] = stack[top + index] as Word;
    table[slot] = hash;
    table[slot + 1] = word;
    this.count += 1;
    if (this.count * 3 > table.length) this.rehash(table.length * 2, false);
    return word;
  }

  private rehash(length: number, dropsGarbage: boolean): void {
    const old = this.table;
    const table = new Int32Array(length);
    const mask = length - 2;
    let count = 0;
    for (let at = 0; at < old.length; at += 2) {
      const word = old[at + 1] as Word;
      if (word === 0 || (dropsGarbage && !this.isKept(word))) continue;
      let slot = (old[at] as number) & mask;
      while (table[slot + 1] !== 0) slot = (slot + 2) & mask;
      table[slot] = old[at] as number;
      table[slot + 1] = word;
      count += 1;
    }
    this.table = table;
    this.count = count;
  }

  private dropValues(): void {
    const { owners, values, words, boxes } = this;
    let kept = 1;
    for (let slot = 1; slot < owners.length; slot += 1) {
      const word = owners[slot] as Word;
      if (this.isKept(word)) {
        owners[kept] = word;
        values[kept] = values[slot] as Value;
        this.cells[word + SLOT] = kept++;
      } else if (this.kindOf(word) !== LAZY) words.delete(values[slot] as Value);
    }
    owners.length = values.length = kept;
    for (const [hash, bucket] of boxes) {
      const live = bucket.filter((word) => this.isKept(word));
      if (live.length === 0) boxes.delete(hash);
      else boxes.set(hash, live);
    }
  }

  private growStack(): void {
    const stack = new Int32Array(this.stack.length * 2 || 1 << 10);
    stack.set(this.stack);
    this.stack = stack;
  }
}
