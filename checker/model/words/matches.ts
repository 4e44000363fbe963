import { firstPartOf, joinedOutline, shapeOf } from './comparable.ts';
import type { Heap } from './heap.ts';
import { popCollection } from './packing.ts';
import { has } from './sets.ts';
import type { Shape } from './shapes.ts';
import { MIXED } from './shapes.ts';
import type { Word } from './word.ts';
import { ABSENT, BASE, FUNCTION, HEAD, ITEMS, KIND_BITS, LINK, SEQUENCE, SET } from './word.ts';

/**
 * Tests `<<a, x>> \in S` or `[f |-> a, g |-> x] \in S` for many x, without building the element. One pass over S selects
 * the elements that match in all items but x, and each test then searches only those.
 */
export class Matches {
  /** The items of the element, and then the set. The caller stores all but x, and calls `select` when one changes. */
  readonly key: Int32Array;
  private readonly size: number;
  /** The index of x. */
  private readonly open: number;
  /** The field names of a record, or 0 for a tuple. */
  private readonly link: Word;
  private readonly kind: number;
  private readonly firstPart: number;
  /** The x of each match, up to `count`. */
  private readonly found: Int32Array;
  private count = 0;
  /** The join of the set's elements and the tested one, without x. */
  private shape: Shape = MIXED;

  /** `size` is at most LONGEST_TUPLE or LONGEST_RECORD. */
  constructor(heap: Heap, link: Word, size: number, open: number) {
    this.key = new Int32Array(size + 1).fill(ABSENT);
    this.size = size;
    this.open = open;
    this.link = link;
    this.kind = link === 0 ? SEQUENCE : FUNCTION;
    this.firstPart = firstPartOf(heap, link, size);
    this.found = new Int32Array(heap.largestCollection);
    heap.markers.push(() => this.key.fill(ABSENT));
  }

  select(heap: Heap): void {
    const { key, size, open, link, found } = this;
    const { cells } = heap;
    const set = key[size] as Word;
    this.shape = heap.kindOf(set) === SET ? this.shapeIn(heap, set) : MIXED;
    if (this.shape === MIXED) return;
    const head = (size << KIND_BITS) | this.kind;
    let count = 0;
    for (let at = set + ITEMS, end = at + heap.sizeOf(set); at < end; at += 1) {
      const element = cells[at] as Word;
      if (element < BASE || cells[element + HEAD] !== head || cells[element + LINK] !== link) continue;
      let index = 0;
      while (index < size && (index === open || cells[element + ITEMS + index] === key[index])) index += 1;
      if (index === size) found[count++] = cells[element + ITEMS + open] as Word;
    }
    this.count = count;
  }

  has(heap: Heap, x: Word): boolean {
    if (heap.shapes.withPart(this.shape, this.firstPart + this.open, shapeOf(heap, x)) === MIXED)
      return this.hasBuilt(heap, x);
    const { found, count } = this;
    for (let index = 0; index < count; index += 1) if (found[index] === x) return true;
    return false;
  }

  private shapeIn(heap: Heap, set: Word): Shape {
    const { key, size, open } = this;
    let shape = joinedOutline(heap, set, this.kind, size);
    for (let index = 0; index < size; index += 1)
      if (index !== open)
        shape = heap.shapes.withPart(shape, this.firstPart + index, shapeOf(heap, key[index] as Word));
    return shape;
  }

  private hasBuilt(heap: Heap, x: Word): boolean {
    const { key, size, open } = this;
    const start = heap.top;
    for (let index = 0; index < size; index += 1) heap.push(index === open ? x : (key[index] as Word));
    return has(heap, key[size] as Word, popCollection(heap, this.kind, this.link, start));
  }
}
