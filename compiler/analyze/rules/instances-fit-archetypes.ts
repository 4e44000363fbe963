/**
 * An instance names an archetype and passes one argument per parameter. A value parameter gets a value. A `ref`
 * parameter gets a global variable with the same arity, or an expression, which becomes a local of the process.
 */
import { errorAt, fewSearches, nameHint, relatedAt, warningAt } from '../../diagnostics/index.ts';
import type { Diagnostic } from '../../diagnostics/index.ts';
import type { CallArgument, Parameter } from '../../syntax/index.ts';
import type { Analysis, Rule } from '../analysis.ts';
import { argumentProblems, arityProblem } from '../arguments.ts';

export const instancesFitArchetypes: Rule = (analysis) => {
  const archetypes = new Map(
    analysis.algorithm.archetypes.map((archetype) => [archetype.name.text, archetype]),
  );
  const closest = fewSearches();
  return analysis.algorithm.instances.flatMap((instance) => {
    const archetype = archetypes.get(instance.archetype.text);
    if (archetype !== undefined)
      return argumentProblems(archetype, instance.args, instance.archetype.span, (argument, param, what) =>
        argumentProblem(argument, param, what, analysis),
      );
    const near = closest(instance.archetype.text, () => archetypes.keys());
    return [
      errorAt('MP701', instance.archetype.span, `There is no archetype ${instance.archetype.text}.`, {
        ...nameHint(near, `Define it: archetype ${instance.archetype.text}(...) { ... }.`),
      }),
    ];
  });
};

function argumentProblem(
  argument: CallArgument,
  param: Parameter,
  what: string,
  { symbolOf }: Analysis,
): Diagnostic | undefined {
  if (argument.kind === 'valueArgument') {
    const given = param.ref ? symbolOf(argument.value) : undefined;
    if (given?.kind !== 'variable' || given.scope !== 'global') return undefined;
    const meant = `ref ${given.name}${'[_]'.repeat(param.arity)}`;
    return warningAt(
      'MP915',
      argument.span,
      `${given.name} is passed without ref, so the process has its own copy.`,
      {
        hint: `Write ${meant} to share the variable.`,
        fix: meant,
      },
    );
  }
  const symbol = symbolOf(argument);
  if (symbol === undefined) return undefined;
  if (symbol.kind === 'variable' && symbol.scope === 'module') {
    return errorAt(
      'MP604',
      argument.span,
      `${argument.name.text} is a VARIABLE of the module, so the algorithm cannot assign to it or pass it by reference.`,
      {
        related: relatedAt(symbol.span, 'declared here'),
        hint: 'Declare it among the variables of the algorithm.',
      },
    );
  }
  if (symbol.kind !== 'variable') {
    return errorAt(
      'MP604',
      argument.span,
      `${argument.name.text} is not a global variable, so it cannot be passed by reference.`,
      {
        related: relatedAt(symbol.span, 'declared here'),
        hint: 'Remove ref to pass the value, which the process keeps in a local variable.',
      },
    );
  }
  return arityProblem(argument, param, what);
}
