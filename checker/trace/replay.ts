import { TlaEvaluationError, sameValue, toTlaString } from '../../runtime/tla/index.ts';
import { safetyPartOf } from '../liveness/index.ts';
import { awaitsCrash, haveSameView, readsUnsent, retracing, sameState } from '../model/index.ts';
import { isCounterexample, realBehaviour } from './real-behaviour.ts';
import type { Formula, Model, ModelStep, State } from '../model/index.ts';
import { holdsOn, isFair, lassoOf, starvedBy } from './lasso.ts';
import { areAllFaults, failureBy, initialStatesOf, possibleMoves } from './moves.ts';
import type { RecordedState, RecordedStep, RecordedTrace } from './recorded.ts';
import { TraceFormatError } from './recorded.ts';
import { deploymentLabel } from './trace.ts';
import type { Path, PathEnd } from './trace.ts';

/**
 * The result of `replay`.
 * - `reproduced`: the trace is a behaviour of the model, and has the recorded violation.
 * - `harmless`: it is a behaviour, but does not have that violation.
 * - `notABehaviour`: the model does not allow the state with the index `state`, which counts from 0.
 */
export type ReplayOutcome =
  /** The trace is a behaviour of the model and has the recorded violation. */
  | { readonly kind: 'reproduced'; readonly path: Path }
  /** The trace is a behaviour, but does not have the recorded violation. */
  | { readonly kind: 'harmless'; readonly path: Path; readonly reason: string }
  /** `state` is the zero-based index of the first state that the model does not allow. */
  | { readonly kind: 'notABehaviour'; readonly state: number; readonly reason: string };

/** True if a state of the model matches a recorded state. */
export type Agreement = (model: Model, state: State, recorded: RecordedState) => boolean;

/**
 * Follows a counterexample from `readTrace` in the `model` of a prepared spec, and tests whether it still ends in its
 * violation. Pass `agrees` if the trace uses different variable names. Throws TRACE_INVALID if the trace has more
 * crashes than the model allows.
 */
export function replay(model: Model, trace: RecordedTrace, agrees: Agreement = hasAllValues): ReplayOutcome {
  requireRestarts(model, trace);
  if (agrees === hasAllValues) {
    for (const [state, recorded] of trace.states.entries()) {
      const reason = namesOffModel(model, recorded);
      if (reason !== undefined) return { kind: 'notABehaviour', state, reason };
    }
  }
  // A partial recorded state may match several states of the model.
  let candidates: readonly Path[] = retracing(model, 0, () => initialStatesOf(model))
    .filter((state) => agrees(model, state, trace.states[0] as RecordedState))
    .map((state) => ({ states: [state], steps: [], end: undefined }));
  if (candidates.length === 0) {
    return { kind: 'notABehaviour', state: 0, reason: 'the spec has no such initial state' };
  }
  for (const [index, recorded] of trace.states.entries()) {
    if (index === 0) continue;
    const next = candidates.flatMap((path) =>
      retracing(model, index, () => extensions(model, path, recorded, agrees)),
    );
    if (next.length === 0) {
      const reason = retracing(model, index, () => whyNot(model, candidates, recorded));
      return { kind: 'notABehaviour', state: index, reason };
    }
    candidates = withoutRepetitions(next);
  }
  // The search checks an invariant while it expands the previous state, one level up.
  const level = trace.states.length - (trace.result === 'invariant' ? 1 : 0);
  const outcomes = candidates.map((path) => retracing(model, level, () => conclusion(model, path, trace)));
  return outcomes.find(({ kind }) => kind === 'reproduced') ?? (outcomes[0] as ReplayOutcome);
}

/** A model that cannot take the crashes of a trace would refute it, although the violation may remain. */
function requireRestarts(model: Model, { states, end }: RecordedTrace): void {
  const steps = [...states.map(({ step }) => step), end?.kind === 'failure' ? end.step : undefined];
  const faults = steps.flatMap((step) => (step?.label.startsWith('(') === true ? [step] : []));
  if (faults.some(({ label }) => label === deploymentLabel))
    throw new TraceFormatError(
      'this trace has a deployment. Replay it with --from, and the other options of the check.',
    );
  const crashes = faults.filter(({ label }) => label !== '(backup)').length;
  if (crashes > (model.mostRestarts ?? 0))
    throw new TraceFormatError(
      `a node crashes in this trace. Replay it with --restarts ${crashes}, and with the assumptions of the check.`,
    );
}

