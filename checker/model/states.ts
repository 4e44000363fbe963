import { sameValue } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import type { Fingerprint, Model, State } from './model.ts';

export function sameState(a: State, b: State): boolean {
  return a.every((value, i) => sameValue(value, b[i] as Value));
}

/** False if a step between these states is stuttering to the spec, so that fairness ignores it. */
export function changesSpec(model: Pick<Model, 'onlyRemovesMarks'>, before: State, after: State): boolean {
  return !sameState(before, after) && model.onlyRemovesMarks?.(before, after) !== true;
}

/** A text that is equal for the states that SYMMETRY and VIEW merge. */
export function classKeyOf(model: Model, state: State): string {
  const fingerprint: Fingerprint = { low: 0, high: 0 };
  model.fingerprint(state, fingerprint);
  return `${fingerprint.low | 0} ${fingerprint.high | 0}`;
}

/** True if the VIEW alone merges two states. Those that only a SYMMETRY merges can differ in a formula about one value. */
export function haveSameView(model: Model, one: State, other: State): boolean {
  const viewed = model.withoutSymmetry?.() ?? model;
  return model.hasView && classKeyOf(viewed, one) === classKeyOf(viewed, other);
}

/** True if a step satisfies each CONSTRAINT and ACTION_CONSTRAINT. May throw TlaEvaluationError. */
export function isInsideConstraints(model: Model, before: State, after: State): boolean {
  return (
    model.actionConstraints.every((each) => each.holds(before, after)) &&
    model.constraints.every((each) => each.holds(after))
  );
}
