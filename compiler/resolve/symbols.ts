import type {
  Algorithm,
  Expression,
  FunctionDefinition,
  InstanceDefinition,
  Name,
  OperatorDefinition,
  Parameter,
  StateVariable,
} from '../syntax/index.ts';
import type { Span } from '../source/index.ts';
import type { Outline } from './outline.ts';

/**
 * The meaning of a name. Symbols are compared by identity, and every binding creates its own, so later phases never
 * have to think about capture.
 */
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
/** An operator the spec (or a user module) defines, at top level, in `define`, or in a LET. */
export interface OperatorDefinitionSymbol extends SymbolBase<'operator'> {
  readonly definition: OperatorDefinition;
  readonly params: readonly OperatorParameterSymbol[];
  readonly level: 'top' | 'let';
  readonly recursive: boolean;
  /** True if the operator represents an instance variable that was substituted by an expression: `WITH v <- e`. */
  readonly isVariableOfInstance?: boolean;
}
/** `f[x \in S] == e`, at top level or in a LET; the name denotes the function, also inside its own body. */
export interface FunctionDefinitionSymbol extends SymbolBase<'function'> {
  readonly definition: FunctionDefinition;
  readonly level: 'top' | 'let';
}
export type DefinitionSymbol = OperatorDefinitionSymbol | FunctionDefinitionSymbol;
/** An operator of a standard or community module, by TLA+ name; infix symbols have their canonical spelling as name. */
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
}
/** A name bound by a quantifier, CHOOSE, set or function constructor, function definition, or by `with` of a statement. */
export interface BoundNameSymbol extends SymbolBase<'bound'> {
  readonly binder: 'expression' | 'with';
}
/** A VARIABLE of the module, or a global or local variable of the algorithm. */
export interface VariableSymbol extends SymbolBase<'variable'> {
  /** The module-level name, if the variable was renamed to avoid a clash. */
  readonly shown?: string;
  readonly scope: 'module' | 'global' | 'archetype' | 'process' | 'procedure';
  readonly declaration: StateVariable | undefined;
}
/** A parameter of an archetype or procedure. By value: a variable of that body. By reference: a resource of mapping arity `arity`. */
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

/** The substitute for a constant or variable of an instantiated module. */
export interface InstanceSubstitution {
  readonly declared: 'constant' | 'variable';
  /** The declaration in the instantiated module. */
  readonly name: Name;
  readonly symbol: Symbol;
  /** The value in the WITH clause, or the module's name if the substitution is implicit. */
  readonly at: Span;
  /** Identifies the instance. */
  readonly instance: object;
  /** The number of parameters of the instance itself. */
  readonly instanceParams: number;
}

/** The operators that complete a mapping macro. docs/resources/your-own.md explains them. */
export type MacroOperators = Readonly<
  Record<
    'commit' | 'restart' | 'validate' | 'fair' | 'unsent' | 'bound' | 'refused',
    OperatorDefinitionSymbol | undefined
  >
>;

/** The resolver's bindings, keyed by syntax node. */
export interface Bindings {
  /**
   * The symbol of each occurrence. The keys are `Application`, `Infix`, `Prefix`, `Postfix`, `OperatorSymbol`,
   * `AssignmentTarget` and `RefArgument` nodes. Built-in operators such as `/\`, `=`, `\in`, `'` and `DOMAIN` have no
   * entry.
   *
   * `M!Op` refers to the copy of the definition made for instance M. The copy takes the instance's parameters first, so
   * `M(e)!Op(a)` has the arguments e and a. Standard operators are not copied: `M(e)!Len(s)` has one argument.
   */
  readonly references: ReadonlyMap<object, Symbol>;
  /** The symbol that each binding `Name` declares: parameters, bound names, `with` names, variables and definitions. */
  readonly declarations: ReadonlyMap<Name, Symbol>;
  /** The definitions that an INSTANCE inside a LET creates, in order. They include substituted constants and variables. */
  readonly letInstances: ReadonlyMap<InstanceDefinition, readonly DefinitionSymbol[]>;
  /**
   * The operators derived from subexpressions of a LET definition (`D!1`), which belong directly after it. Those of
   * top-level definitions are in `ResolvedSpec.operators`. A subexpression name applies its operator to the arguments
   * of all its steps, from left to right.
   */
  readonly derived: ReadonlyMap<DefinitionSymbol['definition'], readonly OperatorDefinitionSymbol[]>;
  readonly substitutions: readonly InstanceSubstitution[];
  /** Keyed by the name in the definition of each mapping macro. */
  readonly macroOperators: ReadonlyMap<Name, MacroOperators>;
}

/** The subject of an annotation. `name` is as it is written there: `MaxAttempts`, `AWorker.self` or `ABroker.net`. */
export type AnnotationTarget = { readonly name: string } & (
  | { readonly kind: 'constant'; readonly symbol: ConstantSymbol }
  | { readonly kind: 'self' }
  | { readonly kind: 'parameter'; readonly symbol: ArchetypeParameterSymbol }
  | { readonly kind: 'local'; readonly symbol: VariableSymbol }
);

/** `@values` has the roles `reads` and `writes`. */
export type AnnotationRole = 'reads' | 'writes' | 'indices';

/** A comment that gives a constant, a parameter or a local a type set. */
export interface Annotation<Set = Expression> {
  readonly target: AnnotationTarget;
  readonly roles: readonly AnnotationRole[];
  readonly set: Set;
  readonly span: Span;
}

/** A resolved spec: macros expanded, every name bound, units of all extended and instantiated user modules included. */
export interface ResolvedSpec {
  readonly moduleName: string;
  readonly constants: readonly ConstantSymbol[];
  /** The variables that the spec and its user modules declare outside the algorithm. */
  readonly variables: readonly VariableSymbol[];
  /**
   * Top-level operator and function definitions of the spec and its user modules, `define` included, in definition order (a definition
   * uses only earlier or RECURSIVE ones).
   */
  readonly operators: readonly (OperatorDefinitionSymbol | FunctionDefinitionSymbol)[];
  readonly assumptions: readonly Expression[];
  readonly annotations: readonly Annotation[];
  readonly bindings: Bindings;
  readonly outline: Outline;
  /** The names of the mapping macros that built-in modules offer. The algorithm has those that it uses. */
  readonly offeredMacros: readonly string[];
  /**
   * The algorithm with every macro call expanded (it has become a `block` that carries the call's label, and arguments are wrapped in
   * `MacroArgument`); undefined for a module without an algorithm.
   */
  readonly algorithm: Algorithm | undefined;
}
