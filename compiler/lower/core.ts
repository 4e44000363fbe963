/**
 * The *core* language: expressions after lowering.
 *
 * A syntax tree records how an expression was written, which later phases should not have to know. In the core, every
 * name is its symbol, and parentheses, labels and alternative spellings are gone:
 *
 *     (a /\ b)  and  a \land b       primitive '/\' of a and b
 *     a + b                          apply of the standard operator +, since a module defines it
 *     [f EXCEPT !.x[1, 2] = 0]       except, with the path "x", <<1, 2>>
 *
 * A read of a `ref` parameter is not an expression here, because it can block. It is a `temporary` that an earlier step
 * has filled. Only a read that cannot be moved there remains, as a `nestedRead`.
 *
 * Nodes are immutable, and passes share the parts that they do not change. Each keeps its span, for messages and source
 * maps.
 */
import type {
  ArchetypeParameterSymbol,
  BoundNameSymbol,
  ConstantSymbol,
  FunctionDefinitionSymbol,
  OperatorDefinitionSymbol,
  OperatorParameterSymbol,
  SelfSymbol,
  StandardOperatorSymbol,
  TranslationSymbol,
  VariableSymbol,
} from '../resolve/index.ts';
import type { Span } from '../source/index.ts';

/** The fields of every expression. The optional marks are added by later passes, never by `lower` itself. */
interface Node<K extends string> {
  readonly kind: K;
  readonly span: Span;
  /** Marks a set or function that is only tested or applied, and so need not be built. See on-demand.ts. */
  readonly onDemand?: boolean;
  /** Marks a part of such a set that is evaluated only if the test reaches it. */
  readonly isSkippable?: boolean;
  /**
   * Marks a comparison or a division that changes with the time. Each key is a parameter that may be a clock. See
   * emit/time.
   */
  readonly rates?: Readonly<Record<string, Rate>>;
  /** Marks a filter or a quantifier whose condition changes with the time. */
  readonly loop?: TimedLoop | undefined;
}

/** The least and the most that an integer grows per millisecond, or per step of a quotient such as `clock \div 1000`. */
export interface Rate {
  readonly least: number;
  readonly most: number;
  /** The number of that quotient within its section, or 0 if it may be any quotient. */
  readonly per?: number | undefined;
  /** Set only on a quotient: its own number, or `held` if the section runs again each time that the quotient grows. */
  readonly gives?: number | 'held';
}

/** A loop whose condition depends on the time. The runtime remembers its results for as long as they hold. */
export interface TimedLoop {
  /** The parameter that may be a clock. */
  readonly source: ArchetypeParameterSymbol;
  /** The function, if the loop runs over its domain. */
  readonly map: Core | undefined;
  /** Every value that the condition uses apart from its element, each with its growth per millisecond. */
  readonly inputs: readonly { readonly value: Core; readonly rate: number }[];
}

/** A value computed by an earlier step. Temporaries are compared by identity, and `hint` is only a readable name. */
export interface Temporary {
  readonly kind: 'temporary';
  readonly hint: string;
}

export interface CoreInteger extends Node<'integer'> {
  readonly value: bigint;
}
export interface CoreDecimal extends Node<'decimal'> {
  readonly text: string;
}
export interface CoreString extends Node<'string'> {
  readonly value: string;
}
export interface CoreBoolean extends Node<'boolean'> {
  readonly value: boolean;
}
export interface CoreBuiltinSet extends Node<'builtinSet'> {
  readonly name: 'BOOLEAN' | 'STRING';
}

/** A symbol that denotes a value and takes no arguments. */
export type NameSymbol =
  | ConstantSymbol
  | OperatorParameterSymbol
  | BoundNameSymbol
  | VariableSymbol
  | ArchetypeParameterSymbol
  | SelfSymbol
  | TranslationSymbol;
export interface CoreName extends Node<'name'> {
  readonly symbol: NameSymbol;
}
export interface CoreTemporary extends Node<'temporary'> {
  readonly temporary: Temporary;
}
/** `$variable` or `$value`. */
export interface CoreSpecial extends Node<'special'> {
  readonly name: 'variable' | 'value';
}
/** A read of a reference that cannot be hoisted: its indices depend on a bound name, or it is in an initial value. */
export interface CoreNestedRead extends Node<'nestedRead'> {
  readonly parameter: ArchetypeParameterSymbol;
  readonly indices: readonly Core[];
}

