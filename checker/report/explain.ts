import { spanText } from '../../compiler/internals.ts';
import { TlaEvaluationError, asEvaluationError, toTlaString } from '../../runtime/tla/index.ts';
import type { DecisivePart, WaitingProcess } from '../model/machine/explanation.ts';
import type { BuiltModel, Model, ModelStep, State } from '../model/index.ts';
import { withHooks } from '../model/index.ts';
import { Reasons } from '../model/reasons/reasons.ts';
import { falsePartOn, lassoOf } from '../trace/lasso.ts';
import { movesBy } from '../trace/moves.ts';
import type { ExplainedPart, ExplainedProcess, Explanation } from './explanation.ts';
import type { CheckReport } from './report.ts';
import { statisticsOnPath, placeOf } from '../trace/index.ts';

type Explained = Pick<CheckReport, 'result' | 'violated' | 'place' | 'path'>;
type Explainable = { readonly model: BuiltModel };

/**
 * Explains a violation. Returns undefined if there is nothing to add to the report's message. Never throws, because the
 * verdict matters more than its explanation.
 */
export function explain({ model }: Explainable, report: Explained): Explanation | undefined {
  const { path } = report;
  const statistics = path && statisticsOnPath(model, path, path.states.length);
  try {
    return withHooks(model, { output: () => undefined, ...(statistics && { statistics }) }, () =>
      explained({ model }, report),
    );
  } catch {
    return undefined;
  }
}

/** Like `explain`, but lets internal errors propagate. */
export function explained({ model }: Explainable, report: Explained): Explanation | undefined {
  const { result, violated, place, path } = report;
  if (result === 'assumption' && violated === undefined && place !== undefined)
    return partOf(Reasons.of(model.spec, { assumption: place })?.whyFalse('initial', []));
  const state = path?.states.at(-1);
  if (state === undefined) return undefined;
  if (result === 'deadlock' && model.processes.length === 0)
    return { waiting: disabledActions(model, state), falsePart: undefined };
  if (result === 'deadlock') {
    const waiting = Reasons.of(model.spec)?.waitingIn(model.valuesOf(state)) ?? [];
    return { waiting: waiting.map((process) => explainedProcess(model, process)), falsePart: undefined };
  }
  const end = path?.end;
  if (result === 'property' && path !== undefined && end !== undefined && end.kind !== 'failure') {
    const lasso = lassoOf(path);
    const property = model.properties.find(({ name }) => name === violated);
    const part = partOf(property && falsePartOn(property.formula, lasso));
    const waiting = blockedThroughout(model, lasso.states.slice(lasso.backTo));
    return waiting.length === 0 ? part : { waiting, falsePart: part?.falsePart };
  }
  const isAboutState = result === 'invariant' || (result === 'property' && end === undefined);
  if (!isAboutState || violated === undefined) return undefined;
  const reasons = Reasons.of(model.spec, { formula: violated, isProperty: result === 'property' });
  const values = model.valuesOf(state);
  const before = path?.states.at(-2);
  const inStep = (): DecisivePart | undefined =>
    before === undefined ? undefined : reasons?.whyFalse('step', model.valuesOf(before), values);
  if (result === 'invariant') {
    const others = model.invariants.filter((other) => other.name !== violated && isFalseIn(other, state));
    const part = partOf(reasons?.whyFalse('initial', values));
    if (others.length === 0) return part;
    return {
      waiting: [],
      falsePart: part?.falsePart,
      alsoViolated: [...new Set(others.map(({ name }) => name))],
    };
  }
  return partOf(reasons?.whyFalse(before === undefined ? 'initial' : 'later', values) ?? inStep());
}

function blockedThroughout(model: BuiltModel, loop: readonly State[]): readonly ExplainedProcess[] {
  if (!model.steps.some(({ isOfArchetype }) => isOfArchetype)) return [];
  const isBlocked = ({ step, waits }: WaitingProcess): boolean =>
    model.steps[step]?.isOfArchetype === true &&
    waits.length > 0 &&
    loop.every((state) => movesBy(model, state, step).length === 0);
  const waiting = Reasons.of(model.spec)?.waitingIn(model.valuesOf(loop.at(-1) as State)) ?? [];
  return waiting.filter(isBlocked).map((process) => explainedProcess(model, process));
}

/** An invariant may have no value in a state that violates an earlier one. */
function isFalseIn(invariant: Model['invariants'][number], state: State): boolean {
  try {
    return !invariant.holds(state);
  } catch (error) {
    if (asEvaluationError(error) instanceof TlaEvaluationError) return false;
    throw error;
  }
}

/** Every action, with the guard that disables it. */
function disabledActions(model: Model, state: State): readonly ExplainedProcess[] {
  return [...new Set(model.steps.map(({ label }) => label))].map((name) => {
    const steps = model.steps.flatMap(({ label }, step) => (label === name ? [step] : []));
    const span = model.falseGuard?.(state, steps);
    const waits =
      span === undefined ? [] : [{ kind: 'await', attempts: 1, span, value: false, values: [] } as const];
    return explainedProcess(model, { step: steps[0] as number, waits });
  });
}

function partOf(part: DecisivePart | undefined): Explanation | undefined {
  return part && { waiting: [], falsePart: explainedPart(part) };
}

export function explainedProcess(model: Model, { step, waits }: WaitingProcess): ExplainedProcess {
  const { process, label, owner, span } = model.steps[step] as ModelStep;
  const { name, self } = model.processes[process] ?? { name: owner, self: undefined };
  return {
    process: name,
    self: self === undefined ? null : toTlaString(self),
    label,
    place: placeOf(span),
    waitsFor: waits.map((wait) => ({
      kind: wait.kind,
      attempts: wait.attempts,
      ...explainedPart(wait),
      ...(wait.access && { access: wait.access }),
      ...(wait.assigned && { assigned: wait.assigned }),
    })),
  };
}

function explainedPart({ span, value, values }: DecisivePart): ExplainedPart {
  return {
    text: spanText(span).replace(/\s+/g, ' '),
    place: placeOf(span),
    value,
    values: values
      .map((named) => ({ name: named.name, value: toTlaString(named.value) }))
      // Omit trivial bindings such as `Nat = Nat`.
      .filter((named) => named.name !== named.value),
  };
}
