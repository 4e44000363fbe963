import type { Span } from '../../compiler/internals.ts';
import type { NamedValue } from './machine/explanation.ts';
import type { SlotValues, State } from './model.ts';

/**
 * A temporal formula over a model. Leaves are predicates of states and of steps; quantifiers over constant sets have been expanded, definitions
 * unfolded, WF and SF rewritten unless they are the specification's own (TLA+ manual, section 8). The leaves may throw TlaEvaluationError.
 */
export type Formula = FormulaNode & {
  readonly span?: Span | undefined;
  /** Set for an instance of a quantifier's body: the values of the names that the quantifier binds. */
  readonly bound?: readonly NamedValue[];
};

/**
 * With `borrowed`, a process is excused because another might unblock it later, which no state shows. With `futile`,
 * steps go on after the end of the clock, but were not seen to reach the goal.
 */
export type DoubtfulExcuse = 'borrowed' | 'futile';

type FormulaNode =
  /** `falseGuard` is the left side of an implication that the constants made FALSE, if the formula is TRUE for that reason. */
  | { readonly kind: 'constant'; readonly value: boolean; readonly falseGuard?: string | undefined }
  | {
      readonly kind: 'state';
      readonly text: string;
      holds(state: State): boolean;
      /** The same with FALSE for `TimeIsUp`, if it uses that. */
      readonly unexcused?: Formula | undefined;
      /** The same without the excuses of one kind. Undefined if it has needed none so far. */
      readonly withoutExcuses?: (kind: DoubtfulExcuse) => Formula | undefined;
      /** True if it has another value than its text, because TimeIsUp does not count. See excuses.ts. */
      readonly isOverruled?: (state: State) => boolean;
      /** The same, with the generated code. */
      readonly holdsOnValues?: (values: SlotValues) => boolean;
      /** See StatePredicate. */
      readonly reads?: ReadonlySet<string> | undefined;
      readonly isUntouched?: (() => boolean) | undefined;
    }
  /** Of a pair of successive states: `[A]_v` under [] (`A \/ UNCHANGED v`) or `<<A>>_v` under <> (`A /\ v' # v`), the subscript included. */
  | {
      readonly kind: 'action';
      readonly text: string;
      holds(before: State, after: State): boolean;
      /** Its value on a step that changes nothing, if its form decides that. */
      readonly onStuttering?: boolean | undefined;
      /** See ActionPredicate. */
      readonly reads?: ReadonlySet<string> | undefined;
      readonly isUntouched?: (() => boolean) | undefined;
    }
  | { readonly kind: 'not'; readonly operand: Formula }
  | { readonly kind: 'and' | 'or'; readonly operands: readonly Formula[] }
  | { readonly kind: 'implies' | 'equivalent' | 'leadsTo'; readonly left: Formula; readonly right: Formula }
  | { readonly kind: 'always' | 'eventually'; readonly operand: Formula };

/** A formula and all its subformulas. */
export function partsOfFormula(formula: Formula): readonly Formula[] {
  if ('operand' in formula) return [formula, ...partsOfFormula(formula.operand)];
  if ('left' in formula) return [formula, ...partsOfFormula(formula.left), ...partsOfFormula(formula.right)];
  return 'operands' in formula ? [formula, ...formula.operands.flatMap(partsOfFormula)] : [formula];
}

/** The state predicates or the actions in some formulas. */
export function leavesOf<Kind extends 'state' | 'action'>(
  formulas: readonly Formula[],
  kind: Kind,
): readonly Extract<Formula, { kind: Kind }>[] {
  return formulas
    .flatMap(partsOfFormula)
    .filter((part): part is Extract<Formula, { kind: Kind }> => part.kind === kind);
}
