/**
 * Reads and rebuilds the statements inside a statement. With these helpers, a pass need not know which kinds of
 * statement have branches or a body.
 */
import type { Statement } from './algorithms.ts';

/** The statements directly inside a statement, in source order. */
export function innerStatements(statement: Statement): readonly Statement[] {
  return ([] as Statement[]).concat(...listsIn(statement));
}

/** The branches or the body of a statement. An `if` always has two. */
export function listsIn(statement: Statement): readonly (readonly Statement[])[] {
  switch (statement.kind) {
    case 'if':
      return [statement.then, statement.else ?? []];
    case 'either':
      return statement.branches;
    case 'with':
    case 'while':
    case 'block':
      return [statement.body];
    default:
      return [];
  }
}

/** Copies a statement, applying `map` to each list of statements directly inside it. */
export function mapInnerStatements(
  statement: Statement,
  map: (list: readonly Statement[]) => readonly Statement[],
): Statement {
  switch (statement.kind) {
    case 'if':
      return { ...statement, then: map(statement.then), else: statement.else && map(statement.else) };
    case 'either':
      return { ...statement, branches: statement.branches.map(map) };
    case 'with':
    case 'while':
    case 'block':
      return { ...statement, body: map(statement.body) };
    default:
      return statement;
  }
}

/** True if `test` holds for a statement or any nested one. */
export function anyStatement(statement: Statement, test: (one: Statement) => boolean): boolean {
  return test(statement) || innerStatements(statement).some((inner) => anyStatement(inner, test));
}

/** True for a labelled statement, a goto, a call or a return. */
export function isJumpOrLabelled({ kind, label }: Statement): boolean {
  return label !== undefined || kind === 'goto' || kind === 'call' || kind === 'return';
}

/** True if some path through a statement leaves the current step. */
export function leavesStep(statement: Statement): boolean {
  return anyStatement(statement, isJumpOrLabelled);
}
