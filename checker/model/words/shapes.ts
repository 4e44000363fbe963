/**
 * Shapes tell without a comparison that two values can be compared. TLC refuses `<<1>> = <<"a">>`, so a test that finds
 * no equal word must also rule out that error.
 *
 * A shape is a kind, and a shape for each part that a comparison may reach. The join of two shapes has the parts of both.
 * It is MIXED if two kinds meet anywhere in it. Values whose join is not MIXED are comparable.
 */
import { ResultCache } from './result-cache.ts';
import { ABSENT, BOOLEAN, FUNCTION, INTEGER, MODEL_VALUE, SET, STRING } from './word.ts';

/** The shape of an atom is its kind. That of the empty set is SET, and that of the empty function FUNCTION. */
export type Shape = number;

/** Says nothing about its values. */
export const MIXED: Shape = -1;

/** A part is named by a number. This one stands for a join in the cache. */
const JOIN = ABSENT;

/** Each new shape copies its parts. After this many copies in all, further shapes are MIXED. */
const MOST_COPIES = 1 << 17;

interface Description {
  readonly kind: number;
  readonly parts: ReadonlyMap<number, Shape>;
}

/** Numbers the shapes of one heap. */
export class Shapes {
  private readonly descriptions: Description[] = [];
  private readonly numbers = new Map<string, Shape>();
  private readonly results = new ResultCache(12);
  private copies = 0;

  constructor() {
    for (const kind of [MODEL_VALUE, BOOLEAN, INTEGER, STRING, FUNCTION, SET])
      this.descriptions[kind] = { kind, parts: new Map() };
  }

  get isFull(): boolean {
    return this.copies >= MOST_COPIES;
  }

  join(a: Shape, b: Shape): Shape {
    return a === b ? a : this.withPart(a, JOIN, b);
  }

  /** A missing part restricts nothing, as a model value does. */
  partOf(shape: Shape, name: number): Shape {
    return shape === MIXED
      ? MIXED
      : ((this.descriptions[shape] as Description).parts.get(name) ?? MODEL_VALUE);
  }

  /** Joins `part` into the part of this name. */
  withPart(shape: Shape, name: number, part: Shape): Shape {
    const known = this.results.get(shape, name, part);
    return known !== ABSENT ? known : this.results.set(shape, name, part, this.combined(shape, name, part));
  }

  private combined(shape: Shape, name: number, other: Shape): Shape {
    if (shape === MIXED || other === MIXED) return MIXED;
    if (name !== JOIN) return this.extended(shape, [[name, other]]);
    // A model value can be compared with anything.
    if (shape === MODEL_VALUE || other === MODEL_VALUE) return shape === MODEL_VALUE ? other : shape;
    const { kind, parts } = this.descriptions[other] as Description;
    return kind === (this.descriptions[shape] as Description).kind ? this.extended(shape, parts) : MIXED;
  }

  private extended(shape: Shape, added: Iterable<readonly [name: number, part: Shape]>): Shape {
    if (this.isFull) return MIXED;
    const { kind, parts: old } = this.descriptions[shape] as Description;
    const parts = new Map(old);
    this.copies += old.size + 1;
    for (const [name, part] of added) {
      const joined = this.join(parts.get(name) ?? part, part);
      if (joined === MIXED) return MIXED;
      parts.set(name, joined);
    }
    const key = `${kind} ${[...parts].sort(([a], [b]) => a - b).join(' ')}`;
    if (!this.numbers.has(key)) this.numbers.set(key, this.descriptions.push({ kind, parts }) - 1);
    return this.numbers.get(key) as Shape;
  }
}
