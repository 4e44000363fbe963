import type { Span } from '../../compiler/internals.ts';
import { variablesBeside } from '../../compiler/internals.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { asBoolean } from '../../runtime/tla/index.ts';
import type { Engine } from './engine.ts';
import { Excuses } from './excuses.ts';
import type { Formula } from './formula.ts';
import { readsStatistics } from './tlc-statistics.ts';
import { CalledSteps } from './machine/called-steps.ts';
import { algorithmFairness } from './machine/fairness.ts';
import { FormulaBinder } from './machine/formula-binder.ts';
import type { StepNames } from './machine/formula-binder.ts';
import { TERMINATED } from './machine/step-oracle.ts';
import { hasMark, withoutMarks } from './machine/timer-marks.ts';
import type { ModelParts } from './model-parts.ts';
import type { ActionPredicate, Slot, State, StatePredicate } from './model.ts';
import { NOBODY } from './model.ts';
import type { FormulaPlan } from './plan/formula-plan.ts';
import type { PlannedPredicate } from './plan/plan.ts';
import { asRow } from './rows/index.ts';
import { siteOf } from './sites.ts';

export type Test = (before: State, after: State) => boolean;

interface Origin {
  readonly name: string;
  readonly span: Span;
}

/** Turns the expressions of a plan into predicates on the states of a model. */
export class Predicates {
  /** The state while a state predicate runs. Tracked only for specs that call TLCGet, whose "level" depends on it. */
  state: State | undefined;
  /** Binds the fairness that the specification assumes. That counts a wait as a step, so it sees the marks of timers. */
  readonly binder: FormulaBinder;
  /** The slots whose timers may get a mark. See machine/timer-marks.ts. */
  readonly timerSlots: readonly number[];
  private readonly propertyBinder: FormulaBinder;
  private readonly parts: ModelParts;
  private readonly engine: Engine;
  private readonly slots: readonly Slot[];

  constructor(parts: ModelParts, engine: Engine, slots: readonly Slot[]) {
    const { layout, sections, population } = parts;
    const { actions, steps, stepFilters } = parts.plan.specification;
    const { oracle, runner, stepping } = engine;
    const labelOf = (step: number): string =>
      step === TERMINATED ? 'Done' : (stepping.steps[step]?.label ?? '');
    // With fair choices, a process must take its own steps, although another action may make the same change.
    const takesNext =
      actions.length === 0 ||
      (layout.fairMark === undefined && actions.some(({ translated }) => translated === 'Next'));
    let called: CalledSteps | undefined;
    this.parts = parts;
    this.engine = engine;
    this.slots = slots;
    const { timers } = parts.waiting;
    this.timerSlots = slots.flatMap(({ variable }, slot) => (timers?.all.has(variable) === true ? slot : []));
    const names: StepNames = {
      test: ({ index, span, text }, bound) => this.testWithMarks(index, { span, name: text }, bound),
      untouched: (kind, index) => this.untouched(kind, index),
      reads: (index) => parts.reads('body', index),
      isTerminated: (state) => runner.isTerminated(asRow(state)),
      stepsNamed: (name, self) => [
        ...oracle().stepsNamed(name, self),
        ...(oracle().mayIdle(name) ? [TERMINATED] : []),
      ],
      stepsCalled: (call, bound) =>
        (called ??= new CalledSteps(engine.instances ?? [], engine.evaluator)).of(call, bound),
      labelOf,
      algorithmFairness: () => algorithmFairness(layout, sections, population.places, stepping.steps),
      showsEnabled:
        engine.instances === undefined
          ? takesNext && variablesBeside(layout).length + steps.length + stepFilters.length === 0
          : parts.tuning.packs !== false && hasExactEdges(parts),
      asFormula: (fair) => {
        const formula = engine.namedSteps().asFormula(fair, [...fair.steps].map(labelOf).join(', '));
        const owners = new Set([...fair.steps].map((step) => stepping.steps[step]?.process));
        const [owner = NOBODY] = owners;
        const self = owners.size === 1 ? population.places[owner]?.self : undefined;
        return self === undefined ? formula : { ...formula, bound: [{ name: 'self', value: self }] };
      },
    };
    this.binder = new FormulaBinder(engine.evaluator, names);
    this.propertyBinder = new FormulaBinder(engine.evaluator, {
      ...names,
      test: ({ index, span, text }, bound) => this.test(index, { span, name: text }, bound),
    });
  }

