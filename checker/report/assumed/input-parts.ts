/**
 * Takes the type of an input apart into its numbers, strings and Booleans, and compares those with another type. For
 * example, `[item: STRING, sizes: Seq(Nat)]` has a string at `item`, and natural numbers at `sizes`.
 *
 * It evaluates no expression of the spec. So it knows little about `1..Most`, and nothing about `{n \in Nat : IsPrime(n)}`.
 */
import { alternativesOf, isInfinite } from '../../../compiler/internals.ts';
import type { Literal, SpecType } from '../../../compiler/internals.ts';

/** The names of fields and the positions in tuples that lead into a value. An element of a set, a sequence or a table adds none. */
export type Path = readonly (string | number)[];

/** A place in a type at which a value has a number, a string or a Boolean. */
export interface Part {
  readonly path: Path;
  readonly type: SpecType;
}

/** These stand for the values of an infinite type that no finite one lists. */
const largeNumber = Number.MAX_SAFE_INTEGER;
const unlistedText = 'a text that no type lists';

/** All the parts of a type. A union of records may have several at one path. */
export function partsIn(type: SpecType, path: Path = []): readonly Part[] {
  const shapes = alternativesOf(type);
  const inner = shapes.flatMap((shape) => {
    switch (shape.kind) {
      case 'record':
        return shape.fields.flatMap(([name, field]) => partsIn(field, [...path, name]));
      case 'tuple':
        return shape.parts.flatMap((part, at) => partsIn(part, [...path, at + 1]));
      case 'sequence':
      case 'subset':
        return partsIn(shape.element, path);
      case 'function':
        return partsIn(shape.result, path);
      default:
        return [];
    }
  });
  const hasScalar = shapes.some((shape) => shape.kind === 'any' || extremesOf(shape).length > 0);
  return hasScalar ? [{ path, type }, ...inner] : inner;
}

export function startsWith(path: Path, prefix: Path): boolean {
  return prefix.every((step, at) => path[at] === step);
}

export function samePath(one: Path, other: Path): boolean {
  return one.length === other.length && startsWith(one, other);
}

/**
 * Describes a value that `given` certainly has, and that `wanted` certainly refuses at this path. Undefined if there is none.
 * The same goes if `wanted` has no such path: the search would have found that, so the value never gets there.
 */
export function refusedValue(given: SpecType, wanted: SpecType, path: Path): string | undefined {
  // A part of the type `Any` takes whatever lies below it.
  const parts = partsIn(wanted).filter(
    (part) => samePath(part.path, path) || (isOpen(part.type) && startsWith(path, part.path)),
  );
  const values = alternativesOf(given)
    .flatMap(extremesOf)
    .filter((value) => admits(given, value) === true);
  const refused = values.find((value) => parts.every(({ type }) => admits(type, value) === false));
  if (refused === undefined || !hasCommonKind(given, parts)) return undefined;
  if (refused === unlistedText) return 'any string';
  return refused === largeNumber ? 'a large number' : describe(refused);
}

/** True unless the type has nothing at this path that a value of `given` could be. */
export function mayHold(type: SpecType, given: SpecType, path: Path): boolean {
  return partsIn(type).some(
    (part) =>
      (isOpen(part.type) && startsWith(path, part.path)) ||
      (samePath(part.path, path) && hasCommonKind(given, [part])),
  );
}

function describe(value: Literal): string {
  return typeof value === 'boolean' ? String(value).toUpperCase() : JSON.stringify(value);
}

function isOpen(type: SpecType): boolean {
  return alternativesOf(type).some(({ kind }) => kind === 'any');
}

function hasCommonKind(given: SpecType, parts: readonly Part[]): boolean {
  const kindsOf = (type: SpecType): readonly string[] =>
    alternativesOf(type)
      .flatMap(extremesOf)
      .map((value) => typeof value);
  const kinds = kindsOf(given);
  return parts.some(({ type }) => isOpen(type) || kindsOf(type).some((kind) => kinds.includes(kind)));
}

/** The values of a shape that another type is most likely to lack. */
function extremesOf(shape: ReturnType<typeof alternativesOf>[number]): readonly Literal[] {
  switch (shape.kind) {
    case 'boolean':
      return [false, true];
    case 'string':
      return [unlistedText, ''];
    case 'natural':
      return [0, largeNumber];
    case 'integer':
      return [-1, 0, largeNumber];
    case 'range':
      return [shape.low, shape.high];
    case 'oneOf':
      return shape.values;
    default:
      return [];
  }
}

/** Undefined if only an evaluation could tell. */
function admits(type: SpecType, value: Literal): boolean | undefined {
  switch (type.kind) {
    case 'any':
      return true;
    case 'named':
      return admits(type.type, value);
    case 'boolean':
    case 'string':
      return typeof value === type.kind;
    case 'integer':
      return typeof value === 'number';
    case 'natural':
      return typeof value === 'number' && value >= 0;
    case 'range':
      return typeof value === 'number' && value >= type.low && value <= type.high;
    case 'oneOf':
      return type.values.includes(value);
    case 'union': {
      const answers = type.parts.map((part) => admits(part, value));
      if (answers.includes(true)) return true;
      return answers.includes(undefined) ? undefined : false;
    }
    case 'narrowed': {
      const answers = [admits(type.base, value), passesCondition(type, value)];
      if (answers.includes(false)) return false;
      return answers.includes(undefined) ? undefined : true;
    }
    default:
      return false;
  }
}

function passesCondition(type: SpecType & { kind: 'narrowed' }, value: Literal): boolean | undefined {
  const { condition } = type;
  if ((value === largeNumber || value === unlistedText) && !isInfinite(type)) return false;
  if (condition.kind !== 'intersection' && condition.kind !== 'difference') return undefined;
  const isInOther = admits(condition.other, value);
  return isInOther === undefined ? undefined : isInOther === (condition.kind === 'intersection');
}
