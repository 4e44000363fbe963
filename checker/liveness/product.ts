import type { StateGraph } from '../search/state-graph.ts';
import { OUTSIDE, isIdle } from '../search/state-graph.ts';
import type { Automaton, Transition } from './automaton.ts';
import { IntList, PairMap } from './int-list.ts';
import type { Propositions } from './propositions.ts';
import { STUTTER } from './propositions.ts';
import type { Term } from './terms.ts';
import { inRounds } from './work.ts';
import type { Work } from './work.ts';

/** The parent edge of a start node. */
export const ROOT = -1;

/**
 * The product of an automaton and the state graph, with a stuttering step added to each state. Nodes are numbered in
 * breadth-first order, and those without transitions are left out. The edges of node n run from `edgeStart[n]` up to `edgeStart[n + 1]`.
 */
export interface Product {
  readonly nodeCount: number;
  /** The graph state of each node. */
  readonly states: Int32Array;
  /** The edge by which a node was first reached, or ROOT. */
  readonly parentEdges: Int32Array;
  readonly edgeStart: Int32Array;
  readonly edgeTargets: Int32Array;
  /** The index of the corresponding edge in the state graph, or STUTTER. */
  readonly edgeSteps: Int32Array;
  /** Indices into `transitions`. */
  readonly edgeTransitions: Int32Array;
  readonly transitions: readonly Transition[];
}

/** The node that an edge leaves. */
export function sourceOf({ edgeStart, nodeCount }: Product, edge: number): number {
  let low = 0;
  let high = nodeCount;
  while (high - low > 1) {
    const middle = (low + high) >>> 1;
    if ((edgeStart[middle] as number) <= edge) low = middle;
    else high = middle;
  }
  return low;
}

/** Learns how many more bytes the check is about to need. It may throw to end the check. */
export type MemoryWatch = (growthBytes: number) => void;

/** Stands for a pair of states that has no transitions. */
const NO_NODE = -2;

/** Builds products on one graph. Each reuses the memory of the one before, which it invalidates. */
export class ProductBuilder {
  private readonly graph: StateGraph;
  private readonly propositions: Propositions;
  private readonly watch: MemoryWatch | undefined;
  /** One more than the node of each pair of a graph state and an automaton state. */
  private readonly nodes: PairMap;
  private readonly states = new IntList();
  private readonly automatonStates = new IntList();
  private readonly parentEdges = new IntList();
  private readonly edgeStart = new IntList();
  private readonly edgeTargets = new IntList();
  private readonly edgeSteps = new IntList();
  private readonly edgeTransitions = new IntList();
  private hasReserved = false;
  /** The step that `holds` is about. */
  private state = 0;
  private step = STUTTER;
  private dependsOnStep = false;
  private readonly holds = (term: Term): boolean => {
    this.dependsOnStep ||= !term.isStateLevel;
    return this.propositions.holdsOnStep(term, this.state, this.step);
  };

  constructor(graph: StateGraph, propositions: Propositions, watch?: MemoryWatch) {
    this.graph = graph;
    this.propositions = propositions;
    this.watch = watch;
    this.nodes = new PairMap(graph.stateCount);
  }

  /**
   * The part of the product that is reachable from `starts`, paired with the automaton's initial state. With
   * `ignoresStuttering`, the automaton first reads each start once more. That spares the product a node with all the edges
   * of that state.
   */
  *build(automaton: Automaton, starts: Uint32Array, ignoresStuttering: boolean): Work<Product> {
    const {
      graph,
      states,
      automatonStates,
      parentEdges,
      edgeStart,
      edgeTargets,
      edgeSteps,
      edgeTransitions,
    } = this;
    const ofNodes = [states, automatonStates, parentEdges, edgeStart];
    const ofEdges = [edgeTargets, edgeSteps, edgeTransitions];
    this.nodes.clear();
    for (const list of [...ofNodes, ...ofEdges]) list.length = 0;
    // Many products are as large as the graph. Memory that stays unused costs only addresses.
    const edgeCount = graph.edgeTargets.length + graph.stateCount;
    if (!this.hasReserved) this.watch?.(4 * (ofEdges.length * edgeCount + ofNodes.length * graph.stateCount));
    this.hasReserved = true;
    for (const list of ofNodes) list.reserve(graph.stateCount + 1);
    for (const list of ofEdges) list.reserve(edgeCount);
    yield* inRounds(starts, (index) => {
      const state = starts[index] as number;
      if (!ignoresStuttering) this.reach(automaton, state, automaton.initial, ROOT);
      else
        for (const { target } of this.transitionsOn(automaton, automaton.initial, state, STUTTER))
          this.reach(automaton, state, target, ROOT);
    });
    edgeStart.push(0);
    yield* inRounds(states, (node) => this.expand(node, automaton));
    return {
      nodeCount: states.length,
      states: states.view(),
      parentEdges: parentEdges.view(),
      edgeStart: edgeStart.view(),
      edgeTargets: edgeTargets.view(),
      edgeSteps: edgeSteps.view(),
      edgeTransitions: edgeTransitions.view(),
      transitions: automaton.transitions,
    };
  }

  private transitionsOn(
    automaton: Automaton,
    automatonState: number,
    state: number,
    step: number,
  ): readonly Transition[] {
    this.state = state;
    this.step = step;
    this.dependsOnStep = false;
    return automaton.transitionsOn(automatonState, this.holds);
  }

  /** Returns the node of a pair, or NO_NODE. A new one gets `edge` as its parent. */
  private reach(automaton: Automaton, state: number, automatonState: number, edge: number): number {
    const known = this.nodes.get(state, automatonState);
    return known === 0 ? this.add(automaton, state, automatonState, edge) : known - 1;
  }

  private add(automaton: Automaton, state: number, automatonState: number, edge: number): number {
    const hasTransitions =
      this.transitionsOn(automaton, automatonState, state, STUTTER).length > 0 || this.dependsOnStep;
    const node = hasTransitions ? this.states.length : NO_NODE;
    this.nodes.add(state, automatonState, node + 1);
    if (!hasTransitions) return node;
    this.states.push(state);
    this.automatonStates.push(automatonState);
    this.parentEdges.push(edge);
    return node;
  }

  private expand(node: number, automaton: Automaton): void {
    const { graph, edgeTargets, edgeSteps, edgeTransitions } = this;
    // A list of edges is copied when it grows, and the search for cycles keeps up to seven numbers per node.
    if (node % 1024 === 0) this.watch?.(4 * (edgeTargets.length + 7 * this.states.length));
    const state = this.states.at(node);
    const automatonState = this.automatonStates.at(node);
    let transitions = this.transitionsOn(automaton, automatonState, state, STUTTER);
    const { dependsOnStep } = this;
    const from = graph.firstEdge[state] as number;
    const to = from + (graph.edgeCount[state] as number);
    // The first round is for the stuttering step.
    for (let edge = from - 1; edge < to; edge += 1) {
      const step = edge < from ? STUTTER : edge;
      const next = edge < from ? state : (graph.edgeTargets[edge] as number);
      if (step !== STUTTER) {
        if (next === OUTSIDE || isIdle(graph, state, edge)) continue;
        if (dependsOnStep) transitions = this.transitionsOn(automaton, automatonState, state, step);
      }
      for (let index = 0; index < transitions.length; index += 1) {
        const { id, target } = transitions[index] as Transition;
        const reached = this.reach(automaton, next, target, edgeTargets.length);
        if (reached === NO_NODE) continue;
        edgeTargets.push(reached);
        edgeSteps.push(step);
        edgeTransitions.push(id);
      }
    }
    this.edgeStart.push(edgeTargets.length);
  }
}