export type DefinitionSymbol = OperatorDefinitionSymbol | FunctionDefinitionSymbol;
/** A symbol that can be applied. This includes parameterless definitions and standard operators. */
export type OperatorSymbol =
  DefinitionSymbol | StandardOperatorSymbol | ConstantSymbol | OperatorParameterSymbol | TranslationSymbol;
export interface CoreApply extends Node<'apply'> {
  readonly operator: OperatorSymbol;
  readonly args: readonly CoreArgument[];
}
/** A built-in prefix, infix or postfix operator, by canonical spelling. */
export interface CorePrimitive extends Node<'primitive'> {
  readonly operator: string;
  readonly args: readonly Core[];
}

export interface CoreLambda extends Node<'lambda'> {
  readonly params: readonly OperatorParameterSymbol[];
  readonly body: Core;
}
/** An operator passed as an argument: a symbol, or the spelling of a built-in operator. */
export interface CoreOperatorReference extends Node<'operatorReference'> {
  readonly operator: OperatorSymbol | string;
}
export type CoreArgument = Core | CoreLambda | CoreOperatorReference;

/** `x` or `<<x, y>>`. */
export type CorePattern = BoundNameSymbol | readonly BoundNameSymbol[];
/** `x, <<y, z>> \in S`. */
export interface CoreBound {
  readonly patterns: readonly CorePattern[];
  readonly set: Core;
}

export interface CoreTuple extends Node<'tuple'> {
  readonly elements: readonly Core[];
}
export interface CoreSet extends Node<'set'> {
  readonly elements: readonly Core[];
}
export interface CoreProduct extends Node<'product'> {
  readonly factors: readonly Core[];
}
export interface CoreSetFilter extends Node<'setFilter'> {
  readonly pattern: CorePattern;
  readonly set: Core;
  readonly predicate: Core;
}
export interface CoreSetMap extends Node<'setMap'> {
  readonly bounds: readonly CoreBound[];
  readonly body: Core;
}
export interface CoreFunctionApplication extends Node<'functionApplication'> {
  readonly function: Core;
  readonly args: readonly Core[];
}
export interface CoreFunction extends Node<'function'> {
  readonly bounds: readonly CoreBound[];
  readonly body: Core;
}
export interface CoreFunctionSet extends Node<'functionSet'> {
  readonly domain: Core;
  readonly range: Core;
}
export interface CoreRecord extends Node<'record'> {
  readonly fields: readonly { readonly name: string; readonly value: Core }[];
}
export interface CoreRecordSet extends Node<'recordSet'> {
  readonly fields: readonly { readonly name: string; readonly value: Core }[];
}
/** One `!.a[i] = e`. The path is a list of keys: `[i, j]` becomes a tuple, and a field becomes a string. */
export interface CoreUpdate {
  readonly path: readonly Core[];
  readonly value: Core;
}
export interface CoreExcept extends Node<'except'> {
  readonly base: Core;
  readonly updates: readonly CoreUpdate[];
}
/** `@`: the old value in the innermost enclosing update. */
export type CoreAtSign = Node<'atSign'>;
export interface CoreField extends Node<'field'> {
  readonly record: Core;
  readonly name: string;
}
/** Bounded `\A` or `\E`. */
export interface CoreQuantifier extends Node<'quantifier'> {
  readonly quantifier: '\\A' | '\\E';
  readonly bounds: readonly CoreBound[];
  readonly body: Core;
}
export interface CoreChoose extends Node<'choose'> {
  readonly pattern: CorePattern;
  readonly set: Core;
  readonly predicate: Core;
}
/** Unbounded `\A`, `\E`, CHOOSE, and temporal `\AA`, `\EE`: no value can be computed. */
export interface CoreUnbounded extends Node<'unbounded'> {
  readonly construct: string;
}
export interface CoreIf extends Node<'if'> {
  readonly condition: Core;
  readonly then: Core;
  readonly else: Core;
}
export interface CoreCase extends Node<'case'> {
  readonly arms: readonly { readonly condition: Core; readonly value: Core }[];
  readonly other: Core | undefined;
}
/** A definition in a LET, or of a module. */
export interface CoreOperatorDefinition {
  readonly kind: 'operator';
  readonly symbol: OperatorDefinitionSymbol;
  readonly params: readonly OperatorParameterSymbol[];
  readonly body: Core;
}
/** `f[x \in S] == e`; the symbol denotes the function, in the body too. */
export interface CoreFunctionDefinition {
  readonly kind: 'function';
  readonly symbol: FunctionDefinitionSymbol;
  readonly bounds: readonly CoreBound[];
  readonly body: Core;
  readonly span: Span;
  readonly onDemand?: boolean;
}
export type CoreDefinition = CoreOperatorDefinition | CoreFunctionDefinition;
export interface CoreLet extends Node<'let'> {
  readonly definitions: readonly CoreDefinition[];
  readonly body: Core;
}
/** `[A]_v` (`box`) or `<<A>>_v`. */
export interface CoreAction extends Node<'action'> {
  readonly box: boolean;
  readonly action: Core;
  readonly subscript: Core;
}
export interface CoreFairness extends Node<'fairness'> {
  readonly strong: boolean;
  readonly subscript: Core;
  readonly action: Core;
}

