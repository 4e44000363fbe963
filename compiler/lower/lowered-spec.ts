/**
 * The result of lowering: a spec as plain data, which the emitters and the checker consume.
 *
 *     LoweredSpec
 *       operators      the definitions, as core expressions (core.ts)
 *       algorithm
 *         archetypes, procedures, processes
 *           sections   one for each label
 *             body     a list of steps
 *         mappingMacros, instances
 *
 * A `Step` is one instruction of a section, such as a read or a jump. (The checker uses the word for a whole
 * transition.) Steps nest, but never loop: a `while` has become a jump to its own label. statements.ts builds them, and
 * has an example.
 */
import type {
  Annotation,
  ArchetypeParameterSymbol,
  BoundNameSymbol,
  ConstantSymbol,
  OperatorParameterSymbol,
  VariableSymbol,
  Outline,
} from '../resolve/index.ts';
import type { Span } from '../source/index.ts';
import type { FairnessKind } from '../syntax/algorithms.ts';
import type { Core, CoreDefinition, DefinitionSymbol, Temporary, TimedLoop } from './core.ts';

/** Every step carries the span of the statement it comes from. */
interface StepNode<K extends string> {
  readonly kind: K;
  readonly span: Span;
}

/**
 * Reads a `ref` parameter into a temporary. `access` is the position of that read in the statement, such as
 * `net[self]`.
 */
export interface ReadStep extends StepNode<'read'> {
  readonly temporary: Temporary;
  readonly parameter: ArchetypeParameterSymbol;
  readonly indices: readonly Core[];
  readonly access: Span;
}
/** Evaluates an expression for later steps. */
export interface EvaluateStep extends StepNode<'evaluate'> {
  readonly temporary: Temporary;
  readonly value: Core;
}
/** Assigns a whole variable. An assignment to an element has become an EXCEPT. */
export interface SetStep extends StepNode<'set'> {
  readonly target: VariableSymbol | ArchetypeParameterSymbol;
  readonly value: Core;
}
/** `$variable := e` */
export interface SetMappedStep extends StepNode<'setMapped'> {
  readonly value: Core;
}
/** Writes a reference. The expressions are evaluated here, indices first. */
export interface WriteStep extends StepNode<'write'> {
  readonly parameter: ArchetypeParameterSymbol;
  readonly indices: readonly Core[];
  readonly value: Core;
}
export interface IfStep extends StepNode<'if'> {
  readonly condition: Core;
  readonly then: readonly Step[];
  readonly else: readonly Step[];
  /** The first statement of each branch, as written. The `else` of a loop is the unlabelled code after it. */
  readonly openings: readonly (Span | undefined)[];
}
/** `either`. `choice` numbers the `either` and `choose` steps of a section together, from 0 and in source order. */
export interface EitherStep extends StepNode<'either'> {
  readonly choice: number;
  /** True if it is marked `@fair`. */
  readonly isFair: boolean;
  readonly branches: readonly (readonly Step[])[];
  /** The first statement of each branch, as written. */
  readonly openings: readonly (Span | undefined)[];
}
/** `with (x \in S)`. `choice` is numbered as in `EitherStep`. */
export interface ChooseStep extends StepNode<'choose'> {
  readonly choice: number;
  readonly symbol: BoundNameSymbol;
  readonly set: Core;
  readonly body: readonly Step[];
  /** A condition that the element must meet at the time `reading`, or else the body blocks. Only emit/time adds it. */
  readonly guard?: {
    readonly loop: TimedLoop;
    readonly reading: OperatorParameterSymbol;
    readonly condition: Core;
  };
}
/** `with (x = e)` */
export interface BindStep extends StepNode<'bind'> {
  readonly symbol: BoundNameSymbol;
  readonly value: Core;
  readonly body: readonly Step[];
}
export interface AwaitStep extends StepNode<'await'> {
  readonly condition: Core;
}
export interface AssertStep extends StepNode<'assert'> {
  readonly condition: Core;
}
export interface PrintStep extends StepNode<'print'> {
  readonly value: Core;
}
/** `yield e` in a mapping macro: the result of a read, or the value that a write stores. */
export interface YieldStep extends StepNode<'yield'> {
  readonly value: Core;
}

