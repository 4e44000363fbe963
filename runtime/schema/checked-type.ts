import { Mismatch } from '../tla/host/mismatch.ts';
import { complaintOf } from '../tla/host/refusal.ts';
import { inspected } from '../tla/host/to-value.ts';
import type { Converter } from '../tla/host/to-value.ts';
import { TlaObject } from '../tla/index.ts';
import type { TlaValueError, Value } from '../tla/index.ts';
import { Ambiguous } from './ambiguous.ts';
import type { Schema, Validation } from './schema.ts';
import { described } from './wording.ts';

/**
 * Some of a type's elements, in a form that takes no virtual call to test. Most fields of a message are among them, and
 * such a call costs more than the test.
 */
export class Scalars {
  readonly #hasStrings: boolean;
  readonly #low: number;
  readonly #high: number;

  /** All strings or none, and the integers from `low` to `high`. */
  constructor(hasStrings: boolean, low = 1, high = 0) {
    this.#hasStrings = hasStrings;
    this.#low = low;
    this.#high = high;
  }

  /** The value must be valid, because a fraction would pass. */
  has(value: Value): boolean {
    if (typeof value === 'number') return value >= this.#low && value <= this.#high;
    return typeof value === 'string' && this.#hasStrings;
  }
}

/** A mismatch that only names the expected type. A narrower type may name itself instead. */
export class WrongType extends Mismatch {}

/** A value with the right structure that is not among the elements of its set. */
export class NoElement extends WrongType {}

/** Implements `Schema` on three steps that each kind of set supplies: `check`, `convertPlain` and `plainOf`. */
export abstract class CheckedType<T = unknown> implements Schema<T> {
  readonly '~standard': Schema<T>['~standard'] = {
    version: 1,
    vendor: 'mpcal-ts',
    validate: (input) => this.#validate(input),
  };

  readonly #strict: Converter = (part, depth) => this.convert(part, depth, false);
  readonly #lenient: Converter = (part, depth) => this.convert(part, depth, true);

  /** Completes "must be ...". */
  abstract get expected(): string;
  /** Returns undefined for an element. */
  abstract check(value: Value): Mismatch | undefined;
  /** Converts a value that has passed `check`. */
  abstract plainOf(value: Value): T;
  /** Like `convert`, for input that is not one of our objects. */
  protected abstract convertPlain(input: unknown, depth: number, allowsJson: boolean): Value | Mismatch;

  get scalars(): Scalars {
    return new Scalars(false);
  }

  /** All elements, if they are few and known. A union dispatches on a field that has them. */
  get literals(): readonly Value[] | undefined {
    return undefined;
  }

  /**
   * Checks and converts input that lies `depth` levels inside the whole.
   * @param allowsJson Whether an array may stand for a Set or a Map.
   */
  convert(input: unknown, depth: number, allowsJson: boolean): Value | Mismatch {
    if (input instanceof Ambiguous) return this.convertAmbiguous(input, depth, allowsJson);
    if (!(input instanceof TlaObject)) return this.convertPlain(input, depth, allowsJson);
    const value = inspected(input, depth);
    return value instanceof Mismatch ? value : (this.check(value) ?? value);
  }

  private convertAmbiguous(input: Ambiguous, depth: number, allowsJson: boolean): Value | Mismatch {
    const withStrings = this.convert(input.withStrings, depth, allowsJson);
    if (!(withStrings instanceof Mismatch)) return withStrings;
    const byParts = input.parts && this.convertByParts(input.parts, depth, allowsJson);
    if (byParts !== undefined && !(byParts instanceof Mismatch)) return byParts;
    // A type that lists its elements, such as `{<<Put, 1>>}`, has no types for their parts.
    const withMarkers = this.convert(input.withMarkers, depth, allowsJson);
    return withMarkers instanceof Mismatch ? (byParts ?? withStrings) : withMarkers;
  }

  /** Like `convert`, for a list or an object that needs a model value in one of its ambiguous parts. */
  protected convertByParts(input: object, depth: number, allowsJson: boolean): Value | Mismatch {
    return this.convert(input, depth, allowsJson);
  }

  converter(allowsJson: boolean): Converter {
    return allowsJson ? this.#lenient : this.#strict;
  }

  mismatch(found: unknown): Mismatch {
    return new WrongType(() => `is ${described(found)}, but must be ${this.expected}.`);
  }

  missing(): Mismatch {
    return new Mismatch(() => `is missing. It must be ${this.expected}.`);
  }

  parse(input: unknown): T {
    return this.plainOf(this.toValue(input as T, 'parse'));
  }

  toValue(input: T, place = 'toValue'): Value {
    const value = this.convert(input, 0, true);
    if (value instanceof Mismatch) throw value.toError(place);
    return value;
  }

  fromValue(value: Value, place = 'fromValue'): T {
    const mismatch = this.check(value);
    if (mismatch !== undefined) throw mismatch.toError(place);
    return this.plainOf(value);
  }

  accepts(value: Value): boolean {
    return this.check(value) === undefined;
  }

  problemWith(value: Value, place: string): TlaValueError | undefined {
    return this.check(value)?.toError(place);
  }

  #validate(input: unknown): Validation<T> {
    const value = this.convert(input, 0, true);
    if (!(value instanceof Mismatch)) return { value: this.plainOf(value) };
    const message = complaintOf({ path: value.path, problem: value.problem() });
    return { issues: [{ message, path: value.keys }] };
  }
}
