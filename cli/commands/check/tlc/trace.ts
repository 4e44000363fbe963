import type { RecordedTrace } from '../../../../checker/index.ts';
import type { Agreement } from '../../../../checker/trace/index.ts';
import { TlaFunctionLike, sameValue, toTlaString } from '../../../../runtime/tla/index.ts';
import type { Value } from '../../../../runtime/tla/index.ts';

/**
 * Lists the ways to match a TLC trace against MPCal states, strictest first.
 *
 * Both sides disambiguate locals and labels with suffixes (`done_`, `done_c`, `done`), but the suffixes can differ.
 * Each PlusCal process has its own locals, whereas all instances of an MPCal archetype share their names.
 */
export function agreementsWith(
  trace: RecordedTrace,
  variables: readonly string[],
): readonly (Agreement | undefined)[] {
  const told = [...(trace.states[0]?.values.keys() ?? [])];
  const sure = unambiguousNames(variables, told);
  const unsure = (names: readonly string[]): readonly string[] =>
    names.filter((name) => !sure.includes(name) && name !== 'pc' && name !== 'stack');
  const own = unsure(variables);
  const others = unsure(told);

  const agreesOnNames: Agreement = (model, state, { values }) =>
    sure.every((name) => sameValue(values.get(name) as Value, model.variableValue(state, name))) &&
    // pcal.trans omits `pc` if each process is one endless loop.
    (!variables.includes('pc') ||
      !values.has('pc') ||
      sameLabels(values.get('pc'), model.variableValue(state, 'pc')));
  const agreesOnValues: Agreement = (model, state, recorded) =>
    agreesOnNames(model, state, recorded) &&
    sameTexts(
      own.map((name) => model.variableValue(state, name)),
      others.map((name) => recorded.values.get(name) as Value),
    );
  return [undefined, agreesOnValues, agreesOnNames];
}

/** Returns the unambiguous names that occur on both sides. */
function unambiguousNames(variables: readonly string[], told: readonly string[]): readonly string[] {
  const all = [...new Set([...variables, ...told])];
  const isDisambiguated = (name: string): boolean =>
    all.some((other) => other.startsWith(`${name}_`) || name.startsWith(`${other}_`));
  return variables.filter(
    (name) => told.includes(name) && name !== 'pc' && name !== 'stack' && !isDisambiguated(name),
  );
}

/** True if all processes are at the same labels, ignoring TLC's suffixes. */
function sameLabels(told: Value | undefined, own: Value): boolean {
  if (typeof told === 'string' && typeof own === 'string') return told === own || told.startsWith(`${own}_`);
  if (!(told instanceof TlaFunctionLike) || !(own instanceof TlaFunctionLike) || told.size !== own.size)
    return false;
  for (let index = 0; index < own.size; index += 1)
    if (!sameLabels(told.get(own.keyAt(index)), own.valueAt(index))) return false;
  return true;
}

function sameTexts(left: readonly Value[], right: readonly Value[]): boolean {
  const texts = (values: readonly Value[]): string => values.map(toTlaString).sort().join('\n');
  return left.length === right.length && texts(left) === texts(right);
}
