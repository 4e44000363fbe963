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

/** The conjuncts of the properties that need no cycle: `P`, `[]P` and `[][A]_v`. */
export function safetyParts({ properties }: Plan): readonly FormulaPlan[] {
  return properties.flatMap(({ formula }) => conjunctsOfPlan(formula)).filter(needsNoCycle);
}

/** The other conjuncts of the properties. */
export function livenessParts({ properties }: Plan): readonly FormulaPlan[] {
  return properties.flatMap(({ formula }) => conjunctsOfPlan(formula)).filter((part) => !needsNoCycle(part));
}

function needsNoCycle(part: FormulaPlan): boolean {
  return 'index' in (part.kind === 'always' ? part.operand : part);
}
