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
}

/** A process that has not ended and cannot take its step. */
export interface WaitingProcess {
  /** An index into `Model.steps`. */
  readonly step: number;
  /** One entry per source position. Empty if the step is enabled but the specification excludes it. */
  readonly waits: readonly Wait[];
}
