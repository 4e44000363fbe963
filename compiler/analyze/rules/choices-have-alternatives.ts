/**
 * An `either` has at least two branches, as pcal.trans requires. A `with` does not choose from the empty set, which
 * would block for ever.
 */
import { warningAt } from '../../diagnostics/index.ts';
import { bare } from '../../syntax/index.ts';
import { allStatements, headOf, statementLists } from '../analysis.ts';
import type { Rule } from '../analysis.ts';

export const choicesHaveAlternatives: Rule = (analysis) => {
  const isPlain = analysis.algorithm.dialect === 'pluscal';
  return statementLists(analysis).flatMap((statements) =>
    allStatements(statements).flatMap(({ statement }) => {
      if (statement.kind === 'either' && statement.branches.length < 2) {
        return [
          warningAt(isPlain ? 'MP908' : 'MP903', headOf(statement), 'This `either` has only one branch.', {
            hint: 'Add a branch with `or`, or remove `either`.',
          }),
        ];
      }
      if (statement.kind !== 'with') return [];
      return statement.bindings.flatMap(({ relation, value }) => {
        const set = bare(value);
        return relation === '\\in' && set.kind === 'setEnumeration' && set.elements.length === 0
          ? [
              warningAt(
                'MP903',
                value.span,
                'The set to choose from is empty, so this step can never be taken.',
                { hint: 'Choose from a non-empty set.' },
              ),
            ]
          : [];
      });
    }),
  );
};
