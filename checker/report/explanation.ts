/** The part of a report that says why a state is bad. explain.ts computes it, and explanation-text.ts prints it. */
import type { Wait } from '../model/machine/explanation.ts';
import type { SourcePosition } from '../trace/index.ts';

/** The subformula that makes a formula FALSE, with the relevant values in TLA+ notation. */
export interface ExplainedPart {
  readonly text: string;
  readonly place: SourcePosition;
  /** The value of the part: `~P` is FALSE because P is TRUE. */
  readonly value: boolean;
  readonly values: readonly { readonly name: string; readonly value: string }[];
}

/** An `await` whose condition is FALSE, or a `with` whose set is empty. */
export interface ExplainedWait extends ExplainedPart, Pick<Wait, 'access' | 'assigned'> {
  readonly kind: 'await' | 'with';
  /** The number of choice combinations that block here. `values` come from the first. */
  readonly attempts: number;
}

/** An unfinished process and the label at which it is blocked. */
export interface ExplainedProcess {
  readonly process: string;
  readonly self: string | null;
  readonly label: string;
  readonly place: SourcePosition;
  /** Empty if the algorithm could take the step but the specification excludes it. */
  readonly waitsFor: readonly ExplainedWait[];
}

/** Explains the violation in the last state of a trace. */
export interface Explanation {
  /** The blocked processes of a deadlock, or the archetypes that stay blocked at the end of an infinite behaviour. */
  readonly waiting: readonly ExplainedProcess[];
  /** Set for an invariant, an assumption, or a property. A temporal property needs a conjunction or a quantifier. */
  readonly falsePart: ExplainedPart | undefined;
  /** The further invariants that the last state violates. */
  readonly alsoViolated?: readonly string[];
}
