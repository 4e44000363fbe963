/**
 * Takes the deployment from every state of the earlier model. The results are the initial states of the second search.
 *
 * A temporal property speaks of the whole behaviour: a request from before the deployment must be served after it. So
 * each is progressed over the earlier states, in the terms of the new model. An initial state owes what remains.
 */
import { TlaEvaluationError, asEvaluationError } from '../../runtime/tla/index.ts';
import type { Work } from '../liveness/index.ts';
import { StepFailure } from '../model/index.ts';
import type { BuiltModel, Formula, ModelStep, State, TemporalProperty } from '../model/index.ts';
import type { SlotValues } from '../model/internals.ts';
import { Progression } from '../model/progression.ts';
import { asRow } from '../model/rows/index.ts';
import { OUTSIDE, conjunctsOf, isStatePredicate } from '../search/index.ts';
import type { StateGraph } from '../search/index.ts';
import type { Path } from '../trace/index.ts';
import { holdsOn } from '../trace/lasso.ts';
import { Refusal } from './step.ts';
import type { Departure, DeploymentStep } from './step.ts';

/** Numbered states of the earlier model. */
interface Behaviours extends Pick<StateGraph, 'initialStates' | 'stateAt'> {
  movesFrom(id: number): readonly (readonly [step: number, target: number])[];
}

export function behavioursIn(graph: StateGraph): Behaviours {
  return {
    initialStates: graph.initialStates,
    stateAt: (id) => graph.stateAt(id),
    movesFrom: (id) =>
      Array.from({ length: graph.edgeCount[id] ?? 0 }, (_, at) => (graph.firstEdge[id] as number) + at)
        .map((edge) => [graph.edgeSteps[edge] as number, graph.edgeTargets[edge] as number] as const)
        .filter(([, target]) => target !== OUTSIDE),
  };
}

export function behavioursOn({ states, steps }: Path): Behaviours {
  return {
    initialStates: [0],
    stateAt: (id) => states[id] as State,
    movesFrom: (id) => steps.slice(id, id + 1).map((step) => [step, id + 1]),
  };
}

/** A way to a state of the earlier model. */
interface Visit extends Omit<Departure, 'values'> {
  readonly id: number;
  /** The id of `first`. */
  readonly root: number;
  readonly parent: Visit | undefined;
  readonly step: number;
}

/** For each temporal conjunct, the formula that remains to hold. */
type Debts = readonly Formula[];

/** The earlier part of a counterexample. */
export interface Prefix {
  readonly path: Path;
  readonly departure: Departure;
}

export class Arrivals {
  readonly step: DeploymentStep;
  /** Set if the deployment fails in a state. */
  failure: (Prefix & { readonly error: Error }) | undefined;
  /** The properties that have no value in some earlier state. They count from the next one. */
  readonly unjudged = new Set<string>();
  /** True if the new program cannot start from some state, because the initial value of a local blocks. */
  isBlocked = false;
  /** The constraints that keep the search from resuming some stored state. */
  readonly excluding = new Set<string>();
  private readonly behaviours: Behaviours;
  private readonly conjuncts: readonly { readonly property: TemporalProperty; readonly formula: Formula }[];
  private readonly progression = new Progression();
  /** By fingerprint. Each has a shortest way for each combination of debts. */
  private readonly found = new Map<string, { values: SlotValues; ways: { visit: Visit; debts: Debts }[] }>();

  constructor(step: DeploymentStep, behaviours: Behaviours) {
    this.step = step;
    this.behaviours = behaviours;
    this.conjuncts = step.later.model.properties.flatMap((property) =>
      conjunctsOf(property.formula).flatMap((formula) =>
        isOfEachStep(formula) ? [] : { property, formula },
      ),
    );
  }

  /** Visits the earlier states breadth-first, and deploys in each, or `only` in one. Throws DeploymentProblem. */
  *collect(only?: number): Work<void> {
    const { behaviours, step } = this;
    const seen = new Set<string>();
    const images = new Map<string, State | undefined>();
    const pending: (readonly [Visit, Debts, State | undefined])[] = [];
    const reach = (visit: Visit, owed: Debts, before: State | undefined): void => {
      const place = `${visit.id} ${visit.root} ${JSON.stringify(visit.sites)}`;
      if (this.conjuncts.length > 0 && !images.has(place)) images.set(place, this.imageOf(visit));
      const image = images.get(place);
      const debts = this.debtsAfter(owed, before, image);
      const key = `${place} ${debts.map((each) => this.progression.numberOf(each)).join()}`;
      if (!seen.has(key)) pending.push([visit, debts, image]);
      seen.add(key);
    };
    const whole = this.conjuncts.map(({ formula }) => formula);
    for (const id of behaviours.initialStates)
      reach(
        { id, root: id, parent: undefined, step: -1, first: this.valuesAt(id), sites: step.firstSites },
        whole,
        undefined,
      );
    for (const [visit, debts, image] of pending) {
      if (visit.id === (only ?? visit.id)) this.deploy(visit, debts, image);
      if (this.failure !== undefined) return;
      for (const [number, id] of behaviours.movesFrom(visit.id)) {
        const taken = step.earlier.model.steps[number] as ModelStep;
        const sites = step.sitesAfter(visit.sites, taken, () => this.valuesAt(id));
        reach({ ...visit, id, parent: visit, step: number, sites }, debts, image);
      }
      yield;
    }
  }

