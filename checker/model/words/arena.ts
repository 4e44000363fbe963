import type { Word } from './word.ts';
import { ABSENT, BASE, HEAD, HEADER_CELLS, ITEMS, KIND_BITS, LINK, LOW, SHAPE, SLOT } from './word.ts';

/**
 * Room for a heap's first three objects. All its arrays start tiny: V8 discards the code that reads a field when the
 * field first changes, so that should happen early.
 */
const FIRST_CELLS = 32;

const MARKED = 4;
const PINNED = 8;

/** The memory of a heap, with a mark-and-sweep collector. Objects never move, because compiled code contains words. */
export class Arena {
  /** Replaced when it grows, so do not keep it across an allocation. */
  cells = new Int32Array(FIRST_CELLS);
  /** The number of cells allocated since the last sweep. */
  allocated = 0;
  /** One byte per four cells: 0, or MARKED or PINNED plus the two low bits of the object's address. */
  private marks = new Uint8Array(FIRST_CELLS / 4);
  private next = 0;
  private limit = FIRST_CELLS;
  /** Free ranges as pairs of end and start, the lowest last. */
  private holes: number[] = [];
  private readonly pending: Word[] = [];

  /** The caller fills in the items. */
  allocate(kind: number, link: Word, size: number): Word {
    const length = HEADER_CELLS + size;
    while (this.next + length > this.limit) this.nextHole();
    const { cells } = this;
    const word = (BASE + this.next) | 0;
    this.next += length;
    this.allocated += length;
    cells[word + HEAD] = (size << KIND_BITS) | kind;
    cells[word + LINK] = link;
    cells[word + LOW] = ABSENT;
    cells[word + SLOT] = 0;
    cells[word + SHAPE] = ABSENT;
    return word;
  }

  /** Keeps a word, and all that it refers to, for ever. */
  pin(word: Word): Word {
    this.trace(word, PINNED);
    return word;
  }

  /** Keeps a word, and all that it refers to, through the next sweep. */
  mark(word: Word): void {
    if (!this.isKept(word)) this.trace(word, MARKED);
  }

  /** True if the word is an integer, pinned or marked. */
  isKept(word: Word): boolean {
    return word < BASE || this.marks[(word - BASE) >> 2] !== 0;
  }

  /** True if all words from `from` up to `to`, exclusive, are kept. */
  keepsAll(words: Int32Array, from: number, to: number): boolean {
    for (let at = from; at < to; at += 1) if (!this.isKept(words[at] as Word)) return false;
    return true;
  }

  /** Frees all objects that are not kept. Returns the number of cells still in use. */
  protected sweep(): number {
    const { cells, marks } = this;
    const holes: number[] = [];
    let end = cells.length;
    let live = 0;
    for (let index = marks.length - 1; index >= 0; index -= 1) {
      const mark = marks[index] as number;
      if (mark === 0) continue;
      if (mark < PINNED) marks[index] = 0;
      const address = (index << 2) | (mark & 3);
      const length = HEADER_CELLS + ((cells[address] as number) >> KIND_BITS);
      if (end - address - length >= HEADER_CELLS) holes.push(end, address + length);
      live += length;
      end = address;
    }
    this.holes = holes;
    this.next = this.limit = this.allocated = 0;
    return live;
  }

  private trace(root: Word, colour: number): void {
    const { cells, marks, pending } = this;
    for (let word: Word | undefined = root; word !== undefined; word = pending.pop()) {
      if (word < BASE || (marks[(word - BASE) >> 2] as number) >= colour) continue;
      marks[(word - BASE) >> 2] = colour | (word & 3);
      pending.push(cells[word + LINK] as Word);
      const end = word + ITEMS + ((cells[word + HEAD] as number) >> KIND_BITS);
      for (let at = word + ITEMS; at < end; at += 1) {
        const item = cells[at] as Word;
        if (item >= BASE && (marks[(item - BASE) >> 2] as number) < colour) pending.push(item);
      }
    }
  }

  private nextHole(): void {
    if (this.holes.length > 0) {
      this.next = this.holes.pop() as number;
      this.limit = this.holes.pop() as number;
      return;
    }
    const { length } = this.cells;
    // The search recognises V8's wording, and reports that it is out of memory.
    if (length >= BASE) throw new RangeError('Heap allocation failed: values take more than 4 GB');
    const cells = new Int32Array(length * 2);
    const marks = new Uint8Array(length / 2);
    cells.set(this.cells);
    marks.set(this.marks);
    this.cells = cells;
    this.marks = marks;
    this.next = length;
    this.limit = length * 2;
  }
}
