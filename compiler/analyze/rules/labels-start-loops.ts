/** Every `while` has a label, because control returns to it. `labelsStartBodies` covers the first statement of a body. */
import { addLabel, errorAt } from '../../diagnostics/index.ts';
import { anyStatement } from '../../syntax/index.ts';
import type { Statement } from '../../syntax/index.ts';
import { allStatements, branchesOf, headOf, flatStatements } from '../analysis.ts';
import type { Rule } from '../analysis.ts';

export const labelsStartLoops: Rule = ({ bodies }) =>
  bodies.flatMap((body) => {
    const [first] = flatStatements(body.statements);
    return allStatements(body.statements)
      .filter((item) => item.statement.kind === 'while' && item.label === undefined)
      .filter((item) => item.statement !== first?.statement)
      .map(({ statement }) => {
        const call = macroCallOf(statement, body.statements);
        return errorAt('MP301', headOf(statement), 'A while loop needs a label of its own.', {
          ...(call === undefined
            ? {
                hint: 'Add a label before `while`. Each iteration starts a new step there.',
                fix: addLabel(statement.span),
              }
            : {
                related: [{ span: headOf(call), message: 'the macro is called here' }],
                hint: 'Begin the macro with its loop, and write a label before the call.',
              }),
        });
      });
  });

/**
 * The macro call that a statement was expanded from. Unlike a written block, an expansion's span does not enclose its
 * statements.
 */
function macroCallOf(statement: Statement, within: readonly Statement[]): Statement | undefined {
  for (const outer of within) {
    if (outer === statement) return undefined;
    const inside = outer.kind === 'block' ? [outer.body] : branchesOf(outer);
    const branch = inside.find((list) =>
      list.some((one) => anyStatement(one, (inner) => inner === statement)),
    );
    if (branch === undefined) continue;
    const { source, start, end } = outer.span;
    const { span } = statement;
    const isAround = span.source === source && span.start >= start && span.end <= end;
    return outer.kind === 'block' && !isAround ? outer : macroCallOf(statement, branch);
  }
  return undefined;
}
