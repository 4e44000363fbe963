/** The state graph of a parallel search. Each worker records what it finds, and the main thread joins the shares. */
import type { Model, State } from '../model/index.ts';
import type { GraphRecorder, StateGraph } from '../search/index.ts';
import {
  GraphBuilder,
  NO_PARENT,
  NumberList,
  StateDeque,
  END_OF_EDGES,
  addEdges,
  blockCodecOf,
  wordsOf,
} from '../search/index.ts';
import type { Numbering } from './numbering.ts';
import type { Member } from './saving.ts';
import { edgesOf } from './saving.ts';

export class GraphShare implements GraphRecorder {
  /** The states that this worker discovered, in the order of their ids. Worker 0 begins with those of the checkpoint. */
  readonly states: StateDeque;
  /** See END_OF_EDGES. */
  readonly edges = new NumberList();
  readonly #model: Model;

  constructor(model: Model) {
    this.#model = model;
    this.states = new StateDeque(model);
  }

  addState(state: State): void {
    this.states.push(state, 0);
  }

  addEdge(target: number, step: number): void {
    this.edges.push(target);
    this.edges.push(step);
  }

  endState(id: number): void {
    this.addEdge(id, END_OF_EDGES);
  }

  *statePieces(from: number): Generator<Uint8Array<ArrayBuffer>> {
    const codec = blockCodecOf(this.#model);
    for (const { states } of this.states.blocks(from)) if (states.length > 0) yield codec.encode(states);
  }
}

/** The part of one worker's share that has been joined. */
interface Joined {
  states: number;
  edgeWords: number;
  /** For each join, latest first: the place of its first state in the worker's ancestry, and its id in the graph. */
  readonly runs: { readonly place: number; readonly id: number }[];
}

/** The graph on the main thread. Each join adds what the workers have found since the last, so states keep their ids. */
export class JoinedGraph {
  readonly #model: Model;
  readonly #own: GraphShare;
  readonly #numbering: Numbering;
  readonly #graph = new GraphBuilder();
  readonly #parents = new NumberList();
  readonly #joined: readonly Joined[];
  #stateCount = 0;
  #isBroken = false;

  /** `own` is the share of the first member, which is this thread. `earlier` has the parents from the checkpoint. */
  constructor(model: Model, own: GraphShare, numbering: Numbering, earlier: NumberList) {
    this.#model = model;
    this.#own = own;
    this.#numbering = numbering;
    this.#joined = Array.from({ length: numbering.workers }, () => ({ states: 0, edgeWords: 0, runs: [] }));
    for (let id = 0; id < earlier.length; id++) this.#parents.push(earlier.get(id));
  }

  /**
   * A member is undefined if it has not entered the search. `mayGrow` is asked between pieces, with the bytes that may be
   * needed at once. If it refuses, this join and all later ones return undefined.
   */
  async join(
    members: readonly (Member | undefined)[],
    mayGrow: (bytes: number) => Promise<boolean>,
  ): Promise<StateGraph | undefined> {
    const graph = this.#graph;
    const parents = this.#parents;
    const shares = this.#joined.flatMap((joined, worker) => {
      const member = members[worker];
      return member === undefined ? [] : [{ member, joined, isOwn: worker === 0 }];
    });
    const ownFrom = this.#stateCount === 0 ? 0 : this.#numbering.before + (this.#joined[0] as Joined).states;
    let id = parents.length;
    for (const { member, joined } of shares) {
      joined.runs.unshift({ place: joined.states, id });
      id += member.numbered - joined.states;
    }
    const givesUp = async (): Promise<boolean> =>
      (this.#isBroken ||= !(await mayGrow(graph.edgeBytes + 13 * id)));
    if (await givesUp()) return undefined;
    for (const { member, joined } of shares)
      for await (const piece of member.part('parents', joined.states))
        wordsOf(piece).forEach((parent) => parents.push(this.#renumbered(parent)));

    const add = (state: State): void => graph.addState(state, parents.get(this.#stateCount++) === NO_PARENT);
    for (const { states } of this.#own.states.blocks(ownFrom)) {
      if (await givesUp()) return undefined;
      states.forEach(add);
    }
    for (const { member, joined } of shares.filter(({ isOwn }) => !isOwn))
      for await (const piece of member.part('states', joined.states)) {
        if (await givesUp()) return undefined;
        blockCodecOf(this.#model).decode(piece, add);
      }

    for (const { member, joined } of shares) {
      joined.states = member.numbered;
      // The last state of the member before may have been cut short by a violation.
      graph.beginState();
      for await (const pairs of edgesOf(member, this.#renumbered, joined.edgeWords)) {
        if (await givesUp()) return undefined;
        addEdges(graph, pairs);
        joined.edgeWords += pairs.length;
      }
    }
    return graph.build(parents.toArray());
  }

  /** NO_PARENT and OUTSIDE, which are one number, stay. */
  readonly #renumbered = (id: number): number => {
    const numbering = this.#numbering;
    if (numbering.isEarlier(id) || id === NO_PARENT) return id;
    const { runs } = this.#joined[numbering.workerOf(id)] as Joined;
    const place = numbering.placeOf(id);
    for (const run of runs) if (place >= run.place) return run.id + place - run.place;
    throw new Error(`state ${id} belongs to no share`);
  };
}
