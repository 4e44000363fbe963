/** The state graph of a parallel search. Each worker records what it finds, and the main thread joins the shares. */
import type { Model, State } from '../model/index.ts';
import type { GraphRecorder, StateGraph } from '../search/index.ts';
import { GraphBuilder, NO_PARENT, NumberList, OUTSIDE, StateDeque, blockCodecOf } from '../search/index.ts';
import type { Numbering } from './numbering.ts';
import type { Member } from './saving.ts';

/** Takes the place of a step in the pair that ends the edges of a state. */
const END = 0xffffffff;

export class GraphShare implements GraphRecorder {
  /** The states that this worker discovered, in the order of their ids. */
  readonly states: StateDeque;
  /** Pairs of a target and a step. Those of one state end with its id and END. */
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
    this.addEdge(id, END);
  }

  *statePieces(): Generator<Uint8Array<ArrayBuffer>> {
    const codec = blockCodecOf(this.#model);
    for (const { states } of this.states.blocks()) yield codec.encode(states);
  }
}

/** `own` is the share of the first member, which is this thread. A member is undefined if it never joined. */
export async function joinedGraph(
  model: Model,
  own: GraphShare,
  members: readonly (Member | undefined)[],
  numbering: Numbering,
): Promise<StateGraph> {
  const renumbered = numbering.withoutGaps(members.map((member) => member?.numbered ?? 0));
  const joined = members.filter((member) => member !== undefined);
  const graph = new GraphBuilder();

  const parents = new NumberList();
  for (const member of joined)
    for await (const piece of member.part('parents'))
      numbersIn(piece).forEach((id) => parents.push(id === NO_PARENT ? id : renumbered(id)));

  let count = 0;
  const add = (state: State): void => graph.addState(state, parents.get(count++) === NO_PARENT);
  while (own.states.length > 0) add(own.states.shift() as State);
  for (const member of joined.slice(1))
    for await (const piece of member.part('states')) blockCodecOf(model).decode(piece, add);

  for (const member of joined) {
    // The last state of the member before may have been cut short by a violation.
    graph.beginState();
    for await (const piece of member.part('edges')) addEdges(graph, numbersIn(piece), renumbered);
  }
  return graph.build(parents.toArray());
}

function addEdges(graph: GraphBuilder, pairs: Uint32Array, renumbered: (id: number) => number): void {
  for (let at = 0; at < pairs.length; at += 2) {
    const id = pairs[at] as number;
    const step = pairs[at + 1] as number;
    if (step === END) graph.endState(renumbered(id));
    else graph.addEdge(id === OUTSIDE ? id : renumbered(id), step);
  }
}

function numbersIn({ buffer, byteOffset, byteLength }: Uint8Array): Uint32Array {
  return new Uint32Array(buffer, byteOffset, byteLength / 4);
}