function namesOffModel(model: Model, state: RecordedState): string | undefined {
  const missing = model.variables.filter((variable) => !state.values.has(variable));
  const extra = [...state.values.keys()].filter((variable) => !model.variables.includes(variable));
  if (missing.length > 0) return `the trace has no value for ${missing.join(', ')}`;
  if (extra.length > 0) return `the spec has no variable ${extra.join(', ')}`;
  return undefined;
}

/** The default agreement, for traces that use the model's variable names. */
function hasAllValues(model: Model, state: State, recorded: RecordedState): boolean {
  return model.variables.every((variable) => {
    const value = recorded.values.get(variable);
    return value !== undefined && sameValue(value, model.variableValue(state, variable));
  });
}

function extensions(model: Model, path: Path, recorded: RecordedState, agrees: Agreement): readonly Path[] {
  return possibleMoves(model, path.states.at(-1) as State)
    .filter(({ step, state }) => isStep(model, step, recorded.step) && agrees(model, state, recorded))
    .map(({ step, state }) => ({
      states: [...path.states, state],
      steps: [...path.steps, step],
      end: undefined,
    }));
}

function isStep(model: Model, id: number, recorded: RecordedStep | undefined): boolean {
  if (recorded === undefined) return true;
  const { process, label, owner } = model.steps[id] as ModelStep;
  const { name, self } = model.processes[process] ?? { name: owner, self: undefined };
  if (label !== recorded.label || name !== recorded.process) return false;
  return self === undefined
    ? recorded.self === undefined
    : recorded.self !== undefined && sameValue(self, recorded.self);
}

function withoutRepetitions(paths: readonly Path[]): readonly Path[] {
  const kept: Path[] = [];
  for (const path of paths) {
    const last = path.states.at(-1) as State;
    if (!kept.some((other) => sameState(other.states.at(-1) as State, last))) kept.push(path);
  }
  return kept;
}

/** Explains a mismatch: the step is disabled, or no successor has the recorded value of some variable. */
function whyNot(model: Model, candidates: readonly Path[], recorded: RecordedState): string {
  const { step } = recorded;
  const name = step === undefined ? 'a step' : stepText(step);
  const moves = candidates
    .flatMap((path) => possibleMoves(model, path.states.at(-1) as State))
    .filter((move) => isStep(model, move.step, step));
  if (moves.length === 0) return `${name} is not enabled`;
  for (const variable of model.variables) {
    const value = recorded.values.get(variable);
    if (value === undefined) continue;
    const possible = moves.map(({ state }) => model.variableValue(state, variable));
    if (!possible.some((other) => sameValue(other, value))) {
      const shown = [...new Set(possible.map(toTlaString))].slice(0, 3).join(' or ');
      return `${name} sets ${variable} to ${shown}, not ${toTlaString(value)}`;
    }
  }
  return `${name} cannot produce this combination of values`;
}

function stepText({ process, self, label }: RecordedStep): string {
  return `step ${label} of ${self === undefined ? process : `${process}(${toTlaString(self)})`}`;
}

function conclusion(model: Model, path: Path, trace: RecordedTrace): ReplayOutcome {
  const last = path.states.at(-1) as State;
  const harmless = (reason: string): ReplayOutcome => ({ kind: 'harmless', path, reason });
  const reproduced = (end?: PathEnd): ReplayOutcome => ({ kind: 'reproduced', path: { ...path, end } });
  switch (trace.result) {
    case 'deadlock':
      if (model.isTerminated(last)) return harmless('the last state has terminated, so it is not a deadlock');
      if (awaitsCrash(model, last)) return harmless('a crash follows the last state');
      return areAllFaults(model, possibleMoves(model, last))
        ? reproduced()
        : harmless('the last state has a successor');
    case 'assert':
    case 'error': {
      const failure = failureIn(model, last, trace);
      return failure === undefined ? harmless('nothing fails in the last state') : reproduced(failure);
    }
    case 'invariant': {
      const invariant = model.invariants.find(({ name }) => name === trace.violated);
      if (invariant === undefined) return harmless(`the model has no invariant ${trace.violated ?? ''}`);
      if (readsUnsent(model, invariant, last)) return harmless('a crash follows the last state');
      return invariant.holds(last) ? harmless(`${invariant.name} holds in the last state`) : reproduced();
    }
    case 'property':
      return propertyConclusion(model, path, trace);
  }
}

