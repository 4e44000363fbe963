/**
 * `SpecType` describes the structure of a set that serves as a type. derive.ts finds it for an annotation, and
 * value-types.ts infers it for an expression. declarations.ts writes it as a TypeScript type, and schemas.ts as a
 * run-time test.
 *
 * Two kinds of type only wrap another: `named` adds the name of a definition, and `narrowed` adds a test. The *shape*
 * of a type is what remains without those wrappers.
 */
import type { Core } from '../../lower/index.ts';
import type { BoundNameSymbol } from '../../resolve/index.ts';
import type { Span } from '../../source/index.ts';

export type Literal = boolean | number | string;

/** A set that the spec defines without parameters. */
export interface NamedType {
  readonly kind: 'named';
  readonly name: string;
  readonly comment: string | undefined;
  readonly span: Span;
  readonly type: SpecType;
}

/** A test that TypeScript cannot express. Only the schema applies it. */
export type Condition =
  | { readonly kind: 'within'; readonly set: Core }
  | { readonly kind: 'where'; readonly subject: BoundNameSymbol; readonly predicate: Core }
  | { readonly kind: 'intersection' | 'difference'; readonly other: SpecType }
  /** `UNION {member : symbol \in set}` */
  | {
      readonly kind: 'unionOver';
      readonly symbol: BoundNameSymbol;
      readonly set: Core;
      readonly member: SpecType;
    };

/** The structure of a type set. */
export type SpecType =
  | { readonly kind: 'any' | 'boolean' | 'string' | 'integer' | 'natural' }
  | { readonly kind: 'range'; readonly low: number; readonly high: number }
  | { readonly kind: 'oneOf'; readonly values: readonly Literal[] }
  | { readonly kind: 'record'; readonly fields: readonly (readonly [name: string, type: SpecType])[] }
  | { readonly kind: 'tuple' | 'union'; readonly parts: readonly SpecType[] }
  | { readonly kind: 'sequence' | 'subset'; readonly element: SpecType }
  /** Without `domain`, any finite set of keys will do. */
  | { readonly kind: 'function'; readonly key: SpecType; readonly result: SpecType; readonly domain?: Core }
  /** `text` names the set in errors. */
  | {
      readonly kind: 'narrowed';
      readonly base: SpecType;
      readonly condition: Condition;
      readonly text: string;
    }
  | NamedType;

/** The type without its outer names and tests. The shape decides which JavaScript data represents an element. */
export function shapeOf(type: SpecType): Exclude<SpecType, { kind: 'named' | 'narrowed' }> {
  if (type.kind === 'named') return shapeOf(type.type);
  return type.kind === 'narrowed' ? shapeOf(type.base) : type;
}

/** The shapes that an element may have. */
export function alternativesOf(type: SpecType): readonly ReturnType<typeof shapeOf>[] {
  const shape = shapeOf(type);
  return shape.kind === 'union' ? shape.parts.flatMap(alternativesOf) : [shape];
}

/** The union of some types. Nested unions are flattened, and all literals are gathered in one `oneOf`. */
export function unionOf(types: readonly SpecType[]): SpecType {
  const flat = types.flatMap((type) => (type.kind === 'union' ? type.parts : [type]));
  const values = [...new Set(flat.flatMap((type) => (type.kind === 'oneOf' ? type.values : [])))];
  const others = [...new Set(flat.filter(({ kind }) => kind !== 'oneOf'))];
  const parts: readonly SpecType[] =
    values.length > 0 || others.length === 0 ? [...others, { kind: 'oneOf', values }] : others;
  return parts.length === 1 ? (parts[0] as SpecType) : { kind: 'union', parts };
}

/** The JavaScript type of all elements, if they share a primitive one. */
export function primitiveOf(type: SpecType): 'boolean' | 'number' | 'string' | undefined {
  const names = new Set(
    alternativesOf(type).flatMap((shape): readonly string[] => {
      if (shape.kind === 'oneOf') return shape.values.map((value) => typeof value);
      return [['integer', 'natural', 'range'].includes(shape.kind) ? 'number' : shape.kind];
    }),
  );
  return (['boolean', 'number', 'string'] as const).find((name) => names.size === 1 && names.has(name));
}

