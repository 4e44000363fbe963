/** The JSON form of values, in the standard streams and in the settings. */
import type { Schema } from '../schema/index.ts';
import { isPlainObject } from '../tla/host/plain.ts';
import { leavesOf, modelValueNamesIn } from '../tla/leaves.ts';
import { isRecord, modelValue, parseTlaValue, toTlaString, toValue } from '../tla/index.ts';
import type { Plain, Value } from '../tla/index.ts';

/** An id, as flags, settings and lines name it. */
export function nameOf(id: Value): string {
  return typeof id === 'string' ? id : toTlaString(id);
}

/** Plain data gets the form that values have: arrays for sets, pairs for functions, and names for model values. */
export function jsonLine(fields: object): string {
  return JSON.stringify(fields, (_, part: unknown) =>
    part instanceof Set || part instanceof Map ? [...part] : part,
  );
}

/**
 * A text is a string, even if a marker such as `Nil` has that name. It stands for the marker only where the type, or else
 * the model's own inputs, leave no doubt.
 */
export class JsonReader {
  /** Model values that the program has for ids, because its constants were written or stored with them. */
  private readonly ids: ReadonlySet<string>;
  private readonly markers: ReadonlySet<string>;

  /** @param markerNames The model values with these names are markers. */
  constructor(constants: readonly Value[], markerNames: readonly string[]) {
    const names = constants.flatMap(modelValueNamesIn);
    this.ids = new Set(names.filter((name) => !markerNames.includes(name)));
    this.markers = new Set(names.filter((name) => markerNames.includes(name)));
  }

  /**
   * Throws if the data is no value, or does not fit the schema.
   * @param what Begins the message.
   * @param examples The values that the model has in its place.
   */
  value(json: unknown, what: string, schema?: Schema<unknown>, examples: readonly Value[] = []): Value {
    const read = (valueOf: TextReading): Value => typed(plainOf(json, [], valueOf), what, schema);
    if (schema === undefined) return read((text, fields) => this.untyped(text, fields, examples, what));
    const withNames = (...sets: readonly ReadonlySet<string>[]): Value =>
      read((text) => (sets.some((names) => names.has(text)) ? modelValue(text) : text));
    try {
      return withNames(this.ids);
    } catch (error) {
      for (const sets of [[], [this.ids, this.markers]])
        try {
          return withNames(...sets);
        } catch {
          // The first error is the one to report.
        }
      throw error;
    }
  }

  private untyped(text: string, fields: readonly string[], examples: readonly Value[], what: string): Value {
    if (this.ids.has(text)) return modelValue(text);
    if (!this.markers.has(text)) return text;
    const leaves = examples.flatMap((example) => leavesAt(example, fields));
    const hasMarker = leaves.includes(modelValue(text));
    const hasStrings = leaves.some((leaf) => typeof leaf === 'string');
    if (hasMarker !== hasStrings) return hasMarker ? modelValue(text) : text;
    throw new TypeError(
      `${what} has the text "${text}", and the spec has a model value of that name. Write {"#tla": "${text}"} for the model value, or {"#tla": "\\"${text}\\""} for the text.`,
    );
  }
}

/** Gives the value of a text that lies under these fields. */
type TextReading = (text: string, fields: readonly string[]) => Value;

function leavesAt(value: Value, [field, ...inner]: readonly string[]): ReturnType<typeof leavesOf> {
  if (field === undefined || !isRecord(value)) return leavesOf(value);
  const part = value.get(field);
  return part === undefined ? [] : leavesAt(part, inner);
}

/** A function on `1..n` is printed as an array, which its schema would not take. */
function typed(plain: unknown, what: string, schema: Schema<unknown> | undefined): Value {
  if (schema === undefined) return toValue(plain as Plain, what);
  try {
    return schema.toValue(plain, what);
  } catch (error) {
    const value = toValue(plain as Plain, what);
    if (!schema.accepts(value)) throw error;
    return value;
  }
}

function plainOf(json: unknown, fields: readonly string[], valueOf: TextReading): unknown {
  const inner = (part: unknown): unknown => plainOf(part, fields, valueOf);
  if (typeof json === 'string') return valueOf(json, fields);
  if (Array.isArray(json)) return json.map(inner);
  if (json instanceof Set) return new Set([...json].map(inner));
  if (!isPlainObject(json)) return json;
  if (!('#tla' in json))
    return Object.fromEntries(
      Object.entries(json).map(([key, part]) => [key, plainOf(part, [...fields, key], valueOf)]),
    );
  if (typeof json['#tla'] === 'string' && Object.keys(json).length === 1) return parseTlaValue(json['#tla']);
  throw new TypeError('#tla must be the only key, with a text such as "{1, 2}"');
}
