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
import { JsonReader } from '../json.ts';
import { at, Refusal, requireAmong } from '../refusal.ts';
import { mayBeForRelease030 } from './form-of-ids.ts';
import type { Settings } from './settings.ts';
import { keptAmong } from './stand-ins.ts';

export type Constants = Readonly<Record<string, Value | PlainOperator>>;

export function valuesAmong(constants: Constants): Record<string, Value> {
  return Object.fromEntries(
    Object.entries(constants).filter(([, one]) => typeof one !== 'function'),
  ) as never;
}

interface Reading {
  /** See the setting `keepModelValues`. */
  readonly keepsModelValues?: boolean;
  /** The model's values of constants such as `Order <- MCOrder`. */
  readonly computed?: Constants;
  readonly warn?: (warning: string) => void;
}

/** The constants that the settings give. `given` has the values that they replace, which tell how to read JSON. */
export function constantsOf(
  archetype: MPCalArchetype,
  settings: Settings,
  given: Constants,
  { keepsModelValues = false, computed = {}, warn }: Reading = {},
): Constants {
  const { module, schemas } = archetype;
  const { constantNames, constantOperatorNames } = module;
  const model = { ...computed, ...given };
  const values = valuesAmong(model);
  const kept = keptAmong(values, archetype, keepsModelValues);
  const reader = new JsonReader(Object.values(values), { kept });
  const own: Record<string, Value | PlainOperator> = {};
  for (const [name, { value, place, folder }] of settings.entries('constants')) {
    requireAmong(name, [...constantNames, ...constantOperatorNames], `constant of ${module.name}`, place);
    if (constantOperatorNames.includes(name)) {
      if (typeof value !== 'function')
        throw new Refusal(
          `${place}: ${name} has parameters. Give it a function, in the export constants of --module.`,
        );
      own[name] = value as PlainOperator;
      continue;
    }
    own[name] = at(place, () => {
      const schema = schemas?.(withConstants(module, { ...model, ...own }))[name];
      if (folder === undefined) return schema?.toValue(value, name) ?? toValue(value as Plain, name);
      if (schema !== undefined) return reader.setting(value, name, schema);
      const json = withSetsAsIn(values[name] ?? emptySet, value);
      const read = reader.setting(json, name);
      const doubt = doubtOfMarker(name, values[name], read, new JsonReader([], { kept }).setting(json, name));
      if (doubt !== undefined) {
        if (settings.get('refuseAmbiguousTexts')?.value === true) throw new Refusal(`${place}: ${doubt}`);
        warn?.(`${place}: warning: ${doubt}`);
      }
      // Release 0.3.0 knew only the given values, and made no set of an inner list.
      const earlier =
        Array.isArray(value) && !isTuple((given[name] ?? false) as Value) ? new Set(value) : value;
      if (mayBeForRelease030(settings) && !isDeepStrictEqual(json, earlier))
        warn?.(
          `${place}: warning: ${name} is ${abbreviate(read)}, with sets and sequences as in the model. Release 0.3.0 read these lists in another way. Write the value with !tla to state its form.`,
        );
      return read;
    });
  }
  return own;
}

/**
 * In the settings, a text with the name of a marker is that marker. That may be a mistake if the model has strings there and
 * not the marker, as with `Users: [ann, Nil]` for `Users = {"a", "b"}`.
 * @param asTexts The same setting, read without markers.
 */
function doubtOfMarker(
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

/** JSON has no sets. So a list becomes one wherever the model's value has a set, as in `{{a1, a2}}` for `[[a, b]]`. */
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
  // A record has the model's fields, and a further one may be of any form.
  const isRecord = Object.keys(json).some((key) => example.get(key) !== undefined);
  const entries = Object.entries(json).map(([key, part]) => [
    key,
    inner(isRecord ? example.get(key) : partOf(example, key), part),
  ]);
  return Object.fromEntries(entries);
}

/** The real keys often differ from the model's, whose first result then serves for all. */
function partOf(example: TlaFunctionLike, key: Value): Value | undefined {
  if (!isListable(example) || example.size === 0) return undefined;
  return example.get(key) ?? example.valueAt(0);
}