function failureIn(model: Model, state: State, trace: RecordedTrace): PathEnd | undefined {
  const recorded = trace.end?.kind === 'failure' ? trace.end.step : undefined;
  for (const step of model.steps.keys()) {
    if (recorded !== undefined && !isStep(model, step, recorded)) continue;
    const failure = failureBy(model, state, step);
    if (failure !== undefined) return failure;
  }
  if (recorded !== undefined) return undefined;
  for (const predicate of [...model.invariants, ...model.constraints]) {
    try {
      predicate.holds(state);
    } catch (error) {
      if (!(error instanceof TlaEvaluationError)) throw error;
      return { kind: 'failure', step: undefined, message: error.message };
    }
  }
  return undefined;
}

function propertyConclusion(model: Model, path: Path, trace: RecordedTrace): ReplayOutcome {
  const harmless = (reason: string): ReplayOutcome => ({ kind: 'harmless', path, reason });
  const property = model.properties.find(({ name }) => name === trace.violated);
  if (property === undefined) return harmless(`the model has no property ${trace.violated ?? ''}`);
  const ended = endOf(model, path, trace, property.formula);
  if (typeof ended === 'string') return { kind: 'notABehaviour', state: path.states.length, reason: ended };
  const lasso = lassoOf({ states: path.states, end: ended });
  if (holdsOn(property.formula, lasso)) return harmless(`the behaviour satisfies ${property.name}`);
  if (ended === undefined) {
    if (holdsOn(safetyPartOf(property.formula), lasso))
      return harmless(`a finite behaviour cannot violate ${property.name}`);
  } else {
    const unfair = model.fairness.find((fairness) => !isFair(model, fairness, lasso));
    if (unfair !== undefined)
      return harmless(`the behaviour is unfair to ${fairnessText(model, unfair.steps)}`);
    const starved = starvedBy(model, { ...path, end: ended }).find((one) => one.isFair);
    if (starved !== undefined) return harmless(`the behaviour is unfair: its loop could ${starved.text}`);
    if (!model.assumedFormulas.every((formula) => holdsOn(formula, lasso)))
      return harmless('the specification does not allow this behaviour');
    if (!canRepeat(model, { ...path, end: ended }, property.formula))
      return harmless('a variable that the VIEW hides ends its loop');
  }
  return { kind: 'reproduced', path: { ...path, end: ended } };
}

/** A loop that returns only to the same view must go on for as many rounds as a search would follow it. */
function canRepeat(model: Model, path: Path, formula: Formula): boolean {
  const reached = path.end?.kind === 'lasso' ? path.end.reached : undefined;
  if (reached === undefined) return true;
  return realBehaviour(model, path, [...path.states.slice(1), reached], formula) !== undefined;
}

/**
 * Replays the loop or stuttering at the end of a trace. Returns undefined for a finite trace, and a message if the loop
 * does not close.
 */
function endOf(
  model: Model,
  path: Path,
  trace: RecordedTrace,
  formula: Formula,
): PathEnd | undefined | string {
  const { end } = trace;
  if (end === undefined || end.kind === 'failure') return undefined;
  if (end.kind === 'stuttering') return end;
  const target = path.states[end.backTo] as State;
  const ends = possibleMoves(model, path.states.at(-1) as State).flatMap(({ step, state }): PathEnd[] => {
    if (!isStep(model, step, end.step)) return [];
    const loop = { kind: 'lasso', backTo: end.backTo, step } as const;
    if (sameState(state, target)) return [loop];
    return haveSameView(model, state, target) ? [{ ...loop, reached: state }] : [];
  });
  // A trace does not record the state after its last step, so several may fit.
  const violating = ends.filter((each) => isCounterexample(model, { ...path, end: each }, formula));
  return (
    violating.find((each) => canRepeat(model, { ...path, end: each }, formula)) ??
    violating[0] ??
    ends[0] ??
    `${end.step === undefined ? 'no step' : stepText(end.step)} ${end.step === undefined ? 'leads' : 'does not lead'} back to state ${end.backTo + 1}`
  );
}

function fairnessText(model: Model, steps: ReadonlySet<number>): string {
  const names = [...steps].slice(0, 3).map((id) => {
    const { process, label } = model.steps[id] as ModelStep;
    const { name, self } = model.processes[process] ?? { name: '', self: undefined };
    return name === '' ? label : stepText({ process: name, self, label });
  });
  return names.join(', ') + (steps.size > names.length ? ', ...' : '');
}
