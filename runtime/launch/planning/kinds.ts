/**
 * YAML guesses the kind of a value from its spelling. `Ttl: 30s` is a string, and so are the keys of `{1: 2}`. Without
 * a type annotation, nothing refuses such a setting, and a step fails on it much later, or takes another branch.
 *
 * So we compare each part of the setting with the model's value. `run` only warns of a likely slip, because a model often
 * has integers where the program has names. `check --settings` doubts every difference, because its search cannot meet
 * the step that fails on the real kind.
 */
import { abbreviate } from '../../tla/errors.ts';
import { isPlainObject } from '../../tla/host/plain.ts';
import { isFunctionLike, isModelValue, isSet } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { entriesOf } from '../../tla/leaves.ts';
import { asChecked, comparesWithAll } from '../../tla/stand-ins.ts';
import { isListable } from '../../tla/value.ts';
import type { Setting } from './settings.ts';

/** A part of a setting, and a part of the model's value in the same place. They are of different kinds. */
type Mismatch = readonly [given: Value, example: Value];

/** True if a part of a setting may take the place of that part of the model's value. */
type Fit = (given: Value, example: Value) => boolean;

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
  const mismatch = mismatchIn(read, [asChecked(model)], mayBeMeant);
  if (mismatch === undefined) return undefined;
  return `${place}: warning: ${textOf(name, mismatch)}. Correct the value, or write it with !tla to state its form, as in !tla '${abbreviate(model)}'.`;
}

/**
 * Such as `Ids has the string "ann" where the model has the integer 1`. Undefined if an operator that works on each part of
 * the model's value also works on the parts of the real one. Call it while the stand-ins of the program are set.
 */
export function kindDifference(name: string, real: Value, model: Value): string | undefined {
  const mismatch = mismatchIn(real, [model], actsAlike);
  return mismatch && textOf(name, mismatch);
}

/** A user may mean anything by a model value. */
function mayBeMeant(given: Value, example: Value): boolean {
  return isModelValue(given) || isModelValue(example) || kindOf(given) === kindOf(example);
}

/** A model value may be compared with anything. An integer may not, and a string only in a program with stand-ins. */
function actsAlike(given: Value, example: Value): boolean {
  return isModelValue(example) ? comparesWithAll(given) : kindOf(given) === kindOf(example);
}

function textOf(name: string, mismatch: Mismatch): string {
  const [given, example] = mismatch.map((part) => `the ${kindOf(part)} ${abbreviate(part)}`);
  return `${name} has ${given} where the model has ${example}`;
}

/** @param examples All that the model has in this place. */
function mismatchIn(given: Value, examples: readonly Value[], fits: Fit): Mismatch | undefined {
  const [first] = examples;
  if (first === undefined) return undefined;
  if (!examples.some((example) => fits(given, example))) return [given, first];
  // A model value has no parts to compare with.
  if (examples.some((example) => isModelValue(example) && fits(given, example))) return undefined;
  return partsOf(given, examples)
    .map(([part, inner]) => mismatchIn(part, inner, fits))
    .find((mismatch) => mismatch !== undefined);
}

/** The fields that a record of the real value lacks, although each of the model's records in that place has them. */
export function absentFieldsIn(real: Value, examples: readonly Value[]): readonly string[] {
  const [first = false] = examples;
  const has = (value: Value, key: Value): boolean => entriesOf(value).some(([one]) => one === key);
  const own = firstEntriesOf(first)
    .map(([key]) => key)
    .filter((key) => typeof key === 'string')
    .filter((key) => isFunctionLike(real) && !has(real, key) && examples.every((one) => has(one, key)));
  return [...own, ...partsOf(real, examples).flatMap(([part, inner]) => absentFieldsIn(part, inner))];
}

/** The elements, keys and results of a given value, each with all that the examples have in its place. */
function partsOf(
  given: Value,
  examples: readonly Value[],
): readonly (readonly [part: Value, examples: readonly Value[]])[] {
  const modelElements = examples.flatMap(firstElementsOf);
  const modelEntries = examples.flatMap(firstEntriesOf);
  const modelKeys = modelEntries.map(([key]) => key);
  const entries = firstEntriesOf(given);
  // The fields of a record each have their own kind. The results of any other function are usually alike.
  const isRecord = entries.some(([key]) => typeof key === 'string' && modelKeys.includes(key));
  const resultsAt = (wanted: Value): Value[] =>
    modelEntries.filter(([key]) => !isRecord || key === wanted).map(([, result]) => result);
  return [
    ...firstElementsOf(given).map((element) => [element, modelElements] as const),
    ...entries.flatMap(([key, result]) => [[key, modelKeys] as const, [result, resultsAt(key)] as const]),
  ];
}

function kindOf(value: Value): string {
  if (typeof value === 'number' || typeof value === 'bigint') return 'integer';
  if (typeof value === 'string') return 'string';
  if (typeof value === 'boolean') return 'Boolean';
  if (isModelValue(value)) return 'model value';
  return isSet(value) ? 'set' : 'function';
}

function firstElementsOf(value: Value): Value[] {
  if (!isSet(value) || !isListable(value)) return [];
  return Array.from({ length: Math.min(value.size, mostParts) }, (_, position) => value.elementAt(position));
}

function firstEntriesOf(value: Value): (readonly [key: Value, result: Value])[] {
  return entriesOf(value).slice(0, mostParts);
}
