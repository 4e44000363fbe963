import { grouped } from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import {
  TlaEvaluationError,
  asBoolean,
  asEvaluationError,
  elements,
  fail,
  tupleComponents,
} from '../../../runtime/tla/index.ts';
import type { Evaluator } from './evaluator.ts';
import type { NamedValue } from './explanation.ts';
import { withConstantsFolded } from '../plan/constant-folding.ts';
import type { CallPlan, FormulaPlan, Range, StepsPlan } from '../plan/formula-plan.ts';
import type { Formula } from '../formula.ts';
import type { State, StepFairness } from '../model.ts';
import { TERMINATED } from './step-oracle.ts';

/** The view of a model's steps that formulas need. */
export interface StepNames {
  /** Compiles a leaf of a formula. For a state predicate, `after` is `before`. */
  test(leaf: Leaf, bound: readonly Value[]): (before: State, after: State) => boolean;
  /** Tests whether a step leaves a predicate unaffected. See StatePredicate and ActionPredicate. */
  untouched(kind: 'state' | 'action', index: number): (() => boolean) | undefined;
  reads(index: number): ReadonlySet<string> | undefined;
  isTerminated(state: State): boolean;
  /** The steps with this pcal.trans name, restricted to process `self` if it is given. They may include TERMINATED. */
  stepsNamed(name: string, self: Value | undefined): readonly number[];
  /** The steps of a plain spec for a call. Undefined unless it is a disjunct of Next. */
  stepsCalled(call: CallPlan, bound: readonly Value[]): readonly number[] | undefined;
  labelOf(step: number): string;
  /** Expands a fairness condition on steps into a formula. */
  asFormula(fairness: StepFairness): Formula;
  /**
   * True if a state's edges show which steps are enabled. For an algorithm, the specification must have all its steps,
   * and no other variables.
   */
  readonly showsEnabled: boolean;
  /** The fairness that the algorithm declares. */
  algorithmFairness(): readonly StepFairness[];
}

type Leaf = Extract<FormulaPlan, { readonly index: number }>;

/** Nested quantifiers multiply, and each instance of a formula is compiled. */
const mostInstances = 200_000;

/** Expands the quantifiers of planned formulas and compiles their leaves. */
export class FormulaBinder {
  private readonly evaluator: Evaluator;
  private readonly steps: StepNames;
  private instanceCount = 0;

  constructor(evaluator: Evaluator, steps: StepNames) {
    this.evaluator = evaluator;
    this.steps = steps;
  }

  /** `bound` are the values of the names bound around the formula, outermost first. May throw TlaEvaluationError. */
  formula(plan: FormulaPlan, bound: readonly Value[] = []): Formula {
    return this.compiled(this.folded(plan, bound), bound);
  }

  private folded(plan: FormulaPlan, bound: readonly Value[]): FormulaPlan {
    return withConstantsFolded(plan, (index) => {
      try {
        return this.evaluator.evaluate(index, [], [], bound);
      } catch (error) {
        // The leaf stays, and fails with a trace if the check needs it.
        if (asEvaluationError(error) instanceof TlaEvaluationError) return undefined;
        throw error;
      }
    });
  }

  private compiled(plan: FormulaPlan, bound: readonly Value[]): Formula {
    return { ...this.node(plan, bound), span: plan.span };
  }

  private node(plan: FormulaPlan, bound: readonly Value[]): Formula {
    switch (plan.kind) {
      case 'constant':
        return plan;
      case 'state': {
        const test = this.steps.test(plan, bound);
        return {
          kind: 'state',
          text: plan.text,
          holds: (state) => test(state, state),
          holdsOnValues: (values) => this.evaluator.evaluate(plan.index, values, values, bound) === true,
          isUntouched: this.steps.untouched('state', plan.index),
          reads: this.steps.reads(plan.index),
          unexcused: plan.unexcused && this.node(plan.unexcused, bound),
        };
      }
      case 'action':
        return {
          kind: 'action',
          text: plan.text,
          holds: this.steps.test(plan, bound),
          onStuttering: plan.onStuttering,
          isUntouched: this.steps.untouched('action', plan.index),
          reads: this.steps.reads(plan.index),
        };
      case 'terminated':
        return {
          kind: 'state',
          text: 'Termination',
          holds: (state) => this.steps.isTerminated(state),
          reads: new Set(['pc']),
        };
      case 'not':
      case 'always':
      case 'eventually':
        return { kind: plan.kind, operand: this.compiled(plan.operand, bound) };
      case 'and':
      case 'or':
        return { kind: plan.kind, operands: plan.operands.map((operand) => this.compiled(operand, bound)) };
      case 'implies':
      case 'equivalent':
      case 'leadsTo':
        return {
          kind: plan.kind,
          left: this.compiled(plan.left, bound),
          right: this.compiled(plan.right, bound),
        };
      case 'forAll':
      case 'exists':
        return {
          kind: plan.kind === 'forAll' ? 'and' : 'or',
          operands: this.instances(plan.range, bound).map((inner) => ({
            ...this.formula(plan.body, inner),
            bound: namedValues(plan.range, inner),
          })),
        };
      case 'fairness':
        return this.compiled(plan.formula, bound);
      case 'algorithmFairness':
        return {
          kind: 'and',
          operands: this.steps.algorithmFairness().map((fair) => this.steps.asFormula(fair)),
        };
    }
  }

