import type { Value } from '../../runtime/tla/index.ts';
import type { State } from '../model/index.ts';
import type { WordStore } from './word-stores.ts';
import { DifferenceStore, FlatStore } from './word-stores.ts';

/** Neighbours in a frontier differ in about ten parts. Storing differences does not pay for narrower states than this. */
const WIDE = 40;

/**
 * A fixed-capacity list of states. Most states consist only of small integers. These go into a `WordStore`, which
 * the garbage collector need not scan. Other states are stored as ordinary arrays.
 */
export class StateBuffer {
  readonly capacity: number;
  readonly #access: 'random' | 'sequential';
  /** Made for the width of the first state. */
  #store: WordStore | undefined;
  #length = 0;
  /** States that cannot be packed, by index. */
  readonly #others = new Map<number, State>();

  constructor(capacity: number, access: 'random' | 'sequential') {
    this.#access = access;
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
    const store = (this.#store ??= this.#newStore(state.length));
    const index = this.#length++;
    if (!store.write(index, state) || state.length !== store.width) this.#others.set(index, state.slice());
  }

  /** Returns the state at an index. A packed state is unpacked into `into`. */
  at(index: number, into: Value[] = []): State {
    const other = this.#others.size === 0 ? undefined : this.#others.get(index);
    if (other !== undefined) return other;
    this.#store?.read(index, into);
    return into;
  }

  /** Visits the states from index `first` on. The array is scratch. */
  forEach(first: number, visit: (state: State) => void): void {
    const scratch: Value[] = [];
    for (let index = first; index < this.#length; index++) visit(this.at(index, scratch));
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

  #newStore(width: number): WordStore {
    const Store = this.#access === 'sequential' && width >= WIDE ? DifferenceStore : FlatStore;
    return new Store(width, this.capacity);
  }
}
