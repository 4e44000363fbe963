/**
 * A statement that follows a possible jump has a label (MP301). Lowering relies on this, since the jump ends a section.
 *
 *     a: if (x = 0) { b: x := 1; };
 *        x := 2;                      would belong to both a and b, so it needs a label
 *
 * A label is required after goto, return and call, unless a goto or return directly follows the call. It is also
 * required after an `if`, `either` or `with` that contains a label or a jump.
 */
import { addLabel, errorAt } from '../../diagnostics/index.ts';
import type { Diagnostic } from '../../diagnostics/index.ts';
import type { Statement } from '../../syntax/index.ts';
import { allStatements, branchesOf, headOf, flatStatements } from '../analysis.ts';
import type { Rule, FlatStatement } from '../analysis.ts';

export const labelsFollowJumps: Rule = ({ bodies }) => bodies.flatMap((body) => inSequence(body.statements));

function inSequence(statements: readonly Statement[]): readonly Diagnostic[] {
  const items = flatStatements(statements);
  return items.flatMap((item, index) => {
    const next = items[index + 1];
    const inside = branchesOf(item.statement).flatMap(inSequence);
    if (next === undefined || next.label !== undefined || next.statement.kind === 'errorStatement')
      return inside;
    const reason = reasonForLabel(item.statement, next);
    if (reason === undefined) return inside;
    return [
      ...inside,
      errorAt(
        'MP301',
        headOf(next.statement),
        `This statement needs a label, because it follows ${reason}.`,
        {
          related: [{ span: headOf(item.statement), message: 'the previous statement' }],
          hint: 'Add a label, such as `step:`, before it.',
          fix: addLabel(next.statement.span),
        },
      ),
    ];
  });
}

function reasonForLabel(statement: Statement, next: FlatStatement): string | undefined {
  switch (statement.kind) {
    case 'goto':
    case 'return':
      return `a ${statement.kind}`;
    case 'call':
      return next.statement.kind === 'goto' || next.statement.kind === 'return' ? undefined : 'a call';
    case 'if':
    case 'either':
    case 'with': {
      const culprit = [...branchesOf(statement).flatMap((branch) => allStatements(branch))].find(
        (item) => item.label !== undefined || ['goto', 'return', 'call'].includes(item.statement.kind),
      );
      if (culprit === undefined) return undefined;
      const article = statement.kind === 'with' ? 'a' : 'an';
      const what = culprit.label === undefined ? `a ${culprit.statement.kind}` : 'a label';
      return `${article} ${statement.kind} that contains ${what}`;
    }
    default:
      return undefined;
  }
}
