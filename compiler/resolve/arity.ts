/**
 * Computes the arity of symbols, and writes it for messages. An operator's parameters may be operators too, so each has
 * an arity of its own: `SelectSeq(s, Test(_))` has arity 2, and parameter arities `[0, 1]`.
 */
import { catalogueRow, standardModule } from './standard-modules.ts';
import type { Symbol } from './symbols.ts';

/** The number of arguments that a symbol takes. */
export function arityOf(symbol: Symbol): number {
  switch (symbol.kind) {
    case 'constant':
    case 'standard':
    case 'parameter':
    case 'translation':
      return symbol.arity;
    case 'operator':
      return symbol.params.length;
    case 'function':
    case 'bound':
    case 'variable':
    case 'archetypeParameter':
    case 'self':
      return 0;
  }
}

/** The arity each argument of a symbol must have (0: a value). */
export function parameterAritiesOf(symbol: Symbol): readonly number[] {
  if (symbol.kind === 'operator') return symbol.params.map((param) => param.arity);
  if (symbol.kind === 'standard') {
    const { module, name, isFormer } = symbol;
    return (
      (isFormer ? catalogueRow(module, name)?.former?.params : standardModule(module)?.operators[name]) ?? []
    );
  }
  return new Array<number>(arityOf(symbol)).fill(0);
}

/** `F(_, _)`, as RECURSIVE declares it. */
export function operatorSignature(name: string, arity: number): string {
  return arity === 0 ? name : `${name}(${Array.from({ length: arity }, () => '_').join(', ')})`;
}

/** "no arguments", "1 argument", "2 arguments". */
export function describeArity(arity: number): string {
  if (arity === 0) return 'no arguments';
  return arity === 1 ? '1 argument' : `${arity} arguments`;
}
