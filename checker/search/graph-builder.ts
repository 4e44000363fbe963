import type { State } from '../model/index.ts';
import { NumberList } from './ancestry.ts';
import { lengthAfter } from './memory.ts';
import { StateBuffer } from './state-buffer.ts';
import type { StateGraph } from './state-graph.ts';

const STATES_PER_BLOCK = 1 << 10;
/** One-based edge numbers must fit in 32 bits. */
const MOST_EDGES = 2 ** 32 - 1;

/** A step has few successors as a rule, so a scan finds a duplicate sooner than a lookup. */
const MOST_SCANNED = 32;

/** Edges are stored and sent as pairs of a target and a step. Those of one state end with its id and this. */
export const END_OF_EDGES = 0xffffffff;

/** A typed array that doubles when it is full. */
class Growing<T extends Uint32Array | Uint16Array | Uint8Array> {
  array: T;
  length = 0;
  readonly #make: (length: number) => T;
  readonly #most: number;

  constructor(make: (length: number) => T, most: number) {
    this.#make = make;
    this.#most = most;
    this.array = make(Math.min(1 << 10, most));
  }

  push(value: number): void {
    if (this.length === this.array.length) {
      const larger = this.#make(lengthAfter(this.length, this.#most, 'steps between states'));
      larger.set(this.array);
      this.array = larger;
    }
    this.array[this.length++] = value;
  }
}

/** Builds the state graph during a search. Each state is added once, and its outgoing edges are added together. */
export class GraphBuilder {
  /** All blocks except the last are full. */
  readonly #blocks: StateBuffer[] = [];
  #stateCount = 0;
  readonly #initial: number[] = [];
  readonly #firstEdge = new NumberList();
  readonly #edgeCount = new NumberList();
  readonly #expanded = new Growing((length) => new Uint8Array(length), MOST_EDGES);
  readonly #targets: Growing<Uint32Array>;
  readonly #steps: Growing<Uint16Array>;
  /** The first edge of the current state by the current step. */
  #stepStart = 0;
  /** The targets of those edges, after the first MOST_SCANNED. */
  readonly #stepTargets = new Set<number>();
  #edgesStart = 0;
  readonly #queues = new NumberList();
  readonly #levels = new NumberList();
  #withFigures = 0;

  /** Adding more than `mostEdges` edges throws OutOfMemory. */
  constructor(mostEdges = MOST_EDGES) {
    this.#targets = new Growing((length) => new Uint32Array(length), mostEdges);
    this.#steps = new Growing((length) => new Uint16Array(length), mostEdges);
  }

  get edgeBytes(): number {
    return this.#targets.length * 6;
  }

  /** Stores a copy of the state. States are numbered consecutively from 0. */
  addState(state: State, isInitial: boolean): void {
    if (isInitial) this.#initial.push(this.#stateCount);
    if (this.#stateCount % STATES_PER_BLOCK === 0)
      this.#blocks.push(new StateBuffer(STATES_PER_BLOCK, 'random'));
    this.#blocks[this.#blocks.length - 1]?.push(state);
    this.#stateCount++;
    this.#firstEdge.push(0);
    this.#edgeCount.push(0);
    this.#expanded.push(0);
  }

  /** Starts the outgoing edges of a state. They must arrive grouped by step, so that duplicates are detected. */
  beginState(): void {
    this.#edgesStart = this.#stepStart = this.#targets.length;
  }

  addEdge(target: number, step: number): void {
    const count = this.#targets.length;
    if (this.#stepStart < count && this.#steps.array[count - 1] !== step) this.#stepStart = count;
    if (this.#stepStart < count && this.#isRepeated(target)) return;
    this.#targets.push(target);
    this.#steps.push(step);
  }

  #isRepeated(target: number): boolean {
    const { array, length } = this.#targets;
    const start = this.#stepStart;
    for (let edge = Math.min(length, start + MOST_SCANNED) - 1; edge >= start; edge--)
      if (array[edge] === target) return true;
    if (length < start + MOST_SCANNED) return false;
    const others = this.#stepTargets;
    if (length === start + MOST_SCANNED) others.clear();
    return others.size === others.add(target).size;
  }

  endState(id: number): void {
    this.#firstEdge.set(id, this.#edgesStart);
    this.#edgeCount.set(id, this.#targets.length - this.#edgesStart);
    this.#expanded.array[id] = 1;
    this.beginState();
  }

  /**
   * Records the queue length and the level after a state is expanded. Its new successors get provisional values until
   * their own expansion.
   */
  noteStatistics(id: number, queue: number, level: number): void {
    for (; this.#withFigures < this.#stateCount; this.#withFigures++) {
      this.#queues.push(queue);
      this.#levels.push(level + 1);
    }
    this.#queues.set(id, queue);
    this.#levels.set(id, level);
  }

  forEachState(visit: (state: State) => void): void {
    for (const block of this.#blocks) block.forEach(0, visit);
  }

  /** Yields all states, like `StateDeque.blocks`. */
  *blocks(): Generator<{ readonly states: readonly State[]; readonly ids: readonly number[] }, undefined> {
    for (const block of this.#blocks) {
      const states = Array.from({ length: block.length }, (_, index) => block.at(index));
      yield { states, ids: states.map(() => 0) };
    }
  }

  /** Serialises the edges for `addEdges`. */
  *edgePieces(): Generator<Uint8Array> {
    const pairs: number[] = [];
    for (let id = 0; id < this.#stateCount; id++) {
      const first = this.#firstEdge.get(id);
      for (let edge = first; edge < first + this.#edgeCount.get(id); edge++)
        pairs.push(this.#targets.array[edge] as number, this.#steps.array[edge] as number);
      if (this.#expanded.array[id] === 1) pairs.push(id, END_OF_EDGES);
      const endsBlock = (id + 1) % STATES_PER_BLOCK === 0 || id + 1 === this.#stateCount;
      // An empty piece would end the list.
      if (endsBlock && pairs.length > 0) yield new Uint8Array(Uint32Array.from(pairs.splice(0)).buffer);
    }
  }

  /** The graph so far. Later additions do not change the result. */
  build(parents: Uint32Array): StateGraph {
    const blocks = this.#blocks;
    const stateCount = this.#stateCount;
    return {
      stateCount,
      initialStates: this.#initial,
      parents,
      figures:
        this.#withFigures === 0
          ? undefined
          : new Map([
              ['queue', this.#queues.toArray()],
              ['level', this.#levels.toArray()],
            ]),
      firstEdge: this.#firstEdge.toArray(),
      edgeCount: this.#edgeCount.toArray(),
      expanded: this.#expanded.array.slice(0, stateCount),
      edgeTargets: this.#targets.array.subarray(0, this.#targets.length),
      edgeSteps: this.#steps.array.subarray(0, this.#steps.length),
      stateAt: (id, into) => {
        const block = blocks[Math.floor(id / STATES_PER_BLOCK)];
        if (block === undefined || id >= stateCount) throw new RangeError(`there is no state ${id}`);
        return block.at(id % STATES_PER_BLOCK, into);
      },
    };
  }
}

/** The part of a `GraphBuilder` that an `Explorer` uses. */
export type GraphRecorder = Pick<GraphBuilder, 'addState' | 'addEdge' | 'endState'>;

export function addEdges(graph: GraphRecorder, pairs: Uint32Array): void {
  for (let at = 0; at < pairs.length; at += 2) {
    const id = pairs[at] as number;
    const step = pairs[at + 1] as number;
    if (step === END_OF_EDGES) graph.endState(id);
    else graph.addEdge(id, step);
  }
}
