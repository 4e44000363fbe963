/** A report takes steps of its own after the search. The user must not see what those print, and they must change nothing. */
import { withoutWarnings } from '../../runtime/tla/hooks.ts';
import type { ExecutableModel } from '../model/executable-model.ts';

const harmless = new Set(['Print', 'PrintT', 'AssertEq', 'TLCGet']);

/** An operator of the spec that uses files or sets registers. */
export function effectOf({ impurities }: ExecutableModel): string | undefined {
  const uses = [...impurities.initialValues, ...impurities.steps, ...impurities.formulas];
  return uses.find(({ operator }) => !harmless.has(operator))?.operator;
}

/** True if a step itself has such an operator, so that it must not run again. */
export function stepsHaveEffects({ impurities }: ExecutableModel): boolean {
  return impurities.steps.some(({ operator }) => !harmless.has(operator));
}

export function inSilence<Result>({ context }: ExecutableModel, evaluate: () => Result): Result {
  return withoutWarnings(() => context.with({ output: () => undefined }, context.bind(evaluate)));
}

/** Takes steps in silence. Undefined if they could have an effect. */
export function outsideSearch<Result>(model: ExecutableModel, search: () => Result): Result | undefined {
  return effectOf(model) === undefined ? inSilence(model, search) : undefined;
}
