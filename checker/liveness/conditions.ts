import type { State, StepFairness } from '../model/index.ts';
import { sameState } from '../model/index.ts';
import type { StateGraph } from '../search/state-graph.ts';
import { OUTSIDE, isIdle, stateAfter } from '../search/state-graph.ts';
import type { Automaton } from './automaton.ts';
import type { Limits } from './branches.ts';
import { isEnabled } from './checked-model.ts';
import type { CheckedModel } from './checked-model.ts';
import type { Propositions } from './propositions.ts';
import { STUTTER } from './propositions.ts';
import type { Term } from './terms.ts';
import { inRounds } from './work.ts';
import type { Work } from './work.ts';

/** Tests an edge of a product, given its source state, its edge in the graph or STUTTER, and its transition. */
export type EdgeTest = (state: number, step: number, transition: number) => boolean;

/**
 * An acceptance condition on a cycle: if an edge triggers it, some edge must fulfil it. Without `triggers`, it must
 * always be fulfilled.
 */
export interface Condition {
  readonly triggers: EdgeTest | undefined;
  readonly fulfils: EdgeTest;
}

/** True if repeating one edge for ever satisfies the condition. */
export function allowsLoop(
  { triggers, fulfils }: Condition,
  state: number,
  step: number,
  transition: number,
): boolean {
  return fulfils(state, step, transition) || (triggers !== undefined && !triggers(state, step, transition));
}

/** Records the edges that change nothing but the marks of timers. See model/machine/timer-marks.ts. */
class MarkEdges {
  /** One bit per edge, set if its step only waits for a timer. */
  readonly markingBits: Uint32Array;
  /** One bit per edge, set if its step only restarts a timer for which a process waits. */
  readonly unmarkingBits: Uint32Array;
  private readonly graph: StateGraph;
  private readonly onlyRemovesMarks: (before: State, after: State) => boolean;

  constructor(graph: StateGraph, onlyRemovesMarks: MarkEdges['onlyRemovesMarks']) {
    const words = (graph.edgeTargets.length + 31) >>> 5;
    this.markingBits = new Uint32Array(words);
    this.unmarkingBits = new Uint32Array(words);
    this.graph = graph;
    this.onlyRemovesMarks = onlyRemovesMarks;
  }

  /** Sets the bits of the state's edges, which are those from `from` up to `to`. */
  classify(state: number, from: number, to: number): void {
    const { graph, onlyRemovesMarks } = this;
    const before = graph.stateAt(state).slice();
    for (let edge = from; edge < to; edge += 1) {
      if (graph.edgeTargets[edge] === OUTSIDE || isIdle(graph, state, edge)) continue;
      const after = stateAfter(graph, state, edge);
      if (onlyRemovesMarks(before, after)) setBit(this.unmarkingBits, edge);
      else if (onlyRemovesMarks(after, before)) setBit(this.markingBits, edge);
    }
  }
}

/** Records where in the state graph each fairness condition is enabled and taken. */
export class FairnessTable {
  private readonly fairness: readonly StepFairness[];
  private readonly countsAsTurn: CheckedModel['countsAsTurn'];
  private readonly graph: StateGraph;
  /** For each fairness condition, one bit per state. */
  private readonly enabledBits: readonly Uint32Array[];
  /** One bit per edge, set if another edge connects the same two states. */
  private readonly parallelBits: Uint32Array | undefined;
  /** Undefined if the model has no timers with marks. */
  private readonly marks: MarkEdges | undefined;

  private constructor(
    graph: StateGraph,
    model: CheckedModel,
    enabledBits: readonly Uint32Array[],
    marks: MarkEdges | undefined,
  ) {
    this.marks = marks;
    this.graph = graph;
    this.fairness = model.fairness;
    this.countsAsTurn = model.countsAsTurn;
    this.enabledBits = enabledBits;
    // Fair choices depend on who takes a step, so a process must then take its own, as it does in a program.
    this.parallelBits =
      model.hasFairChoices === true || this.fairness.length === 0 ? undefined : parallelEdges(graph);
  }

  static *of(graph: StateGraph, model: CheckedModel, isIncomplete: boolean): Work<FairnessTable> {
    const { fairness, isUnforced, onlyRemovesMarks } = model;
    const setsByStep: number[][] = model.steps.map(() => []);
    fairness.forEach((each, set) => {
      for (const step of each.steps) setsByStep[step]?.push(set);
    });
    const enabledBits = fairness.map(() => new Uint32Array((graph.stateCount + 31) >>> 5));
    const marks = onlyRemovesMarks && new MarkEdges(graph, onlyRemovesMarks);
    yield* inRounds({ length: fairness.length === 0 ? 0 : graph.stateCount }, (state) => {
      const from = graph.firstEdge[state] ?? 0;
      const to = from + (graph.edgeCount[state] ?? 0);
      if (from === to && isIncomplete && graph.expanded?.[state] !== 1) {
        // The state may not have been expanded, so evaluate its steps on the model.
        fairness.forEach((each, set) => {
          if (isEnabled(model, graph.stateAt(state), each)) setBit(enabledBits[set], state);
        });
      }
      marks?.classify(state, from, to);
      // The question runs the step, so its edges in a row share one answer.
      let askedStep: number | undefined;
      let isForced = true;
      for (let edge = from; edge < to; edge += 1) {
        // ENABLED <<A>>_vars needs a successor that differs, even one outside the constraints.
        if (isIdle(graph, state, edge) || hasBit(marks?.unmarkingBits, edge)) continue;
        const step = graph.edgeSteps[edge] ?? 0;
        if (step !== askedStep) isForced = isUnforced?.(graph.stateAt(state), step) !== true;
        askedStep = step;
        if (!isForced) continue;
        for (const set of setsByStep[step] ?? []) {
          setBit(enabledBits[set], state);
        }
      }
    });
    return new FairnessTable(graph, model, enabledBits, marks);
  }

