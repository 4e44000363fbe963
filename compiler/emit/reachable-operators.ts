/**
 * Finds the definitions that some expressions need. A spec and its libraries define far more than one program, model or
 * expression uses, and an unused definition must neither be emitted nor cause an error.
 */
import type { CoreArgument, DefinitionSymbol, LoweredOperator } from '../lower/index.ts';
import { definitionChildren, definitionUsedBy, operatorUsedBy, referencesIn } from '../lower/index.ts';
import type { ConstantSymbol } from '../resolve/index.ts';

/**
 * The position of each definition in its list. It is cached because every part of every annotated type causes a query,
 * so a query must not take time in proportion to the whole list.
 */
const positionsOf = new WeakMap<readonly LoweredOperator[], ReadonlyMap<DefinitionSymbol, number>>();

/**
 * The definitions that `roots` use, directly or through others, in the order of `operators`. A constant in
 * `replacements` counts as a use of the definition that replaces it.
 */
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
  const follow = (node: CoreArgument): void => {
    const symbol = node.kind === 'name' ? node.symbol : operatorUsedBy(node);
    const operator = symbol?.kind === 'constant' ? replacements?.get(symbol) : definitionUsedBy(node);
    const position = operator && positions.get(operator);
    if (position === undefined || wanted.has(position)) return;
    wanted.add(position);
    pending.push(...definitionChildren((operators[position] as LoweredOperator).definition));
  };
  for (let next = pending.pop(); next !== undefined; next = pending.pop())
    referencesIn([next]).forEach(follow);
  return [...wanted].sort((a, b) => a - b).map((position) => operators[position] as LoweredOperator);
}
