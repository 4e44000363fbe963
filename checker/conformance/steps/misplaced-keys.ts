/**
 * Warns of values that a program logs for the spec, but under keys that validation ignores.
 *
 * `{"action": "Add", "count": 1}` conforms whatever the count is, because only values inside "vars" are compared. The
 * reader has collected all such keys, and this file picks those that name something in the spec.
 */
import type { BuiltModel } from '../../model/index.ts';
import type { Log, OtherKey } from '../logs/log.ts';
import { splitName } from '../logs/log.ts';
import type { Warnings } from '../report/warnings.ts';

/** Warns once for each name. Throws LogProblem if the validation is strict. */
export function warnOfMisplacedKeys(logs: readonly Log[], model: BuiltModel, warnings: Warnings): void {
  const seen = new Set<string>();
  for (const use of logs.flatMap(({ otherKeys }) => [...(otherKeys?.values() ?? [])])) {
    const problem = problemOf(use, model);
    if (problem === undefined || seen.has(nameIn(use.key))) continue;
    seen.add(nameIn(use.key));
    warnings.add(
      use.place,
      `${JSON.stringify(use.key)} ${problem} If it is not meant for the spec, pass --ignore-key ${use.key}.`,
    );
  }
}

function problemOf(
  { key, inner, mentioned, action }: OtherKey,
  { variables, spec, steps }: BuiltModel,
): string | undefined {
  const isVariable = (name: string): boolean => variables.includes(nameIn(name));
  const parameters = spec.operators.find(({ symbol }) => symbol.name === action)?.params ?? [];
  const isParameter = (name: string): boolean => parameters.some((parameter) => parameter.name === name);
  // One name is not enough: a logger's error has a `stack`, and so has an algorithm with procedures.
  const holds = (test: (name: string) => boolean): boolean => inner.length > 0 && inner.every(test);
  const isAction = (name: string): boolean =>
    steps.some(({ label }) => label === splitName(name)[1]) ||
    spec.operators.some(({ symbol }) => symbol.name === name);
  if (mentioned.some((name) => isAction(name) || isVariable(name)))
    return `holds a step, but the line was skipped. To read such steps, pass --step-key ${key}.`;
  // A log pipeline may flatten objects.
  const [object, field = ''] = key.split('.');
  const isArgument = isParameter(field) || parameters[Number.parseInt(field)] !== undefined;
  if ((object === 'vars' && isVariable(field)) || (object === 'args' && isArgument))
    return `looks like a flattened part of "${object}", but only values inside that object are compared. Nest it again.`;
  if (isVariable(key))
    return 'names a variable of the spec, but only values inside "vars" are compared. Move it there.';
  if (holds(isVariable))
    return 'holds variables of the spec, but only values inside "vars" are compared. Move them there.';
  if (isParameter(key))
    return `names a parameter of ${action}, but only values inside "args" are compared. Move it there.`;
  return holds(isParameter)
    ? `holds parameters of ${action}, but only values inside "args" are compared. Move them there.`
    : undefined;
}

/** The variable in `queue[1]`, `node.term` or `count'`. */
function nameIn(key: string): string {
  return key.split(/[.[']/)[0] ?? key;
}
