import type { Value } from '../../../runtime/tla/index.ts';
import { TlaEvaluationError } from '../../../runtime/tla/index.ts';
import type { Evaluator } from '../machine/evaluator.ts';
import type { Profiler } from '../profiler.ts';
import { Decisions, UNKNOWN } from './decisions.ts';
import { Inflater } from './inflater.ts';
import type { ObservedMachine } from './observed-machine.ts';
import type { RowLayout } from './row-layout.ts';
import type { Row } from './row.ts';
import { CachePolicy, observationPrices } from './cache-policy.ts';

export interface FormulaObservation {
  readonly profiler: Profiler | undefined;
  /** False for an expression that must be evaluated every time. */
  isPure(index: number): boolean;
  /** Loads the observed copy of the program on first use. */
  observer(): { readonly machine: ObservedMachine; readonly evaluator: Evaluator };
}

/** An expression of the program, with values for its bound names. */
export interface RememberedFormula {
  readonly index: number;
  readonly bound: readonly Value[];
  readonly root: number;
  readonly policy: CachePolicy;
}

/** Evaluates expressions with the generated code, and remembers their values by the parts that they read. */
export class RememberedFormulas {
  private readonly evaluator: Evaluator;
  private readonly observation: FormulaObservation;
  private readonly decisions: Decisions;
  /** Indexed by the answer of a diagram. */
  private readonly answers: Value[] = [false, true];
  private readonly before: Inflater;
  private readonly after: Inflater;

  constructor(rows: RowLayout, evaluator: Evaluator, observation: FormulaObservation) {
    this.evaluator = evaluator;
    this.observation = observation;
    this.decisions = new Decisions(rows.size);
    this.before = new Inflater(rows);
    this.after = new Inflater(rows);
  }

  add(index: number, bound: readonly Value[]): RememberedFormula {
    const policy = new CachePolicy(observationPrices);
    if (!this.observation.isPure(index)) policy.giveUp();
    return { index, bound, root: this.decisions.add(), policy };
  }

  evaluate(formula: RememberedFormula, before: Row, after: Row): Value {
    const { root, policy } = formula;
    if (!policy.isTried()) return this.run(formula, before, after);
    const answer = this.decisions.find(root, before, after);
    if (answer !== UNKNOWN) {
      policy.found();
      return this.answers[answer] as Value;
    }
    if (policy.missed()) this.decisions.forget(root);
    return this.observe(formula, before, after);
  }

  /** Evaluates without observing. */
  private run({ index, bound }: RememberedFormula, before: Row, after: Row): Value {
    this.observation.profiler?.countSlowCall();
    const values = this.before.valuesOf(before);
    return this.evaluator.evaluate(
      index,
      values,
      after === before ? values : this.after.valuesOf(after),
      bound,
    );
  }

  private observe(formula: RememberedFormula, before: Row, after: Row): Value {
    const { machine, evaluator } = this.observation.observer();
    const { decisions } = this;
    this.observation.profiler?.countSlowCall();
    machine.beginFormula(before, after);
    let value: Value;
    try {
      value = machine.settled(evaluator.evaluate(formula.index, machine.state, machine.next, formula.bound));
    } catch (error) {
      if (!(error instanceof TlaEvaluationError)) throw error;
      // Observed code sees stand-ins for functions, so its error messages differ. Report the real one.
      return this.run(formula, before, after);
    }
    const footprint = decisions.hasRoom ? machine.footprint() : undefined;
    if (footprint === undefined) return value;
    const answer = typeof value === 'boolean' ? Number(value) : this.answers.push(value) - 1;
    if (!decisions.learn(formula.root, footprint.parts, footprint.words, answer)) formula.policy.giveUp();
    return value;
  }
}
