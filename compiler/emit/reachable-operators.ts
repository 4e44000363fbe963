import type { CoreArgument, DefinitionSymbol, LoweredOperator } from '../lower/index.ts';
import { coreChildren, definitionChildren, definitionUsedBy, operatorUsedBy } from '../lower/index.ts';
import type { ConstantSymbol } from '../resolve/index.ts';

/** Each part of each annotated type is a query, so the cost of one must not grow with the number of definitions. */
const positionsOf = new WeakMap<readonly LoweredOperator[], ReadonlyMap<DefinitionSymbol, number>>();

/** The definitions that the expressions use, directly or through others, in their order. */
export function reachableOperators(
  roots: readonly CoreArgument[],
  operators: readonly LoweredOperator[],
  replacements?: ReadonlyMap<ConstantSymbol, DefinitionSymbol>,
): readonly LoweredOperator[] {
  const positions =
    positionsOf.get(operators) ?? new Map(operators.map(({ symbol }, index) => [symbol, index]));
  positionsOf.set(operators, positions);
  const wanted = new Set<number>();
  const pending: CoreArgument[] = [...roots];
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    const children = coreChildren(next);
    for (let index = 0; index < children.length; index += 1) pending.push(children[index] as CoreArgument);
    const symbol = next.kind === 'name' ? next.symbol : operatorUsedBy(next);
    const operator = symbol?.kind === 'constant' ? replacements?.get(symbol) : definitionUsedBy(next);
    const position = operator && positions.get(operator);
    if (position === undefined || wanted.has(position)) continue;
    wanted.add(position);
    pending.push(...definitionChildren((operators[position] as LoweredOperator).definition));
  }
  return [...wanted].sort((a, b) => a - b).map((position) => operators[position] as LoweredOperator);
}
