/**
 * Takes the deployment from every earlier state. The results are the initial states of the last search.
 *
 * A temporal property speaks of the whole behaviour: a request from before the deployment must be served after it. So
 * each is progressed over the earlier states, in the terms of the new model. An initial state owes what remains.
 */
import type { Work } from '../liveness/index.ts';
import type { BuiltModel, Formula, State, TemporalProperty } from '../model/index.ts';
import { withChanges } from '../model/index.ts';
import type { SlotValues } from '../model/internals.ts';
import { Progression, formulasOwedBy } from '../model/progression.ts';
import { conjunctsOf, isOfEachStep } from '../search/index.ts';
import type { Path } from '../trace/index.ts';
import { holdsOn, lassoOf } from '../trace/lasso.ts';
import { droppedTaskOf } from './dropped-tasks.ts';
import { Refusal, failureOf } from './failures.ts';
import { departureAt, studyInputs } from './history.ts';
import type { Position, Stage } from './history.ts';
import { DeploymentProblem } from './processes.ts';
import type { Release } from './release.ts';
import { DeploymentStep } from './step.ts';
import type { Departure, StepOptions } from './step.ts';
import { TaskHangs } from './task-hangs.ts';

/** A way to a position. `by` is the last move, if there is a `parent`. */
interface Visit {
  readonly position: Position;
  readonly parent: Visit | undefined;
  readonly by: number | DeploymentStep;
}

/** For each temporal conjunct, the formula that remains to hold. */
type Debts = readonly Formula[];

/** The part of a counterexample in one earlier release, and the deployment that ends it. */
export interface Leg {
  readonly path: Path;
  readonly departure: Departure;
  readonly step: DeploymentStep;
}

/** The last deployment of `legs` fails. */
export interface Failure {
  readonly legs: readonly Leg[];
  readonly error: Error;
}

export class Arrivals {
  readonly later: Release;
  /** The deployment from each stage, the oldest first. */
  readonly steps: ReadonlyMap<Stage, DeploymentStep>;
  /** The first failure. It ends the collection, except in a rollback. */
  failure: Failure | undefined;
  /** The first process that waits for the result of a task which `migrate` has dropped. */
  abandoned: Failure | undefined;
  /** Finds the other processes that wait for a task. It searches the new model, so it runs only on demand. */
  readonly taskHangs: TaskHangs<readonly Leg[]>;
  /** In a rollback, the reason for which the environment of some state could not be carried over. */
  problem: DeploymentProblem | undefined;
  /** The properties that have no value in some earlier state. They count from the next one. */
  readonly unjudged = new Set<string>();
  /** True if the new program cannot start from some state, because the initial value of a local blocks. */
  isBlocked = false;
  /** The constraints that keep the search from resuming some stored state. */
  readonly excluding = new Set<string>();
  private readonly stages: readonly Stage[];
  private readonly conjuncts: readonly { readonly property: TemporalProperty; readonly formula: Formula }[];
  private readonly progression = new Progression();
  /** By fingerprint. Each has a shortest way for each combination of debts. */
  private readonly found = new Map<string, { values: SlotValues; ways: { visit: Visit; debts: Debts }[] }>();

  /** A rollback starts only from the last of the stages, and any other deployment from each. Throws DeploymentProblem. */
  constructor(stages: readonly Stage[], later: Release, options: StepOptions = {}) {
    this.stages = stages;
    this.later = later;
    this.taskHangs = new TaskHangs(later);
    this.steps = new Map(stages.map((each) => [each, new DeploymentStep(each.release, later, options)]));
    this.conjuncts = later.model.properties.flatMap((property) =>
      conjunctsOf(property.formula).flatMap((formula) =>
        isOfEachStep(formula) ? [] : { property, formula },
      ),
    );
  }

  /** The deployment from the release that the new one replaces. */
  get lastStep(): DeploymentStep {
    return [...this.steps.values()].at(-1) as DeploymentStep;
  }

  get isEmpty(): boolean {
    return this.found.size === 0;
  }

  /** Visits the earlier states breadth-first, and deploys in each. Throws DeploymentProblem. */
  *collect(): Work<void> {
    for (const [stage, step] of this.steps) if (!step.isRollback) yield* studyInputs(step, stage);
    const known = new Map<Position, { readonly image: State | undefined; readonly debts: Set<string> }>();
    const pending: (readonly [Visit, Debts, State | undefined])[] = [];
    const reach = (visit: Visit, owed: Debts, before: State | undefined): void => {
      const { position } = visit;
      const seen = known.get(position) ?? {
        image: this.conjuncts.length > 0 ? this.imageOf(position) : undefined,
        debts: new Set<string>(),
      };
      known.set(position, seen);
      const debts = this.debtsAfter(owed, before, seen.image);
      const key = debts.map((each) => this.progression.numberOf(each)).join();
      if (!seen.debts.has(key)) pending.push([visit, debts, seen.image]);
      seen.debts.add(key);
    };
    const whole = this.conjuncts.map(({ formula }) => formula);
    for (const position of this.stages.toReversed().flatMap(({ starts }) => starts))
      reach({ position, parent: undefined, by: -1 }, whole, undefined);
    for (const [visit, debts, image] of pending) {
      const { stage, id, moves } = visit.position;
      const step = this.steps.get(stage) as DeploymentStep;
      const departs = stage.behaviours.mayEndAt(id) && (!step.isRollback || stage === this.stages.at(-1));
      if (departs) this.deploy(step, visit, debts, image);
      if (this.failure !== undefined && !step.isRollback) return;
      for (const { by, target } of moves)
        if (this.stages.includes(target.stage)) reach({ position: target, parent: visit, by }, debts, image);
      yield;
    }
  }

