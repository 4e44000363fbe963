import { TlaEvaluationError } from '../../runtime/tla/index.ts';
import type { Model, State, TemporalProperty } from '../model/index.ts';
import {
  StepFailure,
  classKeyOf,
  isInsideConstraints,
  leavesOf,
  retracing,
  sameState,
} from '../model/index.ts';
import type { StateGraph } from '../search/state-graph.ts';
import { OUTSIDE } from '../search/state-graph.ts';
import { IntList } from './int-list.ts';
import type { MemoryWatch } from './product.ts';
import { inRounds } from './work.ts';
import type { Work } from './work.ts';

/** The ordinal of an edge whose successor is the stored state of its target. */
const STORED = -1;
/** The ordinal of an edge that stands for all successors of its step in its target's class. One is chosen on demand. */
const ANY = -2;
/** The first edge of a state whose steps have not been restored. */
const UNKNOWN = -1;

/** An edge of one state by one step. `ordinal` is the position of its successor among those of the step, or STORED. */
interface RealEdge {
  readonly target: number;
  readonly ordinal: number;
}

/**
 * Restores the steps that a search has merged under SYMMETRY or VIEW.
 *
 * The search records only the class of a successor. That loses what fairness and actions need: whether the step changed
 * the state, and how. So each stored state takes its steps again, and gets one edge for each real successor. An edge
 * keeps only the position of that successor, which is computed again when a formula asks for it.
 *
 * Edges keep their numbers while the graph of the search grows, so all checks can share their evaluations.
 */
export class RealSteps {
  /** False once a step has given other successors than in the search. Its edges then stay as the search recorded them. */
  isFaithful = true;
  private readonly model: Model;
  /** False if only the fairness of steps looks at edges. A step to another class is then known to change the state. */
  private readonly needsEverySuccessor: boolean;
  private readonly firstEdge = new IntList();
  private readonly edgeCount = new IntList();
  private readonly targets = new IntList();
  private readonly steps = new IntList();
  private readonly ordinals = new IntList();
  /** The successors of one state, by step. */
  private latest: { readonly source: number; readonly byStep: Map<number, readonly State[]> } | undefined;

  constructor(model: Model, properties: readonly TemporalProperty[]) {
    this.model = model;
    const formulas = [...properties.map(({ formula }) => formula), ...model.assumedFormulas];
    this.needsEverySuccessor =
      model.hasView || model.hasFairChoices === true || leavesOf(formulas, 'action').length > 0;
  }

  /** Call this after the model has collected its garbage, which invalidates the successors that are cached here. */
  forgetStates(): void {
    this.latest = undefined;
  }

  /** The graph with the states of `searched` and their real steps. All calls must pass graphs of the same search. */
  *graphOf(searched: StateGraph, watchMemory?: MemoryWatch): Work<StateGraph> {
    const { stateCount } = searched;
    // The lists may double, and the result has a copy of the steps.
    watchMemory?.(26 * searched.edgeTargets.length + 24 * stateCount);
    while (this.firstEdge.length < stateCount) {
      this.firstEdge.push(UNKNOWN);
      this.edgeCount.push(0);
    }
    const firstEdge = new Uint32Array(stateCount);
    const edgeCount = new Uint32Array(stateCount);
    yield* inRounds(firstEdge, (source) => {
      if (searched.edgeCount[source] === 0) return;
      if (this.firstEdge.at(source) === UNKNOWN) this.restore(searched, source);
      firstEdge[source] = this.firstEdge.at(source);
      edgeCount[source] = this.edgeCount.at(source);
    });
    const targets = this.targets.view();
    return {
      ...searched,
      firstEdge,
      edgeCount,
      edgeTargets: new Uint32Array(targets.buffer, 0, targets.length),
      edgeSteps: new Uint16Array(this.steps.view()),
      successorAt: (source, edge) => this.successorAt(searched, source, edge),
    };
  }

  private restore(searched: StateGraph, source: number): void {
    const { edgeTargets, edgeSteps } = searched;
    const from = searched.firstEdge[source] as number;
    const to = from + (searched.edgeCount[source] as number);
    const first = this.targets.length;
    let hasLoop = false;
    for (let edge = from; edge < to; edge += 1) hasLoop ||= edgeTargets[edge] === source;
    if (!this.needsEverySuccessor && !hasLoop)
      for (let edge = from; edge < to; edge += 1)
        this.add(edgeSteps[edge] as number, edgeTargets[edge] as number, ANY);
    else {
      const targetsByStep = new Map<number, Set<number>>();
      for (let edge = from; edge < to; edge += 1) {
        const step = edgeSteps[edge] as number;
        targetsByStep.set(
          step,
          (targetsByStep.get(step) ?? new Set<number>()).add(edgeTargets[edge] as number),
        );
      }
      for (const [step, targets] of targetsByStep) {
        const edges = this.edgesBy(searched, source, step, targets);
        this.isFaithful &&= edges !== undefined;
        if (edges === undefined) for (const target of targets) this.add(step, target, STORED);
        else for (const { target, ordinal } of edges) this.add(step, target, ordinal);
      }
    }
    this.firstEdge.set(source, first);
    this.edgeCount.set(source, this.targets.length - first);
  }

