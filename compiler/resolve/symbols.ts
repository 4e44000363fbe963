/**
 * A *symbol* is the meaning of a name. One text can have many meanings:
 *
 *     (\A x \in S : x > 0) /\ (\E x \in T : x < 0)
 *
 * Each `x` before `\in` creates a symbol of its own, and each use is bound to one of them. Symbols are compared by
 * identity, so later phases can move an expression anywhere without capturing a name. A symbol's `name` is not unique.
 */
import type { Span } from '../source/index.ts';
import type { FunctionDefinition, OperatorDefinition, Parameter, StateVariable } from '../syntax/index.ts';

interface SymbolBase<K extends string> {
  readonly kind: K;
  readonly name: string;
  /** The span of the declaration. Undefined for predefined names. */
  readonly span: Span | undefined;
}

/** A CONSTANT of the spec; `arity` > 0 for constant operators. */
export interface ConstantSymbol extends SymbolBase<'constant'> {
  readonly arity: number;
}
/** An operator that a module defines in TLA+: at top level, in `define`, or in a LET. */
export interface OperatorDefinitionSymbol extends SymbolBase<'operator'> {
  readonly definition: OperatorDefinition;
  readonly params: readonly OperatorParameterSymbol[];
  readonly level: 'top' | 'let';
  /** True if RECURSIVE declares it. */
  readonly recursive: boolean;
  /** True if the operator represents an instance variable that was substituted by an expression: `WITH v <- e`. */
  readonly isVariableOfInstance?: boolean;
}
/** `f[x \in S] == e`, at top level or in a LET. The name denotes the function, also inside its own body. */
export interface FunctionDefinitionSymbol extends SymbolBase<'function'> {
  readonly definition: FunctionDefinition;
  readonly level: 'top' | 'let';
}
export type DefinitionSymbol = OperatorDefinitionSymbol | FunctionDefinitionSymbol;
/**
 * An operator of a built-in module that has no definition in TLA+. The name of an infix operator is its canonical
 * spelling.
 */
export interface StandardOperatorSymbol extends SymbolBase<'standard'> {
  readonly module: string;
  readonly arity: number;
  /** True if the last argument is passed unevaluated. */
  readonly defersLast?: boolean;
  /** The same operator with the parameters that earlier versions of mpcal-ts had. It has `isFormer`. */
  readonly former?: StandardOperatorSymbol;
  readonly isFormer?: boolean;
}
/** A formal parameter of an operator or LAMBDA. */
export interface OperatorParameterSymbol extends SymbolBase<'parameter'> {
  readonly arity: number;
  /** True if it stands for the `i` of `f[i \in S] == e`. That is a value, so a prime in e does not reach its argument. */
  readonly isKey?: boolean;
}
/**
 * A name that is bound by a quantifier, CHOOSE, a set or function constructor, a function definition, or a `with`
 * statement.
 */
export interface BoundNameSymbol extends SymbolBase<'bound'> {
  readonly binder: 'expression' | 'with';
}
/** A VARIABLE of the module, or a global or local variable of the algorithm. */
export interface VariableSymbol extends SymbolBase<'variable'> {
  /** The module-level name, if the variable was renamed to avoid a clash. */
  readonly shown?: string;
  readonly scope: 'module' | 'global' | 'archetype' | 'process' | 'procedure';
  /** Undefined for a VARIABLE of the module. */
  readonly declaration: StateVariable | undefined;
}
/**
 * A parameter of an archetype or procedure. A value parameter is a variable of that body. A `ref` parameter stands for
 * a resource, and `arity` is its mapping arity.
 */
export interface ArchetypeParameterSymbol extends SymbolBase<'archetypeParameter'> {
  /** See `VariableSymbol.shown`. */
  readonly shown?: string;
  readonly owner: 'archetype' | 'procedure';
  readonly ref: boolean;
  readonly arity: number;
  readonly declaration: Parameter;
}
/** `self` in an archetype, process or procedure; also the process name in an instance's arguments. */
export type SelfSymbol = SymbolBase<'self'>;
/** A name that pcal.trans defines: a row of translation-table.ts, or the action of a label, process or procedure. */
export interface TranslationSymbol extends SymbolBase<'translation'> {
  readonly arity: number;
}

export type Symbol =
  | ConstantSymbol
  | OperatorDefinitionSymbol
  | FunctionDefinitionSymbol
  | StandardOperatorSymbol
  | OperatorParameterSymbol
  | BoundNameSymbol
  | VariableSymbol
  | ArchetypeParameterSymbol
  | SelfSymbol
  | TranslationSymbol;
