import { ExpressionCache, FIRST_SLOTS } from './expression-cache.ts';
import type { Heap } from './heap.ts';
import { ResultCache } from './result-cache.ts';
import type { Word } from './word.ts';
import { ABSENT } from './word.ts';

/** A `DirectCache` takes this many keys. An expression with more needs a `StackedCache`. */
export const DIRECT_KEYS = 3;

const RECENT_BITS = 9;

/** The cache of an expression with few keys, which are passed as arguments. It uses open addressing. */
export class DirectCache extends ExpressionCache {
  /** Each slot has the three keys and then the value, which is ABSENT in a free one. */
  private cells = new Int32Array(0);
  /** A hash without this many low bits is the number of a slot. */
  private shift = 0;
  /** Stands in for a resting table whose near hits have paid. */
  private recent: ResultCache | undefined;

  constructor(heap: Heap, gain: number) {
    super(gain);
    this.reset(FIRST_SLOTS);
    heap.markers.push(() => {
      this.recent?.clear();
      if (this.count > 0) this.refill(this.cells.slice(), this.slots, heap);
    });
  }

  override get bytes(): number {
    return this.cells.byteLength;
  }

  /** Returns ABSENT if the value is unknown. */
  get(a: Word, b: Word, c: Word): Word {
    if (this.rest > 0) {
      this.rest -= 1;
      return this.recent === undefined ? ABSENT : this.recent.get(a, b, c);
    }
    const { cells } = this;
    const hash = hashOf(a, b, c);
    const at = (hash >>> this.shift) << 2;
    const isFirst = cells[at] === a && cells[at + 1] === b && cells[at + 2] === c;
    const value = cells[(isFirst ? at : this.probe(at, a, b, c)) + 3] as Word;
    if (this.isWatched) this.watch(hash, value !== ABSENT);
    return value;
  }

  set(a: Word, b: Word, c: Word, value: Word): void {
    if (this.rest > 0) this.recent?.set(a, b, c, value);
    else {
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

  protected override prepareRest(haveNearHitsPaid: boolean): boolean {
    this.recent = haveNearHitsPaid ? (this.recent ?? new ResultCache(RECENT_BITS)) : undefined;
    return true;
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
    const { cells } = this;
    const at = this.probe((hashOf(a, b, c) >>> this.shift) << 2, a, b, c);
    cells[at] = a;
    cells[at + 1] = b;
    cells[at + 2] = c;
    cells[at + 3] = value;
    this.count += 1;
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
  const sum = Math.imul(a, 0x9e3779b1) ^ Math.imul(b, 0x85ebca6b) ^ Math.imul(c, 0xc2b2ae35);
  return Math.imul(sum ^ (sum >>> 15), 0x2c1b3c6d);
}
