import { lengthAfter } from '../search/memory.ts';

/** Indices must themselves fit in a signed 32-bit integer. */
const MOST_ITEMS = 2 ** 31 - 1;

/** A growable list of 32-bit integers. */
export class IntList {
  private items: Int32Array;
  private readonly most: number;
  length = 0;

  /** `push` throws OutOfMemory beyond `most` items. */
  constructor(most = MOST_ITEMS) {
    this.most = most;
    this.items = new Int32Array(Math.min(1024, most));
  }

  push(item: number): void {
    if (this.length === this.items.length) this.grow();
    this.items[this.length++] = item;
  }

  /** Makes room for `length` items, so that growing to that size copies nothing more. */
  reserve(length: number): void {
    if (length <= this.items.length) return;
    const longer = new Int32Array(Math.min(length, this.most));
    longer.set(this.view());
    this.items = longer;
  }

  private grow(): void {
    this.reserve(lengthAfter(this.length, this.most, 'steps when properties of behaviours are checked'));
  }

  /** The index must be below `length`. */
  at(index: number): number {
    return this.items[index] ?? 0;
  }

  /** The index must be below `length`. */
  set(index: number, item: number): void {
    this.items[index] = item;
  }

  /** A view of the items, valid until the next `push`. */
  view(): Int32Array {
    return this.items.subarray(0, this.length);
  }
}

/** Pairs whose second integer is below this use a direct lookup table. */
const MAX_DENSE = 32;
/** A slot of the hash table holds a pair and its value. */
const SLOT = 3;

/**
 * Maps pairs of integers to integers other than 0. The first integer must be below `firstCount`, and the second is
 * usually small.
 */
export class PairMap {
  private readonly firstCount: number;
  /** Indexed by the second integer, then by the first. */
  private readonly dense: (Int32Array | undefined)[] = [];
  /** An open-addressed hash table for the other pairs. */
  private sparse = new Int32Array(SLOT * 1024);
  private sparseCount = 0;

  constructor(firstCount: number) {
    this.firstCount = firstCount;
  }

  /** Forgets all pairs, and keeps the memory. */
  clear(): void {
    for (const values of this.dense) values?.fill(0);
    if (this.sparseCount > 0) this.sparse.fill(0);
    this.sparseCount = 0;
  }

  /** Returns 0 if the pair has no value. */
  get(first: number, second: number): number {
    if (second >= MAX_DENSE) return this.sparse[this.slotOf(first, second) + 2] as number;
    const values = this.dense[second];
    return values === undefined ? 0 : (values[first] as number);
  }

  /** The pair must have no value yet. */
  add(first: number, second: number, value: number): void {
    if (second < MAX_DENSE) {
      (this.dense[second] ??= new Int32Array(this.firstCount))[first] = value;
      return;
    }
    const { sparse } = this;
    const slot = this.slotOf(first, second);
    sparse[slot] = first;
    sparse[slot + 1] = second;
    sparse[slot + 2] = value;
    this.sparseCount += 1;
    if (2 * SLOT * this.sparseCount > sparse.length) this.grow();
  }

  /** The slot of the pair, or the free one where it belongs. */
  private slotOf(first: number, second: number): number {
    const { sparse } = this;
    const mask = sparse.length / SLOT - 1;
    for (let index = hash(first, second) & mask; ; index = (index + 1) & mask) {
      const slot = SLOT * index;
      if (sparse[slot + 2] === 0 || (sparse[slot] === first && sparse[slot + 1] === second)) return slot;
    }
  }

  private grow(): void {
    const old = this.sparse;
    this.sparse = new Int32Array(2 * old.length);
    this.sparseCount = 0;
    for (let slot = 0; slot < old.length; slot += SLOT)
      if (old[slot + 2] !== 0)
        this.add(old[slot] as number, old[slot + 1] as number, old[slot + 2] as number);
  }
}

function hash(first: number, second: number): number {
  let mixed = Math.imul(first, 0x9e3779b1) ^ Math.imul(second, 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 15), 0x2c1b3c6d);
  return (mixed ^ (mixed >>> 13)) >>> 0;
}
