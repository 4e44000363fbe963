/**
 * The resolver's result, which all later phases read.
 *
 * The resolver does not write into syntax trees, because parsed modules are cached and shared. It returns `Bindings`
 * instead: tables from nodes to symbols. To learn what `x` means, look up its node in `references`.
 *
 * A node can have only one meaning. Text that has several, such as the body of a macro, is therefore copied for each.
 */
import type { Span } from '../source/index.ts';
import type { Algorithm, Expression, InstanceDefinition, Name } from '../syntax/index.ts';
import type { Outline } from './outline.ts';
import type {
  ArchetypeParameterSymbol,
  ConstantSymbol,
  DefinitionSymbol,
  FunctionDefinitionSymbol,
  OperatorDefinitionSymbol,
  Symbol,
  VariableSymbol,
} from './symbols.ts';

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
   * The top-level definitions of the spec and its user modules, including those of `define`. They are in definition
   * order, so each uses only earlier or RECURSIVE ones.
   */
  readonly operators: readonly (OperatorDefinitionSymbol | FunctionDefinitionSymbol)[];
  /** The formulas of ASSUME. Those of AXIOM and of instantiated modules are left out. */
  readonly assumptions: readonly Expression[];
  readonly annotations: readonly Annotation[];
  readonly bindings: Bindings;
  readonly outline: Outline;
  /** The names of the mapping macros that built-in modules offer. The algorithm has those that it uses. */
  readonly offeredMacros: readonly string[];
  /**
   * Undefined for a spec without an algorithm. Each macro call has become a `block` with the call's label, in which
   * each argument is wrapped in a `MacroArgument`.
   */
  readonly algorithm: Algorithm | undefined;
}
