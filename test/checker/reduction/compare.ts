import { expect } from 'vitest';
import type { CheckReport, PreparedModel } from '../../../checker/index.ts';
import { checkModel, prepareModel, readTrace, replay, reportToJson } from '../../../checker/index.ts';
import { optionsFor } from '../../../checker/internals.ts';
import type { ExecutableModel } from '../../../checker/model/executable-model.ts';
import type { Model, Reduction, State } from '../../../checker/model/index.ts';
import {
  StepFailure,
  awaitsCrash,
  needsStep,
  ownStepCount,
  reductionOf,
} from '../../../checker/model/index.ts';
import { Source, hasErrors, renderDiagnostics } from '../../../compiler/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { applyFunction, domain, elements, toTlaString } from '../../../runtime/tla/index.ts';
import type { RandomSpec } from './random-spec.ts';

export function prepared({
  spec,
  config,
  ...options
}: Omit<RandomSpec, 'seen' | 'instances'>): PreparedModel {
  const { value, diagnostics } = prepareModel({
    ...optionsFor('prepareModel', options),
    source: new Source('Spec.tla', spec),
    findModule: () => undefined,
    config: new Source('Spec.cfg', config),
  });
  if (value !== undefined && !hasErrors(diagnostics)) return value;
  const errors = diagnostics.filter(({ severity }) => severity === 'error');
  throw new Error(renderDiagnostics(errors, { color: false }));
}

/** Expects that the full model accepts the report's trace as JSON, and has its violation there. */
export function expectReplay({ model }: PreparedModel, report: CheckReport): void {
  if (report.trace === undefined) return;
  expect(replay(model, readTrace(JSON.stringify(reportToJson(report))))).toMatchObject({
    kind: 'reproduced',
  });
}

interface Sightings {
  /** What formulas can see of all states, of all steps and of all deadlocks. */
  readonly facts: readonly string[];
  /** True if a step fails. The search then stops. */
  readonly fails: boolean;
  readonly isOk: boolean;
  readonly states: number;
}

/** Describes states as the formulas of a random spec see them. Under a symmetry, the ids are left out. */
class Witness {
  private readonly evaluate: (model: Model, state: State) => Value;
  private readonly isSymmetric: boolean;

  constructor(whole: Model, { seen, instances, config }: RandomSpec) {
    const { spec, parts } = whole as ExecutableModel;
    const evaluate = spec.expression(`<<${seen}, ${instances}>>`, parts);
    this.isSymmetric = config.includes('SYMMETRY');
    this.evaluate = (model, state) => {
      const values = model.valuesOf(state);
      return evaluate(values, values);
    };
  }

  view(model: Model, state: State): string {
    return toTlaString(applyFunction(this.evaluate(model, state), 1));
  }

  /** Notes what each instance of the invariant sees, whenever the model checks it. */
  watchInvariant(model: Model): Set<string> {
    const checked = new Set<string>();
    const entries = (value: Value): (readonly [string, Value])[] =>
      elements(domain(value)).map((key) => [toTlaString(key), applyFunction(value, key)]);
    for (const invariant of model.invariants) {
      const holds = invariant.holds.bind(invariant);
      invariant.holds = (state) => {
        for (const [conjunct, instances] of entries(applyFunction(this.evaluate(model, state), 2)))
          for (const [key, value] of entries(instances))
            checked.add(`${conjunct} ${this.isSymmetric ? '' : key} ${toTlaString(value)}`);
        return holds(state);
      };
    }
    return checked;
  }

  /** The lesser of a fact and its image. */
  blurred(fact: string): string {
    if (!this.isSymmetric) return fact;
    const image = fact.replace(/one :> (\S+) @@ two :> ([^\s)]+)/g, 'one :> $2 @@ two :> $1');
    return image < fact ? image : fact;
  }
}

