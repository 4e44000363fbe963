/**
 * No variable or parameter takes a name that the algorithm or its translation defines, such as `pc` (MP208). Some names
 * are reserved only for those declarations that become variables of the translation.
 */
import { errorAt } from '../../diagnostics/index.ts';
import { reservedNames } from '../../resolve/index.ts';
import type { Algorithm, Name } from '../../syntax/index.ts';
import type { Rule } from '../analysis.ts';

export const namesAreNotReserved: Rule = ({ algorithm, bodies }) => {
  const globals = algorithm.variables.map(({ name }) => name);
  const locals = bodies.flatMap((body) => [...body.params, ...body.variables].map(({ name }) => name));
  const becomeVariables: readonly Name[] =
    algorithm.dialect === 'pluscal' ? [...globals, ...locals] : globals;
  const everywhere = new Set(reservedEverywhere(algorithm));
  const forTranslation = new Set([
    ...reservedNames('abbreviation', algorithm),
    ...reservedNames('formula', algorithm),
  ]);
  const culprits = [
    ...[...globals, ...locals].filter(({ text }) => everywhere.has(text)),
    ...becomeVariables.filter(({ text }) => forTranslation.has(text)),
  ];
  return culprits.map((name) =>
    errorAt('MP208', name.span, `${name.text} is a reserved name in this algorithm.`, {
      hint: 'Choose another name.',
    }),
  );
};

/** The names that are predefined in the algorithm's bodies. */
function reservedEverywhere(algorithm: Algorithm): readonly string[] {
  return [
    ...reservedNames('variable', algorithm),
    ...(algorithm.dialect === 'mpcal' ? ['pc'] : []),
    ...(algorithm.body === undefined ? ['self'] : []),
  ];
}
