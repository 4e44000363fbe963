/** A model's states, steps and formulas as TLA+ values, for TLCGet and the module TLCExt. The shapes are TLC's. */
import type { Span } from '../../compiler/internals.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { makeRecordFromObject, makeSet, makeTuple, makeTupleFrom } from '../../runtime/tla/index.ts';
import type { Model, ModelStep, State } from './model.ts';

export function recordOfState(model: Model, state: State): Value {
  return makeRecordFromObject(
    Object.fromEntries(model.variables.map((name) => [name, model.variableValue(state, name)])),
  );
}

/** `Trace`, given the records of the states up to the one that steps start from. */
export function traceValue(model: Model, records: readonly Value[]): Value {
  const state = model.stateInQuestion?.();
  return makeTupleFrom(state === undefined ? records : [...records, recordOfState(model, state)]);
}

function located({ name, span }: { readonly name: string; readonly span: Span }): Value {
  const { source, start, end } = span;
  const first = source.positionAt(start);
  const last = source.positionAt(Math.max(start, end - 1));
  const location = makeRecordFromObject({
    beginLine: first.line,
    beginColumn: first.column,
    endLine: last.line,
    endColumn: last.column,
    module: source.name.replace(/^.*[\\/]|\.\w+$/g, ''),
  });
  return makeRecordFromObject({ name, location });
}

export function recordOfStep({ label, span }: ModelStep): Value {
  return located({ name: label, span });
}

/** `TLCGet("spec")`. */
export function recordOfSpec(model: Model): Value {
  return makeRecordFromObject({
    actions: makeSet(model.steps.map(recordOfStep)),
    invariants: makeSet(model.invariants.map(located)),
    constraints: makeSet(model.constraints.map(located)),
    actionconstraints: makeSet(model.actionConstraints.map(located)),
    variables: makeSet(model.variables.map((name) => makeRecordFromObject({ name }))),
  });
}

/** `CounterExample`. `steps[i]` leaves `states[i]`. A lasso's last step returns to the state at `backTo`. */
export function counterExampleValue(
  model: Model,
  states: readonly State[],
  steps: readonly number[],
  backTo?: number,
): Value {
  const numbered = states.map((state, position) => makeTuple(position + 1, recordOfState(model, state)));
  const edges = steps.map((step, position) =>
    makeTuple(
      numbered[position] as Value,
      recordOfStep(model.steps[step] as ModelStep),
      (numbered[position + 1] ?? numbered[backTo ?? position]) as Value,
    ),
  );
  return makeRecordFromObject({ state: makeSet(numbered), action: makeSet(edges) });
}
