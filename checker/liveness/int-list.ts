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

  private grow(): void {
    const longer = new Int32Array(
      lengthAfter(this.length, this.most, 'steps when properties of behaviours are checked'),
    );
    longer.set(this.items);
    this.items = longer;
  }

  /** The index must be below `length`. */
  at(index: number): number {
    return this.items[index] ?? 0;
  }

  /** A view of the items, valid until the next `push`. */
  view(): Int32Array {
    return this.items.subarray(0, this.length);
  }
}

/** Pairs whose second integer is below this use a direct lookup table. */
const MAX_DENSE = 16;

/**
 * Numbers pairs of integers in order of first use. The first integer must be below `firstCount`, and the second is
 * usually small.
 */
export class PairIndex {
  private readonly firstCount: number;
  readonly firsts = new IntList();
  readonly seconds = new IntList();
  /** `dense[second][first]` is the pair's number plus 1, or 0 if it has none. */
  private readonly dense: (Int32Array | undefined)[] = [];
  /** An open-addressed hash table for the other pairs, with the same entries. */
  private sparse = new Int32Array(1024);
  private sparseCount = 0;

  constructor(firstCount: number) {
    this.firstCount = firstCount;
  }

  get size(): number {
    return this.firsts.length;
  }

  /** Forgets all pairs, and keeps the memory. */
  clear(): void {
    this.firsts.length = this.seconds.length = this.sparseCount = 0;
    for (const numbers of [...this.dense, this.sparse]) numbers?.fill(0);
  }

  /** The pair's number; equal to the `size` before the call if the pair is new. */
  numberOf(first: number, second: number): number {
    if (second >= MAX_DENSE) return this.sparseNumberOf(first, second);
    const numbers = (this.dense[second] ??= new Int32Array(this.firstCount));
    const known = numbers[first] ?? 0;
    if (known !== 0) return known - 1;
    const number = this.add(first, second);
    numbers[first] = number + 1;
    return number;
  }

  private add(first: number, second: number): number {
    const number = this.firsts.length;
    this.firsts.push(first);
    this.seconds.push(second);
    return number;
  }

  private sparseNumberOf(first: number, second: number): number {
    const mask = this.sparse.length - 1;
    let slot = hash(first, second) & mask;
    for (let entry = this.sparse[slot] ?? 0; entry !== 0; entry = this.sparse[slot] ?? 0) {
      if (this.firsts.at(entry - 1) === first && this.seconds.at(entry - 1) === second) return entry - 1;
      slot = (slot + 1) & mask;
    }
    const number = this.add(first, second);
    this.sparse[slot] = number + 1;
    this.sparseCount += 1;
    if (this.sparseCount * 2 > this.sparse.length) this.grow();
    return number;
  }

  private grow(): void {
    const larger = new Int32Array(this.sparse.length * 2);
    const mask = larger.length - 1;
    for (const entry of this.sparse) {
      if (entry === 0) continue;
      let slot = hash(this.firsts.at(entry - 1), this.seconds.at(entry - 1)) & mask;
      while (larger[slot] !== 0) slot = (slot + 1) & mask;
      larger[slot] = entry;
    }
    this.sparse = larger;
  }
}

function hash(first: number, second: number): number {
  let mixed = Math.imul(first, 0x9e3779b1) ^ Math.imul(second, 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 15), 0x2c1b3c6d);
  return (mixed ^ (mixed >>> 13)) >>> 0;
}
