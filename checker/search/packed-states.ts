import type { Value } from '../../runtime/tla/index.ts';
import type { State } from '../model/index.ts';

/**
 * A fixed-capacity list of states. Most states consist only of small integers. These are packed into one typed array,
 * four bytes per part, which the garbage collector need not scan. Other states are stored as ordinary arrays.
 */
export class PackedStates {
  readonly capacity: number;
  #words = new Int32Array(0);
  /** The number of parts in each packed state. */
  #width = 0;
  #length = 0;
  /** States that cannot be packed, by index. */
  readonly #others = new Map<number, State>();

  constructor(capacity: number) {
    this.capacity = capacity;
  }

  get length(): number {
    return this.#length;
  }

  get isFull(): boolean {
    return this.#length === this.capacity;
  }

  /** Appends a copy of the state. The list must not be full. */
  push(state: State): void {
    if (this.#width !== state.length && this.#others.size === this.#length) this.#setWidth(state.length);
    const place = this.#length++;
    if (state.length !== this.#width || !this.#pack(state, place * this.#width))
      this.#others.set(place, state.slice());
  }

  /** Returns the state at an index. A packed state is unpacked into `into`. */
  at(place: number, into: Value[] = []): State {
    const other = this.#others.size === 0 ? undefined : this.#others.get(place);
    if (other !== undefined) return other;
    const width = this.#width;
    const words = this.#words;
    const start = place * width;
    for (let part = 0; part < width; part++) into[part] = words[start + part] as number;
    return into;
  }

  /** Visits the states from index `first` on. The array is scratch. */
  forEach(first: number, visit: (state: State) => void): void {
    const scratch: Value[] = [];
    for (let place = first; place < this.#length; place++) visit(this.at(place, scratch));
  }

  /** Removes the last state. */
  drop(): void {
    this.#others.delete(--this.#length);
  }

  /** Removes all states and keeps the memory for reuse. */
  clear(): void {
    this.#length = 0;
    this.#others.clear();
  }

  #setWidth(width: number): void {
    this.#width = width;
    if (this.#words.length < width * this.capacity) this.#words = new Int32Array(width * this.capacity);
  }

  /** Returns false if some part is not a 32-bit integer. */
  #pack(state: State, start: number): boolean {
    const words = this.#words;
    for (let part = 0; part < state.length; part++) {
      const value = state[part];
      if (typeof value !== 'number' || (value | 0) !== value) return false;
      words[start + part] = value;
    }
    return true;
  }
}
