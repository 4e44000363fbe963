import { standInClashes } from '../../compiler/internals.ts';
import type { Diagnostic, GivenValue, LoweredSpec } from '../../compiler/internals.ts';
import { isModelValue } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { modelValueNamesIn, stringsIn } from '../../runtime/tla/leaves.ts';

/** Warns of the model values of a configuration that a program could not tell from a string of the spec. */
export function clashesWithStrings(spec: LoweredSpec, values: readonly GivenValue<Value>[]): Diagnostic[] {
  if ((spec.algorithm?.instances.length ?? 0) === 0) return [];
  const constants = values.map(({ name, value, module, span }) => ({
    name,
    value: {
      strings: stringsIn(value),
      modelValues: modelValueNamesIn(value),
      isModelValue: isModelValue(value),
    },
    module,
    span,
  }));
  return standInClashes(spec, constants);
}
