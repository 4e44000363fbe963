/** The JSON form of values, in the standard streams and in the settings. */
import type { Schema } from '../schema/index.ts';
import { isPlainObject } from '../tla/host/plain.ts';
import { fromValue, ModelValue, parseTlaValue, toTlaString, toValue } from '../tla/index.ts';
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

export class JsonReader {
  private readonly modelValues = new Map<string, ModelValue>();

  /** A string stands for the model value of that name, if one of `constants` has it. */
  constructor(constants: readonly Value[]) {
    const visit = (part: unknown): void => {
      if (part instanceof ModelValue) this.modelValues.set(part.name, part);
      else if (isPlainObject(part)) Object.values(part).forEach(visit);
      else if (Array.isArray(part) || part instanceof Set || part instanceof Map) [...part].forEach(visit);
    };
    constants.map(fromValue).forEach(visit);
  }

  /** Throws if the data is no value, or does not fit the schema. `what` begins the message. */
  value(json: unknown, what: string, schema?: Schema<unknown>): Value {
    const plain = plainOf(json, this.modelValues);
    if (schema === undefined) return toValue(plain as Plain, what);
    try {
      return schema.toValue(plain, what);
    } catch (error) {
      // The type may ask for a string that is also the name of a model value.
      const literal = schema['~standard'].validate(plainOf(json, new Map()));
      if (literal.issues !== undefined) throw error;
      return schema.toValue(literal.value, what);
    }
  }
}

function plainOf(json: unknown, names: ReadonlyMap<string, Value>): unknown {
  const inner = (part: unknown): unknown => plainOf(part, names);
  if (typeof json === 'string') return names.get(json) ?? json;
  if (Array.isArray(json)) return json.map(inner);
  if (json instanceof Set) return new Set([...json].map(inner));
  if (!isPlainObject(json)) return json;
  if (!('#tla' in json))
    return Object.fromEntries(Object.entries(json).map(([key, part]) => [key, inner(part)]));
  if (typeof json['#tla'] === 'string' && Object.keys(json).length === 1) return parseTlaValue(json['#tla']);
  throw new TypeError('#tla must be the only key, with a text such as "{1, 2}"');
}
