import { expect } from 'vitest';
import type { CheckReport, PreparedModel } from '../../../checker/index.ts';
import { checkModel, prepareModel, readTrace, replay, reportToJson } from '../../../checker/index.ts';
import type { Model, State } from '../../../checker/model/index.ts';
import {
  StepFailure,
  awaitsCrash,
  needsStep,
  ownStepCount,
  reductionOf,
} from '../../../checker/model/index.ts';
import { Source, hasErrors, renderDiagnostics } from '../../../compiler/index.ts';
import { toTlaString } from '../../../runtime/tla/index.ts';
import type { RandomSpec } from './random-spec.ts';

export function prepared({ spec, config, ...options }: Omit<RandomSpec, 'seen'>): PreparedModel {
  const { value, diagnostics } = prepareModel({
    ...options,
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
  readonly facts: ReadonlySet<string>;
  /** True if a step fails. The search then stops. */
  readonly fails: boolean;
  readonly isOk: boolean;
  readonly states: number;
}

/** Searches without stopping at violations. Undefined if there are more than `most` states. */
function sightings(model: Model, textOf: (state: State) => string, most: number): Sightings | undefined {
  let isOk = true as boolean;
  const facts = new Set<string>();
  const add = (fact: string): void => void facts.add(fact);
  const known = new Set<string>();
  const queue: State[] = [];
  const print = { low: 0, high: 0 };
  const visit = (state: State, isAllowed = true): void => {
    add(`${awaitsCrash(model, state) ? 'excused' : 'state'} ${textOf(state)}`);
    isOk &&= awaitsCrash(model, state) || model.invariants.every((each) => each.holds(state));
    if (!isAllowed || !model.constraints.every((each) => each.holds(state))) return;
    model.fingerprint(state, print);
    const key = `${print.low} ${print.high}`;
    if (!known.has(key)) queue.push(state.slice());
    known.add(key);
  };
  model.initialStates((state) => visit(state));
  for (const state of queue) {
    if (queue.length > most) return undefined;
    const before = textOf(state);
    let isStuck = true as boolean;
    try {
      model.successors(state, (next, step) => {
        isStuck &&= step >= ownStepCount(model);
        if (textOf(next) !== before) add(`step ${before} ${textOf(next)}`);
        visit(
          next,
          model.actionConstraints.every((each) => each.holds(state, next)),
        );
      });
    } catch (error) {
      if (error instanceof StepFailure)
        return { facts: new Set(), fails: true, isOk: false, states: queue.length };
      throw error;
    }
    if (!isStuck || !needsStep(model, state)) continue;
    add(`deadlock ${before} ${toTlaString(model.variableValue(state, 'pc'))}`);
    isOk &&= !model.checksDeadlock;
  }
  return { facts, fails: false, isOk, states: queue.length };
}

/**
 * Expects that formulas see the same states, steps and deadlocks with and without the reduction, and that the check
 * agrees. Returns the two counts of states, or undefined if the model is too large.
 */
export async function compare(
  texts: RandomSpec,
  most = 2000,
): Promise<readonly [number, number] | undefined> {
  const full = prepared(texts);
  // Without the symmetry, the facts are closed under it.
  const asymmetric = texts.config.includes('SYMMETRY')
    ? prepared({ ...texts, config: texts.config.replace('SYMMETRY Symmetry', '') })
    : full;
  const expected = sightings(asymmetric.model, seenIn(asymmetric.model, texts.seen), most);
  if (expected === undefined) return undefined;
  const reduced = reductionOf(full.model);
  if (typeof reduced === 'string') throw new Error(reduced);
  const seen = seenIn(reduced.model, texts.seen);
  let found = sightings(reduced.model, seen, most);
  while (reduced.ledger.isContradicted) {
    reduced.restart();
    found = sightings(reduced.model, seen, most);
  }
  expect(found?.fails).toBe(expected.fails);
  const blurred = ({ facts }: Sightings): string[] =>
    [...new Set([...facts].map((fact) => (full === asymmetric ? fact : withoutIds(fact))))].sort();
  expect(blurred(found as Sightings)).toEqual(blurred(expected));
  const { report } = await checkModel(full, { reduce: true });
  expect(report.result === 'ok').toBe(expected.isOk);
  expectReplay(full, report);
  return [expected.states, (found as Sightings).states];
}

/** The lesser of a fact and its image under the symmetry. */
function withoutIds(fact: string): string {
  const image = fact.replace(/one :> (\S+) @@ two :> ([^\s)]+)/g, 'one :> $2 @@ two :> $1');
  return image < fact ? image : fact;
}

function seenIn(model: Model, expression: string): (state: State) => string {
  const evaluate = model.traceExpression(expression);
  return (state) => toTlaString(evaluate(state, state));
}
