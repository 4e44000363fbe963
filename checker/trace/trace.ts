import type { Span } from '../../compiler/internals.ts';
import { spanText } from '../../compiler/internals.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { TlaRecord, makeRecordFromObject, makeTupleFrom } from '../../runtime/tla/index.ts';
import type { Fault, Model, ModelStep, State } from '../model/index.ts';
import { recordOfState, recordOfStep, retracing, withHooks } from '../model/index.ts';
import type { ChoiceTaken } from '../model/model.ts';
import { isWait } from '../model/wait-steps.ts';
import type { Change } from './difference.ts';
import { differences } from './difference.ts';
import { canMove } from './moves.ts';

/** A position in the spec. Lines and columns count from 1. */
export interface SourcePosition {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

/** A choice of a step: the branch of an `either` (from 0) or the element of a `with`. In an action, these are a named disjunct and the element of an `\E`. */
export interface TraceChoice {
  readonly kind: 'either' | 'with';
  readonly name: string | undefined;
  readonly value: Value;
  readonly place: SourcePosition;
  /** The start of the chosen branch of an `either`, with its number if another branch starts alike. */
  readonly opening?: string;
}

/** A transition between two states of a trace. */
export interface TraceStep {
  /** The process's name in the spec. */
  readonly process: string;
  /** Undefined for an algorithm without processes. */
  readonly self: Value | undefined;
  readonly label: string;
  /** The archetype, procedure or process that the label belongs to. */
  readonly owner: string;
  readonly place: SourcePosition;
  /** The source line, starting at the label. Later lines are appended if it has no informative statement. */
  readonly source?: string;
  readonly choices: readonly TraceChoice[];
  /** Set if the step is a crash or a backup. It belongs to the first process of the node. */
  readonly fault?: TraceFault;
  /** The parts whose writes by this node do not leave it, from this step until it crashes. Absent if there are none. */
  readonly unsent?: readonly string[];
  /** Set if the label did not run. A resource has changed while the process waits there. */
  readonly isWait?: true;
}

export const deploymentLabel = '(deploy)';

/** The `process` of a step with that label, by the program that it starts. */
export const deploymentProcesses = {
  newSpec: 'Deployment',
  earlierSpec: 'EarlierDeployment',
  rollback: 'Rollback',
} as const;

/** A node crashes and restarts, takes a backup, or restores one. With `deploy`, all restart with the new spec. */
export interface TraceFault {
  readonly kind: Fault['kind'] | 'deploy';
  /** The processes of the node. Empty if the step failed. */
  readonly processes: readonly {
    readonly process: string;
    readonly self: Value;
    /** The labels before and after the step. */
    readonly label: string;
    readonly nextLabel: string;
    readonly isDurable: boolean;
    /** Present if `migrate` has converted its state. */
    readonly isMigrated?: boolean;
  }[];
  /** The variables, or parts of them, that no longer have their value: `pc[1]`, `cache[1].size`. */
  readonly lost: readonly string[];
}

/** The value of a trace expression in a state, or its evaluation error. */
export type ExpressionOutcome =
  { readonly name: string; readonly value: Value } | { readonly name: string; readonly error: string };

export interface TraceState {
  /** The step that led here; undefined in the initial state. */
  readonly step: TraceStep | undefined;
  /** The value of each variable, in the order of `Trace.variables`. */
  readonly values: ReadonlyMap<string, Value>;
  /** The changes that the step made; empty in the initial state. */
  readonly changes: readonly Change[];
  readonly expressions: readonly ExpressionOutcome[];
  /** Shown instead of the variables; undefined without an ALIAS. */
  readonly alias: AliasOutcome | undefined;
}

/**
 * The fields of an alias and their changes, or its evaluation error. A value that is not a record becomes one field,
 * named after the alias.
 */
export type AliasOutcome =
  | { readonly values: ReadonlyMap<string, Value>; readonly changes: readonly Change[] }
  | { readonly error: string };

/** The continuation of a trace after its last state. */
export type TraceEnd =
  /** The states from the zero-based index `backTo` repeat for ever. `step` closes the loop. */
  | { readonly kind: 'lasso'; readonly backTo: number; readonly step: TraceStep }
  /** The behaviour stays in the last state for ever. With `isStuck`, no fairness would help. */
  | { readonly kind: 'stuttering'; readonly isStuck?: true }
  /** The step failed. Without a step, a formula failed to evaluate in the last state. */
  | { readonly kind: 'failure'; readonly step: TraceStep | undefined; readonly message: string };

export type ViolationKind = 'deadlock' | 'invariant' | 'property' | 'assert' | 'error';
export const violationKinds: readonly ViolationKind[] = [
  'deadlock',
  'invariant',
  'property',
  'assert',
  'error',
];

/** A counterexample, independent of the model that produced it. */
export interface Trace {
  /** The spec's name. */
  readonly spec: string;
  readonly result: ViolationKind;
  /** The name of the violated invariant or property. */
  readonly violated: string | undefined;
  readonly variables: readonly string[];
  /** Never empty. */
  readonly states: readonly TraceState[];
  readonly end: TraceEnd | undefined;
}

/** A counterexample, or a walk that violates nothing. */
export type WritableTrace = Omit<Trace, 'result'> & { readonly result: ViolationKind | 'walk' };

/** A behaviour in terms of a model's states and step indices. */
export interface Path {
  /** Never empty. `states[0]` is an initial state. */
  readonly states: readonly State[];
  /** `steps[i]` leads from `states[i]` to `states[i + 1]`. */
  readonly steps: readonly number[];
  readonly end: PathEnd | undefined;
}
export type PathEnd =
  /** With `reached`, the last step leads to that state, which has the same VIEW as the one at `backTo`. */
  | { readonly kind: 'lasso'; readonly backTo: number; readonly step: number; readonly reached?: State }
  | { readonly kind: 'stuttering' }
  | { readonly kind: 'failure'; readonly step: number | undefined; readonly message: string };

/**
 * An expression to show in every state. `after` is the next state, or the same one at the end of the trace. May throw
 * TlaEvaluationError.
 */
export interface TraceExpression {
  readonly name: string;
  /** Shows the expression instead of the variables. Only the first alias counts. */
  readonly isAlias?: boolean;
  evaluate(before: State, after: State): Value;
}

export function placeOf(span: Span): SourcePosition {
  return { file: span.source.name, ...span.source.positionAt(span.start) };
}

/** Matches a label that stands alone or only opens a `while (TRUE)`. */
const saysLittle = /^\w+:[+-]?\s*(?:while\s*\(?\s*TRUE\s*\)?\s*(?:\{|do)\s*)?$/;

function sourceFrom({ source, start }: Span): string {
  let text = '';
  for (const line of source.text.slice(start, start + 2000).split('\n')) {
    if (/^\s*(\\\*|$)/.test(line)) continue;
    text = `${text} ${line.trim()}`.trimStart();
    if (!saysLittle.test(text)) break;
  }
  return text;
}

/** Builds a trace from a path, adding each step's process, source position, choices and changes. */
export function traceOf<Result extends WritableTrace['result']>(
  model: Model,
  path: Path,
  violation: { readonly result: Result; readonly violated: string | undefined },
  expressions: readonly TraceExpression[] = [],
): WritableTrace & { readonly result: Result } {
  const states: TraceState[] = [];
  const alias = expressions.find(({ isAlias }) => isAlias === true);
  const shown = expressions.filter((expression) => expression !== alias);
  path.states.forEach((state, i) => {
    const values = variablesIn(model, state);
    const next = path.states[i + 1] ?? loopedBack(path) ?? state;
    const before = path.states[i - 1];
    const stepTaken = path.steps[i - 1];
    states.push({
      step:
        before === undefined || stepTaken === undefined
          ? undefined
          : retracing(model, i, () => stepOf(model, stepTaken, { before, after: state })),
      values,
      changes: differences(states[i - 1]?.values ?? values, values),
      expressions: shown.map((expression) => outcomeOf(model, expression, path, i + 1, state, next)),
      alias:
        alias === undefined
          ? undefined
          : aliasOf(outcomeOf(model, alias, path, i + 1, state, next), states[i - 1]?.alias),
    });
  });
  return {
    spec: model.name,
    result: violation.result,
    violated: violation.violated,
    variables: model.variables,
    states,
    end: endOf(model, path),
  };
}

export function variablesIn(model: Model, state: State): ReadonlyMap<string, Value> {
  return new Map(model.variables.map((variable) => [variable, model.variableValue(state, variable)]));
}

/** The state after the last step of a loop. */
function loopedBack({ states, end }: Path): State | undefined {
  return end?.kind === 'lasso' ? (end.reached ?? states[end.backTo]) : undefined;
}

/** The values of TLCGet and `Trace` in the state of a path whose one-based index is `level`. */
export function statisticsOnPath(
  model: Model,
  { states, steps }: Path,
  level: number,
): (name: string) => Value | undefined {
  return (name) => {
    if (name === 'Trace')
      return makeTupleFrom(states.slice(0, level).map((state) => recordOfState(model, state)));
    if (name !== 'action') return name === 'level' ? level : undefined;
    const step = model.steps[steps[level - 2] ?? -1];
    return step === undefined ? makeRecordFromObject({ name: 'Init' }) : recordOfStep(step);
  };
}

function outcomeOf(
  model: Model,
  { name, evaluate }: TraceExpression,
  path: Path,
  level: number,
  before: State,
  after: State,
): ExpressionOutcome {
  const statistics = statisticsOnPath(model, path, level);
  try {
    return { name, value: withHooks(model, { statistics }, () => evaluate(before, after)) };
  } catch (error) {
    return { name, error: error instanceof Error ? error.message : String(error) };
  }
}

function aliasOf(outcome: ExpressionOutcome, before: AliasOutcome | undefined): AliasOutcome {
  if ('error' in outcome) return { error: outcome.error };
  const { name, value } = outcome;
  const values = new Map(
    value instanceof TlaRecord
      ? Array.from({ length: value.size }, (_, i): [string, Value] => [
          String(value.keyAt(i)),
          value.valueAt(i),
        ])
      : [[name, value]],
  );
  const old = before !== undefined && 'values' in before ? before.values : undefined;
  return { values, changes: old === undefined ? [] : differences(old, values) };
}

function endOf(model: Model, path: Path): TraceEnd | undefined {
  const { end } = path;
  if (end === undefined) return end;
  if (end.kind === 'stuttering')
    return withHooks(model, { output: () => undefined }, () => canMove(model, path.states.at(-1) as State))
      ? end
      : { ...end, isStuck: true };
  if (end.kind === 'failure') {
    return {
      kind: 'failure',
      step: end.step === undefined ? undefined : stepOf(model, end.step, undefined),
      message: end.message,
    };
  }
  const before = path.states.at(-1);
  const after = loopedBack(path);
  const pair = before === undefined || after === undefined ? undefined : { before, after };
  return { kind: 'lasso', backTo: end.backTo, step: stepOf(model, end.step, pair) };
}

interface StatePair {
  readonly before: State;
  readonly after: State;
}

/** Describes a step. Its choices need the `pair` of states that it connects. */
export function stepOf(model: Model, id: number, pair: StatePair | undefined): TraceStep {
  const { process, label, owner, span, fault } = model.steps[id] as ModelStep;
  const choices = pair === undefined ? [] : model.choicesOf(pair.before, id, pair.after);
  const unsent = pair === undefined ? [] : unsentOnlyIn(model, pair.after, pair.before);
  return {
    process: model.processes[process]?.name ?? owner,
    self: model.processes[process]?.self,
    label,
    owner,
    place: placeOf(span),
    ...(fault === undefined ? { source: sourceFrom(span) } : { fault: faultOf(model, fault, pair) }),
    ...(unsent.length === 0 ? {} : { unsent }),
    ...(pair !== undefined &&
      choices.length === 0 &&
      isWait(model, id, pair.before, pair.after) && { isWait: true }),
    choices: choices.map((choice) => ({
      kind: choice.kind,
      name: choice.name,
      value: choice.value,
      place: placeOf(choice.span),
      ...openingOf(choice),
    })),
  };
}

const longestOpening = 60;

function openingOf({ openings = [], value }: ChoiceTaken): Pick<TraceChoice, 'opening'> {
  const texts = openings.map((span) => {
    const text =
      span &&
      spanText(span)
        .replace(/\\\*.*/g, '')
        .replace(/\s+/g, ' ');
    return text === undefined || text.length <= longestOpening
      ? text
      : `${text.slice(0, longestOpening - 1)}…`;
  });
  const text = texts[Number(value)];
  if (text === undefined) return {};
  return {
    opening: texts.indexOf(text) === texts.lastIndexOf(text) ? text : `branch ${Number(value) + 1}: ${text}`,
  };
}

function faultOf(model: Model, { kind, processes }: Fault, pair: StatePair | undefined): TraceFault {
  if (pair === undefined) return { kind, processes: [], lost: [] };
  const { before, after } = pair;
  return {
    kind,
    processes: processes.map(({ process, pcSlot, isDurable }) => ({
      process: model.processes[process]?.name ?? '',
      self: model.processes[process]?.self as Value,
      label: model.valuesOf(before)[pcSlot] as string,
      nextLabel: model.valuesOf(after)[pcSlot] as string,
      isDurable,
    })),
    lost: [
      ...differences(variablesIn(model, before), variablesIn(model, after)).map(({ path }) => path),
      ...lostWritesTo(unsentOnlyIn(model, before, after)),
    ],
  };
}

/** The entries of a fault's `lost` for the names of `Model.unsentIn`. */
export function lostWritesTo(names: readonly string[]): readonly string[] {
  return [...new Set(names)].map((name) => `the unsent writes to ${name}`);
}

/** Several processes may have unsent writes to one variable, so names can repeat. */
function unsentOnlyIn(model: Model, state: State, other: State): readonly string[] {
  const names = [...(model.unsentIn?.(state) ?? [])];
  for (const name of model.unsentIn?.(other) ?? [])
    if (names.includes(name)) names.splice(names.indexOf(name), 1);
  return names;
}

/** Writes a place in a report as `file:line:column`. */
export function placeText({ file, line, column }: SourcePosition): string {
  return `${file}:${line}:${column}`;
}
