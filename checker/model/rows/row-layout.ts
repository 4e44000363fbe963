import type { TlaSet, Value } from '../../../runtime/tla/index.ts';
import { makeSet } from '../../../runtime/tla/index.ts';
import { highShare, lowShare } from '../fingerprint.ts';
import type { Fingerprint, SlotValues } from '../model.ts';
import { domain, isPackedFunction, popFunction } from '../words/functions.ts';
import { highHash, lowHash } from '../words/hashes.ts';
import { Heap } from '../words/heap.ts';
import { indexIn } from '../words/order.ts';
import { pack, unpack } from '../words/packing.ts';
import type { Word } from '../words/word.ts';
import { ABSENT } from '../words/word.ts';
import type { MutableRow, Row } from './row.ts';

/** Maps the slots of a state to the parts of a `Row`, and converts between the two. */
export class RowLayout {
  readonly heap: Heap;
  /** The number of parts. A row is two words longer. */
  readonly size: number;
  readonly slotCount: number;
  /** By slot: the domain of a split function, or ABSENT. */
  private readonly domains: Int32Array;
  /** By slot: its first part. The last entry is `size`. */
  private readonly firsts: Int32Array;
  private readonly empty: Row;

  /** `keys` has the domains of the slots to split. */
  constructor(slotCount: number, keys: ReadonlyMap<number, readonly Value[]>, heap = new Heap()) {
    this.heap = heap;
    this.slotCount = slotCount;
    this.domains = new Int32Array(slotCount).fill(ABSENT);
    for (const [slot, elements] of keys)
      if (elements.length <= heap.largestCollection)
        this.domains[slot] = heap.pin(pack(heap, makeSet(elements)));
    this.firsts = new Int32Array(slotCount + 1);
    this.domains.forEach(
      (set, slot) => (this.firsts[slot + 1] = this.firstPart(slot) + 1 + heap.sizeOf(set)),
    );
    this.size = this.firstPart(slotCount);
    // Pushing makes the kind of array that V8 reads fastest.
    const empty: Word[] = [];
    let low = 0;
    let high = 0;
    for (let part = 0; part < this.size; part += 1) {
      empty.push(ABSENT);
      low = (low + lowShare(part, lowHash(heap, ABSENT))) | 0;
      high = (high + highShare(part, highHash(heap, ABSENT))) | 0;
    }
    empty.push(low, high);
    this.empty = empty as MutableRow;
  }

  firstPart(slot: number): number {
    return this.firsts[slot] as number;
  }

  partCount(slot: number): number {
    return this.firstPart(slot + 1) - this.firstPart(slot);
  }

  partsOf(slot: number): readonly number[] {
    return Array.from({ length: this.partCount(slot) }, (_, index) => this.firstPart(slot) + index);
  }

  /** The domain of a split slot. */
  domainOf(slot: number): TlaSet {
    return unpack(this.heap, this.domains[slot] as Word) as TlaSet;
  }

  /** Empty unless the slot is split. */
  keysOf(slot: number): readonly Value[] {
    return this.partCount(slot) === 1 ? [] : this.domainOf(slot).toArray();
  }

  /** The part for the element at `key`, or -1 if there is none. */
  partAt(slot: number, key: Value): number {
    if (this.partCount(slot) === 1) return -1;
    const index = indexIn(this.heap, this.domains[slot] as Word, pack(this.heap, key));
    return index < 0 ? -1 : this.firstPart(slot) + 1 + index;
  }

  /** The part for the element at `key`. Without a key or such a part, all parts of the slot. */
  partsAt(slot: number, key: Value | undefined): readonly number[] {
    const part = key === undefined ? -1 : this.partAt(slot, key);
    return part < 0 ? this.partsOf(slot) : [part];
  }

  /** True if this row stores the slot by its elements. */
  isSplitIn(row: Row, slot: number): boolean {
    return row[this.firstPart(slot)] === ABSENT;
  }

  /** A row whose parts are all ABSENT. */
  newRow(): MutableRow {
    return this.empty.slice() as MutableRow;
  }

  /** Gives each part of a slot its share of a word. */
  spread(slot: number, word: Word, target: { put(part: number, word: Word): void }): void {
    const { heap } = this;
    const first = this.firstPart(slot);
    const count = this.partCount(slot);
    const fits = count > 1 && isPackedFunction(heap, word) && domain(heap, word) === this.domains[slot];
    target.put(first, fits ? ABSENT : word);
    for (let index = 1; index < count; index += 1)
      target.put(first + index, fits ? heap.itemOf(word, index - 1) : ABSENT);
  }

  /** The inverse of `spread`. */
  wordIn(row: Row, slot: number): Word {
    const first = this.firstPart(slot);
    if (row[first] !== ABSENT) return row[first] as Word;
    const { heap } = this;
    const start = heap.top;
    for (let part = first + 1; part < this.firstPart(slot + 1); part += 1) heap.push(row[part] as Word);
    return popFunction(heap, this.domains[slot] as Word, start);
  }

  rowOf(values: SlotValues): Row {
    const words = values.map((value) => pack(this.heap, value));
    const row = this.newRow();
    const target = { put: (part: number, word: Word): void => this.set(row, part, word) };
    words.forEach((word, slot) => this.spread(slot, word, target));
    return row;
  }

  valueIn(row: Row, slot: number): Value {
    return unpack(this.heap, this.wordIn(row, slot));
  }

  valuesOf(row: Row): Value[] {
    const values: Value[] = [];
    for (let slot = 0; slot < this.slotCount; slot += 1) values.push(this.valueIn(row, slot));
    return values;
  }

  /** Keeps the values of a row through the next garbage collection. */
  mark(row: Row): void {
    for (let part = 0; part < this.size; part += 1) this.heap.mark(row[part] as Word);
  }

  fingerprint(row: Row, into: Fingerprint): void {
    into.low = row[this.size] as number;
    into.high = row[this.size + 1] as number;
  }

  /** Writes a part and updates the fingerprint. */
  set(row: MutableRow, part: number, word: Word): void {
    const { size, heap } = this;
    const old = row[part] as Word;
    const low = lowShare(part, lowHash(heap, word)) - lowShare(part, lowHash(heap, old));
    const high = highShare(part, highHash(heap, word)) - highShare(part, highHash(heap, old));
    row[part] = word;
    row[size] = ((row[size] as number) + low) | 0;
    row[size + 1] = ((row[size + 1] as number) + high) | 0;
  }
}
