import type { ArchetypeParameterSymbol, VariableSymbol } from '../../resolve/index.ts';
import type { Span } from '../../source/index.ts';
import type { Core, LoweredAlgorithm, LoweredArchetype } from '../../lower/index.ts';
import type { Block } from '../expressions/block.ts';
import type { Doc } from '../../layout/index.ts';

export type StateSymbol = VariableSymbol | ArchetypeParameterSymbol;

/** The names and facts that a section needs to call a procedure. */
export interface ProcedureNames {
  readonly frameClass: string;
  readonly preAmble: string | undefined;
  readonly readsInPreAmble: boolean;
  readonly params: readonly ArchetypeParameterSymbol[];
  /** The name of the constant for its first label. */
  readonly entry: string;
}

/** Locates variables in a model's state instead of an archetype's frame. */
export interface SectionPlaces {
  /**
   * The variable's value at the start of the section. Undefined if the body has no such variable, or reads it at each
   * use.
   */
  load(symbol: StateSymbol, block: Block): string | undefined;
  /** The assignment target that stores the variable at the end of a path. */
  store(symbol: StateSymbol, block: Block): string;
  /** Passes one of the body's references on to a callee. */
  handOn(parameter: ArchetypeParameterSymbol, block: Block): Doc;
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
  readonly places?: SectionPlaces;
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
  readonly reads: readonly object[];
  /** The variables and ref parameters in `expression` that the step may have assigned before. */
  readonly assigned: readonly string[];
}
