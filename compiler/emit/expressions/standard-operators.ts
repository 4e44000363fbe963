import { builtInModules } from '../../../catalogue/index.ts';
import type { StandardOperator } from '../../../catalogue/index.ts';
import type { StandardOperatorSymbol } from '../../resolve/index.ts';
import type { CoreArgument } from '../../lower/index.ts';
import { coreChildren } from '../../lower/index.ts';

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
  const found = new Set<string>();
  const visit = (core: CoreArgument): void => {
    if ((core.kind === 'apply' || core.kind === 'operatorReference') && typeof core.operator !== 'string') {
      const standard = core.operator.kind === 'standard' ? standardOperator(core.operator) : undefined;
      if (standard !== undefined) found.add(standard.function);
    }
    coreChildren(core).forEach(visit);
  };
  cores.forEach(visit);
  return found;
}