export type Core =
  | CoreInteger
  | CoreDecimal
  | CoreString
  | CoreBoolean
  | CoreBuiltinSet
  | CoreName
  | CoreTemporary
  | CoreSpecial
  | CoreNestedRead
  | CoreApply
  | CorePrimitive
  | CoreTuple
  | CoreSet
  | CoreProduct
  | CoreSetFilter
  | CoreSetMap
  | CoreFunctionApplication
  | CoreFunction
  | CoreFunctionSet
  | CoreRecord
  | CoreRecordSet
  | CoreExcept
  | CoreAtSign
  | CoreField
  | CoreQuantifier
  | CoreChoose
  | CoreUnbounded
  | CoreIf
  | CoreCase
  | CoreLet
  | CoreAction
  | CoreFairness;

export function isPatternTuple(pattern: CorePattern): pattern is readonly BoundNameSymbol[] {
  return Array.isArray(pattern);
}

/** The names a bound or pattern introduces. */
export function patternSymbols(pattern: CorePattern): readonly BoundNameSymbol[] {
  return isPatternTuple(pattern) ? pattern : [pattern];
}
export function boundSymbols(bounds: readonly CoreBound[]): readonly BoundNameSymbol[] {
  return bounds.flatMap((bound) => bound.patterns.flatMap(patternSymbols));
}

/** The expressions a definition consists of. */
export function definitionChildren(definition: CoreDefinition): readonly Core[] {
  return definition.kind === 'operator'
    ? [definition.body]
    : [...definition.bounds.map((bound) => bound.set), definition.body];
}

/** The symbol that a node applies or passes as an argument, if any. */
export function operatorUsedBy(node: CoreArgument): OperatorSymbol | undefined {
  if (node.kind !== 'apply' && node.kind !== 'operatorReference') return undefined;
  const { operator } = node;
  return typeof operator === 'string' ? undefined : operator;
}

/** Like `operatorUsedBy`, for definitions only. */
export function definitionUsedBy(node: CoreArgument): DefinitionSymbol | undefined {
  const operator = operatorUsedBy(node);
  return operator?.kind === 'operator' || operator?.kind === 'function' ? operator : undefined;
}

/** False for an operator that is passed as an argument. */
export function isExpression(argument: CoreArgument): argument is Core {
  return argument.kind !== 'lambda' && argument.kind !== 'operatorReference';
}

/** True if the expression is the given name of pcal.trans's translation, such as `vars`. */
export function isTranslation(core: Core | undefined, name: string): boolean {
  return core?.kind === 'name' && core.symbol.kind === 'translation' && core.symbol.name === name;
}

/** True if the argument is nothing but the parameter itself, as `n` is in a recursive call `F(n)`. */
export function passesOn(argument: CoreArgument | undefined, parameter: object): boolean {
  if (argument?.kind === 'operatorReference') return argument.operator === parameter;
  return argument?.kind === 'name' && argument.symbol === parameter;
}

/** The argument that is just this parameter. It takes its span from the given node. */
export function argumentFor(symbol: OperatorParameterSymbol, { span }: Core): CoreArgument {
  return symbol.arity === 0
    ? { kind: 'name', symbol, span }
    : { kind: 'operatorReference', operator: symbol, span };
}

/** The operands of nested conjunctions as one list. Any other expression is its own only conjunct. */
export function conjunctsOf(core: Core): readonly Core[] {
  return core.kind === 'primitive' && core.operator === '/\\' ? core.args.flatMap(conjunctsOf) : [core];
}
