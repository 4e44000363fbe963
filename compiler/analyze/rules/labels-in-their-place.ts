/** Macros, mapping macros and `with` statements contain no labels, because they run within one step. */
import { errorAt } from '../../diagnostics/index.ts';
import type { Diagnostic } from '../../diagnostics/index.ts';
import type { Statement } from '../../syntax/index.ts';
import { allStatements } from '../analysis.ts';
import type { Rule } from '../analysis.ts';

export const labelsInTheirPlace: Rule = ({ algorithm, bodies }) => [
  ...algorithm.macros.flatMap((macro) => labelsIn(macro.body, `macro ${macro.name.text}`)),
  ...algorithm.mappingMacros.flatMap((macro) =>
    labelsIn([...macro.read, ...macro.write], `mapping macro ${macro.name.text}`),
  ),
  ...bodies.flatMap((body) =>
    allStatements(body.statements).flatMap(({ statement }) =>
      statement.kind === 'with' ? labelsIn(statement.body, 'a with') : [],
    ),
  ),
];

function labelsIn(statements: readonly Statement[], place: string): readonly Diagnostic[] {
  return allStatements(statements).flatMap(({ label }) =>
    label === undefined
      ? []
      : [
          errorAt('MP302', label.name.span, `Label ${label.name.text} is not allowed inside ${place}.`, {
            hint:
              place === 'a with'
                ? 'Move the label before or after the `with`, which runs as one step.'
                : 'Remove the label.',
          }),
        ],
  );
}
