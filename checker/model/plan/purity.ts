import type { Core, ModelImpurities } from '../../../compiler/internals.ts';
import type { Expressions } from './expressions.ts';
import type { Unfolding } from './unfold.ts';

/**
 * Identifies the code that depends on states alone. Only such code may be cached or skipped. The rest prints, draws at
 * random or uses registers.
 */
export interface Purity {
  readonly ofExpression: (index: number) => boolean;
  /** `transition` is undefined for the steps of an algorithm. */
  readonly ofStep: (transition: number | undefined) => boolean;
}

export function purityOf(
  { all, transitions }: Expressions,
  unfolding: Unfolding,
  { initialValues, steps }: ModelImpurities,
  hasAlgorithm: boolean,
): Purity {
  // Any formula may run the algorithm, through the names that pcal.trans defines.
  const isAlgorithmPure = !hasAlgorithm || initialValues.length + steps.length === 0;
  const isPure = ({ core }: { readonly core: Core }): boolean =>
    isAlgorithmPure && !unfolding.hasEffects(core);
  const expressions = all.map(isPure);
  const actions = transitions.map(isPure);
  return {
    ofExpression: (index) => expressions[index] === true,
    ofStep: (transition) => (transition === undefined ? isAlgorithmPure : actions[transition] === true),
  };
}
