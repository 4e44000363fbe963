import type { StateGraph } from '../search/state-graph.ts';
import { STUTTER } from './propositions.ts';

/**
 * A state and the step that led to it, as an index into `Model.steps`. The step is undefined for the initial state and
 * for stuttering.
 */
export interface BehaviourStep {
  /** The state's id in the graph. */
  readonly state: number;
  readonly step: number | undefined;
  /** The edge of the step, if the graph has `successorAt`. */
  readonly edge?: number;
}

/** A fair behaviour of the specification that violates a property. */
export interface Counterexample {
  /**
   * - `lasso`: after the last state, the behaviour returns to `loop.to` and repeats.
   * - `stuttering`: the behaviour stays in the last state for ever.
   * - `finite`: the last state or step violates the property, whatever follows.
   */
  readonly kind: 'lasso' | 'stuttering' | 'finite';
  readonly states: readonly BehaviourStep[];
  /** The index in `states` at which the cycle starts, and the step that returns there. Undefined for a finite behaviour. */
  readonly loop: ({ readonly to: number } & Omit<BehaviourStep, 'state'>) | undefined;
}

/** The finite behaviour that follows `edges` (edge indices, or STUTTER) from `start`. */
export function finiteBehaviour(graph: StateGraph, start: number, edges: readonly number[]): Counterexample {
  return { kind: 'finite', states: statesAlong(graph, start, edges), loop: undefined };
}

/**
 * The behaviour that follows `prefix` from `start`, then repeats `cycle`. Stuttering is omitted unless the cycle has
 * nothing else.
 */
export function infiniteBehaviour(
  graph: StateGraph,
  start: number,
  prefix: readonly number[],
  cycle: readonly number[],
): Counterexample {
  const before = prefix.filter((edge) => edge !== STUTTER);
  const changes = cycle.filter((edge) => edge !== STUTTER);
  if (changes.length === 0) {
    const states = statesAlong(graph, start, before);
    return { kind: 'stuttering', states, loop: { to: states.length - 1, step: undefined } };
  }
  const repeated = changes.slice(0, periodOf(changes));
  // Rotate the cycle to shorten the prefix: u a (v a) (v a) ... equals u (a v) (a v) ...
  let turns = 0;
  const fromEnd = (edges: readonly number[], index: number): number | undefined =>
    edges[edges.length - 1 - (index % edges.length)];
  while (turns < before.length && fromEnd(before, turns) === fromEnd(repeated, turns)) turns += 1;
  const split = repeated.length - (turns % repeated.length);
  const turned = [...repeated.slice(split), ...repeated.slice(0, split)];
  const lead = before.slice(0, before.length - turns);
  const states = statesAlong(graph, start, [...lead, ...turned.slice(0, -1)]);
  return {
    kind: 'lasso',
    states,
    loop: { to: lead.length, ...stepAlong(graph, turned.at(-1) as number) },
  };
}

function statesAlong(graph: StateGraph, start: number, edges: readonly number[]): BehaviourStep[] {
  const states: BehaviourStep[] = [{ state: start, step: undefined }];
  let at = start;
  for (const edge of edges) {
    if (edge !== STUTTER) at = graph.edgeTargets[edge] ?? 0;
    states.push({ state: at, ...stepAlong(graph, edge) });
  }
  return states;
}

function stepAlong(graph: StateGraph, edge: number): Omit<BehaviourStep, 'state'> {
  if (edge === STUTTER) return { step: undefined };
  const step = graph.edgeSteps[edge];
  return graph.successorAt === undefined ? { step } : { step, edge };
}

/** The length of the shortest sequence of which `edges` is a repetition. */
function periodOf(edges: readonly number[]): number {
  for (let length = 1; length <= edges.length / 2; length += 1) {
    if (edges.length % length !== 0) continue;
    if (edges.every((edge, at) => edge === edges[at % length])) return length;
  }
  return edges.length;
}
