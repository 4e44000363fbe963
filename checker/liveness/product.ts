import type { StateGraph } from '../search/state-graph.ts';
import { OUTSIDE } from '../search/state-graph.ts';
import type { Automaton, Transition } from './automaton.ts';
import { IntList, PairIndex } from './int-list.ts';
import type { Propositions } from './propositions.ts';
import { STUTTER } from './propositions.ts';
import type { Term } from './terms.ts';
import { inRounds } from './work.ts';
import type { Work } from './work.ts';

/** The parent edge of a start node. */
export const ROOT = -1;

/**
 * The product of an automaton and the state graph, with a stuttering step added to each state. Nodes are numbered in
 * breadth-first order. The edges of node n run from `edgeStart[n]` up to `edgeStart[n + 1]`.
 */
export interface Product {
  readonly nodeCount: number;
  /** The graph state of each node. */
  readonly states: Int32Array;
  /** The edge by which a node was first reached, or ROOT. */
  readonly parentEdges: Int32Array;
  readonly edgeStart: Int32Array;
  readonly edgeSources: Int32Array;
  readonly edgeTargets: Int32Array;
  /** The index of the corresponding edge in the state graph, or STUTTER. */
  readonly edgeSteps: Int32Array;
  /** Indices into `transitions`. */
  readonly edgeTransitions: Int32Array;
  readonly transitions: readonly Transition[];
}

/** Learns how many more bytes the check is about to need. It may throw to end the check. */
export type MemoryWatch = (growthBytes: number) => void;

/** Builds products on one graph. Each reuses the memory of the one before, which it invalidates. */
export class ProductBuilder {
  private readonly graph: StateGraph;
  private readonly propositions: Propositions;
  private readonly watch: MemoryWatch | undefined;
  private readonly nodes: PairIndex;
  private readonly parentEdges = new IntList();
  private readonly edgeStart = new IntList();
  private readonly edgeSources = new IntList();
  private readonly edgeTargets = new IntList();
  private readonly edgeSteps = new IntList();
  private readonly edgeTransitions = new IntList();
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
    this.nodes = new PairIndex(graph.stateCount);
  }

  /** The part of the product that is reachable from `starts`, paired with the automaton's initial state. */
  *build(automaton: Automaton, starts: Uint32Array): Work<Product> {
    const { nodes, parentEdges, edgeStart, edgeSources, edgeTargets, edgeSteps, edgeTransitions } = this;
    nodes.clear();
    for (const list of [parentEdges, edgeStart, edgeSources, edgeTargets, edgeSteps, edgeTransitions])
      list.length = 0;
    yield* inRounds(starts, (index) => this.reach(starts[index] as number, automaton.initial, ROOT));
    edgeStart.push(0);
    yield* inRounds(parentEdges, (node) => this.expand(node, automaton));
    return {
      nodeCount: nodes.size,
      states: nodes.firsts.view(),
      parentEdges: parentEdges.view(),
      edgeStart: edgeStart.view(),
      edgeSources: edgeSources.view(),
      edgeTargets: edgeTargets.view(),
      edgeSteps: edgeSteps.view(),
      edgeTransitions: edgeTransitions.view(),
      transitions: automaton.transitions,
    };
  }

  private reach(state: number, automatonState: number, edge: number): number {
    const node = this.nodes.numberOf(state, automatonState);
    if (node === this.parentEdges.length) this.parentEdges.push(edge);
    return node;
  }

  private expand(node: number, automaton: Automaton): void {
    const { graph, nodes, edgeSources } = this;
    // A list of edges is copied when it grows, and the search for cycles keeps up to seven numbers per node.
    if (node % 1024 === 0) this.watch?.(4 * (edgeSources.length + 7 * nodes.size));
    const state = nodes.firsts.at(node);
    const automatonState = nodes.seconds.at(node);
    this.state = state;
    this.step = STUTTER;
    this.dependsOnStep = false as boolean;
    let transitions = automaton.transitionsOn(automatonState, this.holds);
    if (transitions.length > 0 || this.dependsOnStep) {
      const from = graph.firstEdge[state] as number;
      const to = from + (graph.edgeCount[state] as number);
      this.connect(node, state, transitions);
      for (let edge = from; edge < to; edge += 1) {
        const next = graph.edgeTargets[edge] as number;
        // A step that changes nothing is stuttering.
        if (next === OUTSIDE || next === state) continue;
        this.step = edge;
        if (this.dependsOnStep) transitions = automaton.transitionsOn(automatonState, this.holds);
        this.connect(node, next, transitions);
      }
    }
    this.edgeStart.push(edgeSources.length);
  }

  private connect(node: number, next: number, transitions: readonly Transition[]): void {
    for (let index = 0; index < transitions.length; index += 1) {
      const { id, target } = transitions[index] as Transition;
      this.edgeTargets.push(this.reach(next, target, this.edgeSources.length));
      this.edgeSources.push(node);
      this.edgeSteps.push(this.step);
      this.edgeTransitions.push(id);
    }
  }
}
