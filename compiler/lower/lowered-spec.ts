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

/** Reads a reference. `access` is the occurrence in the text. */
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
/** `choice` is the index of the choice within its section, in source order. */
export interface EitherStep extends StepNode<'either'> {
  readonly choice: number;
  /** True if it is marked `@fair`. */
  readonly isFair: boolean;
  readonly branches: readonly (readonly Step[])[];
  /** The first statement of each branch, as written. */
  readonly openings: readonly (Span | undefined)[];
}
/** `with (x \in S)` */
export interface ChooseStep extends StepNode<'choose'> {
  readonly choice: number;
  readonly symbol: BoundNameSymbol;
  readonly set: Core;
  readonly body: readonly Step[];
  /** A condition on the element and on a `reading` of the time, without which the body blocks. See emit/time. */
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
/** Mapping macros: the value read, or the value to store. */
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
export type LoweredArgument =
  | { readonly kind: 'value'; readonly value: Core }
  /** The caller's own `ref` parameter, passed on. */
  | { readonly kind: 'reference'; readonly parameter: ArchetypeParameterSymbol }
  /** A variable of the caller, by reference. */
  | { readonly kind: 'variable'; readonly variable: VariableSymbol | ArchetypeParameterSymbol };
export interface CallStep extends StepNode<'call'> {
  readonly procedure: string;
  readonly args: readonly LoweredArgument[];
  /** Undefined for a tail call, which is directly followed by `return`. */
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

/** The atomic step from one label to the next; every path through `body` ends in a jump, a call or a return. */
export interface Section {
  readonly label: string;
  /** The label in the spec's text, if a model has renamed labels of its procedure. */
  readonly written?: string;
  readonly fairness: 'none' | 'strong' | 'unfair';
  readonly span: Span;
  readonly body: readonly Step[];
}

export interface LoweredVariable {
  readonly symbol: VariableSymbol;
  readonly initial: { readonly relation: '=' | '\\in'; readonly value: Core } | undefined;
}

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
  /** The macro's operators, if it has them. Each body yields the operator applied to `$variable` and `$value`. */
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
  /** For each parameter, the built-in macro whose resource a program uses instead. See claims.ts. Models ignore it. */
  readonly claims?: readonly (string | undefined)[];
  /** The module gets the model's inputs of each endpoint and input channel that has no type. */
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
  /** True if it is not in the spec, but stands in for another definition. See on-demand.ts. */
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
  readonly outline: Outline;
  readonly algorithm: LoweredAlgorithm | undefined;
}