  property(plan: FormulaPlan): Formula {
    const formula = this.propertyBinder.formula(plan);
    return Excuses.of(this.parts, this.engine)?.narrowed(formula) ?? formula;
  }

  ofStates(predicate: PlannedPredicate): StatePredicate {
    const { name, span, index } = predicate;
    const test = this.test(index, predicate);
    return {
      name,
      span,
      holds: (state) => test(state, state),
      isUntouched: this.untouched('state', index),
      reads: this.parts.reads('whole', index),
    };
  }

  ofSteps(predicate: PlannedPredicate): ActionPredicate {
    return { name: predicate.name, span: predicate.span, holds: this.test(predicate.index, predicate) };
  }

  /** `origin` is named in the error if the value is not a Boolean. */
  test(index: number, origin?: Origin, bound: readonly Value[] = []): Test {
    const test = this.testWithMarks(index, origin, bound);
    const read = this.timerSlots.length === 0 ? undefined : this.parts.reads('whole', index);
    const timerSlots = this.timerSlots.filter(
      (slot) => read?.has((this.slots[slot] as Slot).variable) ?? true,
    );
    if (timerSlots.length === 0) return test;
    return (before, after) => {
      const unmarked = this.withoutMarks(before, timerSlots);
      return test(unmarked, before === after ? unmarked : this.withoutMarks(after, timerSlots));
    };
  }

  /** Returns the same state if its timers in these slots have no mark. */
  private withoutMarks(state: State, timerSlots: readonly number[]): State {
    const { rows } = this.engine;
    const isMarked = (slot: number): boolean => hasMark(rows.valueIn(asRow(state), slot));
    if (!timerSlots.some(isMarked)) return state;
    const values = rows.valuesOf(asRow(state));
    return rows.rowOf(values.map((value, slot) => (timerSlots.includes(slot) ? withoutMarks(value) : value)));
  }

  private testWithMarks(index: number, origin: Origin | undefined, bound: readonly Value[]): Test {
    const formula = this.engine.formula(index, bound);
    const test: Test = (before, after) => {
      const value = formula.value(asRow(before), asRow(after));
      return typeof value === 'boolean'
        ? value
        : asBoolean(value, origin && { ...siteOf(origin.span), text: origin.name });
    };
    return readsStatistics(this.parts)
      ? (before, after) => this.about(before === after ? before : undefined, () => test(before, after))
      : test;
  }

  /** Evaluates with `state` set. */
  about<T>(state: State | undefined, evaluate: () => T): T {
    const outside = this.state;
    this.state = state;
    try {
      return evaluate();
    } finally {
      this.state = outside;
    }
  }

  private untouched(kind: 'state' | 'action', index: number): (() => boolean) | undefined {
    if (this.parts.tuning.skipsUntouched === false) return undefined;
    const read = this.parts.reads(kind === 'state' ? 'whole' : 'subscript', index);
    if (read === undefined) return undefined;
    // A state that awaits a crash may have been skipped, so the state after that crash must be.
    const isWatched = ({ variable }: Slot, slot: number): boolean =>
      read.has(variable) || (kind === 'state' && slot === this.parts.layout.historySlot);
    return this.engine.runner.watch(
      this.slots.flatMap((each, slot) => (isWatched(each, slot) ? [slot] : [])),
    );
  }
}

/** True if the edges of a plain spec's state graph are its steps. */
function hasExactEdges({ plan, purity, transitions }: ModelParts): boolean {
  return (
    plan.view === undefined &&
    plan.symmetry.length === 0 &&
    [...plan.constraints, ...plan.actionConstraints].every(({ index }) => purity.ofExpression(index)) &&
    transitions.every(({ isInitial }, index) => isInitial === true || purity.ofStep(index))
  );
}
