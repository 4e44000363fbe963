/**
 * Reads the constants that the settings give. YAML has only lists and texts, where TLA+ has sets, sequences, strings
 * and model values. A constant's type annotation says which is meant. Without one, we follow the value that it has in
 * the model:
 *
 *     the model               the settings           the program
 *     Quorums = {{1, 2}}      Quorums: [[4, 3]]      {{3, 4}}
 *     Order = <<1, 2>>        Order: [4, 3]          <<4, 3>>
 *
 * That is a guess, so doubtful cases get a warning. `!tla '<<4, 3>>'` states the form exactly.
 */
import { isDeepStrictEqual } from 'node:util';
import type { MPCalArchetype } from '../../kernel/archetype.ts';
import type { PlainOperator } from '../../kernel/config.ts';
import { withConstants } from '../../kernel/setup/typed-bindings.ts';
import { abbreviate } from '../../tla/errors.ts';
import { isPlainObject } from '../../tla/host/plain.ts';
import { emptySet, isFunctionLike, isSet, isTuple, toValue } from '../../tla/index.ts';
import type { Plain, TlaFunctionLike, Value } from '../../tla/index.ts';
import { modelValueNamesIn, stringsIn } from '../../tla/leaves.ts';
import { isListable } from '../../tla/value.ts';
import { JsonReader } from '../json-reader.ts';
import { orRefuse, Refusal, requireAmong } from '../refusal.ts';
import { mayBeForRelease030 } from './form-of-ids.ts';
import { kindWarning } from './kinds.ts';
import type { Settings } from './settings.ts';
import { keptAmong } from './stand-ins.ts';

export type Constants = Readonly<Record<string, Value | PlainOperator>>;

/** Leaves out the operators. */
export function valuesAmong(constants: Constants): Record<string, Value> {
  return Object.fromEntries(
    Object.entries(constants).filter(([, one]) => typeof one !== 'function'),
  ) as never;
}

interface ReadingOptions {
  /** See the setting `keepModelValues`. */
  readonly keepsModelValues?: boolean;
  /** The model's values of constants such as `Order <- MCOrder`. */
  readonly computed?: Constants;
  /** `isForChecks` is true if a check with these settings should repeat the warning. */
  readonly warn?: (warning: string, isForChecks: boolean) => void;
}

/**
 * The constants that the settings give, and no others. Throws a Refusal.
 * @param given The model's constants, which show how to read the YAML that replaces them.
 */
export function constantsOf(
  archetype: MPCalArchetype,
  settings: Settings,
  given: Constants,
  { keepsModelValues = false, computed = {}, warn }: ReadingOptions = {},
): Constants {
  const { module, schemas } = archetype;
  const { constantNames, constantOperatorNames } = module;
  const model = { ...computed, ...given };
  const values = valuesAmong(model);
  const kept = keptAmong(values, archetype, keepsModelValues);
  const reader = new JsonReader(Object.values(values), { kept });
  const own: Record<string, Value | PlainOperator> = {};
  for (const [name, setting] of settings.entries('constants')) {
    const { value, place, folder } = setting;
    requireAmong(name, [...constantNames, ...constantOperatorNames], `constant of ${module.name}`, place);
    if (constantOperatorNames.includes(name)) {
      if (typeof value !== 'function')
        throw new Refusal(
          `${place}: ${name} has parameters. Give it a function, in the export constants of --module.`,
        );
      own[name] = value as PlainOperator;
      continue;
    }
    own[name] = orRefuse(place, () => {
      const schema = schemas?.(withConstants(module, { ...model, ...own }))[name];
      // A program or a module gives JavaScript values, which need no guessing.
      if (folder === undefined) return schema?.toValue(value, name) ?? toValue(value as Plain, name);
      if (schema !== undefined) return reader.setting(value, name, schema);
      const json = withSetsAsIn(values[name] ?? emptySet, value);
      const read = reader.setting(json, name);
      const doubt = ambiguousMarkerWarning(
        name,
        values[name],
        read,
        new JsonReader([], { kept }).setting(json, name),
      );
      if (doubt !== undefined) {
        if (settings.get('refuseAmbiguousTexts')?.value === true) throw new Refusal(`${place}: ${doubt}`);
        warn?.(`${place}: warning: ${doubt}`, true);
      }
      const ofOtherKind = kindWarning(name, setting, read, values[name]);
      if (ofOtherKind !== undefined) warn?.(ofOtherKind, false);
      // Release 0.3.0 knew only the given values, and made no set of an inner list.
      const earlier =
        Array.isArray(value) && !isTuple((given[name] ?? false) as Value) ? new Set(value) : value;
      if (mayBeForRelease030(settings) && !isDeepStrictEqual(json, earlier))
        warn?.(
          `${place}: warning: ${name} is ${abbreviate(read)}, with sets and sequences as in the model. Release 0.3.0 read these lists in another way. Write the value with !tla to state its form. In a new project, keepModelValues: false turns this warning off.`,
          false,
        );
      return read;
    });
  }
  return own;
}

/**
 * In the settings, a text with the name of a marker is that marker. That may be a mistake if the model has strings
 * there and not the marker, as with `Users: [ann, Nil]` for `Users = {"a", "b"}`.
 * @param asTexts The same setting, read without markers.
 */
function ambiguousMarkerWarning(
  name: string,
  example: Value | undefined,
  read: Value,
  asTexts: Value,
): string | undefined {
  if (example === undefined || stringsIn(example).length === 0) return undefined;
  const expected = [example, asTexts].flatMap(modelValueNamesIn);
  const markers = modelValueNamesIn(read).filter((marker) => !expected.includes(marker));
  const text = stringsIn(asTexts).find((one) => markers.includes(one));
  return (
    text &&
    `${name} has the text "${text}", which gives the model value of that name, although the model has strings there. Write !tla '${text}' for the model value, or !tla '"${text}"' for the text.`
  );
}

/**
 * Turns a list into a `Set` wherever the model's value has a set, as in `{{a1, a2}}` for `[[a, b]]`.
 * @param isWhole True for the constant itself. There a list is a set unless the model has a sequence.
 */
function withSetsAsIn(example: Value | undefined, json: unknown, isWhole = true): unknown {
  const inner = (part: Value | undefined, given: unknown): unknown => withSetsAsIn(part, given, false);
  if (example === undefined) return json;
  if (Array.isArray(json)) {
    if (isTuple(example)) return json.map((part, position) => inner(partOf(example, position + 1), part));
    if (!isSet(example)) return isWhole ? new Set(json) : json;
    const element = isListable(example) && example.size > 0 ? example.elementAt(0) : undefined;
    return new Set(json.map((part) => inner(element, part)));
  }
  if (!isPlainObject(json) || '#tla' in json || !isFunctionLike(example)) return json;
  // If a key matches the model's, we take this for a record. A field that the model lacks then has no example.
  const isRecord = Object.keys(json).some((key) => example.get(key) !== undefined);
  const entries = Object.entries(json).map(([key, part]) => [
    key,
    inner(isRecord ? example.get(key) : partOf(example, key), part),
  ]);
  return Object.fromEntries(entries);
}

/**
 * The example for one key of a function. The real keys often differ from the model's, so its first result is the
 * default.
 */
function partOf(example: TlaFunctionLike, key: Value): Value | undefined {
  if (!isListable(example) || example.size === 0) return undefined;
  return example.get(key) ?? example.valueAt(0);
}
