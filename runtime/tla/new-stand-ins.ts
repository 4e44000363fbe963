/** Turns the values of a program back into those of its check. */
import { isSet } from './coerce.ts';
import type { TlaFunctionLike } from './functions/function-like.ts';
import { withParts } from './leaves.ts';
import { modelValue } from './model-value.ts';
import type { StandIns } from './stand-ins.ts';
import type { TlaObject, Value } from './value.ts';

/** See `StandIns` for the parameters. */
export function newStandIns(names: ReadonlySet<string>, records: readonly string[] = []): StandIns {
  const known = new WeakMap<TlaObject, Value>();
  const asChecked = (value: Value): Value => {
    if (typeof value !== 'object')
      return typeof value === 'string' && names.has(value) ? modelValue(value) : value;
    let checked = known.get(value);
    if (checked === undefined) {
      const isField = (key: Value): boolean =>
        !isSet(value) &&
        isFieldAmong(records, key, (name) => (value as TlaFunctionLike).get(name) !== undefined);
      checked = withParts(value, asChecked, (key) => (isField(key) ? key : asChecked(key)));
      known.set(value, checked);
    }
    return checked;
  };
  return { names, records, asChecked: names.size === 0 ? (value) => value : asChecked };
}

/**
 * In a program, `[s1 |-> 0, from |-> 1]` and a function on the id `s1` both have the key `"s1"`. That key is a field if
 * the value has all fields of one of the spec's records with it.
 */
export function isFieldAmong(
  records: readonly string[],
  key: Value,
  hasKey: (name: string) => boolean,
): boolean {
  return records.some((record) => {
    const fields = record.split(',');
    return fields.includes(key as string) && fields.every(hasKey);
  });
}
