/** Describes the values of a program for a check, which compares them with those of its model. */
import { largestNumberIn, largestNumbersByField } from '../../checker/config/index.ts';
import type { RealValue } from '../../checker/config/index.ts';
import { valuesAmong } from '../../runtime/launch/planning/constants.ts';
import type { Deployment } from '../../runtime/launch/planning/deployment.ts';
import { abbreviate } from '../../runtime/tla/errors.ts';
import { isModelValue, isSet } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { isListable, textOf } from '../../runtime/tla/value.ts';

/** The constants and the value parameters. Processes that share a value list it once. */
export function realValuesOf({ constants, nodes }: Deployment): readonly RealValue[] {
  const parameters = nodes
    .flatMap(({ processes }) => processes)
    .flatMap(({ archetype, values }) =>
      Object.entries(values).map(([name, value]) => [`${archetype.name}.${name}`, value] as const),
    );
  const values = [...Object.entries(valuesAmong(constants)), ...parameters].map(([name, value]) => ({
    name,
    text: abbreviate(value),
    wholeText: textOf(value),
    nameCount: nameCountOf(value),
    largest: largestNumberIn(value),
    largestByField: largestNumbersByField(value),
  }));
  return [...new Map(values.map((one) => [`${one.name} ${one.wholeText}`, one])).values()];
}

/** The size of a set that has only strings and model values. Undefined for any other value. */
export function nameCountOf(value: Value): number | undefined {
  if (!isSet(value) || !isListable(value)) return undefined;
  return value.toArray().every((one) => typeof one === 'string' || isModelValue(one))
    ? value.size
    : undefined;
}
