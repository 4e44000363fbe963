/**
 * The first statement of every archetype, procedure, process and algorithm body has a label (MP301). That label names
 * the section at which the body starts.
 */
import { addLabel, errorAt } from '../../diagnostics/index.ts';
import { headOf, flatStatements } from '../analysis.ts';
import type { Rule } from '../analysis.ts';

export const labelsStartBodies: Rule = ({ bodies }) =>
  bodies.flatMap((body) => {
    const [first] = flatStatements(body.statements);
    if (first === undefined) {
      return [
        errorAt('MP301', body.span, `The body of ${body.kind} ${body.name} is empty.`, {
          hint: 'Write at least one labelled statement, such as `done: skip;`.',
        }),
      ];
    }
    if (first.label !== undefined || first.statement.kind === 'errorStatement') return [];
    return [
      errorAt(
        'MP301',
        headOf(first.statement),
        `The first statement of ${body.kind} ${body.name} needs a label.`,
        { hint: 'Add a label, such as `step:`, before it.', fix: addLabel(first.statement.span) },
      ),
    ];
  });
