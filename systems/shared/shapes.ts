/** Combinators that validate the shape of TLA+ values. */
import { isFunctionLike, isRecord, isSet, isTuple, recordShape } from 'mpcal-ts/runtime';
import type { Value } from 'mpcal-ts/runtime';

export type Check = (value: Value) => boolean;

export const boolean: Check = (value) => typeof value === 'boolean';
export const text: Check = (value) => typeof value === 'string';
export const natural: Check = (value) => typeof value === 'number' && Number.isInteger(value) && value >= 0;

export function within(low: number, high: number): Check {
  return (value) => typeof value === 'number' && Number.isInteger(value) && value >= low && value <= high;
}

export function oneOf(...words: readonly string[]): Check {
  return (value) => typeof value === 'string' && words.includes(value);
}

export function record(fields: Readonly<Record<string, Check>>): Check {
  const shape = recordShape(Object.keys(fields));
  const checks = shape.names.map((name) => fields[name] as Check);
  return (value) => {
    if (!isRecord(value) || (value.shape !== shape && !value.shape.equals(shape))) return false;
    for (let position = 0; position < checks.length; position += 1) {
      if (!(checks[position] as Check)(value.fields[position] as Value)) return false;
    }
    return true;
  };
}

export function setOf(element: Check): Check {
  return (value) => isSet(value) && Number.isFinite(value.size) && !value.some((item) => !element(item));
}

export function functionOf(argument: Check, result: Check): Check {
  return (value) => {
    if (!isFunctionLike(value) || !Number.isFinite(value.size)) return false;
    for (let position = 0; position < value.size; position += 1) {
      if (!argument(value.keyAt(position)) || !result(value.valueAt(position))) return false;
    }
    return true;
  };
}

export function atMostOne(element: Check): Check {
  const sequence = sequenceOf(element);
  return (value) => sequence(value) && isTuple(value) && value.length <= 1;
}

export function sequenceOf(element: Check): Check {
  return (value) => {
    if (!isTuple(value)) return false;
    for (const item of value) if (!element(item)) return false;
    return true;
  };
}

/** Validates a tagged record. The string in field `name` selects the check. */
export function byField(name: string, checks: Readonly<Record<string, Check>>): Check {
  const table = new Map(Object.entries(checks));
  return (value) => {
    const type = isRecord(value) ? value.get(name) : undefined;
    const check = typeof type === 'string' ? table.get(type) : undefined;
    return check !== undefined && check(value);
  };
}

export const integer: Check = (value) => typeof value === 'number' && Number.isInteger(value);

export function either(first: Check, second: Check): Check {
  return (value) => first(value) || second(value);
}
