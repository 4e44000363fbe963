/** The JSON form of values, in the standard streams and in the settings. */
import type { Schema } from '../schema/index.ts';
import { isPlainObject } from '../tla/host/plain.ts';
import { leavesOf, modelValueNamesIn, withStrings } from '../tla/leaves.ts';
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

/** The model values that stand for strings. See planning/stand-ins.ts. */
export interface StandIns {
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

  constructor(constants: readonly Value[], { kept = [], replaced = [] }: StandIns = {}) {
    this.ids = new Set(kept);
    this.markers = new Set(constants.flatMap(modelValueNamesIn).filter((name) => !this.ids.has(name)));
    this.standIns = new Set(replaced);
  }

  /** The author of the settings knows the spec, so there the name of a marker means that marker. */
  setting(json: unknown, what: string, schema?: Schema<unknown>): Value {
    return this.value(json, what, schema, Array.from(this.markers, modelValue));
  }

  /**
   * Throws if the data is no value, or does not fit the schema.
   * @param what Begins the message.
   * @param examples The values that the model has in its place.
   */
  value(json: unknown, what: string, schema?: Schema<unknown>, examples: readonly Value[] = []): Value {
    const read = (valueOf: TextReading): Value =>
      typed(plainOf(json, [], valueOf, this.standIns), what, schema);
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
