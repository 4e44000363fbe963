/**
 * Finds the ids of a run in step logs, for run-time-ids.ts.
 *
 * A plain TLA+ spec has no processes, so ids show only in how the spec uses their set. For the constant `Reviewers`,
 * they are:
 *
 * - the `process` of a line, if that process is declared with `\in Reviewers`
 * - the arguments that an action gets from `\E r \in Reviewers`
 * - the indices of a variable that starts as `[r \in Reviewers |-> ...]`
 */
import type { Core, CoreArgument, LoweredSpec } from '../../../compiler/internals.ts';
import { boundSymbols, coreChildren } from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { ModelValue } from '../../../runtime/tla/index.ts';
import { isFields } from '../logs/formats/fields.ts';
import type { Log, LoggedStep } from '../logs/log.ts';
import { splitName } from '../logs/log.ts';
import type { IdSource, NamedIds } from '../run-time-ids.ts';
import { nameIn } from '../run-time-ids.ts';
import { keyText, pathOf } from './json-values.ts';
import { stepsIn } from './streams.ts';

export function idsOfSteps(logs: readonly Log[]): IdSource {
  return {
    idsOf(name, declarations, spec) {
      const { parameters, variables } = usesOf(name, spec);
      const isOfProcesses = declarations.some((declaration) => declaration.name === name);
      const ids = new Set<Value>();
      const add = (id: unknown): void => {
        const value = id instanceof ModelValue ? keyText(id) : id;
        if (typeof value === 'string' || Number.isSafeInteger(value)) ids.add(value as Value);
      };
      for (const step of isOfProcesses || parameters.size + variables.size > 0 ? stepsIn(logs) : []) {
        const { label = '', args = [], place } = step;
        if (declarationsOf(step, declarations).some((one) => one.name === name)) add(step.process);
        for (const [key, argument] of Object.entries(args))
          if (parameters.has(`${label} ${key}`)) add(argument);
        for (const [key, json] of Object.entries(step.variables)) {
          const { variable, indices } = pathOf(key, place);
          if (!variables.has(variable)) continue;
          if (indices.length > 0) add(indices[0]);
          else if (isFields(json) && !('#tla' in json))
            for (const id of Object.keys(json)) add(/^(?:0|-?[1-9]\d{0,14})$/.test(id) ? Number(id) : id);
        }
      }
      return [...ids];
    },
    // No program has model values, but it may use their names.
    areStandIns: (configured, logged) =>
      configured.every((id) => id instanceof ModelValue && !logged.includes(keyText(id))),
  };
}

/** The sets that may have the process that a line names by its id, if the label tells its archetype. */
function declarationsOf(
  { process, label }: LoggedStep,
  declarations: readonly NamedIds[],
): readonly NamedIds[] {
  const isName = ({ owners }: NamedIds): boolean =>
    owners.some(
      (owner) => process === owner || (typeof process === 'string' && process.startsWith(`${owner}(`)),
    );
  const found = declarations.filter(
    ({ labels }) => label === undefined || labels.includes(splitName(label)[1]),
  );
  const bodies = new Set(found.map(({ owners }) => owners.at(-1)));
  return bodies.size === 1 && !declarations.some(isName) ? found : [];
}

/**
 * The parameters that receive elements of a set, as `Action name` and as `Action position`, and the variables that
 * start as functions on it.
 */
function usesOf(
  set: string,
  { operators, algorithm }: LoweredSpec,
): { readonly parameters: ReadonlySet<string>; readonly variables: ReadonlySet<string> } {
  const elements = new Set<object>();
  const parameters = new Set<string>();
  const variables = new Set<string>();
  const isOnSet = (core: Core | undefined): boolean =>
    core?.kind === 'function' &&
    boundSymbols(core.bounds).length === 1 &&
    nameIn(core.bounds[0]?.set) === set;
  const visit = (core: CoreArgument): void => {
    if (core.kind === 'quantifier')
      for (const symbol of boundSymbols(core.bounds.filter((bound) => nameIn(bound.set) === set)))
        elements.add(symbol);
    if (core.kind === 'primitive' && core.args[0]?.kind === 'name' && isOnSet(core.args[1]))
      variables.add(core.args[0].symbol.name);
    if (core.kind === 'apply')
      operators
        .find(({ symbol }) => symbol === core.operator)
        ?.params.forEach((parameter, position) => {
          const argument = core.args[position];
          if (argument?.kind !== 'name' || !elements.has(argument.symbol)) return;
          elements.add(parameter);
          parameters.add(`${core.operator.name} ${position}`).add(`${core.operator.name} ${parameter.name}`);
        });
    coreChildren(core).forEach(visit);
  };
  // A definition comes before its uses, so the callers are visited first.
  for (const { definition } of operators.toReversed()) visit(definition.body);
  for (const { symbol, initial } of algorithm?.globals ?? [])
    if (isOnSet(initial?.value)) variables.add(symbol.name);
  return { parameters, variables };
}
