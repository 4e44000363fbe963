import type { Value } from '../../../runtime/tla/index.ts';
import type { FormulaPlan } from './formula-plan.ts';

/**
 * Evaluates the constant leaves of a formula, and drops the parts that they switch off, as TLC does. For p = q, the
 * formula `p # q => WF_v(Send(p, q))` becomes TRUE, so Send(p, p) is never evaluated. The bodies of quantifiers are left
 * alone, since each instance folds differently. `valueOf` returns undefined for a leaf that cannot be evaluated.
 */
export function withConstantsFolded(
  whole: FormulaPlan,
  valueOf: (index: number) => Value | undefined,
): FormulaPlan {
  const fold = (plan: FormulaPlan): FormulaPlan => {
    switch (plan.kind) {
      case 'state': {
        const value = plan.isConstant ? valueOf(plan.index) : undefined;
        return typeof value === 'boolean' ? { kind: 'constant', value } : plan;
      }
      case 'not':
      case 'always':
      case 'eventually': {
        const operand = fold(plan.operand);
        if (operand.kind !== 'constant') return { ...plan, operand };
        return plan.kind === 'not' ? { kind: 'constant', value: !operand.value } : operand;
      }
      case 'and':
      case 'or':
        return junction(plan.kind, plan.operands);
      case 'implies':
      case 'leadsTo': {
        const left = fold(plan.left);
        if (left.kind === 'constant' && !left.value)
          return { kind: 'constant', value: true, falseGuard: plan.leftText };
        const right = fold(plan.right);
        return left.kind === 'constant' && plan.kind === 'implies' ? right : { ...plan, left, right };
      }
      case 'equivalent':
        return { ...plan, left: fold(plan.left), right: fold(plan.right) };
      default:
        return plan;
    }
  };
  const junction = (kind: 'and' | 'or', parts: readonly FormulaPlan[]): FormulaPlan => {
    const operands: FormulaPlan[] = [];
    let neutral: FormulaPlan = { kind: 'constant', value: kind === 'and' };
    for (const part of parts) {
      const operand = fold(part);
      if (operand.kind !== 'constant') operands.push(operand);
      else if (operand.value === (kind === 'or')) return operand;
      else if (operand.falseGuard !== undefined) neutral = operand;
    }
    return operands.length > 1 ? { kind, operands } : (operands[0] ?? neutral);
  };
  return fold(whole);
}
