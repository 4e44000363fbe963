/**
 * Takes the type of an input apart into its numbers, strings and Booleans, and compares those with another type. For
 * example, `[item: STRING, sizes: Seq(Nat)]` has a string at `item`, and natural numbers in the elements of `sizes`.
 *
 * It evaluates no expression of the spec. So it knows only the lower end of `1..Most`, and nothing about `{n \in Nat : IsPrime(n)}`.
 */
import { alternativesOf, isInfinite } from '../../../compiler/internals.ts';
import type { Literal, SpecType } from '../../../compiler/internals.ts';
import { operandsOf, operatorOf } from './data-flow.ts';
import { toKey } from './paths.ts';
import type { Path, PathStep, Tags } from './paths.ts';

/** A place in a type at which a value has a number, a string or a Boolean. */
export interface Part {
  readonly path: Path;
  readonly type: SpecType;
}

export interface Refusal {
  /** Such as `0` or `any string`. */
  readonly value: string;
  /** False if another type, or another alternative of one, takes the value. */
  readonly isCertain: boolean;
}

/** These stand for the values of an infinite type that no finite one lists. */
const largeNumber = Number.MAX_SAFE_INTEGER;
const unlistedText = 'a text that no type lists';

/** All the parts of a type. A union of records may have several with the same keys. */
export function partsIn(type: SpecType, path: Path = []): readonly Part[] {
  const shapes = alternativesOf(type);
  const inner = shapes.flatMap((shape) => {
    switch (shape.kind) {
      case 'record': {
        const tags = shape.fields.flatMap(([name, field]): Tags => {
          const [only, ...others] = alternativesOf(field);
          return only?.kind === 'oneOf' && others.length === 0 ? [[name, only.values]] : [];
        });
        return shape.fields.flatMap(([key, field]) => partsIn(field, [...path, { key, tags }]));
      }
      case 'tuple':
        return shape.parts.flatMap((part, at) => partsIn(part, [...path, { key: at + 1 }]));
      case 'sequence':
      case 'subset':
        return partsIn(shape.element, [...path, {}]);
      case 'function':
        return [...partsIn(shape.result, [...path, {}]), ...partsIn(shape.key, [...path, toKey])];
      default:
        return [];
    }
  });
  return shapes.some((shape) => extremesOf(shape).length > 0) ? [{ path, type }, ...inner] : inner;
}

/** Such as `request.items[_].size`, or `request.prices[key]` for the keys of a table. */
export function pathText(path: Path): string {
  return path
    .map(({ key = '_', isToKey = false }, depth) => {
      if (isToKey) return '[key]';
      if (typeof key === 'number' || key === '_') return `[${key}]`;
      return depth === 0 ? key : `.${key}`;
    })
    .join('');
}

/**
 * The parts of `wanted` in which a value of the given part may land. If there are none, the value never goes to these types,
 * because the search would have found that.
 */
export function landingsOf(given: Part, wanted: readonly SpecType[]): readonly Part[] {
  const parts = wanted
    .flatMap((type) => partsIn(type))
    .filter(({ path, type }) => {
      if (!path.every((step, at) => mayBeSame(step, given.path[at]))) return false;
      // `Any` takes whatever lies below it.
      if (alternativesOf(type).some(({ kind }) => kind === 'any')) return true;
      return path.length === given.path.length;
    });
  return parts.some((part) => hasCommonKind(part, given)) ? parts : [];
}

/** A value that the given part certainly has, and that a part of `wanted` at its path certainly lacks. */
export function refusalOf(given: Part, wanted: readonly SpecType[]): Refusal | undefined {
  const landings = landingsOf(given, wanted);
  const ofSameKind = landings.filter((part) => hasCommonKind(part, given));
  const values = valuesToTry(given.type).filter((value) => admits(given.type, value) === true);
  const lacks = ({ type }: Part, value: Literal): boolean => admits(type, value) === false;
  const certain = values.find((value) => landings.length > 0 && landings.every((part) => lacks(part, value)));
  // Each alternative of a union lacks the tags of the others.
  const value =
    certain ?? (isTag(given) ? [] : values).find((one) => ofSameKind.some((part) => lacks(part, one)));
  return value === undefined ? undefined : { value: describe(value), isCertain: certain !== undefined };
}

function isTag({ path }: Part): boolean {
  const last = path.at(-1);
  return last?.tags?.some(([name]) => name === last.key) === true;
}

function mayBeSame(one: PathStep, other: PathStep | undefined): boolean {
  if (other === undefined || one.isToKey !== other.isToKey) return false;
  if (one.key === undefined || other.key === undefined) return true;
  if (one.key !== other.key) return false;
  // The values of the field itself are what is being compared.
  return (one.tags ?? []).every(([name, values]) => {
    const [, others] = other.tags?.find(([otherName]) => otherName === name) ?? [];
    return name === one.key || others === undefined || others.some((value) => values.includes(value));
  });
}

function describe(value: Literal): string {
  if (value === unlistedText) return 'any string';
  if (value === largeNumber) return 'a large number';
  return typeof value === 'boolean' ? String(value).toUpperCase() : JSON.stringify(value);
}

/** True if both have numbers, strings or Booleans. */
function hasCommonKind(one: Part, other: Part): boolean {
  const kindsOf = ({ type }: Part): readonly string[] =>
    alternativesOf(type)
      .flatMap(extremesOf)
      .map((value) => typeof value);
  return kindsOf(one).some((kind) => kindsOf(other).includes(kind));
}

function valuesToTry(type: SpecType): readonly Literal[] {
  if (type.kind === 'named') return valuesToTry(type.type);
  if (type.kind === 'union') return type.parts.flatMap(valuesToTry);
  if (type.kind !== 'narrowed') return extremesOf(type);
  const low = lowerEndOf(type);
  return low === undefined ? valuesToTry(type.base) : [low];
}

/** The 1 of `1..Most`. */
function lowerEndOf({ condition }: SpecType & { kind: 'narrowed' }): number | undefined {
  if (condition.kind !== 'within' || operatorOf(condition.set) !== '..') return undefined;
  const [low] = operandsOf(condition.set);
  return low?.kind === 'integer' ? Number(low.value) : undefined;
}

/** The values of a shape that another type is most likely to lack. */
function extremesOf(shape: ReturnType<typeof alternativesOf>[number]): readonly Literal[] {
  switch (shape.kind) {
    case 'any':
      return [unlistedText, largeNumber, false];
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
  const low = lowerEndOf(type);
  if (low !== undefined && typeof value === 'number' && value <= low) return value === low;
  if (condition.kind !== 'intersection' && condition.kind !== 'difference') return undefined;
  const isInOther = admits(condition.other, value);
  return isInOther === undefined ? undefined : isInOther === (condition.kind === 'intersection');
}
