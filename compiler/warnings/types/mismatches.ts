/**
 * Compares an inferred type with an expected one. Both are supersets of the real values, so this is no test for a
 * subtype. A mismatch is *certain* only if the two types share no value.
 *
 * The result should name the mistake that the author made. If `[type |-> "put", vlaue |-> 1]` is compared with a union
 * of messages, it differs from every variant. Its tag selects the variant that was meant, and only the difference from
 * that one is reported: the field `vlaue`.
 */
// cspell:ignore vlaue
import { primitiveOf } from '../../emit/types/spec-type.ts';
import type { Literal, SpecType } from '../../emit/types/spec-type.ts';
import { any, onlyValueOf, valuesIn } from '../../emit/types/value-types.ts';
import type { Shape } from '../../emit/types/value-types.ts';
import { wildcard } from './type-pool.ts';
import type { RecordShape, TypePool } from './type-pool.ts';

/** A part of a value that is outside the expected type. */
export interface Mismatch {
  readonly kind: 'tag' | 'extraField' | 'missingField' | 'value';
  readonly actual: Shape;
  readonly expected: readonly Shape[];
  /** The tag or the field, and those that could stand in its place. */
  readonly word: string;
  readonly candidates: readonly string[];
  /** The innermost field around the part. */
  readonly field?: string;
  /** False if another alternative of the value may fit. */
  readonly isCertain: boolean;
}

const anyCertain = (mismatches: readonly Mismatch[]): boolean =>
  mismatches.some(({ isCertain }) => isCertain);

/**
 * Caches the results by the ids of both types. Variants share their parts, so without it each level of nested unions
 * would multiply the work.
 */
const judged = new WeakMap<TypePool, Map<string, readonly Mismatch[]>>();

/**
 * The parts of `actual` that are outside `expected`. One of them is certain only if the types share no value, apart
 * from empty collections.
 */
export function mismatchesOf(actual: SpecType, expected: SpecType, pool: TypePool): readonly Mismatch[] {
  if (actual === expected || actual.kind === 'any') return [];
  let results = judged.get(pool);
  if (results === undefined) judged.set(pool, (results = new Map()));
  const key = `${pool.idOf(actual)} ${pool.idOf(expected)}`;
  const mismatches = results.get(key) ?? ofAlternatives(actual, expected, pool);
  results.set(key, mismatches);
  return mismatches;
}

function ofAlternatives(actual: SpecType, expected: SpecType, pool: TypePool): readonly Mismatch[] {
  const all = pool.shapesOf(expected);
  const known = all.filter((shape) => shape !== wildcard);
  if (known.length === 0 || known.some((shape) => shape === any)) return [];
  const each = pool.shapesOf(actual).map((shape) => ofShape(shape, known, pool));
  if (known.length === all.length && each.every(anyCertain)) return each.flat();
  // Some alternative may fit. A literal or a record that the spec writes may still be misspelt.
  return each
    .flat()
    .flatMap((mismatch) => (pool.origins.has(mismatch.actual) ? { ...mismatch, isCertain: false } : []));
}

/** The string literals among some shapes. */
export function tagsIn(shapes: readonly Shape[]): readonly string[] {
  const values = shapes.flatMap((shape) => (shape.kind === 'oneOf' ? shape.values : []));
  return [...new Set(values.filter((value) => typeof value === 'string'))];
}

export function fieldsIn(shapes: readonly Shape[]): readonly string[] {
  return [
    ...new Set(
      shapes.flatMap((shape) => (shape.kind === 'record' ? shape.fields.map(([name]) => name) : [])),
    ),
  ];
}

/** True if the shape may have this value. */
export function admits(shape: Shape, value: Literal): boolean {
  if (shape.kind === 'oneOf') return shape.values.includes(value);
  if (shape.kind === 'range') return typeof value === 'number' && shape.low <= value && value <= shape.high;
  if (shape.kind === 'natural') return typeof value === 'number' && value >= 0;
  return shape.kind === 'any' || primitiveOf(shape) === typeof value;
}

