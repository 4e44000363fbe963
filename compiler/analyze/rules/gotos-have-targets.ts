/**
 * The target of a goto is a label of the same body, or `Done` (MP304). Each body has its own table of sections, so a
 * jump cannot leave it.
 */
import { errorAt, fewSearches, nameHint } from '../../diagnostics/index.ts';
import { allStatements } from '../analysis.ts';
import type { Rule } from '../analysis.ts';

export const gotosHaveTargets: Rule = ({ bodies }) => {
  const closest = fewSearches();
  return bodies.flatMap((body) => {
    const items = allStatements(body.statements);
    const labels = new Set(items.flatMap(({ label }) => (label === undefined ? [] : [label.name.text])));
    return items.flatMap(({ statement }) => {
      if (statement.kind !== 'goto') return [];
      const { target } = statement;
      if (labels.has(target.text) || target.text === 'Done') return [];
      if (target.text === 'Error')
        return [
          errorAt('MP304', target.span, 'A goto cannot jump to Error.', {
            hint: 'Write `assert FALSE` to stop with an error. Error is reserved for procedures that end without a return.',
          }),
        ];
      const near = closest(target.text, () => labels);
      return [
        errorAt(
          'MP304',
          target.span,
          `There is no label ${target.text} in ${body.kind} ${body.name}.`,
          nameHint(near, 'Use a label of the same body. A goto cannot leave it.'),
        ),
      ];
    });
  });
};
