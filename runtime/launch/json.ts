/** The JSON form of values, in the standard streams and in the settings. */
import type { Schema } from '../schema/index.ts';
import { isPlainObject } from '../tla/host/plain.ts';
import { modelValueNamesIn } from '../tla/leaves.ts';
import { modelValue, parseTlaValue, toTlaString, toValue } from '../tla/index.ts';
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
 * A text is a string, even if the constants have a model value of that name, such as the marker `Nil`. It stands for the
 * marker only where a type takes that and no string.
 */
export class JsonReader {
  private readonly markers: ReadonlySet<string>;
  private readonly keepsModelValues: boolean;

  /** @param keepsModelValues The ids are model values too, so a text stands for one wherever it can. */
  constructor(constants: readonly Value[], keepsModelValues = false) {
    this.markers = new Set(constants.flatMap(modelValueNamesIn));
    this.keepsModelValues = keepsModelValues;
  }

  /** Throws if the data is no value, or does not fit the schema. `what` begins the message. */
  value(json: unknown, what: string, schema?: Schema<unknown>): Value {
    const asText = (text: string): Value => text;
    const asMarker = (text: string): Value => (this.markers.has(text) ? modelValue(text) : text);
    const read = (valueOf: (text: string) => Value): Value => typed(plainOf(json, valueOf), what, schema);
    if (schema === undefined)
      return read(this.keepsModelValues ? asMarker : (text) => this.unambiguous(text, what));
    try {
      return read(this.keepsModelValues ? asMarker : asText);
    } catch (error) {
      try {
        return read(this.keepsModelValues ? asText : asMarker);
      } catch {
        throw error;
      }
    }
  }

  /** Without a type, either reading could be the wrong one. */
  private unambiguous(text: string, what: string): string {
    if (!this.markers.has(text)) return text;
    throw new TypeError(
      `${what} has the text "${text}", and the spec has a model value of that name. Write {"#tla": "${text}"} for the model value, or {"#tla": "\\"${text}\\""} for the text. A type would tell them apart too.`,
    );
  }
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

function plainOf(json: unknown, valueOf: (text: string) => Value): unknown {
  const inner = (part: unknown): unknown => plainOf(part, valueOf);
  if (typeof json === 'string') return valueOf(json);
  if (Array.isArray(json)) return json.map(inner);
  if (json instanceof Set) return new Set([...json].map(inner));
  if (!isPlainObject(json)) return json;
  if (!('#tla' in json))
    return Object.fromEntries(Object.entries(json).map(([key, part]) => [key, inner(part)]));
  if (typeof json['#tla'] === 'string' && Object.keys(json).length === 1) return parseTlaValue(json['#tla']);
  throw new TypeError('#tla must be the only key, with a text such as "{1, 2}"');
}
