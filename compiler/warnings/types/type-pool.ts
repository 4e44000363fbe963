/**
 * The analysis repeats until no type changes, and it caches results by type. Both need a fast test for equality. So
 * every inferred type is *interned*: it is built only once, and `===` compares it.
 *
 * The pool also remembers where a type comes from. That lets a warning point at the misspelt literal, and trust an
 * annotated type more than an inferred one.
 */
import type { Core } from '../../lower/index.ts';
import { typesIn } from '../../emit/types/spec-type.ts';
import type { Literal, SpecType } from '../../emit/types/spec-type.ts';
import { any, elementsIn, keysIn, valuesIn } from '../../emit/types/value-types.ts';
import type { Shape } from '../../emit/types/value-types.ts';

export type RecordShape = Extract<Shape, { kind: 'record' }>;

/** The type without values. A local has it before its first assignment. */
export const nothing: SpecType = { kind: 'union', parts: [] };
/**
 * The type of a constant or a resource without an annotation. It may be anything, but is mostly a `Nil`, or similar to
 * the alternatives beside it. So unlike `any`, it does not hide their misspellings.
 */
export const wildcard: Shape = { kind: 'any' };

/** Larger inferred types become `any`. */
const mostAlternatives = 64;
const mostParts = 2000;

export class TypePool {
  /** The types that annotations give, with their parts, and the records that EXCEPT makes of them. */
  readonly declared: Set<SpecType>;
  /** The expression of each literal and record. */
  readonly origins = new Map<SpecType, Core>();
  /** The records that have more fields than they list. */
  readonly open = new Set<SpecType>();
  /** For each inferred record, the expression or the annotated record that it descends from. */
  private readonly ancestors = new Map<object, object>();
  private readonly ids = new Map<object | undefined, number>();
  private readonly built = new Map<unknown, SpecType>();
  private readonly selections = new Map<SpecType, Map<Literal | undefined, SpecType>>();
  private readonly sizes = new Map<SpecType, number>();
  private readonly shapes = new Map<SpecType, readonly Shape[]>();

  constructor(annotated: readonly SpecType[]) {
    this.declared = new Set(typesIn(annotated));
  }

  readonly idOf = (thing: object | undefined): number => {
    let id = this.ids.get(thing);
    if (id === undefined) this.ids.set(thing, (id = this.ids.size));
    return id;
  };

  /** Like `alternativesOf`, but the `{Nil}` of an annotation is a `wildcard`. */
  readonly shapesOf = (type: SpecType): readonly Shape[] => {
    let shapes = this.shapes.get(type);
    if (shapes !== undefined) return shapes;
    if (type.kind === 'named') shapes = this.shapesOf(type.type);
    else if (type.kind === 'union') shapes = type.parts.flatMap(this.shapesOf);
    else if (type.kind !== 'narrowed') shapes = [type];
    else if (type.base === any && type.condition.kind === 'within' && type.condition.set.kind === 'set')
      shapes = [wildcard];
    else shapes = this.shapesOf(type.base);
    if (shapes.length > 1) shapes = [...new Set(shapes)];
    this.shapes.set(type, shapes);
    return shapes;
  };

  literal(value: Literal, origin: Core): SpecType {
    let type = this.built.get(origin);
    if (type === undefined) {
      this.built.set(origin, (type = { kind: 'oneOf', values: [value] }));
      this.origins.set(type, origin);
    }
    return type;
  }

  /** The type of a record. `origin` is its expression, or the record of which it is a variation. */
  record(fields: RecordShape['fields'], origin: Core | RecordShape): SpecType {
    const core = 'span' in origin ? origin : this.origins.get(origin);
    const isOpen = !('span' in origin) && this.open.has(origin);
    const ancestor = this.ancestors.get(origin) ?? origin;
    const head = `${this.idOf(ancestor)} ${fields.map((field) => field[0]).join()}`;
    const type = this.intern(
      { kind: 'record', fields },
      fields.map((field) => field[1]),
      head,
    );
    if (type === any) return any;
    this.ancestors.set(type, ancestor);
    if (core !== undefined) this.origins.set(type, core);
    else (isOpen ? this.open : this.declared).add(type);
    return type;
  }

  tuple(parts: readonly SpecType[]): SpecType {
    return this.intern({ kind: 'tuple', parts }, parts);
  }

  collection(kind: 'sequence' | 'subset', element: SpecType): SpecType {
    return this.intern({ kind, element }, [element]);
  }

