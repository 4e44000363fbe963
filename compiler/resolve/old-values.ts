/**
 * In an assignment to an element or field, `@` means its old value:
 *
 *     x[i] := @ + 1                          `@` is x[i]
 *     x[i] := [@ EXCEPT !.n = @ + 1]         only the first is x[i]; the second belongs to the EXCEPT
 *
 * This file finds and replaces the first kind.
 */
import { spanText } from '../source/index.ts';
import type { Span } from '../source/index.ts';
import type { AssignmentTarget, Except, Expression, TreeNode } from '../syntax/index.ts';
import { copyTree } from './copy.ts';

/** The first `@` in an assigned value that means the target's old value, rather than belonging to an EXCEPT. */
export function oldValueIn(value: Expression): Span | undefined {
  if (!spanText(value.span).includes('@')) return undefined;
  let found: Span | undefined;
  withOldValue(value, (span) => {
    found ??= span;
    return { kind: 'atSign', span };
  });
  return found;
}

/** Replaces every `@` that means the target's old value. */
export function withOldValue(value: Expression, old: (span: Span) => Expression): Expression {
  return copyTree(value, (node: TreeNode, copy) => {
    if (node.kind === 'atSign') return old((node as Expression).span);
    if (node.kind !== 'except') return undefined;
    // An `@` in the new values of an inner EXCEPT belongs to that EXCEPT.
    const { base, updates, ...rest } = node as Except;
    return {
      ...rest,
      base: copy(base),
      updates: updates.map((update) => ({
        ...update,
        path: copy(update.path),
        value: copyTree(update.value),
      })),
    };
  });
}

/**
 * The expression that reads an assignment's target: `x[i].f` for `x[i].f := e`. `variable` is the expression for `x`.
 */
export function readOf({ path }: AssignmentTarget, variable: Expression, span: Span): Expression {
  return path.reduce<Expression>(
    (read, step) =>
      step.kind === 'indexStep'
        ? { kind: 'functionApplication', function: read, args: copyTree(step.args), span }
        : { kind: 'fieldAccess', record: read, field: copyTree(step.name), span },
    variable,
  );
}
