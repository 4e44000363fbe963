import type { RecordedTrace } from '../../../../checker/index.ts';
import type { Agreement } from '../../../../checker/trace/index.ts';
import { TlaFunctionLike, sameValue, toTlaString } from '../../../../runtime/tla/index.ts';
import type { Value } from '../../../../runtime/tla/index.ts';

/**
 * How a trace of TLC can agree with states of the Modular PlusCal that it was made from, the strictest way first. Locals of one name are told apart
 * by endings (`done_`, `done_c`, `done`), and so are labels, but not always in both by the same ones: in PlusCal each process has its own locals,
 * in Modular PlusCal all instances of an archetype share their names.
 */
export function agreementsWith(
  trace: RecordedTrace,
  variables: readonly string[],
): readonly (Agreement | undefined)[] {
  const told = [...(trace.states[0]?.values.keys() ?? [])];
  const sure = sureNames(variables, told);
  const unsure = (names: readonly string[]): readonly string[] =>
    names.filter((name) => !sure.includes(name) && name !== 'pc' && name !== 'stack');
  const [own, others] = [unsure(variables), unsure(told)];

  const agreesOnNames: Agreement = (model, state, { values }) =>
    sure.every((name) => sameValue(values.get(name) as Value, model.variableValue(state, name))) &&
    (!variables.includes('pc') || sameLabels(values.get('pc'), model.variableValue(state, 'pc')));
  const agreesOnValues: Agreement = (model, state, recorded) =>
    agreesOnNames(model, state, recorded) &&
    sameTexts(
      own.map((name) => model.variableValue(state, name)),
      others.map((name) => recorded.values.get(name) as Value),
    );
  return [undefined, agreesOnValues, agreesOnNames];
}

/** The names that both have, and that no other name could stand for. */
function sureNames(variables: readonly string[], told: readonly string[]): readonly string[] {
  const all = [...new Set([...variables, ...told])];
  const isToldApart = (name: string): boolean =>
    all.some((other) => other.startsWith(`${name}_`) || name.startsWith(`${other}_`));
  return variables.filter(
    (name) => told.includes(name) && name !== 'pc' && name !== 'stack' && !isToldApart(name),
  );
}

/** True if all processes are at the same labels; those of TLC may have an ending. */
function sameLabels(told: Value | undefined, own: Value): boolean {
  if (typeof told === 'string' && typeof own === 'string') return told === own || told.startsWith(`${own}_`);
  if (!(told instanceof TlaFunctionLike) || !(own instanceof TlaFunctionLike) || told.size !== own.size)
    return false;
  for (let place = 0; place < own.size; place += 1)
    if (!sameLabels(told.get(own.keyAt(place)), own.valueAt(place))) return false;
  return true;
}

function sameTexts(left: readonly Value[], right: readonly Value[]): boolean {
  const texts = (values: readonly Value[]): string => values.map(toTlaString).sort().join('\n');
  return left.length === right.length && texts(left) === texts(right);
}
