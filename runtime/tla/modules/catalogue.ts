/** The public view of the operator table in catalogue/index.ts. Add operators there. */
import { builtInModules } from '../../../catalogue/index.ts';
import type { StandardOperator } from '../../../catalogue/index.ts';

export type ParameterKind = 'value' | 'operator1' | 'operator2';

export interface CatalogueEntry {
  /** The name under which the operator is exported from `mpcal-ts/runtime/generated`. */
  readonly tsName: string;
  readonly params: readonly ParameterKind[];
  /** `boolean` if the function always returns a JavaScript boolean. */
  readonly result: 'value' | 'boolean';
  /** True if the function takes a Site as an extra last argument. */
  readonly fallible: boolean;
  /** True if the export is a value, such as `Nat`, rather than a function. */
  readonly isConstant: boolean;
  /** The symbol of an infix operator, `-.` for the prefix minus. */
  readonly infix: string | undefined;
}

export type ModuleCatalogue = Readonly<Record<string, CatalogueEntry>>;

const KINDS_BY_ARITY = ['value', 'operator1', 'operator2'] as const;

function entryOf(operator: StandardOperator): CatalogueEntry {
  return {
    tsName: operator.function,
    params: operator.params.map((arity) => KINDS_BY_ARITY[arity]),
    result: operator.result,
    fallible: operator.fallible,
    isConstant: operator.isValue,
    infix: /^[A-Za-z]/.test(operator.name) ? undefined : operator.name,
  };
}

/** The implemented operators, by module and TLA+ name. */
export const catalogue: Readonly<Record<string, ModuleCatalogue>> = Object.fromEntries(
  Object.entries(builtInModules).map(([module, { operators }]) => [
    module,
    Object.fromEntries(operators.map((operator) => [operator.name, entryOf(operator)])),
  ]),
);
