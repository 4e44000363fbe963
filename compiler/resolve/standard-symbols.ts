/**
 * Symbols are compared by identity, and a spec may reach `Len` through several modules. So this cache creates one
 * symbol for each standard operator, however often its module is extended.
 */
import type { Slot } from './scope.ts';
import { catalogueRow, isCoreModule, standardModule } from './standard-modules.ts';
import type { StandardOperatorSymbol } from './symbols.ts';

export class StandardSymbols {
  private readonly slots = new Map<string, Slot>();

  /**
   * The standard operators that a module defines or inherits, without those written in TLA+ and without regard to files.
   * Undefined if there is no such module.
   */
  slotsOf(moduleName: string): Map<string, Slot> | undefined {
    const module = standardModule(moduleName);
    if (module === undefined) return undefined;
    return new Map([
      ...module.extends.flatMap((extended) => [...(this.slotsOf(extended) ?? [])]),
      ...Object.keys(module.operators).map((name) => [name, this.slot(moduleName, name)] as const),
    ]);
  }

  /** An operator that the module itself defines. */
  slot(module: string, name: string): Slot {
    const key = `${module}!${name}`;
    const origin = isCoreModule(module) ? undefined : 'library';
    const slot = this.slots.get(key) ?? {
      entry: symbolOf(module, name),
      shadowable: origin !== undefined,
      origin,
      instanceParams: 0,
    };
    this.slots.set(key, slot);
    return slot;
  }
}

function symbolOf(module: string, name: string): StandardOperatorSymbol {
  const arity = standardModule(module)?.operators[name]?.length ?? 0;
  const symbol: StandardOperatorSymbol = { kind: 'standard', name, span: undefined, module, arity };
  const row = catalogueRow(module, name);
  if (row?.former !== undefined)
    return { ...symbol, former: { ...symbol, arity: row.former.params.length, isFormer: true } };
  return row?.defersLast === true ? { ...symbol, defersLast: true } : symbol;
}
