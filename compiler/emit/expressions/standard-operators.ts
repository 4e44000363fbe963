/**
 * Looks up standard operators, such as `Len`, in the catalogue. An operator's row names the runtime function that
 * implements it, and says whether that can fail, returns a Boolean or is impure.
 */
import { builtInModules } from '../../../catalogue/index.ts';
import type { StandardOperator } from '../../../catalogue/index.ts';
import type { StandardOperatorSymbol } from '../../resolve/index.ts';
import type { CoreArgument } from '../../lower/index.ts';
import { referencesIn, operatorUsedBy } from '../../lower/index.ts';

const byModule: ReadonlyMap<string, ReadonlyMap<string, StandardOperator>> = new Map(
  Object.entries(builtInModules).map(([module, { operators }]) => [
    module,
    new Map(operators.map((operator) => [operator.name, operator])),
  ]),
);

/** The operator's row in the catalogue, or undefined if the runtime does not implement it. */
export function standardOperator(symbol: StandardOperatorSymbol): StandardOperator | undefined {
  const row = byModule.get(symbol.module)?.get(symbol.name);
  return symbol.isFormer === true ? row?.former : row;
}

/** The runtime functions that implement the standard operators in these expressions. */
export function standardFunctionsIn(cores: readonly CoreArgument[]): ReadonlySet<string> {
  return new Set(
    referencesIn(cores)
      .map((core) => standardUsedBy(core)?.function)
      .filter((name) => name !== undefined),
  );
}

/** The row of the standard operator that a node applies or passes as an argument, if any. */
export function standardUsedBy(node: CoreArgument): StandardOperator | undefined {
  const operator = operatorUsedBy(node);
  return operator?.kind === 'standard' ? standardOperator(operator) : undefined;
}