/** The destination of a path. `fellOff` is the end of a procedure without `return`. */
export type JumpTarget =
  | { readonly kind: 'section'; readonly label: string }
  | { readonly kind: 'done' }
  | { readonly kind: 'fellOff' };
export interface JumpStep extends StepNode<'jump'> {
  readonly target: JumpTarget;
  /** True for an explicit goto, and false when control falls through. */
  readonly isGoto: boolean;
}
/** An argument of a procedure call. */
export type LoweredArgument =
  | { readonly kind: 'value'; readonly value: Core }
  /** The caller's own `ref` parameter, passed on. */
  | { readonly kind: 'reference'; readonly parameter: ArchetypeParameterSymbol }
  /** A variable of the caller, by reference. */
  | { readonly kind: 'variable'; readonly variable: VariableSymbol | ArchetypeParameterSymbol };
/** Ends the section, and continues at the procedure's first label. */
export interface CallStep extends StepNode<'call'> {
  readonly procedure: string;
  readonly args: readonly LoweredArgument[];
  /** The destination after the procedure returns. Undefined for a tail call, which is directly followed by `return`. */
  readonly returnTo: JumpTarget | undefined;
}
export type ReturnStep = StepNode<'return'>;

export type Step =
  | ReadStep
  | EvaluateStep
  | SetStep
  | SetMappedStep
  | WriteStep
  | IfStep
  | EitherStep
  | ChooseStep
  | BindStep
  | AwaitStep
  | AssertStep
  | PrintStep
  | YieldStep
  | JumpStep
  | CallStep
  | ReturnStep;

/**
 * A critical section: the code from one label to the next, which runs atomically. Every path through `body` ends in a
 * jump, a call or a return.
 */
export interface Section {
  readonly label: string;
  /** The label in the spec's text, if a model has renamed labels of its procedure. */
  readonly written?: string;
  /** `strong` for `label:+`, and `unfair` for `label:-`. */
  readonly fairness: 'none' | 'strong' | 'unfair';
  readonly span: Span;
  readonly body: readonly Step[];
}

export interface LoweredVariable {
  readonly symbol: VariableSymbol;
  readonly initial: { readonly relation: '=' | '\\in'; readonly value: Core } | undefined;
}

/** An archetype or a procedure. Both have parameters, local variables and sections. */
export interface LoweredArchetype {
  readonly kind: 'archetype' | 'procedure';
  readonly name: string;
  readonly span: Span;
  readonly params: readonly ArchetypeParameterSymbol[];
  /** The declared value of each procedure parameter before the first call, if any. */
  readonly paramInitials: readonly (LoweredVariable['initial'] | undefined)[];
  readonly variables: readonly LoweredVariable[];
  /** In source order. Execution starts at the first. */
  readonly sections: readonly Section[];
}
/** A PlusCal process, or the whole of an algorithm without processes (then `id` is undefined). */
export interface LoweredProcess {
  readonly name: string;
  readonly nameSpan: Span;
  readonly span: Span;
  readonly fairness: FairnessKind;
  /** The procedures that its fairness does not cover. */
  readonly unfairProcedures?: readonly string[];
  readonly relation: '=' | '\\in';
  readonly id: Core | undefined;
  readonly variables: readonly LoweredVariable[];
  readonly sections: readonly Section[];
}
export interface LoweredMappingMacro {
  readonly name: string;
  readonly span: Span;
  readonly read: readonly Step[];
  readonly write: readonly Step[];
  /**
   * This and the following fields are the macro's optional operators, such as `M_Restart`. Each has the form of a body
   * that yields the operator applied to `$variable`, and to `$value` if it takes two arguments.
   */
  readonly commit: readonly Step[] | undefined;
  readonly restart: readonly Step[] | undefined;
  readonly validate: readonly Step[] | undefined;
  readonly fair: readonly Step[] | undefined;
  readonly unsent: readonly Step[] | undefined;
  readonly bound: readonly Step[] | undefined;
  readonly refused: readonly Step[] | undefined;
}
export type LoweredInstanceArgument =
  | { readonly kind: 'value'; readonly value: Core; readonly span: Span }
  | {
      readonly kind: 'variable';
      readonly variable: VariableSymbol;
      readonly arity: number;
      readonly span: Span;
    };
