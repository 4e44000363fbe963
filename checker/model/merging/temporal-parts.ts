import type { FormulaPlan } from '../plan/formula-plan.ts';
import type { Plan } from '../plan/plan.ts';

/** A formula and all its subformulas. A fairness condition includes the formula that it stands for. */
export function partsOfPlan(plan: FormulaPlan): readonly FormulaPlan[] {
  if ('operand' in plan) return [plan, ...partsOfPlan(plan.operand)];
  if ('operands' in plan) return [plan, ...plan.operands.flatMap(partsOfPlan)];
  if ('left' in plan) return [plan, ...partsOfPlan(plan.left), ...partsOfPlan(plan.right)];
  if ('body' in plan) return [plan, ...partsOfPlan(plan.body)];
  return 'formula' in plan ? [plan, ...partsOfPlan(plan.formula)] : [plan];
}

/** The indices of the predicates and actions in some formulas, or only of those of one kind. */
export function leafIndices(plans: readonly FormulaPlan[], kind?: 'state' | 'action'): readonly number[] {
  return plans
    .flatMap(partsOfPlan)
    .flatMap((part) => ('index' in part && (kind ?? part.kind) === part.kind ? [part.index] : []));
}

/** The conjuncts of a formula, also under `\A`. */
export function conjunctsOfPlan(plan: FormulaPlan): readonly FormulaPlan[] {
  if (plan.kind === 'and') return plan.operands.flatMap(conjunctsOfPlan);
  return plan.kind === 'forAll' ? conjunctsOfPlan(plan.body) : [plan];
}

/** The conjuncts of the properties, without `P`, `[]P` and `[][A]_v`, which need no cycle. */
export function livenessParts({ properties }: Plan): readonly FormulaPlan[] {
  const isSafety = (part: FormulaPlan): boolean => 'index' in (part.kind === 'always' ? part.operand : part);
  return properties.flatMap(({ formula }) => conjunctsOfPlan(formula)).filter((part) => !isSafety(part));
}
