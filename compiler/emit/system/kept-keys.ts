/**
 * A stored table lacks the keys that a later run adds to its initial value, and `EXCEPT` cannot add them. A node warns of
 * such a key, but only if no step can have removed it on purpose. This file finds the parameters of which that is certain.
 */
import type { Core, LoweredAlgorithm } from '../../lower/index.ts';
import { stepsWithin } from '../definitions.ts';
import { archetypeOf } from './processes.ts';
import type { MappedParameter } from './processes.ts';

/** True if each write is `x := [x EXCEPT ...]`. It does not follow `x` into a procedure. */
export function keepsKeys({ instance, parameter }: MappedParameter, algorithm: LoweredAlgorithm): boolean {
  const steps = archetypeOf(instance, algorithm).sections.flatMap(({ body }) => stepsWithin(body));
  const reads = steps.flatMap((step) =>
    step.kind === 'read' && step.parameter === parameter ? step.temporary : [],
  );
  const hasSameKeys = (value: Core): boolean => {
    if (value.kind === 'except') return hasSameKeys(value.base);
    if (value.kind === 'nestedRead') return value.parameter === parameter;
    return value.kind === 'temporary' && reads.includes(value.temporary);
  };
  return steps.every((step) => {
    if (step.kind === 'call')
      return step.args.every((one) => one.kind !== 'reference' || one.parameter !== parameter);
    return step.kind !== 'write' || step.parameter !== parameter || hasSameKeys(step.value);
  });
}