  private add(step: number, target: number, ordinal: number): void {
    this.targets.push(target);
    this.steps.push(step);
    this.ordinals.push(ordinal);
  }

  /** The real edges of one step. Undefined unless they lead to the same `targets` as in the search. */
  private edgesBy(
    searched: StateGraph,
    source: number,
    step: number,
    targets: ReadonlySet<number>,
  ): readonly RealEdge[] | undefined {
    const isCut = targets.has(OUTSIDE);
    const edges: RealEdge[] = isCut ? [{ target: OUTSIDE, ordinal: STORED }] : [];
    if (isCut && targets.size === 1) return edges;
    const state = searched.stateAt(source);
    const classes = new Classes(this.model, searched, targets);
    const unmet = new Set(targets);
    unmet.delete(OUTSIDE);
    try {
      const successors = this.successorsOf(searched, source, step);
      return this.again(searched, source, () => {
        for (const [ordinal, next] of successors.entries()) {
          if (sameState(state, next)) unmet.delete(source);
          else if (!isCut || isInsideConstraints(this.model, state, next)) {
            const target = classes.of(next);
            if (target === undefined) return undefined;
            unmet.delete(target);
            edges.push({ target, ordinal: sameState(next, searched.stateAt(target)) ? STORED : ordinal });
          }
        }
        return unmet.size === 0 ? edges : undefined;
      });
    } catch (error) {
      // The search evaluated this without an error, so the result depends on more than the state.
      if (error instanceof StepFailure || error instanceof TlaEvaluationError) return undefined;
      throw error;
    }
  }

  private successorAt(searched: StateGraph, source: number, edge: number): State {
    if (this.ordinals.at(edge) === ANY) this.ordinals.set(edge, this.someOrdinal(searched, source, edge));
    const ordinal = this.ordinals.at(edge);
    const real =
      ordinal === STORED ? undefined : this.successorsOf(searched, source, this.steps.at(edge))[ordinal];
    this.isFaithful &&= ordinal === STORED || real !== undefined;
    return real ?? searched.stateAt(this.targets.at(edge));
  }

  private someOrdinal(searched: StateGraph, source: number, edge: number): number {
    const step = this.steps.at(edge);
    const from = searched.firstEdge[source] as number;
    const targets = searched.edgeTargets
      .subarray(from, from + (searched.edgeCount[source] as number))
      .filter((_, index) => searched.edgeSteps[from + index] === step);
    const edges = this.edgesBy(searched, source, step, new Set(targets));
    this.isFaithful &&= edges !== undefined;
    return edges?.find(({ target }) => target === this.targets.at(edge))?.ordinal ?? STORED;
  }

  private successorsOf(searched: StateGraph, source: number, step: number): readonly State[] {
    if (this.latest?.source !== source) this.latest = { source, byStep: new Map() };
    const known = this.latest.byStep.get(step);
    if (known !== undefined) return known;
    const successors: State[] = [];
    this.again(searched, source, () => {
      this.model.successorsOf(searched.stateAt(source), step, (next) => successors.push(next.slice()));
    });
    this.latest.byStep.set(step, successors);
    return successors;
  }

  /** Evaluates at the level that the state had in the search, and prints nothing. */
  private again<Result>({ figures }: StateGraph, source: number, evaluate: () => Result): Result {
    return retracing(this.model, figures?.get('level')?.[source] ?? 0, evaluate);
  }
}

/** Finds the class of a successor among the targets that the search recorded for its step. */
class Classes {
  private readonly model: Model;
  private readonly graph: StateGraph;
  private readonly targets: readonly number[];
  private byFingerprint: ReadonlyMap<string, number> | undefined;

  constructor(model: Model, graph: StateGraph, targets: ReadonlySet<number>) {
    this.model = model;
    this.graph = graph;
    this.targets = [...targets].filter((target) => target !== OUTSIDE);
  }

  of(state: State): number | undefined {
    const { model, graph, targets } = this;
    // Most steps have one target, and a fingerprint is costly under a symmetry.
    if (targets.length === 1) return targets[0];
    this.byFingerprint ??= new Map(
      targets.map((target) => [classKeyOf(model, graph.stateAt(target)), target]),
    );
    return this.byFingerprint.get(classKeyOf(model, state));
  }
}
