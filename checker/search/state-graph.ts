import type { State } from '../model/index.ts';

/** The parent of an initial state, in `StateGraph.parents`. */
export const NO_PARENT = 0xffffffff;
/**
 * The target of an edge that a CONSTRAINT or ACTION_CONSTRAINT cuts off. The step changes the state and counts as
 * enabled, but no behaviour takes it.
 */
export const OUTSIDE = 0xffffffff;

/**
 * The explored states and steps, kept for liveness checking. States are numbered from 0 in order of discovery. Under
 * SYMMETRY and VIEW, an id covers all states with the same fingerprint, and `stateAt` returns the first one found.
 *
 * The edges of state s have the indices `firstEdge[s]` to `firstEdge[s] + edgeCount[s] - 1` in `edgeTargets` and
 * `edgeSteps`. Each pair of step and successor appears once. A step that changes nothing is a self-loop, but the
 * stuttering of a terminated algorithm is not an edge.
 */
export interface StateGraph {
  readonly stateCount: number;
  /** Ids of the initial states inside the constraints. */
  readonly initialStates: readonly number[];
  /**
   * The state from which each state was first reached, or NO_PARENT. After a breadth-first search, parents form
   * shortest paths.
   */
  readonly parents: Uint32Array;
  readonly firstEdge: Uint32Array;
  readonly edgeCount: Uint32Array;
  /** 1 for each state whose successors were visited. The others have no edges. Absent if that is not known. */
  readonly expanded?: Uint8Array | undefined;
  /** The state an edge leads to, or OUTSIDE. */
  readonly edgeTargets: Uint32Array;
  /** The step of each edge, as an index into `Model.steps`. */
  readonly edgeSteps: Uint16Array;
  /**
   * The values of TLCGet right after each state was expanded, which is when TLC evaluates temporal properties on it.
   * Present only if the model uses TLCGet.
   */
  readonly figures?: ReadonlyMap<string, Uint32Array> | undefined;
  /** May unpack the state into `into`. The caller must not modify the result. */
  stateAt(id: number, into?: State[number][]): State;
  /**
   * The state that an edge really leads to, which may differ from the stored state of its target. Only the graphs of
   * `RealSteps` have this. They have an edge for each real successor that differs from its source, and no others. So a
   * self-loop there changes the state.
   */
  readonly successorAt?: (source: number, edge: number) => State;
}

/** The state after an edge that stays inside the constraints. See `stateAt` for `into`. */
export function stateAfter(graph: StateGraph, source: number, edge: number, into?: State[number][]): State {
  return graph.successorAt?.(source, edge) ?? graph.stateAt(graph.edgeTargets[edge] as number, into);
}

/** True if the step of an edge changes nothing, so that it is stuttering. */
export function isIdle(graph: StateGraph, source: number, edge: number): boolean {
  return graph.edgeTargets[edge] === source && graph.successorAt === undefined;
}

/**
 * The graph without its unexpanded states. Steps to them lead OUTSIDE, so they still count as enabled. Every behaviour
 * of the result is therefore one of the whole graph, and is just as fair there.
 */
export function expandedPart(graph: StateGraph): StateGraph {
  const { expanded, initialStates } = graph;
  if (expanded === undefined) return graph;
  const edgeTargets = graph.edgeTargets.slice();
  for (let edge = 0; edge < edgeTargets.length; edge += 1) {
    const target = edgeTargets[edge] as number;
    if (target < expanded.length && expanded[target] === 0) edgeTargets[edge] = OUTSIDE;
  }
  // These are the fields of a GraphBuilder's graph in their order. V8 would give a spread another hidden class, and the
  // check of the whole graph would then discard all the optimised code of the early checks.
  const part: StateGraph = {
    stateCount: graph.stateCount,
    initialStates: initialStates.filter((state) => expanded[state] === 1),
    parents: graph.parents,
    figures: graph.figures,
    firstEdge: graph.firstEdge,
    edgeCount: graph.edgeCount,
    expanded,
    edgeTargets,
    edgeSteps: graph.edgeSteps,
    stateAt: (id, into) => graph.stateAt(id, into),
  };
  return graph.successorAt === undefined ? part : { ...part, successorAt: graph.successorAt };
}
