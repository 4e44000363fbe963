/** Sequences, tuples, subsets and functions. */
import { abbreviate } from '../tla/errors.ts';
import { mapFrom, objectFrom } from '../tla/host/from-value.ts';
import { Mismatch } from '../tla/host/mismatch.ts';
import { isPlainMap, isPlainObject, isPlainSet } from '../tla/host/plain.ts';
import { convertEntries, convertSequence, convertSet } from '../tla/host/to-value.ts';
import { TlaFunctionLike, TlaSet, TlaTuple, compare } from '../tla/index.ts';
import type { Value } from '../tla/index.ts';
import { isListable } from '../tla/value.ts';
import { Ambiguous } from './ambiguous.ts';
import { CheckedType } from './checked-type.ts';
import { atFirstUse } from './simple-types.ts';
import type { LateSet } from './simple-types.ts';

/** The function in its canonical class, or undefined if the value is no function or cannot be listed. */
export function tableOf(value: Value): TlaFunctionLike | undefined {
  return value instanceof TlaFunctionLike && isListable(value) ? value.evaluated() : undefined;
}

function checkEach(parts: readonly Value[], type: CheckedType): Mismatch | undefined {
  for (let i = 0; i < parts.length; i++) {
    const mismatch = type.check(parts[i] as Value);
    if (mismatch !== undefined) return mismatch.under(i + 1);
  }
  return undefined;
}

export class SequenceType<T> extends CheckedType<T[]> {
  readonly #element: CheckedType<T>;

  constructor(element: CheckedType<T>) {
    super();
    this.#element = element;
  }

  override get expected(): string {
    return 'a sequence';
  }

