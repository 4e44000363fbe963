/**
 * YAML guesses the kind of a value from its spelling. `Ttl: 30s` is a string, and so are the keys of `{1: 2}`. Without
 * a type annotation, nothing refuses such a setting, and a step fails on it much later, or takes another branch.
 *
 * So we compare each part of the setting with the model's value. A difference only gets a warning, because a model
 * often has integers where the program has names.
 */
import { abbreviate } from '../../tla/errors.ts';
import { isPlainObject } from '../../tla/host/plain.ts';
import { isModelValue, isSet } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { entriesOf } from '../../tla/leaves.ts';
import { asChecked } from '../../tla/stand-ins.ts';
import { isListable } from '../../tla/value.ts';
import type { Setting } from './settings.ts';

/** A part of a setting, and a part of the model's value in the same place. They are of different kinds. */
type Mismatch = readonly [given: Value, example: Value];

/** A set may be as large as `1..100000`, and its first elements show its kinds well enough. */
const mostParts = 100;

/**
 * A warning if a value without a type has a part of a kind that the model never has there.
 * @param read The value of the setting.
 */
export function kindWarning(
  name: string,
  { value, place, folder }: Setting,
  read: Value,
  model: Value | undefined,
): string | undefined {
  // Code and `!tla` state the kinds exactly.
  const isExact = folder === undefined || (isPlainObject(value) && '#tla' in value);
  if (isExact || model === undefined) return undefined;
  const mismatch = mismatchIn(read, [asChecked(model)]);
  if (mismatch === undefined) return undefined;
  const [given, example] = mismatch.map((part) => `the ${kindOf(part)} ${abbreviate(part)}`);
  return `${place}: warning: ${name} has ${given} where the model has ${example}. Correct the value, or write it with !tla to state its form, as in !tla '${abbreviate(model)}'.`;
}

/** @param examples All that the model has in this place. A model value among them may stand for anything. */
function mismatchIn(given: Value, examples: readonly Value[]): Mismatch | undefined {
  const [first] = examples;
  if (first === undefined || isModelValue(given) || examples.some(isModelValue)) return undefined;
  if (!examples.some((example) => kindOf(example) === kindOf(given))) return [given, first];
  const modelElements = examples.flatMap(firstElementsOf);
  const modelEntries = examples.flatMap(firstEntriesOf);
  const modelKeys = modelEntries.map(([key]) => key);
  const entries = firstEntriesOf(given);
  // The fields of a record each have their own kind. The results of any other function are usually alike.
  const isRecord = entries.some(([key]) => typeof key === 'string' && modelKeys.includes(key));
  const resultsAt = (wanted: Value): Value[] =>
    modelEntries.filter(([key]) => !isRecord || key === wanted).map(([, result]) => result);
  return [
    ...firstElementsOf(given).map((element) => mismatchIn(element, modelElements)),
    ...entries.map(([key, result]) => mismatchIn(key, modelKeys) ?? mismatchIn(result, resultsAt(key))),
  ].find((mismatch) => mismatch !== undefined);
}

function kindOf(value: Value): string {
  if (typeof value === 'number' || typeof value === 'bigint') return 'integer';
  if (typeof value === 'string') return 'string';
  if (typeof value === 'boolean') return 'Boolean';
  return isSet(value) ? 'set' : 'function';
}

function firstElementsOf(value: Value): Value[] {
  if (!isSet(value) || !isListable(value)) return [];
  return Array.from({ length: Math.min(value.size, mostParts) }, (_, position) => value.elementAt(position));
}

function firstEntriesOf(value: Value): (readonly [key: Value, result: Value])[] {
  return entriesOf(value).slice(0, mostParts);
}
