import { types } from 'node:util';

/**
 * A value as data, at one moment. Realms do not matter: under Jest, `response.json()` has another `Object.prototype` than
 * the test's literals. Neither does the order of fields, or of the members of a set or a map.
 */
export interface Snapshot {
  readonly text: string;
  /** The class of each object in the text; empty for a plain one. */
  readonly classes: readonly string[];
}

/** An instance equals a plain object with the same fields, but no instance of another class. */
export function isSameData(one: Snapshot, other: Snapshot): boolean {
  return (
    one.text === other.text &&
    one.classes.every((name, index) => name === '' || [name, ''].includes(other.classes[index] ?? ''))
  );
}

/** @param parents The objects around `value`, to which it may refer. */
export function snapshotOf(value: unknown, parents: readonly object[] = []): Snapshot {
  if (typeof value !== 'object' || value === null) return leaf(textOf(value));
  if (parents.includes(value)) return leaf(`parent ${parents.indexOf(value)}`);
  const path = [...parents, value];
  const of = (part: unknown): Snapshot => snapshotOf(part, path);
  const pairs = (entries: Iterable<readonly unknown[]>): Snapshot[] =>
    sorted(Array.from(entries, (entry) => joined('', entry.map(of))));
  if (types.isAnyArrayBuffer(value)) return joined('bytes', [of(new Uint8Array(value))]);
  if (types.isDataView(value))
    return of(value.buffer.slice(value.byteOffset, value.byteOffset + value.byteLength));
  if (types.isTypedArray(value)) return leaf(`${value[Symbol.toStringTag]}(${value.join()})`);
  if (types.isDate(value)) return leaf(`Date(${value.getTime()})`);
  if (types.isMap(value)) return joined('Map', pairs(value));
  if (types.isSet(value)) return joined('Set', sorted(Array.from(value, of)));
  const symbols = Object.getOwnPropertySymbols(value).filter((key) =>
    Object.prototype.propertyIsEnumerable.call(value, key),
  );
  const fields = [...Object.entries(value), ...symbols.map((key) => [key, Reflect.get(value, key)])];
  if (Array.isArray(value))
    return joined('Array', [...Array.from(value, of), ...pairs(fields.slice(value.length))]);
  if (types.isNativeError(value))
    return joined('Error', [
      ...['name', 'message', 'cause', 'errors'].map((key) => of(Reflect.get(value, key))),
      ...pairs(fields),
    ]);
  const prototype = Object.getPrototypeOf(value) as object | null;
  const isPlain = prototype === null || Object.getPrototypeOf(prototype) === null;
  const { text, classes } = joined(
    'Object',
    isPlain || fields.length > 0 ? pairs(fields) : hiddenParts(value).map(of),
  );
  return { text, classes: [isPlain ? '' : prototype.constructor.name, ...classes] };
}

/** A URL, a RegExp or an object with private fields shows its contents only through its methods. */
function hiddenParts(value: { toJSON?(): unknown; toString?(): string }): unknown[] {
  if (value.toJSON !== undefined) return [value.toJSON()];
  if (Symbol.iterator in value) return [...(value as Iterable<unknown>)];
  const text = value.toString?.() ?? '[object Object]';
  return text === '[object Object]' ? [] : [text];
}

function textOf(primitive: unknown): string {
  if (typeof primitive === 'string') return JSON.stringify(primitive);
  return `${typeof primitive} ${Object.is(primitive, -0) ? '-0' : JSON.stringify(String(primitive))}`;
}

function leaf(text: string): Snapshot {
  return { text, classes: [] };
}

function joined(kind: string, parts: readonly Snapshot[]): Snapshot {
  return {
    text: `${kind}(${parts.map(({ text }) => text).join()})`,
    classes: parts.flatMap(({ classes }) => classes),
  };
}

function sorted(parts: Snapshot[]): Snapshot[] {
  return parts.sort((a, b) => Number(a.text > b.text) - Number(a.text < b.text));
}
