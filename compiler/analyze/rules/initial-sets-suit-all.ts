/**
 * In plain PlusCal, all processes of a set choose a local from the same set. `variable v \in S` becomes `v \in [P ->
 * S]`, where `self` is not in scope.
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
      process.variables
        .filter(
          (variable) => variable.initial?.relation === '\\in' && dependsOnSelf(variable, process, analysis),
        )
        .map(({ name, span }) =>
          warningAt(
            'MP908',
            span,
            `The initial set of ${name.text} differs between the processes of ${process.name.text}, which SANY rejects.`,
            {
              hint: 'Use the same set for all processes, or choose the value in the first step.',
            },
          ),
        ),
    );
};

/** True if a variable's initial set depends on `self` or on another local. */
function dependsOnSelf(
  { initial }: StateVariable,
  { variables }: ProcessDefinition,
  { spec, symbolOf }: Analysis,
): boolean {
  const locals = new Set(variables.map(({ name }) => spec.bindings.declarations.get(name)));
  return nodesIn(initial?.value).some((node) => {
    const symbol = symbolOf(node);
    return symbol?.kind === 'self' || (symbol !== undefined && locals.has(symbol));
  });
}
