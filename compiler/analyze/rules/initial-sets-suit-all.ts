/**
 * In plain PlusCal, all processes of a set choose a local from the same set. `variable v \in S` becomes `v \in [P ->
 * S]`, where `self` is not in scope. If S reads another local, the translation takes that local of one arbitrary process.
 */
import { warningAt } from '../../diagnostics/index.ts';
import { nodesIn } from '../../syntax/index.ts';
import type { ProcessDefinition, StateVariable } from '../../syntax/index.ts';
import type { Analysis, Rule } from '../analysis.ts';

export const initialSetsSuitAll: Rule = (analysis) => {
  const { algorithm } = analysis;
  if (algorithm.dialect === 'mpcal') return [];
  return algorithm.processes
    .filter(({ relation }) => relation === '\\in')
    .flatMap((process) =>
      process.variables.flatMap((variable) => {
        const trouble =
          variable.initial?.relation === '\\in' ? troubleOf(variable, process, analysis) : undefined;
        if (trouble === undefined) return [];
        const message = `The initial set of ${variable.name.text} differs between the processes of ${process.name.text}, ${trouble}.`;
        const hint = 'Use the same set for all processes, or choose the value in the first step.';
        return [warningAt('MP908', variable.span, message, { hint })];
      }),
    );
};

/** What goes wrong in the translation, if a variable's initial set depends on `self` or on another local. */
function troubleOf(
  { initial }: StateVariable,
  { variables }: ProcessDefinition,
  { spec, symbolOf }: Analysis,
): string | undefined {
  const locals = new Set(variables.map(({ name }) => spec.bindings.declarations.get(name)));
  const symbols = nodesIn(initial?.value).flatMap((node) => symbolOf(node) ?? []);
  if (symbols.some(({ kind }) => kind === 'self')) return 'which SANY rejects';
  return symbols.some((symbol) => locals.has(symbol))
    ? "but pcal.trans gives them all one process's set"
    : undefined;
}
