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

  *statePieces(): Generator<Uint8Array<ArrayBuffer>> {
    const codec = blockCodecOf(this.#model);
    for (const { states } of this.states.blocks()) yield codec.encode(states);
  }
}

/**
 * `own` is the share of the first member, which is this thread. A member is undefined if it never joined. `earlier` has
 * the parents from the checkpoint.
 */
export async function joinedGraph(
  model: Model,
  own: GraphShare,
  members: readonly (Member | undefined)[],
  numbering: Numbering,
  earlier = new NumberList(),
): Promise<StateGraph> {
  const renumbered = numbering.withoutGaps(members.map((member) => member?.numbered ?? 0));
  const joined = members.filter((member) => member !== undefined);
  const graph = new GraphBuilder();

  const parents = new NumberList();
  for (let id = 0; id < earlier.length; id++) parents.push(earlier.get(id));
  for (const member of joined)
    for await (const piece of member.part('parents'))
      wordsOf(piece).forEach((id) => parents.push(renumbered(id)));

  let count = 0;
  const add = (state: State): void => graph.addState(state, parents.get(count++) === NO_PARENT);
  while (own.states.length > 0) add(own.states.shift() as State);
  for (const member of joined.slice(1))
    for await (const piece of member.part('states')) blockCodecOf(model).decode(piece, add);

  for (const member of joined) {
    // The last state of the member before may have been cut short by a violation.
    graph.beginState();
    for await (const pairs of edgesOf(member, renumbered)) addEdges(graph, pairs);
  }
  return graph.build(parents.toArray());
}
