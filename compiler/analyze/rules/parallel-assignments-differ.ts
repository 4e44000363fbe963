/** A `||` that assigns a whole variable does not assign it again, since the result would be ambiguous. */
import { errorAt } from '../../diagnostics/index.ts';
import type { Diagnostic } from '../../diagnostics/index.ts';
import type { Span } from '../../source/index.ts';
import type { AssignmentTarget } from '../../syntax/index.ts';
import { allStatements, statementLists } from '../analysis.ts';
import type { Rule } from '../analysis.ts';

export const parallelAssignmentsDiffer: Rule = (analysis) =>
  statementLists(analysis).flatMap((statements) =>
    allStatements(statements).flatMap(({ statement }) =>
      statement.kind === 'assign' ? clashes(statement.assignments.map(({ target }) => target)) : [],
    ),
  );

/** The first target that touches a variable, and the first that assigns all of it. */
interface Earlier {
  readonly any: AssignmentTarget;
  readonly whole: AssignmentTarget | undefined;
}

function clashes(targets: readonly AssignmentTarget[]): readonly Diagnostic[] {
  const seen = new Map<string, Earlier>();
  return targets.flatMap((target) => {
    const { name, path } = target;
    const earlier = seen.get(name.text);
    const clash = path.length === 0 ? earlier?.any : earlier?.whole;
    seen.set(name.text, {
      any: earlier?.any ?? target,
      whole: earlier?.whole ?? (path.length === 0 ? target : undefined),
    });
    return clash === undefined ? [] : [assignedTwice(target, clash.span, 'in one statement')];
  });
}

/** Builds an MP502 diagnostic that points to both assignments. */
export function assignedTwice(
  target: AssignmentTarget,
  earlier: Span,
  where: 'in one step' | 'in one statement',
): Diagnostic {
  return errorAt('MP502', target.span, `${target.name.text} is assigned twice ${where}.`, {
    related: [{ span: earlier, message: 'first assigned here' }],
    hint: where === 'in one step' ? 'Put a label between the two, or assign once.' : 'Assign to it once.',
  });
}