  override check(value: Value): Mismatch | undefined {
    const table = tableOf(value);
    return table instanceof TlaTuple ? checkEach(table.toArray(), this.#element) : this.mismatch(value);
  }

  override plainOf(value: Value): T[] {
    return (tableOf(value) as TlaTuple).toArray().map((part) => this.#element.plainOf(part));
  }

  protected override convertPlain(input: unknown, depth: number, allowsJson: boolean): Value | Mismatch {
    if (!Array.isArray(input)) return this.mismatch(input);
    return convertSequence(input, this.#element.converter(allowsJson), depth);
  }
}

export class TupleType<T> extends CheckedType<T> {
  readonly #components: readonly CheckedType[];

  constructor(components: readonly CheckedType[]) {
    super();
    this.#components = components;
  }

  override get expected(): string {
    return `a sequence of length ${this.#components.length}`;
  }

  override check(value: Value): Mismatch | undefined {
    const table = tableOf(value);
    if (!(table instanceof TlaTuple) || table.length !== this.#components.length) return this.mismatch(value);
    for (const [i, component] of this.#components.entries()) {
      const mismatch = component.check(table.valueAt(i));
      if (mismatch !== undefined) return mismatch.under(i + 1);
    }
    return undefined;
  }

  override plainOf(value: Value): T {
    return this.#components.map((component, i) =>
      component.plainOf((value as TlaFunctionLike).valueAt(i)),
    ) as T;
  }

  protected override convertPlain(input: unknown, depth: number, allowsJson: boolean): Value | Mismatch {
    if (!Array.isArray(input) || input.length !== this.#components.length) return this.mismatch(input);
    let position = 0;
    const convert = (part: unknown, partDepth: number): Value | Mismatch =>
      (this.#components[position++] as CheckedType).convert(part, partDepth, allowsJson);
    return convertSequence(input, convert, depth);
  }
}

export class SubsetType<T> extends CheckedType<Set<T>> {
  readonly #element: CheckedType<T>;

  constructor(element: CheckedType<T>) {
    super();
    this.#element = element;
  }

  override get expected(): string {
    return 'a set';
  }

  override check(value: Value): Mismatch | undefined {
    if (!(value instanceof TlaSet)) return this.mismatch(value);
    if (!isListable(value)) return new Mismatch(() => 'is a set that is too large to list.');
    return checkEach(value.toArray(), this.#element);
  }

  override plainOf(value: Value): Set<T> {
    return new Set((value as TlaSet).toArray().map((part) => this.#element.plainOf(part)));
  }

  protected override convertPlain(input: unknown, depth: number, allowsJson: boolean): Value | Mismatch {
    if (!(Array.isArray(input) ? allowsJson : isPlainSet(input))) return this.mismatch(input);
    return convertSet(input as Iterable<unknown>, this.#element.converter(allowsJson), depth);
  }
}

/** Finite functions. With a domain, they must have a value for each of its elements. */
export class FunctionType<T> extends CheckedType<T> {
  readonly #form: 'object' | 'Map';
  readonly #key: CheckedType;
  readonly #result: CheckedType;
  readonly #domain: (() => TlaSet) | undefined;

  constructor(form: 'object' | 'Map', key: CheckedType, result: CheckedType, domain: LateSet | undefined) {
    super();
    this.#form = form;
    this.#key = key;
    this.#result = result;
    this.#domain = domain === undefined ? undefined : atFirstUse(domain);
  }

  override get expected(): string {
    return `a function (${this.#form === 'Map' ? 'a Map' : 'an object'})`;
  }

  override check(value: Value): Mismatch | undefined {
    const table = tableOf(value);
    if (table === undefined) return this.mismatch(value);
    for (let i = 0; i < table.size; i++) {
      const key = table.keyAt(i);
      const mismatch = this.#key.check(key)?.inKey() ?? this.#result.check(table.valueAt(i))?.under(key);
      if (mismatch !== undefined) return mismatch;
    }
    return this.#checkDomain(table);
  }

  override plainOf(value: Value): T {
    const table = tableOf(value) as TlaFunctionLike;
    const result = (part: Value): unknown => this.#result.plainOf(part);
    if (this.#form === 'object') return objectFrom(table, result) as T;
    return mapFrom(table, (key) => this.#key.plainOf(key), result) as T;
  }

  protected override convertPlain(input: unknown, depth: number, allowsJson: boolean): Value | Mismatch {
    const entries = entriesOf(input, allowsJson);
    if (entries === undefined) return this.mismatch(input);
    const value = convertEntries(
      entries,
      this.#key.converter(allowsJson),
      this.#result.converter(allowsJson),
      depth,
    );
    return value instanceof Mismatch ? value : (this.#checkDomain(value as TlaFunctionLike) ?? value);
  }

  /** A function on `1..n` is printed as an array, so a line may give its markers in that form. */
  protected override convertByParts(input: object, depth: number, allowsJson: boolean): Value | Mismatch {
    const value = this.convert(input, depth, allowsJson);
    if (!(value instanceof Mismatch) || !Array.isArray(input)) return value;
    const numbered = input.map((result: unknown, position) => [position + 1, result]);
    const sequence = this.convert(numbered, depth, allowsJson);
    return sequence instanceof Mismatch ? value : sequence;
  }

  #checkDomain(table: TlaFunctionLike): Mismatch | undefined {
    const domain = this.#domain?.();
    if (domain === undefined) return undefined;
    // Both list their elements in the canonical order, so the first difference is a missing or a surplus key.
    for (let i = 0; i < Math.max(domain.size, table.size); i++) {
      const order =
        i >= table.size ? 1 : i >= domain.size ? -1 : compare(table.keyAt(i), domain.elementAt(i));
      if (order > 0) return this.#result.missing().under(domain.elementAt(i));
      if (order < 0)
        return new Mismatch(() => `is outside the domain ${abbreviate(domain)}. Remove it.`).under(
          table.keyAt(i),
        );
    }
    return undefined;
  }
}

function entriesOf(input: unknown, allowsJson: boolean): Iterable<readonly [unknown, unknown]> | undefined {
  if (isPlainObject(input)) return Object.entries(input);
  if (!Array.isArray(input)) return isPlainMap(input) ? input : undefined;
  if (!allowsJson) return undefined;
  // Unlike `map`, `Array.from` visits holes.
  const entries = Array.from(input, (entry: unknown) => (entry instanceof Ambiguous ? entry.parts : entry));
  const arePairs = entries.every((entry) => Array.isArray(entry) && entry.length === 2);
  return arePairs ? (entries as [unknown, unknown][]) : undefined;
}
