import { MAX_DEPTH } from '../codec/format.ts';
import { EnumeratedSet } from '../sets/enumerated-set.ts';
import { TlaFunctionLike } from '../functions/function-like.ts';
import { ModelValue, modelValue } from '../model-value.ts';
import { TlaRecord } from '../functions/record.ts';
import { TlaSet } from '../sets/set.ts';
import { Kind } from '../value.ts';
import type { TlaObject, Value } from '../value.ts';
import { TlaValueError, admit, isValue, problemWith, stepTo } from './refusal.ts';

/** Leaves room for the messages and stored records that will enclose the value. */
export const MAX_HOST_DEPTH = MAX_DEPTH - 16;
export const TOO_DEEP = `leads more than ${MAX_HOST_DEPTH} levels deep. Flatten it, for example into a sequence.`;
export const SHOWN_STEPS = 8;

/** The heights of large values that have passed. Without them, a value with shared parts could take exponential time. */
const heights = new WeakMap<TlaObject, number>();
const REMEMBERED_FROM_PARTS = 256;

class Inspection {
  readonly #place: string;
  /** The arguments that lead to the current part. The elements of a set are numbered from 1. */
  readonly #keys: Value[] = [];
  readonly #enclosingLevels: number;
  #visitedParts = 0;

  constructor(place: string, enclosingLevels: number) {
    this.#place = place;
    this.#enclosingLevels = enclosingLevels;
  }

  /** Checks an object, and returns its levels of nesting. */
  heightOf(value: TlaObject): number {
    const known = heights.get(value);
    if (this.#enclosingLevels + this.#keys.length + (known ?? 1) > MAX_HOST_DEPTH) {
      this.#keys.splice(SHOWN_STEPS);
      this.#refuse(TOO_DEEP);
    }
    if (known !== undefined) return known;
    const before = this.#visitedParts;
    const height = 1 + this.#contents(value);
    if (this.#visitedParts - before >= REMEMBERED_FROM_PARTS) heights.set(value, height);
    return height;
  }

  #contents(value: TlaObject): number {
    // `Object.create` and some cloning libraries give an object our prototype without our fields.
    if (typeof value.kind !== 'number') return this.#refuse(problemWith(value));
    if (value instanceof TlaRecord && value.size !== value.shape.names.length)
      return this.#refuse('does not have one field for each name. Build it with makeRecordFromObject.');
    // A lazy function may be infinite. The constructors check its results as they are computed.
    if (value instanceof TlaFunctionLike) return value.kind === Kind.LazyFunction ? 0 : this.#function(value);
    if (value instanceof TlaSet)
      return this.#elements(value instanceof EnumeratedSet ? value.toArray() : value.parts);
    if (!(value instanceof ModelValue)) return this.#refuse(problemWith(value));
    return value === modelValue(value.name)
      ? 0
      : this.#refuse('is a copy of a model value. Use modelValue(name).');
  }

  #function(f: TlaFunctionLike): number {
    let height = 0;
    for (let position = 0; position < f.size; position += 1) {
      const key = f.keyAt(position);
      height = Math.max(height, this.#part(key, key), this.#part(f.valueAt(position), key));
    }
    return height;
  }

  #elements(elements: readonly Value[]): number {
    let height = 0;
    for (let position = 0; position < elements.length; position += 1)
      height = Math.max(height, this.#part(elements[position], position + 1));
    return height;
  }

  #part(part: unknown, key: Value): number {
    this.#visitedParts += 1;
    if (typeof part !== 'object' && isValue(part)) return 0;
    this.#keys.push(key);
    const height = isValue(part) ? this.heightOf(part as TlaObject) : this.#refuse(problemWith(part));
    this.#keys.pop();
    return height;
  }

  #refuse(problem: string): never {
    throw new TlaValueError(this.#place, this.#keys.map(stepTo).join(''), problem);
  }
}

/**
 * Returns `given` if it is a TLA+ value throughout, at most 240 levels deep. Otherwise throws a TlaValueError with the
 * path of the first wrong part. Takes time in proportion to the size of the value, and evaluates nothing that is lazy.
 * @param place Begins the error message, such as `the constant Limit`.
 */
export function requireValue(given: unknown, place = 'requireValue'): Value {
  const value = admit(given, place);
  if (typeof value === 'object') inspectParts(value, place, 0);
  return value;
}

/** The check of `requireValue`, for an object that will lie `enclosingLevels` deep inside another value. */
export function inspectParts(value: TlaObject, place: string, enclosingLevels: number): void {
  if (enclosingLevels >= MAX_HOST_DEPTH || !isFlatRecord(value))
    new Inspection(place, enclosingLevels).heightOf(value);
}

/** For a large function that the runtime has built from decoded parts. The encoder still guards its depth. */
export function spareInspection(value: TlaFunctionLike): void {
  if (value.size >= REMEMBERED_FROM_PARTS) heights.set(value, 1);
}

/** Most requests are records of booleans, integers and strings. They need no paths or heights. */
function isFlatRecord(value: TlaObject): boolean {
  if (!(value instanceof TlaRecord) || typeof value.kind !== 'number') return false;
  const { fields, shape } = value;
  for (let i = 0; i < fields.length; i++)
    if (typeof fields[i] === 'object' || !isValue(fields[i])) return false;
  return fields.length === shape.names.length;
}
