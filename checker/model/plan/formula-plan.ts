import type { BoundNameSymbol, Span } from '../../../compiler/internals.ts';
import type { Formula } from '../formula.ts';

/** A quantifier over a constant set, to be expanded. */
export interface Range {
  /** The index of the set's expression, which is evaluated with the enclosing bound names. */
  readonly set: number;
  /** The names bound to an element, or to its components. */
  readonly symbols: readonly BoundNameSymbol[];
  readonly isTuple: boolean;
}

/**
 * A temporal formula whose leaves are expression indices and whose quantifiers are not yet expanded. A leaf is
 * evaluated with the values of the enclosing bound names, outermost first.
 */
export type FormulaPlan = PlanNode & { readonly span?: Span };

type PlanNode =
  | Extract<Formula, { readonly kind: 'constant' }>
  | {
      readonly kind: 'state' | 'action';
      readonly text: string;
      readonly span: Span;
      readonly index: number;
      /** True if the bound names and the constants alone decide its value. */
      readonly isConstant: boolean;
      /** See `Formula`. */
      readonly unexcused?: FormulaPlan | undefined;
      readonly onStuttering?: boolean | undefined;
    }
  /** Every process has ended. */
  | { readonly kind: 'terminated' }
  | { readonly kind: 'not' | 'always' | 'eventually'; readonly operand: FormulaPlan }
  | { readonly kind: 'and' | 'or'; readonly operands: readonly FormulaPlan[] }
  | {
      readonly kind: 'implies' | 'equivalent' | 'leadsTo';
      readonly left: FormulaPlan;
      readonly right: FormulaPlan;
      readonly leftText: string;
    }
  | { readonly kind: 'forAll' | 'exists'; readonly range: Range; readonly body: FormulaPlan }
  /**
   * WF or SF of an action. It always has the equivalent formula, and also the model's steps if the action may
   * consist only of those.
   */
  | {
      readonly kind: 'fairness';
      readonly strong: boolean;
      readonly steps: StepsPlan | undefined;
      readonly formula: FormulaPlan;
    }
  /** The fairness that the algorithm declares. */
  | { readonly kind: 'algorithmFairness' };

/** An application of a definition. `args` are the indices of constant expressions. */
export interface CallPlan {
  readonly operator: object;
  readonly args: readonly number[];
}

/** An action that is a set of steps of the model. */
export type StepsPlan =
  /** Without an algorithm: the steps into which Next splits this call. If Next lacks it, those of its `body`. */
  | ({ readonly kind: 'call'; readonly body: StepsPlan | undefined } & CallPlan)
  /** The action that pcal.trans gives this name. `self` is the expression index of its argument. */
  | { readonly kind: 'named'; readonly name: string; readonly self: number | undefined }
  /** The steps of `part`, except those from these labels. */
  | { readonly kind: 'without'; readonly part: StepsPlan; readonly labels: readonly string[] }
  /** The steps of one part. `condition` is the index of a constant expression. */
  | { readonly kind: 'if'; readonly condition: number; readonly then: StepsPlan; readonly else: StepsPlan }
  | { readonly kind: 'union'; readonly parts: readonly StepsPlan[] }
  | { readonly kind: 'exists'; readonly range: Range; readonly body: StepsPlan };

/** A formula and all its subformulas. A fairness condition counts as one. */
export function partsOfPlan(plan: FormulaPlan): readonly FormulaPlan[] {
  if ('operands' in plan) return [plan, ...plan.operands.flatMap(partsOfPlan)];
  if ('left' in plan) return [plan, ...partsOfPlan(plan.left), ...partsOfPlan(plan.right)];
  if ('operand' in plan) return [plan, ...partsOfPlan(plan.operand)];
  return 'body' in plan ? [plan, ...partsOfPlan(plan.body)] : [plan];
}

/** The subformulas that a property assumes, such as `WF_vars(P)` in `WF_vars(P) => <>done`. */
export function partsOfPremises(property: FormulaPlan): readonly FormulaPlan[] {
  const premises = partsOfPlan(property).flatMap((part) => {
    if (part.kind === 'not') return [part.operand];
    return part.kind === 'implies' || part.kind === 'equivalent' ? [part.left] : [];
  });
  return premises.flatMap((premise) => partsOfPlan(premise));
}