/** `process (name \in id) == instance archetype(args) mapping ...`. Its lists have one entry for each parameter. */
export interface LoweredInstance {
  readonly name: string;
  readonly span: Span;
  readonly fairness: FairnessKind;
  readonly relation: '=' | '\\in';
  readonly id: Core;
  readonly archetype: string;
  readonly args: readonly LoweredInstanceArgument[];
  /** The mapping macro, if any, for each parameter of the archetype. */
  readonly mappings: readonly (string | undefined)[];
  readonly mappingSpans: readonly (Span | undefined)[];
  /**
   * For each parameter, the built-in macro whose resource a program uses instead. See launch/claims.ts. Models ignore
   * it.
   */
  readonly claims?: readonly (string | undefined)[];
  /**
   * True if the compiled module should include the model's inputs for each endpoint and input channel without a type.
   * It then also has the initial state of each failure detector, and of mailboxes of which a process may read any.
   */
  readonly keepsExamples?: boolean;
}

/** A top-level definition. */
export interface LoweredOperator {
  readonly definition: CoreDefinition;
  readonly symbol: DefinitionSymbol;
  readonly params: readonly OperatorParameterSymbol[];
  readonly comment: string | undefined;
  /** The reason why the operator depends on a state or behaviour, directly or indirectly. Undefined if it is constant. */
  readonly dependsOn: string | undefined;
  /** True if on-demand.ts derived it from a definition of the spec, to use in that one's place. */
  readonly isVariant?: boolean;
}

/** The algorithm as critical sections. */
export interface LoweredAlgorithm {
  readonly name: string;
  /** False for plain PlusCal, whose meaning is the translation of pcal.trans. */
  readonly isModular: boolean;
  /** True if the next-state action is weakly fair. */
  readonly fair: boolean;
  /** The first statement that the spec marks `@fair`. */
  readonly fairMark: Span | undefined;
  /** True if the algorithm may stutter once all processes have ended. Otherwise termination is a deadlock. */
  readonly stuttersWhenDone: boolean;
  readonly globals: readonly LoweredVariable[];
  readonly archetypes: readonly LoweredArchetype[];
  readonly procedures: readonly LoweredArchetype[];
  readonly processes: readonly LoweredProcess[];
  readonly mappingMacros: readonly LoweredMappingMacro[];
  /** The name and span of each macro definition. Macro calls are already expanded. */
  readonly macros: readonly { readonly name: string; readonly span: Span }[];
  readonly instances: readonly LoweredInstance[];
}

export interface LoweredAnnotation extends Annotation<Core> {
  /** The annotated constant, or the expression that a configuration puts in its place. */
  readonly constant: Core | undefined;
}

export interface LoweredSpec {
  readonly moduleName: string;
  readonly constants: readonly ConstantSymbol[];
  /** The variables declared by VARIABLES, outside the algorithm. */
  readonly variables: readonly VariableSymbol[];
  /** In definition order. */
  readonly operators: readonly LoweredOperator[];
  readonly assumptions: readonly Core[];
  readonly annotations: readonly LoweredAnnotation[];
  /** The modules and their imports, which overrides need. */
  readonly outline: Outline;
  readonly algorithm: LoweredAlgorithm | undefined;
}
