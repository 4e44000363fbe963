/**
 * The schemas of TLA+ type sets, as generated code builds them. Modules compiled earlier must still run, so never remove
 * or change an export.
 */
import { Any, elements, setFilter } from '../tla/index.ts';
import type { Plain, Value } from '../tla/index.ts';
import type { CheckedType } from './checked-type.ts';
import { FunctionType, SequenceType, SubsetType, TupleType } from './collection-types.ts';
import { RecordType } from './record-type.ts';
import type { Schema } from './schema.ts';
import { AnyType, LiteralType, MemberType, PrimitiveType, RangeType } from './simple-types.ts';
import type { LateSet } from './simple-types.ts';
import { UnionType } from './union-type.ts';

type Schemas<T> = { readonly [Key in keyof T]: Schema<T[Key]> };

/** The arguments of a builder come from other builders. */
function typeOf<T>(schema: Schema<T>): CheckedType<T> {
  return schema as CheckedType<T>;
}

/** Every value, converted as `toValue` and `fromValue` do. */
export const any: Schema<Plain> = new AnyType();
/** `BOOLEAN`. */
export const boolean: Schema<boolean> = new PrimitiveType<boolean>('boolean');
/** `STRING`. */
export const string: Schema<string> = new PrimitiveType<string>('string');
/** `Int`. */
export const integer: Schema<number> = range(-Infinity);
/** `Nat`. */
export const natural: Schema<number> = range(0);

/** `low..high`. */
export function range(low: number, high = Infinity): Schema<number> {
  return new RangeType(low, high);
}

/** `{a, b, c}`. */
export function oneOf<const T extends readonly Value[]>(...values: T): Schema<T[number]> {
  return new LiteralType(values);
}

/** `[a: A, b: B]`. */
export function record<T extends object>(fields: Schemas<T>): Schema<T> {
  return new RecordType(new Map(Object.entries(fields as Record<string, CheckedType>)));
}

/** `A \cup B`. If records differ in a field with literal values, an error names the wrong part of the right record. */
export function union<T extends readonly unknown[]>(...alternatives: Schemas<T>): Schema<T[number]> {
  return new UnionType(alternatives.map(typeOf));
}

/** `Seq(E)`. */
export function sequence<T>(element: Schema<T>): Schema<T[]> {
  return new SequenceType(typeOf(element));
}

/** `A \X B`. */
export function tuple<T extends unknown[]>(...components: Schemas<T>): Schema<T> {
  return new TupleType(components.map(typeOf));
}

/** `SUBSET E`. */
export function subset<T>(element: Schema<T>): Schema<Set<T>> {
  return new SubsetType(typeOf(element));
}

/** The finite functions from strings to `result`. With a finite `domain`, this is `[domain -> result]`. */
export function object<T>(
  key: Schema<string>,
  result: Schema<T>,
  domain?: LateSet,
): Schema<Record<string, T>> {
  return new FunctionType('object', typeOf(key), typeOf(result), domain);
}

/** Like `object`, for keys of any type. */
export function map<K, T>(key: Schema<K>, result: Schema<T>, domain?: LateSet): Schema<Map<K, T>> {
  return new FunctionType('Map', typeOf(key), typeOf(result), domain);
}

/** The elements of `base` that are in `set`, which may depend on constants. Errors call the set `name`. */
export function within<T>(base: Schema<T>, set: LateSet, name?: string): Schema<T> {
  return new MemberType(typeOf(base), set, name);
}

/** `{x \in Base : test}`. */
export function where<T>(base: Schema<T>, test: (value: Value) => boolean, name: string): Schema<T> {
  return within(base, () => setFilter(Any, test), name);
}

/** `Base \cap Other`. */
export function intersection<T>(base: Schema<T>, other: Schema<unknown>, name: string): Schema<T> {
  return where(base, (value) => other.accepts(value), name);
}

/** `Base \ Other`. */
export function difference<T>(base: Schema<T>, other: Schema<unknown>, name: string): Schema<T> {
  return where(base, (value) => !other.accepts(value), name);
}

/** `UNION {member(x) : x \in set}`. `base` contains all members. */
export function unionOver<T>(
  base: Schema<T>,
  set: () => Value,
  member: (element: Value) => Schema<unknown>,
  name: string,
): Schema<T> {
  let members: readonly Schema<unknown>[] = [];
  const test = (value: Value): boolean => members.some((each) => each.accepts(value));
  const late = (): Value => {
    members = elements(set()).map(member);
    return setFilter(Any, test);
  };
  return within(base, late, name);
}
