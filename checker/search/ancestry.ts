import { nextPiece, numbersOf } from './pieces.ts';
import { NO_PARENT } from './state-graph.ts';

const CHUNK_BITS = 16;
const CHUNK_LENGTH = 1 << CHUNK_BITS;

/** A growable array of unsigned 32-bit integers. It grows in chunks, so elements are never copied. */
export class NumberList {
  readonly #chunks: Uint32Array[] = [];
  #length = 0;

  get length(): number {
    return this.#length;
  }

  get bytes(): number {
    return this.#chunks.length * CHUNK_LENGTH * 4;
  }

  push(value: number): void {
    const chunk = this.#length >>> CHUNK_BITS;
    if (chunk === this.#chunks.length) this.#chunks.push(new Uint32Array(CHUNK_LENGTH));
    (this.#chunks[chunk] as Uint32Array)[this.#length++ & (CHUNK_LENGTH - 1)] = value;
  }

  /** Returns 0 past the end. */
  get(index: number): number {
    return this.#chunks[index >>> CHUNK_BITS]?.[index & (CHUNK_LENGTH - 1)] ?? 0;
  }

  set(index: number, value: number): void {
    const chunk = this.#chunks[index >>> CHUNK_BITS];
    if (chunk === undefined || index >= this.#length)
      throw new RangeError(`place ${index} of ${this.#length}`);
    chunk[index & (CHUNK_LENGTH - 1)] = value;
  }

  toArray(): Uint32Array {
    const all = new Uint32Array(this.#length);
    for (const [index, chunk] of this.#chunks.entries()) {
      const start = index * CHUNK_LENGTH;
      all.set(chunk.subarray(0, Math.min(CHUNK_LENGTH, this.#length - start)), start);
    }
    return all;
  }

  /** Yields copies of the numbers from index `from` on, chunk by chunk. */
  *parts(from = 0): Generator<Uint8Array<ArrayBuffer>> {
    for (const [index, chunk] of this.#chunks.entries()) {
      const start = index * CHUNK_LENGTH;
      const numbers = chunk.slice(Math.max(0, from - start), this.#length - start);
      if (numbers.length > 0) yield new Uint8Array(numbers.buffer);
    }
  }

  /** Serialises the list for `restore`. */
  *pieces(): Generator<Uint8Array> {
    yield new Uint8Array(Float64Array.of(this.#length).buffer);
    for (const chunk of this.#chunks) yield new Uint8Array(chunk.buffer).slice();
  }

  /** The `pieces` of a list that arrives in parts of any size, and is never whole in memory. */
  static async *piecesOf(length: number, parts: AsyncIterable<Uint32Array>): AsyncGenerator<Uint8Array> {
    yield new Uint8Array(Float64Array.of(length).buffer);
    const chunk = new Uint32Array(CHUNK_LENGTH);
    let used = 0;
    for await (const part of parts)
      for (let start = 0; start < part.length;) {
        const taken = part.subarray(start, start + CHUNK_LENGTH - used);
        chunk.set(taken, used);
        start += taken.length;
        used = (used + taken.length) % CHUNK_LENGTH;
        if (used === 0) yield new Uint8Array(chunk.buffer).slice();
      }
    if (used > 0) yield new Uint8Array(chunk.fill(0, used).buffer);
  }

  /** Replaces the contents with the output of `pieces`. */
  restore(pieces: Iterator<Uint8Array>): void {
    const [length = 0] = numbersOf(nextPiece(pieces));
    this.#chunks.length = 0;
    for (let start = 0; start < length; start += CHUNK_LENGTH)
      this.#chunks.push(new Uint32Array(nextPiece(pieces).slice().buffer));
    this.#length = length;
  }
}

/**
 * Records the parent and the ordinal of every state. The ordinal is the state's index among the parent's
 * `Model.successors`, or among `Model.initialStates` if it has no parent. These eight bytes per state are enough to
 * rebuild the path to any state.
 */
export class Ancestry {
  readonly parents = new NumberList();
  readonly ordinals = new NumberList();

  get size(): number {
    return this.parents.length;
  }

  get bytes(): number {
    return this.parents.bytes + this.ordinals.bytes;
  }

  /** Returns the id of the new state. */
  add(parent: number, ordinal: number): number {
    this.parents.push(parent);
    this.ordinals.push(ordinal);
    return this.parents.length - 1;
  }

  replace(id: number, parent: number, ordinal: number): void {
    this.parents.set(id, parent);
    this.ordinals.set(id, ordinal);
  }

  originOf(id: number): { readonly parent: number; readonly ordinal: number } {
    return { parent: this.parents.get(id), ordinal: this.ordinals.get(id) };
  }

  /** The ordinals from an initial state to `id`. */
  ordinalsTo(id: number): number[] {
    const path: number[] = [];
    for (let at = id; at !== NO_PARENT; at = this.parents.get(at)) path.push(this.ordinals.get(at));
    return path.reverse();
  }
}
