import { ExpressionCache, FIRST_SLOTS } from './expression-cache.ts';
import type { Heap } from './heap.ts';
import type { Word } from './word.ts';
import { ABSENT } from './word.ts';

/** The position of the entry in a free slot. */
const FREE = -1;

/**
 * The cache of an expression with many keys, which are passed on the heap's stack. The entries lie one after another, apart
 * from the hash table. So a miss reads no keys of other entries, and recent entries stay in the processor's caches.
 */
export class StackedCache extends ExpressionCache {
  private readonly width: number;
  /** Open addressing. Each slot has a hash and the position of an entry. */
  private table = new Int32Array(0);
  /** Each entry has the keys and then the value. */
  private entries = new Int32Array(0);

  /** `width` is the number of keys. */
  constructor(heap: Heap, width: number, gain: number) {
    super(gain);
    this.width = width;
    this.reset(FIRST_SLOTS);
    heap.markers.push(() => this.dropGarbage(heap));
  }

  override get bytes(): number {
    return this.table.byteLength + this.entries.byteLength;
  }

  /** Pushing and hashing the keys is most of the cost, so a rest skips even that. */
  protected override get keepsRecent(): boolean {
    return false;
  }

  /** True if the table rests during this look-up. The caller then uses neither `find` nor `store`. */
  skips(): boolean {
    if (this.rest === 0) return false;
    this.passRest();
    return true;
  }

  /** Looks up the keys from `start` on, and pops them if it finds the value. Otherwise it returns ABSENT. */
  find(heap: Heap, start: number): Word {
    const { stack } = heap;
    const { table, entries, width } = this;
    const hash = hashOf(stack, start, start + width);
    let value = ABSENT;
    const mask = table.length - 2;
    for (let at = hash & mask; table[at + 1] !== FREE; at = (at + 2) & mask) {
      if (table[at] !== hash) continue;
      const entry = table[at + 1] as number;
      let index = 0;
      while (index < width && entries[entry + index] === stack[start + index]) index += 1;
      if (index < width) continue;
      value = entries[entry + width] as Word;
      heap.top = start;
      break;
    }
    if (this.isWatched) this.watch(hash, value !== ABSENT);
    return value;
  }

  /** Adds the value for the keys from `start` on, and pops them. */
  store(heap: Heap, start: number, value: Word): void {
    // In a recursion, a rest may have begun since the look-up.
    if (this.rest === 0) {
      this.makeRoom();
      this.append(heap.stack, start, value);
    }
    heap.top = start;
  }

  protected override reset(slots: number): void {
    if (slots !== this.slots) {
      this.table = new Int32Array(2 * slots);
      this.entries = new Int32Array((slots / 2) * (this.width + 1));
    }
    this.table.fill(FREE);
    this.slots = slots;
    this.count = 0;
  }

  protected override grow(slots: number): void {
    const { table, entries, count } = this;
    this.reset(slots);
    this.entries.set(entries);
    this.count = count;
    for (let at = 0; at < table.length; at += 2)
      if (table[at + 1] !== FREE) this.link(table[at] as number, table[at + 1] as number);
  }

  private append(keys: Int32Array, start: number, value: Word): void {
    const { entries, width } = this;
    const entry = this.count * (width + 1);
    for (let index = 0; index < width; index += 1) entries[entry + index] = keys[start + index] as Word;
    entries[entry + width] = value;
    this.link(hashOf(entries, entry, entry + width), entry);
    this.count += 1;
  }

  private link(hash: number, entry: number): void {
    const { table } = this;
    const mask = table.length - 2;
    let at = hash & mask;
    while (table[at + 1] !== FREE) at = (at + 2) & mask;
    table[at] = hash;
    table[at + 1] = entry;
  }

  /** Drops the entries that have a word which is about to be freed. The others move to the front. */
  private dropGarbage(heap: Heap): void {
    const { entries, width } = this;
    const end = this.count * (width + 1);
    if (heap.keepsAll(entries, 0, end)) return;
    this.reset(this.slots);
    for (let entry = 0; entry < end; entry += width + 1)
      if (heap.keepsAll(entries, entry, entry + width + 1))
        this.append(entries, entry, entries[entry + width] as Word);
  }
}

function hashOf(words: Int32Array, from: number, to: number): number {
  let hash = 0;
  for (let at = from; at < to; at += 1) {
    hash = Math.imul(hash ^ (words[at] as Word), 0x9e3779b1);
    hash ^= hash >>> 16;
  }
  return hash;
}