  /** The new model, with the states after the deployment as its initial ones. Workers need only its steps. */
  model(): BuiltModel {
    const { model } = this.later;
    const changes: Partial<BuiltModel> = {
      initialStates: (visit) => this.found.forEach(({ values }) => visit(model.stateOf(values))),
      properties: model.properties.map((property) => {
        const owed = this.conjuncts.flatMap((each, at) => (each.property === property ? this.owed(at) : []));
        const operands = [...conjunctsOf(property.formula).filter(isOfEachStep), ...owed];
        return { ...property, whole: property.formula, formula: { kind: 'and', operands } };
      }),
      // These are claims about the spec's own state space.
      postconditions: [],
      possible: [],
      isContinuation: true,
    };
    return withChanges(model, changes);
  }

  /** The earlier steps of a counterexample of `model()`. */
  legsBefore({ states, end }: Path, violated: string | undefined): readonly Leg[] {
    const { ways = [] } = this.found.get(this.later.keyOf(states[0] as State)) ?? {};
    const lasso = lassoOf({ states, end });
    const isViolated = (debt: Formula, at: number): boolean =>
      end?.kind !== 'failure' && this.conjuncts[at]?.property.name === violated && !holdsOn(debt, lasso);
    return this.legsTo((ways.find(({ debts }) => debts.some(isViolated)) ?? ways[0])?.visit as Visit);
  }

  private deploy(step: DeploymentStep, visit: Visit, owed: Debts, image: State | undefined): void {
    const { found } = this;
    const { model } = this.later;
    const departure = departureAt(visit.position);
    try {
      const resumed = step.resumed(departure);
      step.inputs.requireConverted(departure, resumed);
      const successors = step.successorsOf(departure, resumed);
      this.isBlocked ||= successors.length === 0;
      const stored = model.constraints.length > 0 ? (image ?? this.imageOf(visit.position)) : undefined;
      for (const each of model.constraints) if (stored && !each.holds(stored)) this.excluding.add(each.name);
      for (const { values } of successors) {
        const state = model.stateOf(values);
        const key = this.later.keyOf(state);
        const debts = this.debtsAfter(owed, image, state);
        const arrival = found.get(key) ?? { values, ways: [] };
        found.set(key, arrival);
        if (!arrival.ways.some((way) => way.debts.every((debt, at) => debt === debts[at])))
          arrival.ways.push({ visit, debts });
        const error = this.abandoned ? undefined : droppedTaskOf(step, departure, resumed, values);
        if (error !== undefined) this.abandoned = { legs: this.legsTo(visit), error };
        this.taskHangs.add(step, departure, resumed, values, () => this.legsTo(visit));
      }
    } catch (thrown) {
      if (step.isRollback && thrown instanceof DeploymentProblem) {
        this.problem ??= thrown;
        return;
      }
      const error = failureOf(thrown);
      // Only one program at a time runs such an archetype, and a higher version would not help the older one.
      if (step.isRollback && error instanceof Refusal && !this.later.isInstance(error.process)) return;
      this.failure ??= { legs: this.legsTo(visit), error };
    }
  }

  /** Undefined if the deployment fails. `deploy` reports that. */
  private imageOf(position: Position): State | undefined {
    const step = this.steps.get(position.stage) as DeploymentStep;
    const departure = departureAt(position);
    try {
      return this.later.model.stateOf(step.converted(departure, step.resumed(departure)));
    } catch (thrown) {
      return thrown instanceof DeploymentProblem ? undefined : void failureOf(thrown);
    }
  }

  private debtsAfter(debts: Debts, before: State | undefined, after: State | undefined): Debts {
    if (before === undefined || after === undefined) return debts;
    return debts.map((debt, at) => {
      try {
        return this.progression.after(debt, before, after);
      } catch (thrown) {
        failureOf(thrown);
        this.unjudged.add(this.conjuncts[at]?.property.name ?? '');
        return debt;
      }
    });
  }

  /** For each remainder of a conjunct, the formula that it holds from the initial states which owe it. */
  private owed(conjunct: number): readonly Formula[] {
    const debtors = [...this.found].flatMap(([key, { ways }]) =>
      ways.map(({ debts }) => ({ key, debt: debts[conjunct] as Formula })),
    );
    return formulasOwedBy(debtors, (state) => this.later.keyOf(state), 'the deployment');
  }

  private legsTo(last: Visit): readonly Leg[] {
    const legs: Leg[] = [];
    let step = this.steps.get(last.position.stage) as DeploymentStep;
    let visits: Visit[] = [];
    for (let visit: Visit | undefined = last; visit !== undefined; visit = visit.parent) {
      visits.push(visit);
      if (visit.parent !== undefined && typeof visit.by === 'number') continue;
      legs.unshift(legOf(visits.reverse(), step));
      visits = [];
      if (typeof visit.by !== 'number') step = visit.by;
    }
    return legs;
  }
}

function legOf(visits: readonly Visit[], step: DeploymentStep): Leg {
  const states = visits.map(({ position: { stage, id } }) => stage.behaviours.stateAt(id).slice());
  const steps = visits.slice(1).map(({ by }) => by as number);
  const departure = departureAt((visits.at(-1) as Visit).position);
  return { path: { states, steps, end: undefined }, departure, step };
}
