/**
 * Tells the calls of a procedure apart by the resources that they pass. After `call Copy(ref stock, ref cache)` and
 * `call Copy(ref cache, ref sold)`, the first parameter may be `stock` and the second `sold`, but never in the same call.
 */
import type { LoweredArchetype } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { allStepsOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';

/** An archetype, or a procedure as some chain of calls reaches it. */
export interface Activation {
  readonly body: LoweredArchetype;
  /** By the symbol of a `ref` parameter, the argument of the instance that it stands for. */
  readonly targets: ReadonlyMap<object, ProgramParameter>;
}

/** @param wanted Arguments of the declaration. Calls that differ only in other arguments give one activation. */
export function activationsOf(
  program: CheckedProgram,
  declaration: number,
  wanted: readonly ProgramParameter[],
): readonly Activation[] {
  const [archetype, ...procedures] = program.bodiesOf(declaration) as [
    LoweredArchetype,
    ...LoweredArchetype[],
  ];
  const activations: Activation[] = [
    { body: archetype, targets: new Map(wanted.map((one) => [one.parameter, one])) },
  ];
  // Iterating over an array also visits the elements added on the way.
  for (const caller of activations)
    for (const call of allStepsOf(caller.body).filter((step) => step.kind === 'call')) {
      const body = procedures.find(({ name }) => name === call.procedure) as LoweredArchetype;
      const targets = new Map<object, ProgramParameter>();
      for (const [position, parameter] of body.params.entries()) {
        const argument = call.args[position];
        const target = argument?.kind === 'reference' ? caller.targets.get(argument.parameter) : undefined;
        if (target !== undefined) targets.set(parameter, target);
      }
      const isKnown = activations.some(
        (known) =>
          known.body === body && body.params.every((one) => known.targets.get(one) === targets.get(one)),
      );
      if (!isKnown) activations.push({ body, targets });
    }
  return activations;
}
