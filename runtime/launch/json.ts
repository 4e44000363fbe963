/** The JSON form of values, in the standard streams and in the settings. */
import { reasonOf } from '../kernel/errors.ts';
import { Ambiguous } from '../schema/ambiguous.ts';
import type { Schema } from '../schema/index.ts';
import { isPlainObject } from '../tla/host/plain.ts';
import { leavesOf, modelValueNamesIn, stringsIn, withStrings } from '../tla/leaves.ts';
import {
  compare,
  defaultInitValue,
  isRecord,
  modelValue,
  parseTlaValue,
  sameValue,
  toTlaString,
  toValue,
} from '../tla/index.ts';
import type { Plain, Value } from '../tla/index.ts';
import { isFieldAmong } from '../tla/new-stand-ins.ts';
import { asChecked, currentStandIns, hasStandIns } from '../tla/stand-ins.ts';

/** An id, as flags, settings and lines name it. */
export function nameOf(id: Value): string {
  return typeof id === 'string' ? id : toTlaString(id);
}

/** Plain data gets the form that values have: arrays for sets, pairs for functions, and names for model values. */
export function jsonLine(fields: object): string {
  return JSON.stringify(fields, (_, part: unknown) => {
    if (part instanceof Set) return inCheckedOrder([...part], (element) => element);
    return part instanceof Map ? inCheckedOrder([...part], ([key]) => key) : part;
  });
}

function inCheckedOrder<Item>(items: Item[], keyOf: (item: Item) => unknown): Item[] {
  if (!hasStandIns()) return items;
  return items
    .map((item) => ({ item, key: asChecked(toValue(keyOf(item) as Plain)) }))
    .sort((a, b) => compare(a.key, b.key))
    .map(({ item }) => item);
}

/** A stand-in that is the key of a function somewhere in plain data. The check had that function on model values. */
export function standInKeyIn(data: unknown): string | undefined {
  const standIns = currentStandIns();
  if (standIns === undefined || typeof data !== 'object') return undefined;
  if (isPlainObject(data)) {
    const isField = (key: string): boolean =>
      isFieldAmong(standIns.records, key, (name) => Object.hasOwn(data, name));
    const id = Object.keys(data).find((key) => standIns.names.has(key) && !isField(key));
    return id ?? standInKeyIn(Object.values(data));
  }
  if (!Array.isArray(data) && !(data instanceof Set) && !(data instanceof Map)) return undefined;
  for (const part of data as Iterable<unknown>) {
    const id = standInKeyIn(part);
    if (id !== undefined) return id;
  }
  return undefined;
}

/** The names of the configuration's model values that serve as ids. See planning/stand-ins.ts. */
export interface IdNames {
  /** The program has these as model values, because its constants were written or its data stored with them. */
  readonly kept?: Iterable<string>;
  /** It has strings for these. */
  readonly replaced?: Iterable<string>;
}

/**
 * A text is a string, even if a marker such as `Nil` has that name. It stands for the marker only where the type, or else
 * the model's own inputs, leave no doubt.
 */
export class JsonReader {
  private readonly ids: ReadonlySet<string>;
  private readonly markers: ReadonlySet<string>;
  private readonly standIns: ReadonlySet<string>;

  constructor(constants: readonly Value[], { kept = [], replaced = [] }: IdNames = {}) {
    this.ids = new Set(kept);
    this.markers = new Set(constants.flatMap(modelValueNamesIn).filter((name) => !this.ids.has(name)));
    this.standIns = new Set(replaced);
  }

  /** The author of the settings knows the spec, so there the name of a marker means that marker. */
  setting(json: unknown, what: string, schema?: Schema<unknown>): Value {
    return this.value(json, what, schema, { prefersMarkers: true });
  }

