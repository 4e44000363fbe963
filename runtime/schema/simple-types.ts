/** Sets whose elements a schema does not look into. */
import { abbreviate } from '../tla/errors.ts';
import { Mismatch } from '../tla/host/mismatch.ts';
import { convertAny } from '../tla/host/to-value.ts';
import { TlaEvaluationError, asSet, fromValue, lazy, sameValue } from '../tla/index.ts';
import type { Plain, TlaSet, Value } from '../tla/index.ts';
import { Ambiguous } from './ambiguous.ts';
import { CheckedType, NoElement, Scalars, WrongType } from './checked-type.ts';
import { described, listed } from './wording.ts';

/** A set, or a function that computes it at first use. */
export type LateSet = Value | (() => Value);

export function atFirstUse(set: LateSet): () => TlaSet {
  return lazy(() => asSet(typeof set === 'function' ? set() : set));
}

export class AnyType extends CheckedType<Plain> {
  override get expected(): string {
    return 'a TLA+ value';
  }

  override check(): undefined {
    return undefined;
  }

  override plainOf(value: Value): Plain {
    return fromValue(value);
  }

  protected override convertPlain(input: unknown, depth: number): Value | Mismatch {
    // Below the top, the enclosing type requires this part, so it cannot be left out.
    return depth > 0 && (input === null || input === undefined)
      ? this.mismatch(input)
      : convertAny(input, depth);
  }
}

/** Booleans, integers and strings are their own plain form. */
abstract class ScalarType<T> extends CheckedType<T> {
  abstract override check(value: unknown): Mismatch | undefined;

  override plainOf(value: Value): T {
    return value as T;
  }

  override convert(input: unknown): Value | Mismatch {
    const mismatch = this.check(input);
    if (mismatch === undefined) return input as Value;
    return input instanceof Ambiguous ? this.convert(input.withStrings) : mismatch;
  }

  protected override convertPlain(input: unknown): Value | Mismatch {
    return this.convert(input);
  }
}

export class PrimitiveType<T extends boolean | string> extends ScalarType<T> {
  readonly #isString: boolean;

  constructor(name: 'boolean' | 'string') {
    super();
    this.#isString = name === 'string';
  }

  override get expected(): string {
    return this.#isString ? 'a string' : 'a boolean';
  }

  override get scalars(): Scalars {
    return new Scalars(this.#isString);
  }

  override check(value: unknown): Mismatch | undefined {
    const fits = this.#isString ? typeof value === 'string' : typeof value === 'boolean';
    return fits ? undefined : this.mismatch(value);
  }
}

export class RangeType extends ScalarType<number> {
  readonly #low: number;
  readonly #high: number;

  constructor(low: number, high: number) {
    super();
    this.#low = low;
    this.#high = high;
  }

  override get expected(): string {
    if (this.#high !== Infinity) return `an integer from ${this.#low} to ${this.#high}`;
    return this.#low === -Infinity ? 'an integer' : `an integer of at least ${this.#low}`;
  }

  override get scalars(): Scalars {
    return new Scalars(false, this.#low, this.#high);
  }

  override check(value: unknown): Mismatch | undefined {
    if (typeof value !== 'number' || !(value >= this.#low && value <= this.#high))
      return this.mismatch(value);
    if (Number.isSafeInteger(value)) return undefined;
    return Number.isInteger(value) ? (convertAny(value, 0) as Mismatch) : this.mismatch(value);
  }
}

export class LiteralType<T> extends CheckedType<T> {
  readonly #values: readonly Value[];
  readonly #identities: ReadonlySet<unknown>;

  constructor(values: readonly Value[]) {
    super();
    this.#values = values;
    this.#identities = new Set(values);
  }

  override get expected(): string {
    const shown = (value: Value): string =>
      typeof value === 'object' ? abbreviate(value) : described(value);
    return listed(this.#values.map(shown), 'or');
  }

  override get literals(): readonly Value[] {
    return this.#values;
  }

  override check(value: Value): Mismatch | undefined {
    return this.#has(value) ? undefined : this.mismatch(value);
  }

  override plainOf(value: Value): T {
    return fromValue(value) as T;
  }

  protected override convertPlain(input: unknown, depth: number): Value | Mismatch {
    const value = convertAny(input, depth);
    return value instanceof Mismatch || !this.#has(value) ? this.mismatch(input) : value;
  }

  #has(value: Value): boolean {
    if (value === this.#values[0] || this.#identities.has(value)) return true;
    return typeof value === 'object' && this.#values.some((literal) => sameValue(literal, value));
  }
}

const MOST_LITERALS = 64;

/** The elements of a base type that are also in a set which is known only at run time. */
export class MemberType<T> extends CheckedType<T> {
  readonly #base: CheckedType<T>;
  readonly #set: () => TlaSet;
  readonly #name: string | undefined;

  constructor(base: CheckedType<T>, set: LateSet, name: string | undefined) {
    super();
    this.#base = base;
    this.#set = atFirstUse(set);
    this.#name = name;
  }

  override get expected(): string {
    const set = abbreviate(this.#set());
    if (this.#name === undefined || this.#name === set) return `an element of ${set}`;
    return `an element of ${this.#name}${this.literals === undefined ? '' : `, which is ${set}`}`;
  }

  override get literals(): readonly Value[] | undefined {
    const set = this.#set();
    return !set.isDeferred && set.size <= MOST_LITERALS ? set.toArray() : undefined;
  }

  override check(value: Value): Mismatch | undefined {
    const mismatch = this.#base.check(value);
    if (mismatch !== undefined) return this.#reworded(mismatch, value);
    return this.#has(value) ? undefined : this.#noElement(value);
  }

  override plainOf(value: Value): T {
    return this.#base.plainOf(value);
  }

  protected override convertPlain(input: unknown, depth: number, allowsJson: boolean): Value | Mismatch {
    const value = this.#base.convert(input, depth, allowsJson);
    if (value instanceof Mismatch) return this.#reworded(value, input);
    return this.#has(value) ? value : this.#noElement(input);
  }

  /** If the base takes any value, nothing says that this one has the right structure. */
  #noElement(found: unknown): Mismatch {
    const mismatch = this.mismatch(found);
    return this.#base instanceof AnyType ? mismatch : new NoElement(mismatch.problem);
  }

  /** Advice from the base type could lead to another wrong value, such as 0 for `Nat \ {0}`. A wrong part keeps its own. */
  #reworded(mismatch: Mismatch, found: unknown): Mismatch {
    const namesBase = mismatch instanceof WrongType || this.#base instanceof AnyType;
    return namesBase && mismatch.steps.length === 0 ? this.mismatch(found) : mismatch;
  }

  /** TLA+ cannot evaluate `"a" \in Nat`. Such a value is not an element. */
  #has(value: Value): boolean {
    const set = this.#set();
    try {
      return set.has(value);
    } catch (error) {
      if (error instanceof TlaEvaluationError) return false;
      throw error;
    }
  }
}
