import type { Core, ModelAnalysis, ModelLayout, ModelVariable } from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import type { Runtime } from '../machine/runtime.ts';
import type { RowLayout } from '../rows/index.ts';
import type { Storage } from './storage.ts';

/** The model that is being compiled. */
export interface Subject {
  readonly layout: ModelLayout;
  readonly rows: RowLayout;
  readonly analysis: ModelAnalysis;
  readonly runtime: Runtime;
  /** Indexed like `layout.variables`. */
  readonly storages: readonly (Storage | undefined)[];
  /** The values of CONSTANTS, by symbol. */
  readonly constants: ReadonlyMap<object, Value>;
  /** Constant definitions, by symbol. The generated code evaluates each at most once, even if it prints or reads a file. */
  readonly constantDefinitions: ReadonlyMap<object, () => Value>;
  readonly procSet: Value;
}

/** The variable that an expression names. */
export function variableOf(core: Core | undefined, layout: ModelLayout): ModelVariable | undefined {
  if (core?.kind !== 'name') return undefined;
  const { symbol } = core;
  if (symbol.kind !== 'translation') return layout.bySymbol.get(symbol);
  return [layout.pc, layout.stack].find((variable) => variable?.name === symbol.name);
}