  /**
   * Throws if the data is no value, or does not fit the schema.
   * @param what Begins the message.
   */
  value(json: unknown, what: string, schema?: Schema<unknown>, evidence: Evidence = {}): Value {
    const read = (valueOf: TextReading): Value =>
      typed(plainOf(json, [], valueOf, this.standIns), what, schema);
    if (schema === undefined) return read((text, fields) => this.untyped(text, fields, evidence, what));
    const withMarkers: TextReading = (text) =>
      this.ids.has(text) || this.markers.has(text) ? modelValue(text) : text;
    const withIds: TextReading = (text) => (this.ids.has(text) ? modelValue(text) : text);
    const withAllMarkers = (): Value | undefined => unlessRefused(() => read(withMarkers));
    const withNeededMarkers = (): Value => {
      const [strings, markers] = [withIds, withMarkers].map((reading) =>
        plainOf(json, [], reading, this.standIns),
      );
      return schema.toValue(ambiguousWhereUnequal(strings, markers), what);
    };
    const value =
      (evidence.prefersMarkers === true ? withAllMarkers() : undefined) ??
      unlessRefused(() => read(withIds)) ??
      unlessRefused(() => read((text) => text)) ??
      withNeededMarkers();
    if (evidence.warn === undefined || this.markers.size === 0) return value;

    // Release 0.3.0 read the markers if all of them fitted.
    const text = stringsIn(value).find((one) => this.markers.has(one));
    const earlier = text === undefined ? undefined : withAllMarkers();
    if (text === undefined || earlier === undefined || sameValue(earlier, value)) return value;
    evidence.warn(
      `${namesake(what, text)} The type allows both, and it is read as the model value. ${explicitForms(text)}. With the setting refuseAmbiguousTexts: true, it is the string.`,
    );
    return earlier;
  }

  /** Like `value`, for a line. JSON has `null` for "nothing", so its refusal names the marker that the type takes there. */
  line(json: unknown, what: string, schema: Schema<unknown> | undefined, evidence: Evidence): Value {
    try {
      return this.value(json, what, schema, evidence);
    } catch (error) {
      const forms = schema !== undefined && hasNull(json) ? this.markersForNull(json, schema) : [];
      if (forms.length === 0) throw error;
      throw new TypeError(`${reasonOf(error)} Instead of null, write ${forms.join(' or ')}.`, {
        cause: error,
      });
    }
  }

  /** The markers with which the data fit the type, each in the shortest JSON that gives it. */
  private markersForNull(json: unknown, schema: Schema<unknown>): readonly string[] {
    const readWith = (replacement: unknown): Value | undefined => {
      const text = JSON.stringify(json, (_, part: unknown) => part ?? replacement);
      try {
        return this.value(JSON.parse(text), '', schema);
      } catch {
        return undefined;
      }
    };
    return [...new Set([...this.markers, defaultInitValue.name])].flatMap((name) => {
      const explicit = { '#tla': name };
      const withMarker = readWith(explicit);
      if (withMarker === undefined) return [];
      const withText = readWith(name);
      return JSON.stringify(withText !== undefined && sameValue(withText, withMarker) ? name : explicit);
    });
  }

  private untyped(
    text: string,
    fields: readonly string[],
    { examples = [], prefersMarkers = false, warn }: Evidence,
    what: string,
  ): Value {
    if (this.ids.has(text)) return modelValue(text);
    if (!this.markers.has(text)) return text;
    if (prefersMarkers) return modelValue(text);
    const parts = examples.flatMap((example) => partAt(example, fields) ?? []);
    const leaves = parts.flatMap(leavesOf);
    const hasMarker = leaves.includes(modelValue(text));
    // A model often has an integer where the program has a name.
    const hasData = [...parts, ...leaves].some((part) => typeof part !== 'object');
    if (hasMarker && !hasData) return modelValue(text);
    const doubt = namesake(what, text);
    const remedy = `${explicitForms(text)}, or give the parameter a type with @reads.`;
    if (hasData && !hasMarker) {
      warn?.(
        `${doubt} It is read as a string, since no input of the model has that model value there. ${remedy} ${earlierReading}`,
      );
      return text;
    }
    if (warn === undefined) throw new TypeError(`${doubt} ${remedy}`);
    warn(`${doubt} It is read as the model value. ${remedy}`);
    return modelValue(text);
  }
}

