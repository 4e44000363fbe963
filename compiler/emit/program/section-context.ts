/**
 * One emitter writes the sections of programs and of models, so that the checker tests the code that programs run. A
 * `BodyContext` tells it the differences: where variables live, how procedures are called, and what a section reports
 * to the checker.
 *
 * The checker asks for reports to explain a trace or a deadlock. The emitter passes each statement of interest to a
 * `note` callback, and gets a number. At run time the section passes only that number to `iface`.
 */
import type { ArchetypeParameterSymbol, VariableSymbol } from '../../resolve/index.ts';
import type { Span } from '../../source/index.ts';
import type { Core, LoweredAlgorithm, LoweredArchetype } from '../../lower/index.ts';
import type { Block } from '../expressions/block.ts';
import type { Doc } from '../../layout/index.ts';

/** A variable or a parameter, which keeps its value from one section to the next. */
export type StateSymbol = VariableSymbol | ArchetypeParameterSymbol;

/** The names and facts that a section needs to call a procedure. */
export interface ProcedureNames {
  readonly frameClass: string;
  readonly preAmble: string | undefined;
  /** True if an initial value reads a resource, so that the preamble can block. */
  readonly readsInPreAmble: boolean;
  /** True if the preamble chooses a value. It then returns false if the set is empty. */
  readonly choosesInPreAmble: boolean;
  readonly params: readonly ArchetypeParameterSymbol[];
  /** The name of the function of its first section. */
  readonly entry: string;
}

/** Locates variables in a model's state instead of an archetype's frame. */
export interface SectionSlots {
  /**
   * The variable's value at the start of the section. Undefined if the body has no such variable, or reads it at each
   * use.
   */
  load(symbol: StateSymbol, block: Block): string | undefined;
  /** The assignment target that stores the variable at the end of a path. */
  store(symbol: StateSymbol, block: Block): string;
  /** Passes one of the body's references on to a callee. */
  forwardReference(parameter: ArchetypeParameterSymbol, block: Block): Doc;
  /** Passes one of the body's variables to a callee by reference. */
  referenceTo(symbol: StateSymbol, block: Block): Doc;
  /** The index and the parameters of a procedure. */
  procedure(name: string): { readonly number: number; readonly params: LoweredArchetype['params'] };
}

/** The half of a mapping macro that is being emitted. */
export type MappingBody = 'read' | 'write';

/** The context shared by the sections of one archetype or procedure. */
export interface BodyContext {
  readonly body: LoweredArchetype;
  readonly frameClass: string;
  readonly procedure: (name: string) => ProcedureNames;
  /** Comments name these macros where their statements begin. */
  readonly macros?: LoweredAlgorithm['macros'] | undefined;
  /** Present in a model. Without it, variables live in the frame. */
  readonly slots?: SectionSlots;
  /** Present in a mapping macro. */
  readonly mapping?: MappingBody;
  /** If true, the section reports the branches that it takes to `iface`. See `branchesOf`. */
  readonly notesBranches?: boolean;
  /** If present, numbers each choice, and the section reports its outcome to `iface`. */
  readonly noteChoice?: (choice: NotedChoice) => number;
  /** If present, numbers each statement that can block, and the section reports to `iface` when it does. */
  readonly noteWait?: (wait: NotedWait) => number;
  /** If present, numbers each read and write, and the section reports to `iface` which one blocked. */
  readonly noteRefusal?: (access: Span) => number;
}

/** A choice whose outcome a section reports. */
export interface NotedChoice {
  readonly kind: 'either' | 'with';
  /** The name that a `with` binds. */
  readonly name: string | undefined;
  readonly span: Span;
  /** True if the choice stands in a mapping macro. */
  readonly isOfMacro?: boolean;
  /** True for an `either` that is marked `@fair`. */
  readonly isFair?: boolean;
  /** The first statement of each branch of an `either`. */
  readonly openings?: readonly (Span | undefined)[];
}

/** A statement that can block. The section reports it with the values of the outer names that `expression` reads. */
export interface NotedWait {
  readonly kind: 'await' | 'with';
  /** The condition that is FALSE, or the set that is empty. */
  readonly expression: Core;
  /** The keys of the names that `expression` reads, in the order in which the section reports their values. */
  readonly reads: readonly object[];
  /** The variables and ref parameters in `expression` that the step may have assigned before. */
  readonly assigned: readonly string[];
}