  /** The new model, with the states after the deployment as its initial ones. Workers need only its steps. */
  model(): BuiltModel {
    const { model } = this.step.later;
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
    return Object.assign(Object.create(model) as BuiltModel, changes);
  }

  /** The earlier steps of a counterexample of `model()`. */
  prefixOf({ states, end }: Path, violated: string | undefined): Prefix {
    const { ways = [] } = this.found.get(this.keyOf(states[0] as State)) ?? {};
    const lasso = { states, backTo: end?.kind === 'lasso' ? end.backTo : states.length - 1 };
    const isViolated = (debt: Formula, at: number): boolean =>
      end?.kind !== 'failure' && this.conjuncts[at]?.property.name === violated && !holdsOn(debt, lasso);
    return this.prefixTo((ways.find(({ debts }) => debts.some(isViolated)) ?? ways[0])?.visit as Visit);
  }

  private deploy(visit: Visit, owed: Debts, image: State | undefined): void {
    const { step, found } = this;
    const departure = { ...visit, values: this.valuesAt(visit.id) };
    try {
      const successors = step.successorsOf(departure, step.resumed(departure));
      this.isBlocked ||= successors.length === 0;
      const { constraints } = step.later.model;
      const resumed = constraints.length > 0 ? (image ?? this.imageOf(visit)) : undefined;
      for (const each of constraints) if (resumed && !each.holds(resumed)) this.excluding.add(each.name);
      for (const values of successors) {
        const state = step.later.model.stateOf(values);
        const [key, debts] = [this.keyOf(state), this.debtsAfter(owed, image, state)];
        const arrival = found.get(key) ?? { values, ways: [] };
        found.set(key, arrival);
        if (!arrival.ways.some((way) => way.debts.every((debt, at) => debt === debts[at])))
          arrival.ways.push({ visit, debts });
      }
    } catch (thrown) {
      this.failure = { ...this.prefixTo(visit), error: failureOf(thrown) };
    }
  }

  /** Undefined if the state is refused. `deploy` reports that. */
  private imageOf(visit: Visit): State | undefined {
    const { step } = this;
    const departure = { ...visit, values: this.valuesAt(visit.id) };
    try {
      return step.later.model.stateOf(step.converted(departure, step.resumed(departure)));
    } catch (thrown) {
      return void failureOf(thrown);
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
    const debtors = new Map<Formula, Set<string>>();
    for (const [key, { ways }] of this.found)
      for (const debt of ways.map(({ debts }) => debts[conjunct] as Formula))
        if (debt.kind !== 'constant' || !debt.value)
          debtors.set(debt, (debtors.get(debt) ?? new Set<string>()).add(key));
    return [...debtors].map(([right, keys]): Formula => {
      const holds = (state: State): boolean => keys.has(this.keyOf(state));
      return { kind: 'implies', left: { kind: 'state', text: 'the deployment', holds }, right };
    });
  }

  /** The model's own fingerprint respects VIEW and SYMMETRY, but a trace needs the very state. */
  private keyOf(state: State): string {
    const print = { low: 0, high: 0 };
    this.step.later.model.engine.rows.fingerprint(asRow(state), print);
    return `${print.low} ${print.high}`;
  }

  private valuesAt(id: number): SlotValues {
    return this.step.earlier.model.valuesOf(this.behaviours.stateAt(id));
  }

  private prefixTo(last: Visit): Prefix {
    const visits: Visit[] = [];
    for (let visit: Visit | undefined = last; visit !== undefined; visit = visit.parent) visits.push(visit);
    const states = visits.reverse().map(({ id }) => this.behaviours.stateAt(id).slice());
    return {
      path: { states, steps: visits.slice(1).map(({ step }) => step), end: undefined },
      departure: { ...last, values: this.valuesAt(last.id) },
    };
  }
}

/** `[]P` and `[][A]_v` have no memory. */
function isOfEachStep(formula: Formula): boolean {
  return (
    formula.kind === 'always' && (formula.operand.kind === 'action' || isStatePredicate(formula.operand))
  );
}

/** Returns a failure of the spec or of `migrate`, and throws any other error. */
function failureOf(thrown: unknown): Error {
  const error = asEvaluationError(thrown);
  if (error instanceof Refusal || error instanceof StepFailure || error instanceof TlaEvaluationError)
    return error;
  throw error;
}