const earlierReading = 'Release 0.3.0 read the model value, and so does the setting keepModelValues: true.';

/** Merges two readings of the same JSON, which differ only in some texts. Returns the first if there is no difference. */
function ambiguousWhereUnequal(strings: unknown, markers: unknown): unknown {
  if (typeof strings === 'string') return strings === markers ? strings : new Ambiguous(strings, markers);
  if (!Array.isArray(strings) && !(strings instanceof Set) && !isPlainObject(strings)) return strings;
  const partsOf = (data: unknown): unknown[] =>
    data instanceof Set ? [...data] : Object.values(data as object);
  const others = partsOf(markers);
  const parts = partsOf(strings).map((part, position) => ambiguousWhereUnequal(part, others[position]));
  if (!parts.some((part) => part instanceof Ambiguous)) return strings;
  if (Array.isArray(strings)) return new Ambiguous(strings, markers, parts);
  if (strings instanceof Set) return new Ambiguous(strings, markers, new Set(parts));
  return new Ambiguous(
    strings,
    markers,
    Object.fromEntries(Object.keys(strings).map((key, position) => [key, parts[position]])),
  );
}

function hasNull(json: unknown): boolean {
  return json === null || (typeof json === 'object' && Object.values(json).some(hasNull));
}

function namesake(what: string, text: string): string {
  return `${what} has the text "${text}", and the spec has a model value of that name.`;
}

function explicitForms(text: string): string {
  return `Write {"#tla": "${text}"} for the model value, or {"#tla": "\\"${text}\\""} for the text`;
}

/** The facts that tell a marker from a text of the same name. */
interface Evidence {
  /** The values that the model has in the place of data without a type. */
  readonly examples?: readonly Value[];
  /** The text is the marker wherever that fits. */
  readonly prefersMarkers?: boolean;
  /**
   * Given for a program that release 0.3.0 could run, which read the marker wherever that fitted. A text that could be
   * either is then still the marker. This function hears of each such text, and of each that is now a string instead.
   */
  readonly warn?: ((warning: string) => void) | undefined;
}

/** Gives the value of a text that lies under these fields. */
type TextReading = (text: string, fields: readonly string[]) => Value;

/** The part under these fields, as far as the value has records. */
function partAt(value: Value, [field, ...inner]: readonly string[]): Value | undefined {
  if (field === undefined || !isRecord(value)) return value;
  const part = value.get(field);
  return part === undefined ? undefined : partAt(part, inner);
}

/** A function on `1..n` is printed as an array, which its schema would not take. */
function typed(plain: unknown, what: string, schema: Schema<unknown> | undefined): Value {
  if (schema === undefined) return toValue(plain as Plain, what);
  try {
    return schema.toValue(plain, what);
  } catch (error) {
    // The refusal of toValue is dropped, since its remedy knows nothing of the type.
    const value = unlessRefused(() => toValue(plain as Plain));
    if (value === undefined || !schema.accepts(value)) throw error;
    return value;
  }
}

function unlessRefused(read: () => Value): Value | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

function plainOf(
  json: unknown,
  fields: readonly string[],
  valueOf: TextReading,
  standIns: ReadonlySet<string>,
): unknown {
  const inner = (part: unknown): unknown => plainOf(part, fields, valueOf, standIns);
  if (typeof json === 'string') return valueOf(json, fields);
  if (Array.isArray(json)) return json.map(inner);
  if (json instanceof Set) return new Set([...json].map(inner));
  if (!isPlainObject(json)) return json;
  if (!('#tla' in json))
    return Object.fromEntries(
      Object.entries(json).map(([key, part]) => [key, plainOf(part, [...fields, key], valueOf, standIns)]),
    );
  if (typeof json['#tla'] === 'string' && Object.keys(json).length === 1)
    return withStrings(parseTlaValue(json['#tla']), standIns);
  throw new TypeError('#tla must be the only key, with a text such as "{1, 2}"');
}