/** The types directly inside a type. */
function partsOf(type: SpecType): readonly SpecType[] {
  switch (type.kind) {
    case 'named':
      return [type.type];
    case 'record':
      return type.fields.map(([, field]) => field);
    case 'function':
      return [type.key, type.result];
    case 'tuple':
    case 'union':
      return type.parts;
    case 'sequence':
    case 'subset':
      return [type.element];
    case 'narrowed': {
      const { base, condition } = type;
      if ('other' in condition) return [base, condition.other];
      return 'member' in condition ? [base, condition.member] : [base];
    }
    default:
      return [];
  }
}

/** The given types and all those inside them. */
export function typesIn(types: readonly SpecType[]): readonly SpecType[] {
  const found = new Set(types);
  for (const type of found) for (const part of partsOf(type)) found.add(part);
  return [...found];
}

const MOST_INFERRED_PARTS = 40;

/** True if a type is short enough to write out. A named set counts as one word. */
export function isSmall(type: SpecType): boolean {
  const parts = [type];
  for (const part of parts) {
    if (part.kind !== 'named') parts.push(...partsOf(part));
    if (parts.length > MOST_INFERRED_PARTS) return false;
  }
  return true;
}

/** The expressions that the schemas of these types evaluate. */
export function expressionsOf(types: readonly SpecType[]): readonly Core[] {
  return typesIn(types).flatMap((type) => {
    if (type.kind === 'function') return type.domain === undefined ? [] : [type.domain];
    if (type.kind !== 'narrowed') return [];
    const { condition } = type;
    if ('set' in condition) return [condition.set];
    return 'predicate' in condition ? [condition.predicate] : [];
  });
}

/**
 * Those among the given types and their parts whose elements may be, or contain, a string.
 * @param isIgnored Chooses the types whose strings do not count.
 */
export function typesWithText(
  types: readonly SpecType[],
  isIgnored: (type: SpecType) => boolean,
): readonly SpecType[] {
  const hasText = (type: SpecType): boolean => {
    if (isIgnored(type)) return false;
    if (type.kind === 'oneOf') return type.values.some((value) => typeof value === 'string');
    return type.kind === 'any' || type.kind === 'string' || partsOf(type).some(hasText);
  };
  const found = new Set(types.filter(hasText));
  for (const type of found) for (const part of partsOf(type).filter(hasText)) found.add(part);
  return [...found];
}

/**
 * True if the type is known to have infinitely many elements. A set that a constant or a computation supplies counts as
 * finite.
 */
export function isInfinite(type: SpecType): boolean {
  if (type.kind === 'function') return type.domain === undefined || isInfinite(type.result);
  if (type.kind === 'narrowed') {
    const { base, condition } = type;
    if (condition.kind === 'within') return false;
    if (condition.kind === 'unionOver') return isInfinite(condition.member);
    return isInfinite(base) && (condition.kind !== 'intersection' || isInfinite(condition.other));
  }
  return (
    ['any', 'string', 'integer', 'natural', 'sequence'].includes(type.kind) || partsOf(type).some(isInfinite)
  );
}

/**
 * A superset of the type without its tests and domains. It mentions no bound name, so it is valid outside their scope.
 */
export function widened(type: SpecType): SpecType {
  switch (type.kind) {
    case 'narrowed':
      return widened(type.base);
    case 'record':
      return { ...type, fields: type.fields.map(([name, field]) => [name, widened(field)]) };
    case 'tuple':
    case 'union':
      return { ...type, parts: type.parts.map(widened) };
    case 'sequence':
    case 'subset':
      return { ...type, element: widened(type.element) };
    case 'function':
      return { kind: 'function', key: widened(type.key), result: widened(type.result) };
    default:
      return type;
  }
}