  /** Splits a formula into fairness conditions on steps and the remaining conjuncts. */
  assumption(plan: FormulaPlan): {
    readonly fairness: readonly StepFairness[];
    readonly formulas: readonly Formula[];
  } {
    const fairness: StepFairness[] = [];
    const formulas: Formula[] = [];
    const take = (part: FormulaPlan, bound: readonly Value[], named: readonly NamedValue[]): void => {
      if (part.kind === 'and')
        part.operands.forEach((operand) => {
          take(operand, bound, named);
        });
      else if (part.kind === 'forAll')
        this.instances(part.range, bound).forEach((inner) => {
          take(this.folded(part.body, inner), inner, [...named, ...namedValues(part.range, inner)]);
        });
      else if (part.kind === 'algorithmFairness' && this.steps.showsEnabled)
        fairness.push(...this.steps.algorithmFairness());
      else if (part.kind !== 'constant' || !part.value) {
        const fair = this.steps.showsEnabled ? this.stepFairness(part, bound) : undefined;
        if (fair === undefined) formulas.push({ ...this.compiled(part, bound), bound: named });
        else fairness.push(fair);
      }
    };
    take(this.folded(plan, []), [], []);
    return { fairness, formulas };
  }

  /** True if each WF and SF among the conjuncts of a formula is about steps of the model. */
  isFairnessOfSteps(plan: FormulaPlan, bound: readonly Value[] = []): boolean {
    const part = this.folded(plan, bound);
    if (part.kind === 'and') return part.operands.every((each) => this.isFairnessOfSteps(each, bound));
    if (part.kind !== 'forAll')
      return part.kind !== 'fairness' || this.stepFairness(part, bound) !== undefined;
    // The instances were counted when the formula was compiled.
    this.instanceCount = 0;
    return this.instances(part.range, bound).every((inner) => this.isFairnessOfSteps(part.body, inner));
  }

  private stepFairness(plan: FormulaPlan, bound: readonly Value[]): StepFairness | undefined {
    if (plan.kind !== 'fairness' || plan.steps === undefined) return undefined;
    const { instanceCount } = this;
    try {
      const steps = this.stepSet(plan.steps, bound);
      return steps && { strong: plan.strong, steps: new Set(steps.filter((step) => step !== TERMINATED)) };
    } catch (error) {
      // The formula fails with a trace, if the check needs that part.
      if (asEvaluationError(error) instanceof TlaEvaluationError) return undefined;
      throw error;
    } finally {
      this.instanceCount = instanceCount;
    }
  }

  /** The numbers of the steps that a plan selects. Undefined if it has a call that is no set of steps. */
  stepSet(plan: StepsPlan, bound: readonly Value[] = []): readonly number[] | undefined {
    switch (plan.kind) {
      case 'call':
        return this.steps.stepsCalled(plan, bound) ?? (plan.body && this.stepSet(plan.body, bound));
      case 'named': {
        const self = plan.self === undefined ? undefined : this.evaluator.evaluate(plan.self, [], [], bound);
        return this.steps.stepsNamed(plan.name, self);
      }
      case 'without':
        return this.stepSet(plan.part, bound)?.filter(
          (step) => !plan.labels.includes(this.steps.labelOf(step)),
        );
      case 'if': {
        const holds = asBoolean(this.evaluator.evaluate(plan.condition, [], [], bound));
        return this.stepSet(holds ? plan.then : plan.else, bound);
      }
      case 'union':
        return unionOf(plan.parts.map((part) => this.stepSet(part, bound)));
      case 'exists':
        return unionOf(this.instances(plan.range, bound).map((inner) => this.stepSet(plan.body, inner)));
    }
  }

  /** Extends the bound values with each element of the range. */
  private instances(
    { set, symbols, isTuple }: Range,
    bound: readonly Value[],
  ): readonly (readonly Value[])[] {
    const range = this.evaluator.evaluate(set, [], [], bound);
    const values = elements(range);
    this.instanceCount += values.length;
    if (this.instanceCount > mostInstances) {
      const most = grouped(mostInstances);
      fail('too-large', `Temporal quantifiers have more than ${most} instances. The last ranges over {0}`, [
        range,
      ]);
    }
    return values.map((value) => [...bound, ...(isTuple ? tupleComponents(value, symbols.length) : [value])]);
  }
}

/** The names that a quantifier binds, with their values, which are the last of `bound`. */
function namedValues({ symbols }: Range, bound: readonly Value[]): readonly NamedValue[] {
  return symbols.map(({ name }, at) => ({ name, value: bound[bound.length - symbols.length + at] as Value }));
}

function unionOf(sets: readonly (readonly number[] | undefined)[]): readonly number[] | undefined {
  return sets.every((set) => set !== undefined) ? sets.flat() : undefined;
}
