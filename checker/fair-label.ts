/**
 * Finds the states in which a label with a fair `either` may idle for ever. See wasted-turns.ts for an example.
 *
 * While the label idles, only the other processes move, so the system ends up in one of their cycles. This file finds those
 * cycles in the state graph, and runs the label's step in their states. fair-turns.ts then judges each cycle.
 */
import type { Section } from '../compiler/internals.ts';
import { FairRuns } from './fair-runs.ts';
import { wastefulAmong } from './fair-turns.ts';
import type { Turns } from './fair-turns.ts';
import { inRounds } from './liveness/index.ts';
import type { Work } from './liveness/index.ts';
import type { ExecutableModel } from './model/executable-model.ts';
import { classKeyOf } from './model/index.ts';
import type { ModelStep, State } from './model/index.ts';
import type { SlowAccess } from './report/assumed/slow-accesses.ts';
import type { StateGraph } from './search/index.ts';
import { OUTSIDE } from './search/state-graph.ts';
import { strongComponents } from './search/strong-components.ts';

/** For each step, the `classKeyOf` each state in which it may idle. */
export type IdleStates = Map<number, Set<string>>;

/** These stand in place of the number of a step. */
const NONE = -1;
const SEVERAL = -2;

/** A label with a fair `either`. It has a step for each process that runs it. */
export class FairLabel {
  readonly steps: readonly number[];
  readonly runs: FairRuns;
  private readonly model: ExecutableModel;
  private readonly graph: StateGraph;

  /** @param slow Runs with these accesses may never get a turn. */
  constructor(
    model: ExecutableModel,
    graph: StateGraph,
    steps: readonly number[],
    slow: readonly SlowAccess[],
  ) {
    const span = model.steps[steps[0] as number]?.span;
    const section = model.parts.sections.find((one) => one.section.span === span)?.section as Section;
    this.model = model;
    this.graph = graph;
    this.steps = steps;
    this.runs = new FairRuns(model, section, slow);
  }

  /** True if a SYMMETRY may swap the label's processes from one state to the next. They are then taken for one. */
  get confusesProcesses(): boolean {
    const { model } = this;
    return this.steps.some((step) => {
      const self = model.processes[(model.steps[step] as ModelStep).process]?.self;
      return model.hasSymmetry && self !== undefined && model.isPermuted(self);
    });
  }

  /**
   * Finds the states in which the label may idle for ever, although fairness forces it.
   * @param tied See `wastefulAmong`.
   */
  *idleStates(tied: ReadonlySet<number>): Work<IdleStates> {
    const found: IdleStates = new Map();
    if (this.runs.knownTurns.length === 0) yield* this.learnTurns();
    // Most labels are harmless whichever states follow each other.
    if (wastefulAmong(this.runs.knownTurns, tied).length === 0) return found;

    for (const steps of this.confusesProcesses ? [this.steps] : this.steps.map((step) => [step])) {
      const forcedSteps = yield* this.forcedStepsAmong(steps);
      const successorsOf = (state: number): readonly number[] =>
        this.successorsBeside(forcedSteps[state] as number, state);
      for (const component of strongComponents(this.graph.stateCount, successorsOf))
        yield* this.judge(component, steps, tied, found);
    }
    return found;
  }

  private learnTurns(): Work<void> {
    const { graph, steps } = this;
    return inRounds({ length: graph.stateCount }, (id) => {
      let state: State | undefined;
      for (const step of steps)
        if (this.hasEdge(id, step)) this.runs.turnsIn((state ??= graph.stateAt(id).slice()), step);
    });
  }

  /** For each state, the one of these steps that fairness forces there. */
  private *forcedStepsAmong(steps: readonly number[]): Work<Int32Array> {
    const forcedSteps = new Int32Array(this.graph.stateCount);
    yield* inRounds(forcedSteps, (state) => {
      const [step = NONE, ...others] = steps.filter((one) => this.turnsAt(state, one) !== undefined);
      forcedSteps[state] = others.length > 0 ? SEVERAL : step;
    });
    return forcedSteps;
  }

  /** Where the other processes can go. If no step is forced, the model has let the label idle already. */
  private successorsBeside(forcedStep: number, state: number): readonly number[] {
    if (forcedStep === NONE) return [];
    const { firstEdge, edgeCount, edgeSteps, edgeTargets } = this.graph;
    const edges = Array.from(
      { length: edgeCount[state] as number },
      (_, offset) => (firstEdge[state] as number) + offset,
    );
    return edges
      .filter((edge) => edgeSteps[edge] !== forcedStep && edgeTargets[edge] !== OUTSIDE)
      .map((edge) => edgeTargets[edge] as number);
  }

  /** Adds the states of a strongly connected component in which the steps may idle. */
  private *judge(
    component: readonly number[],
    steps: readonly number[],
    tied: ReadonlySet<number>,
    found: IdleStates,
  ): Work<void> {
    const turns = new Set<Turns | undefined>();
    yield* inRounds(component, (index) => {
      for (const step of steps) turns.add(this.turnsAt(component[index] as number, step));
    });
    const wasteful = wastefulAmong(
      [...turns].filter((one) => one !== undefined),
      tied,
    );
    // Without a run that changes something, only a slow access is at fault.
    if (wasteful.every(({ changing }) => changing.length === 0)) return;
    const isWasteful = (one: Turns | undefined): boolean => one !== undefined && wasteful.includes(one);
    yield* inRounds(component, (index) => {
      const state = component[index] as number;
      for (const step of steps.filter((one) => isWasteful(this.turnsAt(state, one))))
        found.set(
          step,
          (found.get(step) ?? new Set<string>()).add(classKeyOf(this.model, this.graph.stateAt(state))),
        );
    });
  }

  private hasEdge(state: number, step: number): boolean {
    const { firstEdge, edgeCount, edgeSteps } = this.graph;
    const first = firstEdge[state] as number;
    const end = first + (edgeCount[state] as number);
    for (let edge = first; edge < end; edge += 1) if (edgeSteps[edge] === step) return true;
    return false;
  }

  /** Undefined if no fairness forces the step there. */
  private turnsAt(state: number, step: number): Turns | undefined {
    return this.hasEdge(state, step) ? this.runs.turnsIn(this.graph.stateAt(state), step) : undefined;
  }
}