  conditions(): readonly Condition[] {
    const { parallelBits, marks } = this;
    const { edgeSteps } = this.graph;
    const unmarkingBits = marks?.unmarkingBits;
    return this.fairness.map(({ strong, steps, substitutes }, set): Condition => {
      const enabledBits = this.enabledBits[set];
      const takesOwn: EdgeTest = (state, step) =>
        step !== STUTTER &&
        hasBit(enabledBits, state) &&
        !hasBit(unmarkingBits, step) &&
        (steps.has(edgeSteps[step] as number) ||
          (hasBit(parallelBits, step) && this.makesSameChange(steps, state, step)));
      const takesSubstitute = (state: number, step: number): boolean =>
        step !== STUTTER &&
        substitutes?.has(edgeSteps[step] as number) === true &&
        !isIdle(this.graph, state, step) &&
        !hasBit(unmarkingBits, step) &&
        !hasBit(marks?.markingBits, step);
      const taken = this.withOtherTurns(
        steps,
        substitutes === undefined
          ? takesOwn
          : (state, step) => takesOwn(state, step, 0) || takesSubstitute(state, step),
      );
      if (strong) return { triggers: (state) => hasBit(enabledBits, state), fulfils: taken };
      return {
        triggers: undefined,
        fulfils: (state, step) => !hasBit(enabledBits, state) || taken(state, step, 0),
      };
    });
  }

  /** Widens a test by the edges that the model counts as a turn of the steps. That runs the spec, so each edge is asked once. */
  private withOtherTurns(steps: ReadonlySet<number>, takes: EdgeTest): EdgeTest {
    const { graph, countsAsTurn } = this;
    if (countsAsTurn === undefined) return takes;
    const known = new Map<number, boolean>();
    return (state, edge) => {
      if (takes(state, edge, 0)) return true;
      if (edge === STUTTER) return false;
      if (!known.has(edge)) {
        const before = graph.stateAt(state).slice();
        const after = stateAfter(graph, state, edge).slice();
        known.set(edge, countsAsTurn(steps, { before, step: graph.edgeSteps[edge] as number, after }));
      }
      return known.get(edge) === true;
    };
  }

  /** <<A>>_vars depends only on the two states, so A counts as taken if any of its steps connects them. */
  private makesSameChange(steps: ReadonlySet<number>, state: number, taken: number): boolean {
    const { firstEdge, edgeCount, edgeTargets, edgeSteps, successorAt } = this.graph;
    const target = edgeTargets[taken];
    const from = firstEdge[state] ?? 0;
    const to = from + (edgeCount[state] ?? 0);
    for (let edge = from; edge < to; edge += 1) {
      if (edgeTargets[edge] !== target || !steps.has(edgeSteps[edge] ?? 0)) continue;
      if (successorAt === undefined || sameState(successorAt(state, edge), successorAt(state, taken)))
        return true;
    }
    return false;
  }
}

function parallelEdges({ stateCount, firstEdge, edgeCount, edgeTargets }: StateGraph): Uint32Array {
  const bits = new Uint32Array((edgeTargets.length + 31) >>> 5);
  /** For each state, the one-based number of the last edge to it. */
  const lastEdgeTo = new Uint32Array(stateCount);
  for (let state = 0; state < stateCount; state += 1) {
    const from = firstEdge[state] ?? 0;
    const to = from + (edgeCount[state] ?? 0);
    for (let edge = from; edge < to; edge += 1) {
      const target = edgeTargets[edge] ?? OUTSIDE;
      if (target === OUTSIDE) continue;
      const last = lastEdgeTo[target] ?? 0;
      if (last > from) {
        setBit(bits, last - 1);
        setBit(bits, edge);
      }
      lastEdgeTo[target] = edge + 1;
    }
  }
  return bits;
}

function hasBit(bits: Uint32Array | undefined, at: number): boolean {
  return (((bits?.[at >>> 5] ?? 0) >>> (at & 31)) & 1) !== 0;
}

function setBit(bits: Uint32Array | undefined, at: number): void {
  if (bits !== undefined) bits[at >>> 5] = (bits[at >>> 5] ?? 0) | (1 << (at & 31));
}

export function conditionsOfLimits(
  { recurring, streett }: Limits,
  propositions: Propositions,
): readonly Condition[] {
  const testOf =
    (term: Term): EdgeTest =>
    (state, step) =>
      propositions.holdsOnStep(term, state, step);
  return [
    ...recurring.map((term) => ({ triggers: undefined, fulfils: testOf(term) })),
    ...streett.map(({ given, then }) => ({ triggers: testOf(given), fulfils: testOf(then) })),
  ];
}

/** The product must be complete, so that all eventualities are known. */
export function conditionsOfAutomaton({ eventualityCount, transitions }: Automaton): readonly Condition[] {
  return Array.from({ length: eventualityCount }, (_, eventuality) => ({
    triggers: undefined,
    fulfils: (_state, _step, transition) => transitions[transition]?.postponed.has(eventuality) === false,
  }));
}