/** Searches without stopping at violations. Undefined if there are more than `most` states. */
function sightings(model: Model, witness: Witness, most: number): Sightings | undefined {
  let isOk = true as boolean;
  const facts = new Set<string>();
  const add = (fact: string): void => void facts.add(witness.blurred(fact));
  const known = new Set<string>();
  const views = new Map<string, string>();
  const queue: (readonly [State, view: string])[] = [];
  const print = { low: 0, high: 0 };
  const visit = (state: State, isAllowed = true): string => {
    const exact = state.slice(-2).join();
    const view = views.get(exact) ?? witness.view(model, state);
    if (!views.has(exact)) {
      views.set(exact, view);
      add(`${awaitsCrash(model, state) ? 'excused' : 'state'} ${view}`);
      if (!awaitsCrash(model, state) && !model.invariants.every((each) => each.holds(state))) isOk = false;
    }
    if (!isAllowed || !model.constraints.every((each) => each.holds(state))) return view;
    model.fingerprint(state, print);
    const key = `${print.low} ${print.high}`;
    if (!known.has(key)) queue.push([state.slice(), view]);
    known.add(key);
    return view;
  };
  model.initialStates((state) => void visit(state));
  for (const [state, before] of queue) {
    if (queue.length > most) return undefined;
    let isStuck = true as boolean;
    try {
      model.successors(state, (next, step) => {
        isStuck &&= step >= ownStepCount(model);
        const isAllowed = model.actionConstraints.every((each) => each.holds(state, next));
        const after = visit(next, isAllowed);
        if (after !== before) add(`step ${before} ${after}`);
      });
    } catch (error) {
      if (error instanceof StepFailure) return { facts: [], fails: true, isOk: false, states: queue.length };
      throw error;
    }
    if (!isStuck || !needsStep(model, state)) continue;
    add(`deadlock ${before} ${toTlaString(model.variableValue(state, 'pc'))}`);
    isOk &&= !model.checksDeadlock;
  }
  return { facts: [...facts].sort(), fails: false, isOk, states: queue.length };
}

/** Compares the reduced searches of a random spec with its full search. */
export class Comparison {
  /** Undefined if the model is too large. */
  readonly expected: Sightings | undefined;
  private readonly full: PreparedModel;
  private readonly witness: Witness;
  private readonly checked: readonly string[];

  constructor(texts: RandomSpec, most = 600) {
    this.full = prepared(texts);
    // Without the symmetry, the facts are closed under it.
    const { model } = texts.config.includes('SYMMETRY')
      ? prepared({ ...texts, config: texts.config.replace('SYMMETRY Symmetry', '') })
      : this.full;
    this.witness = new Witness(model, texts);
    const checked = this.witness.watchInvariant(model);
    this.expected = sightings(model, this.witness, most);
    this.checked = [...checked];
  }

  /** Expects that formulas see the same states, steps and deadlocks. Returns the number of states. */
  expectSameSightings(): number | undefined {
    const { expected, witness } = this;
    const reduction = reductionOf(this.full.model);
    if (expected === undefined || typeof reduction === 'string') return undefined;
    const checked = witness.watchInvariant(reduction.model);
    const found = this.reduced(reduction, expected.states);
    // A search may stop early at a failure.
    if (expected.fails) expect(found?.fails).toBe(true);
    else {
      expect({ ...found, states: 0 }).toEqual({ ...expected, states: 0 });
      expect(this.checked.filter((instance) => !checked.has(instance))).toEqual([]);
    }
    return found?.states;
  }

  async expectSameVerdict(): Promise<void> {
    if (this.expected === undefined) return;
    const { report } = await checkModel(this.full, { reduce: true });
    expect(report.result === 'ok').toBe(this.expected.isOk);
    expectReplay(this.full, report);
  }

  private reduced(reduction: Reduction, states: number): Sightings | undefined {
    for (;;) {
      const found = sightings(reduction.model, this.witness, states + 2000);
      if (!reduction.ledger.isContradicted) return found;
      reduction.restart();
    }
  }
}