/** Compares one alternative of a value with all the expected ones, and returns its differences from the closest. */
function ofShape(actual: Shape, expected: readonly Shape[], pool: TypePool): readonly Mismatch[] {
  if (actual.kind === 'any' || expected.includes(actual) || pool.open.has(actual)) return [];
  const whole: Mismatch = { kind: 'value', actual, expected, word: '', candidates: [], isCertain: true };
  if (actual.kind === 'oneOf') {
    const { values } = actual;
    if (values.length === 0 || values.some((value) => expected.some((shape) => admits(shape, value))))
      return [];
    const word = onlyValueOf(actual);
    const candidates = tagsIn(expected);
    return [
      typeof word === 'string' && candidates.length > 0 ? { ...whole, kind: 'tag', word, candidates } : whole,
    ];
  }
  // Most records fit, and need no comparison with the other variants.
  const alike = expected.filter((shape) => haveSameFields(actual, shape));
  const results = alike.map((shape) => against(actual, shape, pool) ?? []);
  if (results.some((mismatches) => mismatches.length === 0)) return [];
  const attempts = (
    results.every(anyCertain)
      ? expected
      : expected.filter((shape) => shape.kind !== 'record' || pool.open.has(shape) || alike.includes(shape))
  ).flatMap((shape) => {
    const mismatches = against(actual, shape, pool);
    return mismatches === undefined ? [] : [{ shape, mismatches }];
  });
  const fitting = attempts.filter(({ mismatches }) => !anyCertain(mismatches));
  const fewest = (some: typeof attempts): readonly Mismatch[] =>
    some.map(({ mismatches }) => mismatches).sort((a, b) => a.length - b.length)[0] ?? [whole];
  if (
    actual.kind !== 'record' ||
    expected.filter(({ kind }) => kind === 'record' || kind === 'function').length < 2
  )
    return fewest(fitting.length > 0 ? fitting : attempts);
  // A tag is judged by all variants together, and then selects the one that was meant.
  const variants = pool.join(expected);
  const tags = actual.fields.flatMap(([field, type]) =>
    tagsIn(pool.shapesOf(type)).length === 0
      ? []
      : mismatchesOf(type, pool.valuesOf(variants, field), pool).map((mismatch) => ({ field, ...mismatch })),
  );
  if (fitting.length > 0) return tags.length > 0 ? tags : fewest(fitting);
  if (anyCertain(tags)) return tags;
  const meant = attempts.filter(({ mismatches }) =>
    mismatches.every(
      (mismatch) => !actual.fields.some(([, type]) => type === mismatch.actual && mismatch.kind === 'tag'),
    ),
  );
  return fewest(meant.length > 0 ? meant : attempts);
}

function haveSameFields(a: Shape, b: Shape): boolean {
  return (
    a.kind === 'record' &&
    b.kind === 'record' &&
    a.fields.length === b.fields.length &&
    a.fields.every((field) => b.fields.some((other) => other[0] === field[0]))
  );
}

/** Compares two single shapes. Undefined if they are of different kinds. */
function against(actual: Shape, expected: Shape, pool: TypePool): readonly Mismatch[] | undefined {
  if (expected.kind === 'oneOf')
    return expected.values.some((value) => admits(actual, value)) ? [] : undefined;
  if ((primitiveOf(actual) ?? primitiveOf(expected)) !== undefined)
    return primitiveOf(actual) === primitiveOf(expected) ? [] : undefined;
  if (actual.kind === 'subset' || expected.kind === 'subset')
    return actual.kind === expected.kind
      ? mismatchesOf(pool.elementsOf(actual), pool.elementsOf(expected), pool)
      : undefined;
  if (actual.kind === 'record' && expected.kind === 'record') return ofRecord(actual, expected, pool);
  // Records, tuples and sequences are functions too.
  const kinds = [actual.kind, expected.kind];
  if (kinds.includes('record') && !kinds.includes('function')) return undefined;
  if (actual.kind === 'tuple' && expected.kind === 'tuple')
    return actual.parts.length === expected.parts.length
      ? actual.parts.flatMap((part, at) => mismatchesOf(part, expected.parts[at] as SpecType, pool))
      : undefined;
  return [
    ...ofKeys(actual, expected, pool),
    ...valuesIn(actual).flatMap((part) => mismatchesOf(part, pool.valuesOf(expected), pool)),
  ];
}

/** The keys that an annotated function may have, if the annotation lists them as tags. */
export function listedKeys(shape: Shape, pool: TypePool): readonly string[] {
  const keys = shape.kind === 'function' && pool.declared.has(shape) ? pool.shapesOf(shape.key) : [];
  return keys.every(({ kind }) => kind === 'oneOf') ? tagsIn(keys) : [];
}

function ofKeys(actual: Shape, expected: Shape, pool: TypePool): readonly Mismatch[] {
  const candidates = listedKeys(expected, pool);
  if (candidates.length === 0) return [];
  if (actual.kind === 'function') return mismatchesOf(actual.key, pool.keysOf(expected), pool);
  return fieldsIn([actual])
    .filter((word) => !candidates.includes(word))
    .map((word) => ({ kind: 'tag', actual, expected: [expected], word, candidates, isCertain: true }));
}

function ofRecord(actual: RecordShape, expected: RecordShape, pool: TypePool): readonly Mismatch[] {
  const inside = actual.fields.flatMap(([field, type]) =>
    mismatchesOf(type, pool.valuesOf(expected, field), pool).map((mismatch) => ({ field, ...mismatch })),
  );
  if (pool.open.has(expected)) return inside;
  const given = fieldsIn([actual]);
  const wanted = fieldsIn([expected]);
  const extra = given.filter((name) => !wanted.includes(name));
  const missing = wanted.filter((name) => !given.includes(name));
  const common = { actual, expected: [expected], isCertain: true };
  return [
    ...extra.map((word): Mismatch => ({ ...common, kind: 'extraField', word, candidates: missing })),
    ...missing
      .slice(extra.length)
      .map((word): Mismatch => ({ ...common, kind: 'missingField', word, candidates: [] })),
    ...inside,
  ];
}
