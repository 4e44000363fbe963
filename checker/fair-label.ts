/**
 * Finds the states in which a label with a fair `either` may idle for ever. See wasted-turns.ts for an example.
 *
 * While the label idles, only the other processes move, so the system ends up in one of their cycles. This file finds those
 * cycles in the state graph, and runs the label's step in their states. fair-turns.ts then judges each cycle.
 */
import { branchesOf, stepsWithin } from '../compiler/internals.ts';
import type { Section, Step } from '../compiler/internals.ts';
import { wastefulAmong } from './fair-turns.ts';
import type { FairWay, Turns } from './fair-turns.ts';
import { inRounds } from './liveness/index.ts';
import type { Work } from './liveness/index.ts';
import { DID_NOT_RUN, RAN } from './model/branches.ts';
import type { Branches } from './model/branches.ts';
import type { ExecutableModel } from './model/executable-model.ts';
import { changesSpec, classKeyOf } from './model/index.ts';
import type { ModelStep, State } from './model/index.ts';
import type { SlowAccess } from './report/assumed/slow-accesses.ts';
import type { StateGraph } from './search/index.ts';
import { OUTSIDE } from './search/state-graph.ts';
import { strongComponents } from './search/strong-components.ts';

/** For each step, the `classKeyOf` each state in which it may idle. */
export type IdleStates = Map<number, Set<string>>;

/** The turns of a step that can change nothing at all, so that no fairness forces it. */
const unforced: Turns = { idle: [], changing: [] };

/** These stand in place of the number of a step. */
const NONE = -1;
const SEVERAL = -2;

/** A label with a fair `either`. It has a step for each process that runs it. */
export class FairLabel {
  readonly steps: readonly number[];
  private readonly model: ExecutableModel;
  private readonly graph: StateGraph;
  private readonly section: Section;
  private readonly slow: readonly SlowAccess[];
  /** By the step and all branches of its runs. Many states have the same. */
  private readonly known = new Map<string, Turns>();
  /** The values of `known`, by their text. These are fewer still, since only the fair branches count. */
  private readonly distinct = new Map<string, Turns>();

  /** @param slow Runs with these accesses may never get a turn. */
  constructor(
    model: ExecutableModel,
    graph: StateGraph,
    steps: readonly number[],
    slow: readonly SlowAccess[],
  ) {
    const span = model.steps[steps[0] as number]?.span;
    this.model = model;
    this.graph = graph;
    this.steps = steps;
    this.section = model.parts.sections.find(({ section }) => section.span === span)?.section as Section;
    this.slow = slow;
  }

  /** True if a SYMMETRY may swap the label's processes from one state to the next. They are then taken for one. */
  get confusesProcesses(): boolean {
    const { model } = this;
    return this.steps.some((step) => {
      const self = model.processes[(model.steps[step] as ModelStep).process]?.self;
      return model.hasSymmetry && self !== undefined && model.isPermuted(self);
    });
  }

  /** The numbers of the fair branches that come after a `with` or a plain `either` in the text. */
  branchesAfterPlainChoice(): ReadonlySet<number> {
    const statements = stepsWithin(this.section.body);
    const firstPlain = statements.findIndex(
      (one) => one.kind === 'choose' || (one.kind === 'either' && !one.isFair),
    );
    const later = firstPlain === -1 ? [] : statements.slice(firstPlain).filter(isFairEither);
    const { all } = branchesOf(this.section);
    return new Set(all.flatMap(({ statement }, index) => (later.includes(statement) ? [index + 1] : [])));
  }

  /**
   * Finds the states in which the label may idle for ever, although fairness forces it.
   * @param tied See `wastefulAmong`.
   */
  *idleStates(tied: ReadonlySet<number>): Work<IdleStates> {
    const found: IdleStates = new Map();
    if (this.known.size === 0) yield* this.learnTurns();
    // Most labels are harmless whichever states follow each other.
    if (wastefulAmong([...this.distinct.values()], tied).length === 0) return found;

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
        if (this.hasEdge(id, step)) this.turnsIn((state ??= graph.stateAt(id).slice()), step);
    });
  }

  /** For each state, the one of these steps that fairness forces there. */
  private *forcedStepsAmong(steps: readonly number[]): Work<Int32Array> {
    const forcedSteps = new Int32Array(this.graph.stateCount);
    yield* inRounds(forcedSteps, (state) => {
      const [step = NONE, ...others] = steps.filter((one) => this.turnsAt(state, one) !== unforced);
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
    const turns = new Set<Turns>();
    yield* inRounds(component, (index) => {
      for (const step of steps) turns.add(this.turnsAt(component[index] as number, step));
    });
    const wasteful = wastefulAmong([...turns], tied);
    // Without a run that changes something, only a slow access is at fault.
    if (wasteful.every(({ changing }) => changing.length === 0)) return;
    yield* inRounds(component, (index) => {
      const state = component[index] as number;
      for (const step of steps.filter((one) => wasteful.includes(this.turnsAt(state, one))))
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

  private turnsAt(state: number, step: number): Turns {
    return this.hasEdge(state, step) ? this.turnsIn(this.graph.stateAt(state).slice(), step) : unforced;
  }

  private turnsIn(before: State, step: number): Turns {
    const idle: Branches[] = [];
    const changing: Branches[] = [];
    this.model.successorsOf(before, step, (next, _, branches = RAN) => {
      const runs = changesSpec(this.model, before, next) ? changing : idle;
      if (branches !== DID_NOT_RUN && !runs.includes(branches)) runs.push(branches);
    });
    if (changing.length === 0) return unforced;
    const key = `${step} ${idle.join()} ${changing.join()}`;
    const known = this.known.get(key);
    if (known !== undefined) return known;

    const isSlow = (branches: Branches): boolean =>
      this.slow.some((access) => access.step === step && access.isAlong(branches));
    const turns = {
      idle: this.fairWaysOf(idle),
      changing: this.fairWaysOf(changing.filter((branches) => !isSlow(branches))),
    };
    const shared = this.distinct.get(JSON.stringify(turns)) ?? turns;
    this.distinct.set(JSON.stringify(turns), shared);
    this.known.set(key, shared);
    return shared;
  }

  /** Equal sets of ways give equal lists. */
  private fairWaysOf(runs: readonly Branches[]): readonly FairWay[] {
    const ways = new Map(runs.map((branches) => this.fairWayOf(branches)).map((way) => [way.join(), way]));
    return [...ways.keys()].sort().map((key) => ways.get(key) as FairWay);
  }

  private fairWayOf(branches: Branches): FairWay {
    const { all } = branchesOf(this.section);
    const way: number[] = [];
    for (let bits = BigInt(branches), bit = 0; bits > 0n; bits >>= 1n, bit += 1) {
      // The branches of a procedure have one set of numbers for each of its callers.
      const number = bit % (all.length + 1);
      if ((bits & 1n) === 1n && isFairEither(all[number - 1]?.statement)) way.push(number);
    }
    return way;
  }
}

function isFairEither(statement: Step | undefined): boolean {
  return statement?.kind === 'either' && statement.isFair;
}
