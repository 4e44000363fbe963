/** Explores fewer states, and finds the same violations. README.md says why that is sound. */
import { newModel } from '../assemble.ts';
import { ExecutableModel } from '../executable-model.ts';
import type { Model } from '../model.ts';
import { planReduction } from './plan.ts';
import { Reduction } from './reduction.ts';

export type { Move } from './merger.ts';
export type { Reduction };

/** Returns the reason if the model cannot be reduced. `memory` is that of another thread's ledger. */
export function reductionOf(model: Model, memory?: SharedArrayBuffer): Reduction | string {
  if (!(model instanceof ExecutableModel)) return 'the model was not built from a spec';
  const plan = planReduction(model);
  return typeof plan === 'string' ? plan : new Reduction(newModel(model.parts), plan, memory);
}