  function(key: SpecType, result: SpecType): SpecType {
    return this.intern({ kind: 'function', key, result }, [key, result]);
  }

  /** The union of some types. Known alternatives stay beside `any`, since a misspelling may be among them. */
  join(types: readonly SpecType[]): SpecType {
    if (types.every((type) => type === types[0])) return types[0] ?? nothing;
    const key = types.map(this.idOf).join();
    let joined = this.built.get(key);
    if (joined !== undefined) return joined;
    const byFamily = new Map<unknown, SpecType>();
    const add = (shape: Shape): void => {
      const family = this.familyOf(shape);
      byFamily.set(family, this.merged(byFamily.get(family) ?? shape, shape));
    };
    types.forEach((type) => this.shapesOf(type).forEach(add));
    const parts = [...new Set(byFamily.values())].sort((a, b) => this.idOf(a) - this.idOf(b));
    if (parts.filter((part) => !this.declared.has(part)).length > mostAlternatives) joined = any;
    else joined = parts.length < 2 ? (parts[0] ?? nothing) : this.intern({ kind: 'union', parts }, parts);
    this.built.set(key, joined);
    return joined;
  }

  /**
   * The key by which `join` merges alternatives: a union keeps one of each family. All variations of one record are a
   * family. Otherwise each `s.field := e` would double the alternatives of `s`.
   */
  familyOf(shape: Shape): unknown {
    if (shape.kind === 'record') return this.ancestors.get(shape) ?? shape;
    if (this.declared.has(shape)) return shape;
    if (shape.kind === 'tuple') return shape.parts.length;
    return 'element' in shape || 'result' in shape ? shape.kind : shape;
  }

  /** Merges two alternatives of one family, part by part. */
  private merged(a: SpecType, b: Shape): SpecType {
    if (a === b) return a;
    const both = (part: SpecType, key?: Literal): SpecType =>
      this.join([part, ...valuesIn(b, key), ...elementsIn(b)]);
    // `@@` makes records with different fields from one ancestor.
    if (
      a.kind === 'record' &&
      b.kind === 'record' &&
      (a.fields.length !== b.fields.length || a.fields.some((one, at) => one[0] !== b.fields[at]?.[0]))
    )
      return any;
    if (a.kind === 'record')
      return this.record(
        a.fields.map((one) => [one[0], both(one[1], one[0])]),
        a,
      );
    if (a.kind === 'tuple') return this.tuple(a.parts.map((part, at) => both(part, at + 1)));
    if (a.kind === 'function') return this.function(this.join([a.key, ...keysIn(b)]), both(a.result));
    return 'element' in a ? this.collection(a.kind, both(a.element)) : any;
  }

  /** Joins what `select` makes of each known alternative. */
  map(type: SpecType, select: (shape: Shape) => SpecType | readonly SpecType[]): SpecType {
    if (type.kind === 'any') return type;
    const parts: SpecType[] = [];
    this.shapesOf(type).forEach((shape) => {
      const part = shape.kind === 'any' ? shape : select(shape);
      if ('kind' in part) parts.push(part);
      else parts.push(...part);
    });
    return this.join(parts);
  }

  elementsOf(type: SpecType): SpecType {
    return type === wildcard ? any : this.map(type, elementsIn);
  }

  keysOf(type: SpecType): SpecType {
    return this.map(type, (shape) => (shape.kind === 'record' ? any : keysIn(shape)));
  }

  valuesOf(type: SpecType, key?: Literal): SpecType {
    if (type.kind === 'any') return type;
    let known = this.selections.get(type);
    if (known === undefined) this.selections.set(type, (known = new Map()));
    const result =
      known.get(key) ??
      this.map(type, (shape) => {
        const values = valuesIn(shape, key);
        return this.open.has(shape) && (key === undefined || values.length === 0) ? any : values;
      });
    known.set(key, result);
    return result;
  }

  /** Returns the existing type with this head and these parts, or else registers `type`. */
  private intern(type: SpecType, parts: readonly SpecType[], head: string = type.kind): SpecType {
    const key = `${head} ${parts.map(this.idOf).join()}`;
    const known = this.built.get(key);
    if (known !== undefined) return known;
    const size = parts.reduce((sum, part) => sum + (this.sizes.get(part) ?? 1), 1);
    if (size > mostParts) return any;
    this.sizes.set(type, size);
    this.built.set(key, type);
    return type;
  }
}
