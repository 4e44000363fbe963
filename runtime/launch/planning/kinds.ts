/**
 * YAML guesses the kind of a value from its spelling. `Ttl: 30s` is a string, and so are the keys of `{1: 2}`. Without
 * a type annotation, nothing refuses such a setting, and a step fails on it much later, or takes another branch.
 *
 * So we compare each part of the setting with the model's value. `run` only warns of a likely slip, because a model often
 * has integers where the program has names. `check --settings` is stricter, because its search cannot meet the step that
 * fails on the real kind.
 */
import { abbreviate } from '../../tla/errors.ts';
import { isPlainObject } from '../../tla/host/plain.ts';
import { isFunctionLike, isModelValue } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { asChecked, comparesWithAll } from '../../tla/stand-ins.ts';
import { comparedPartsOf, isOpaque, kindOf } from './compared-parts.ts';
import type { ComparedPart } from './compared-parts.ts';
import type { Setting } from './settings.ts';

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
  const slip = comparedPartsOf(read, asChecked(model)).find(isLikelySlip);
  if (slip === undefined) return undefined;
  return `${place}: warning: ${textOf(name, slip)}. Correct the value, or write it with !tla to state its form, as in !tla '${abbreviate(model)}'.`;
}

/** A user may mean anything by a model value. */
function isLikelySlip({ part, examples: { samples }, isInNewField }: ComparedPart): boolean {
  if (isInNewField || samples.length === 0 || [part, ...samples].some(isModelValue)) return false;
  return samples.every((sample) => kindOf(sample) !== kindOf(part));
}

/**
 * The first part of a real value whose kind the search has not had in its place, as in `Ids has the string "ann" where the
 * model has the integer 1`. Call it while the stand-ins of the program are set.
 * @param markers The names of the model values that the program has too. No string stands for one of them.
 */
export function kindDifference(
  name: string,
  parts: readonly ComparedPart[],
  markers: ReadonlySet<string>,
): string | undefined {
  // A model value may be compared with anything. An integer may not, and a string only in a program with stand-ins.
  const actsLike = (part: Value, sample: Value): boolean =>
    kindOf(part) === kindOf(sample) ||
    (isModelValue(sample) && !markers.has(sample.name) && comparesWithAll(part));
  const untried = parts.find(
    ({ part, examples }) => isOpaque(part) || !examples.samples.some((sample) => actsLike(part, sample)),
  );
  return untried && textOf(name, untried);
}

/** The fields that a record of the real value lacks, although each of the model's records in that place has them. */
export function absentFieldsIn(parts: readonly ComparedPart[]): readonly string[] {
  const absent = parts.flatMap(({ part, examples }) =>
    isFunctionLike(part) ? examples.commonFields.filter((field) => part.get(field) === undefined) : [],
  );
  return [...new Set(absent)];
}

function textOf(name: string, { part, examples }: ComparedPart): string {
  const [given, example = 'nothing to compare it with'] = [part, ...examples.samples.slice(0, 1)].map(
    (value) => `the ${kindOf(value)} ${abbreviate(value)}`,
  );
  return `${name} has ${given} where the model has ${example}`;
}
