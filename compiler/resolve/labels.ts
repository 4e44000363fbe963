import { innerStatements } from '../syntax/index.ts';
import type { Name, Statement } from '../syntax/index.ts';

/** The labels of some statements, including nested ones, in source order. */
export function labelsIn(statements: readonly Statement[]): readonly Name[] {
  return statements.flatMap((statement) => [
    ...(statement.label === undefined ? [] : [statement.label.name]),
    ...labelsIn(innerStatements(statement)),
  ]);
}
