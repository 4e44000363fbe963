/** Lists the labels of a body. */
import { innerStatements } from '../syntax/index.ts';
import type { Name, Statement } from '../syntax/index.ts';

/** A cache, because several phases ask for the labels of each body. */
const found = new WeakMap<readonly Statement[], readonly Name[]>();

/** The labels of some statements, including nested ones, in source order. */
export function labelsIn(statements: readonly Statement[]): readonly Name[] {
  const labels = found.get(statements);
  if (labels !== undefined) return labels;
  const names: Name[] = [];
  const add = (statement: Statement): void => {
    if (statement.label !== undefined) names.push(statement.label.name);
    innerStatements(statement).forEach(add);
  };
  statements.forEach(add);
  found.set(statements, names);
  return names;
}
