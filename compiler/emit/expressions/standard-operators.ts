import { builtInModules } from '../../../catalogue/index.ts';
import type { StandardOperator } from '../../../catalogue/index.ts';
import type { StandardOperatorSymbol } from '../../resolve/index.ts';
import type { CoreArgument } from '../../lower/index.ts';
import { coreNodes, operatorUsedBy } from '../../lower/index.ts';

const byQualifiedName: ReadonlyMap<string, StandardOperator> = new Map(
  Object.entries(builtInModules).flatMap(([module, { operators }]) =>
    operators.map((operator) => [`${module}!${operator.name}`, operator] as const),
  ),
);

/** The operator's row in the catalogue, or undefined if the runtime does not implement it. */
export function standardOperator(symbol: StandardOperatorSymbol): StandardOperator | undefined {
  const row = byQualifiedName.get(`${symbol.module}!${symbol.name}`);
  return symbol.isFormer === true ? row?.former : row;
}

/** The runtime functions that implement the standard operators in these expressions. */
export function standardFunctionsIn(cores: readonly CoreArgument[]): ReadonlySet<string> {
  return new Set(coreNodes(cores).flatMap((core) => standardUsedBy(core)?.function ?? []));
}

/** The row of the standard operator that a node applies or passes as an argument, if any. */
export function standardUsedBy(node: CoreArgument): StandardOperator | undefined {
  const operator = operatorUsedBy(node);
  return operator?.kind === 'standard' ? standardOperator(operator) : undefined;
}
