/** Two ways to store states that consist of 32-bit integers. */
import type { Value } from '../../runtime/tla/index.ts';
import type { State } from '../model/index.ts';

export interface WordStore {
  /** The number of parts in each state. */
  readonly width: number;
  /**
   * Stores a state after those before `place`, and forgets any later ones. Returns false if some part is not a 32-bit
   * integer. That place must then not be read.
   */
  write(index: number, state: State): boolean;
  read(index: number, into: Value[]): void;
}

/** Four bytes per part. States can be read in any order. */
export class FlatStore implements WordStore {
  readonly width: number;
  readonly #words: Int32Array;

  constructor(width: number, capacity: number) {
    this.width = width;
    this.#words = new Int32Array(width * capacity);
  }

  write(index: number, state: State): boolean {
    const { width } = this;
    const words = this.#words;
    const start = index * width;
    for (let part = 0; part < width; part++) {
      const value = state[part];
      if (typeof value !== 'number' || (value | 0) !== value) return false;
      words[start + part] = value;
    }
    return true;
  }

  read(index: number, into: Value[]): void {
    const { width } = this;
    const words = this.#words;
    const start = index * width;
    for (let part = 0; part < width; part++) into[part] = words[start + part] as number;
  }
}

/** A state, and the number of differences that led to it. */
interface Cursor {
  readonly words: Int32Array;
  applied: number;
}

const MASK_BITS = 32;

/**
 * Stores each state as its difference from the one before, so states must be read in sequence. For every 32 parts, a
 * difference has a mask of those that changed, and then the XOR of each. Applying it again undoes it, so a cursor can
 * move both ways.
 */
export class DifferenceStore implements WordStore {
  readonly width: number;
  #differences: Int32Array;
  /** By place: where its difference starts. */
  readonly #starts: Int32Array;
  readonly #reader: Cursor;
  readonly #writer: Cursor;

  constructor(width: number, capacity: number) {
    this.width = width;
    this.#differences = new Int32Array(2 * width + capacity * 16);
    this.#starts = new Int32Array(capacity + 1);
    this.#reader = { words: new Int32Array(width), applied: 0 };
    this.#writer = { words: new Int32Array(width), applied: 0 };
  }

  write(index: number, state: State): boolean {
    const { width } = this;
    this.#move(this.#reader, Math.min(index, this.#reader.applied));
    const last = this.#move(this.#writer, index);
    let at = this.#starts[index] as number;
    if (at + 2 * width > this.#differences.length) this.#grow(at, index);
    const differences = this.#differences;
    let fits = true;
    for (let first = 0; first < width; first += MASK_BITS) {
      const maskAt = at++;
      let mask = 0;
      for (let part = first, end = Math.min(first + MASK_BITS, width); part < end; part++) {
        const value = state[part];
        const old = last[part] as number;
        if (value === old) continue;
        const word = typeof value === 'number' ? value | 0 : 0;
        fits &&= word === value;
        mask |= 1 << (part - first);
        differences[at++] = word ^ old;
        last[part] = word;
      }
      differences[maskAt] = mask;
    }
    this.#starts[++this.#writer.applied] = at;
    return fits;
  }

  read(index: number, into: Value[]): void {
    const words = this.#move(this.#reader, index + 1);
    for (let part = 0; part < words.length; part++) into[part] = words[part] as number;
  }

  #move(cursor: Cursor, applied: number): Int32Array {
    if (applied === 0 && cursor.applied > 0) {
      cursor.words.fill(0);
      cursor.applied = 0;
    }
    while (cursor.applied !== applied)
      this.#apply(cursor.applied < applied ? cursor.applied++ : --cursor.applied, cursor.words);
    return cursor.words;
  }

  #apply(index: number, words: Int32Array): void {
    const differences = this.#differences;
    let at = this.#starts[index] as number;
    for (let first = 0; first < words.length; first += MASK_BITS)
      for (let mask = differences[at++] as number; mask !== 0; mask &= mask - 1)
        (words[first + 31 - Math.clz32(mask ^ (mask - 1))] as number) ^= differences[at++] as number;
  }

  /** Assumes that the remaining states are a little larger than the `count` so far. */
  #grow(used: number, count: number): void {
    const larger = new Int32Array(2 * this.width + Math.ceil(1.1 * (used / count) * this.#starts.length));
    larger.set(this.#differences);
    this.#differences = larger;
  }
}
