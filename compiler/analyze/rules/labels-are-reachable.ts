/**
 * Control can reach every label: from the statement before it, or by a goto that can itself be reached (MP902).
 *
 * A goto may jump backwards, so the body is followed again until no further label is found. Conditions are not
 * evaluated, except for `while (TRUE)`.
 */
import { warningAt } from '../../diagnostics/index.ts';
import { isBooleanLiteral } from '../../syntax/index.ts';
import type { Statement } from '../../syntax/index.ts';
import { allStatements, branchesOf, flatStatements } from '../analysis.ts';
import type { Rule } from '../analysis.ts';

export const labelsAreReachable: Rule = ({ bodies }) =>
  bodies.flatMap((body) => {
    const reached = new Set<string>();
    const targets = new Set<string>();
    for (let size = -1; size !== reached.size + targets.size;) {
      size = reached.size + targets.size;
      follow(body.statements, true, reached, targets);
    }
    return allStatements(body.statements).flatMap(({ label }) =>
      label === undefined || reached.has(label.name.text)
        ? []
        : [
            warningAt('MP902', label.name.span, `Label ${label.name.text} cannot be reached.`, {
              hint: 'Add a goto that jumps here, or remove the unreachable code.',
            }),
          ],
    );
  });

/** Follows control through a sequence, whose start may be unreachable. Returns true if its end is reachable. */
function follow(
  statements: readonly Statement[],
  entered: boolean,
  reached: Set<string>,
  targets: Set<string>,
): boolean {
  let alive = entered;
  for (const { statement, label } of flatStatements(statements)) {
    if (label !== undefined) {
      alive = alive || targets.has(label.name.text);
      if (alive) reached.add(label.name.text);
    }
    const ends = branchesOf(statement).map((branch) => follow(branch, alive, reached, targets));
    switch (statement.kind) {
      case 'goto':
        if (alive) targets.add(statement.target.text);
        alive = false;
        break;
      case 'return':
        alive = false;
        break;
      case 'while':
        if (isBooleanLiteral(statement.condition, true)) alive = false;
        break;
      case 'if':
      case 'either':
      case 'with':
        alive = ends.some((end) => end);
        break;
      default:
        break;
    }
  }
  return alive;
}
