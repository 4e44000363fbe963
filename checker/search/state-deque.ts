import type { Value } from '../../runtime/tla/index.ts';
import type { Model, State } from '../model/index.ts';
import { StateBuffer } from './state-buffer.ts';
import type { BlockCodec } from './block-codec.ts';
import { blockCodecOf } from './block-codec.ts';

const BLOCK_LENGTH = 1 << 10;

/** Synchronous storage for blocks of states when memory runs low. An error, such as a full disk, ends the search. */
export interface BlockStore {
  /** Stores the bytes and returns a handle to them. */
  write(bytes: Uint8Array): number;
  /** Removes the bytes from the store and returns them. */
  take(handle: number): Uint8Array;
}

/** The policy for moving the frontier out of memory. */
export interface Spill {
  readonly store: BlockStore;
  /** Called whenever a block fills up. */
  memoryIsShort(): boolean;
  /**
   * Called between slices of a search, which cannot spill `visitedBytes` and may soon need `growthBytes` at once. Returns
   * the cause and the remedy if the search must stop now, while it can still be saved. The search for cycles passes no
   * `visitedBytes`. It is never saved and never spills, so it may use more.
   */
  shortage?(visitedBytes: number | undefined, growthBytes: number): string | undefined;
  /** The number of states in a block. Default: 1024. */
  readonly blockLength?: number;
}

interface Block {
  /** Undefined while the block is spilled. */
  states: StateBuffer | undefined;
  readonly ids: Uint32Array;
  /** Index of the next state to shift. */
  first: number;
  handle: number;
}

/**
 * The frontier: unexpanded states and their ids. Breadth-first search uses it as a queue, depth-first search as a
 * stack.
 */
export class StateDeque {
  readonly #spill: Spill | undefined;
  readonly #codec: BlockCodec;
  readonly #blockLength: number;
  /** Never empty. A spilled block is loaded when `shift` or `pop` reaches it. */
  #blocks: Block[];
  /** Blocks before this one are empty and will be dropped. */
  #head = 0;
  #length = 0;
  /** An exhausted block, kept for reuse. */
  #spare: StateBuffer | undefined;
  readonly #scratch: Value[] = [];
  /** The id of the state that `shift` or `pop` last returned. */
  id = 0;

  constructor(model: Pick<Model, 'newSender' | 'newReceiver'>, spill?: Spill) {
    this.#codec = blockCodecOf(model);
    this.#spill = spill;
    this.#blockLength = spill?.blockLength ?? BLOCK_LENGTH;
    this.#blocks = [this.#newBlock()];
  }

  get length(): number {
    return this.#length;
  }

  /** Adds a copy of the state. */
  push(state: State, id: number): void {
    let block = this.#blocks[this.#blocks.length - 1] as Block;
    if (block.states === undefined || block.states.isFull) {
      block = this.#newBlock();
      this.#blocks.push(block);
      if (this.#spill?.memoryIsShort() === true) this.#relieve(this.#spill.store);
    }
    const states = block.states as StateBuffer;
    block.ids[states.length] = id;
    states.push(state);
    this.#length++;
  }

  /** Removes and returns the oldest state, if any. The result is valid until the next `shift` or `pop`. */
  shift(): State | undefined {
    if (this.#length === 0) return undefined;
    for (;;) {
      const block = this.#blocks[this.#head] as Block;
      const states = block.states ?? this.#load(block);
      if (block.first < states.length) {
        this.id = block.ids[block.first] as number;
        this.#length--;
        return states.at(block.first++, this.#scratch);
      }
      this.#setAside(states);
      this.#head++;
      if (this.#head === this.#blocks.length) {
        this.#blocks = [this.#newBlock()];
        this.#head = 0;
      } else if (this.#head > 64 && this.#head * 2 > this.#blocks.length) {
        this.#blocks.splice(0, this.#head);
        this.#head = 0;
      } else this.#blocks[this.#head - 1] = usedUp;
    }
  }

  /** Removes and returns the newest state, if any. The result is valid until the next `shift` or `pop`. */
  pop(): State | undefined {
    if (this.#length === 0) return undefined;
    for (;;) {
      const block = this.#blocks[this.#blocks.length - 1] as Block;
      const states = block.states ?? this.#load(block);
      const last = states.length - 1;
      if (block.first <= last) {
        this.id = block.ids[last] as number;
        this.#length--;
        const state = states.at(last, this.#scratch);
        states.drop();
        return state;
      }
      this.#setAside(states);
      this.#blocks.pop();
    }
  }

  /**
   * Yields the states in blocks, oldest first, without removing them. It leaves out the oldest `skipped` ones. Garbage
   * may be collected between blocks.
   */
  *blocks(
    skipped = 0,
  ): Generator<{ readonly states: readonly State[]; readonly ids: readonly number[] }, undefined> {
    let left = skipped;
    for (const block of this.#blocks.slice(this.#head)) {
      const first = Math.min(block.first + left, block.states?.length ?? this.#blockLength);
      left -= first - block.first;
      const states =
        block.states === undefined ? this.#peek(block).slice(first) : allFrom(block.states, first);
      yield { states, ids: [...block.ids.subarray(first, first + states.length)] };
    }
  }

  /** Visits the waiting states that are not in the store. */
  forEachInMemory(visit: (state: State) => void): void {
    for (const { states, first } of this.#blocks.slice(this.#head)) states?.forEach(first, visit);
  }

  #newBlock(): Block {
    const states = this.#spare ?? new StateBuffer(this.#blockLength, 'sequential');
    this.#spare = undefined;
    return { states, ids: new Uint32Array(this.#blockLength), first: 0, handle: 0 };
  }

  #setAside(states: StateBuffer): void {
    states.clear();
    this.#spare = states;
  }

  /** Reads a spilled block and leaves it spilled. */
  #peek(block: Block): readonly State[] {
    const { store } = this.#spill as Spill;
    const bytes = store.take(block.handle);
    block.handle = store.write(bytes);
    const states: State[] = [];
    this.#codec.decode(bytes, (state) => states.push(state.slice()));
    return states;
  }

  #load(block: Block): StateBuffer {
    const { store } = this.#spill as Spill;
    const states = new StateBuffer(this.#blockLength, 'sequential');
    this.#codec.decode(store.take(block.handle), (state) => states.push(state));
    block.states = states;
    return states;
  }

  #store(block: Block, store: BlockStore): void {
    const { states } = block;
    if (states === undefined || block.first > 0 || states.length === 0) return;
    block.handle = store.write(this.#codec.encode(allFrom(states, 0)));
    block.states = undefined;
  }

  /** Spills the blocks that will not be needed soon: all except the two oldest and the two newest. */
  #relieve(store: BlockStore): void {
    // Blocks before a spilled one were spilled earlier.
    let index = this.#blocks.length - 3;
    while (index > this.#head + 2 && this.#blocks[index - 1]?.states !== undefined) index--;
    for (index = Math.max(index, this.#head + 2); index < this.#blocks.length - 2; index++)
      this.#store(this.#blocks[index] as Block, store);
  }
}

function allFrom(states: StateBuffer, first: number): State[] {
  return Array.from({ length: states.length - first }, (_, index) => states.at(first + index));
}

/** A placeholder for an exhausted block. */
const usedUp: Block = { states: undefined, ids: new Uint32Array(0), first: 0, handle: 0 };
