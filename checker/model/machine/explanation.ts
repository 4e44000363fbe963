import type { Span } from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';

/** The part of a formula that decides its value. */
export interface DecisivePart {
  readonly span: Span;
  /** The value of the part: `~P` is FALSE because P is TRUE. */
  readonly value: boolean;
  /** Values that the part reads, by their text in the spec, and the elements that quantifiers picked. */
  readonly values: readonly NamedValue[];
}

export interface NamedValue {
  readonly name: string;
  readonly value: Value;
}

/** The reason why a step is blocked: an `await` that is FALSE, or a `with` that has nothing to choose from. */
export interface Wait extends DecisivePart {
  readonly kind: 'await' | 'with';
  /** The number of choices that block here. The values are those of the first. */
  readonly attempts: number;
  /** Set if `span` is a read or a write of a resource. The only value is then the resource before the step. */
  readonly access?: BlockedAccess;
  /** The variables whose values may differ from the state's, because the step assigns them before it blocks. */
  readonly assigned?: readonly string[];
}

export interface BlockedAccess {
  readonly verb: 'read' | 'write';
  /** The accesses of this step to the same resource that came before. */
  readonly earlier: readonly ('read' | 'write')[];
}

/** A process that has not ended and cannot take its step. */
export interface WaitingProcess {
  /** An index into `Model.steps`. */
  readonly step: number;
  /** One entry per source position. Empty if the step is enabled but the specification excludes it. */
  readonly waits: readonly Wait[];
}
