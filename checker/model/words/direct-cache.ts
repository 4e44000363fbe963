import { ExpressionCache, FIRST_SLOTS } from './expression-cache.ts';
import type { Heap } from './heap.ts';
import type { Word } from './word.ts';
import { ABSENT } from './word.ts';

/** A `DirectCache` takes this many keys. An expression with more needs a `StackedCache`. */
export const DIRECT_KEYS = 3;

/**
 * The cache of an expression with few keys, which are passed as arguments. It uses open addressing. During a rest, a new
 * entry simply replaces the one in its slot, which costs almost nothing.
 */
export class DirectCache extends ExpressionCache {
  /** Each slot has the three keys and then the value, which is ABSENT in a free one. */
  private cells = new Int32Array(0);
  /** A hash without this many low bits is the number of a slot. */
  private shift = 0;

  constructor(heap: Heap, gain: number) {
    super(gain);
    this.reset(FIRST_SLOTS);
    heap.markers.push(() => {
      if (this.rest > 0) this.reset(this.slots);
      else if (this.count > 0) this.refill(this.cells.slice(), this.slots, heap);
    });
  }

  override get bytes(): number {
    return this.cells.byteLength;
  }

  protected override get keepsRecent(): boolean {
    return true;
  }

  /** Returns ABSENT if the value is unknown. V8 inlines this into packed code only while it stays short. */
  get(a: Word, b: Word, c: Word): Word {
    const { cells } = this;
    const at = (hashOf(a, b, c) >>> this.shift) << 2;
    if (cells[at] === a && cells[at + 1] === b && cells[at + 2] === c && !this.isWatched)
      return cells[at + 3] as Word;
    return this.rest > 0 ? ABSENT : this.search(at, a, b, c);
  }

  set(a: Word, b: Word, c: Word, value: Word): void {
    if (this.rest > 0) {
      this.write((hashOf(a, b, c) >>> this.shift) << 2, a, b, c, value);
      this.passRest();
    } else {
      this.makeRoom();
      this.insert(a, b, c, value);
    }
  }

  protected override reset(slots: number): void {
    if (slots !== this.slots) this.cells = new Int32Array(4 * slots);
    this.cells.fill(ABSENT);
    this.slots = slots;
    this.shift = Math.clz32(slots) + 1;
    this.count = 0;
  }

  protected override grow(slots: number): void {
    this.refill(this.cells, slots, undefined);
  }

  private search(first: number, a: Word, b: Word, c: Word): Word {
    const value = this.cells[this.probe(first, a, b, c) + 3] as Word;
    if (this.isWatched) this.watch(hashOf(a, b, c), value !== ABSENT);
    return value;
  }

  /** The first cell of the slot that has the keys, or is free for them. */
  private probe(first: number, a: Word, b: Word, c: Word): number {
    const { cells } = this;
    let at = first;
    while (cells[at + 3] !== ABSENT && (cells[at] !== a || cells[at + 1] !== b || cells[at + 2] !== c))
      at = (at + 4) & (cells.length - 1);
    return at;
  }

  private insert(a: Word, b: Word, c: Word, value: Word): void {
    this.write(this.probe((hashOf(a, b, c) >>> this.shift) << 2, a, b, c), a, b, c, value);
    this.count += 1;
  }

  private write(at: number, a: Word, b: Word, c: Word, value: Word): void {
    const { cells } = this;
    cells[at] = a;
    cells[at + 1] = b;
    cells[at + 2] = c;
    cells[at + 3] = value;
  }

  /** With a heap, it drops the entries that have a word which is about to be freed. */
  private refill(old: Int32Array, slots: number, heap: Heap | undefined): void {
    this.reset(slots);
    for (let at = 0; at < old.length; at += 4) {
      if (old[at + 3] === ABSENT || heap?.keepsAll(old, at, at + 4) === false) continue;
      this.insert(old[at] as Word, old[at + 1] as Word, old[at + 2] as Word, old[at + 3] as Word);
    }
  }
}

function hashOf(a: Word, b: Word, c: Word): number {
  return Math.imul(a ^ Math.imul(b, 0x85ebca6b) ^ Math.imul(c, 0xc2b2ae35), 0x9e3779b1);
}
