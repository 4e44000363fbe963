import type { State } from '../model/index.ts';

/** The parent of an initial state, in `StateGraph.parents`. */
export const NO_PARENT = 0xffffffff;
/**
 * The target of an edge that a CONSTRAINT or ACTION_CONSTRAINT cuts off. The step counts as enabled, but no behaviour
 * takes it.
 */
export const OUTSIDE = 0xffffffff;

/**
 * The explored states and steps, kept for liveness checking. States are numbered from 0 in order of discovery. Under
 * SYMMETRY and VIEW, an id covers all states with the same fingerprint, and `stateAt` returns the first one found.
 *
 * The edges of state s have the indices `firstEdge[s]` to `firstEdge[s] + edgeCount[s] - 1` in `edgeTargets` and
 * `edgeSteps`. Each pair of step and successor appears once. A step that changes nothing is a self-loop, but the
 * stuttering of a terminated algorithm is not an edge. The typed arrays may be longer than needed.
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
}
