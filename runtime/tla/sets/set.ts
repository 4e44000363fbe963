import { noteEnumeration } from '../enumeration-meter.ts';
import { equals } from '../equality.ts';
import { fail } from '../errors.ts';
import { combine, hashInLane, mix } from '../hash.ts';
import { memoryForValues } from '../memory.ts';
import type { Site } from '../site.ts';
import type { Lane, Value } from '../value.ts';
import { TlaObject, compare, isListable, toTlaString } from '../value.ts';

/** A set with more elements is never turned into an array, and is hashed by its size, first element and `factors`. */
const ENUMERATION_LIMIT = 1 << 26;
/** Size estimates: the minimum for a structured value, and the cost of each component. */
const BYTES_PER_OBJECT = 100;
const BYTES_PER_COMPONENT = 8;
const MAX_LISTED_ELEMENTS = 4096;

/** Hash of one element of a set; the elements' hashes are summed, so that adding or removing one costs O(1). */
export function hashElement(x: Value, lane: Lane): number {
  return mix(hashInLane(x, lane) ^ 0x7feb352d);
}

/** JSON shows an array. A test's diff also shows this name, and so tells a set from a sequence. */
class SetElements extends Array<Value> {}

/** Test frameworks call iterables of different classes unequal, so each finite kind of set passes as a TlaSet. */
export function hideClass(kind: { readonly prototype: TlaSet }): void {
  Object.defineProperty(kind.prototype, 'constructor', { value: TlaSet });
}

/** A set, which may be infinite or lazy. Iterating over it gives its elements in the order of `compare`. */
export abstract class TlaSet extends TlaObject implements Iterable<Value> {
  /** The cached result of toArray. */
  declare private array: readonly Value[] | null;

  constructor(kind: number) {
    super(kind);
    this.array = null;
  }

  /** Number of elements; Infinity for an infinite set; beyond 2^53 only an approximation. */
  abstract get size(): number;
  /** Membership; an element that TLC could not compare with those of the set is an error. */
  abstract has(x: Value, at?: Site): boolean;
  /** The element at a 0-based position of the canonical order; 0 <= position < size. */
  abstract elementAt(position: number): Value;
  /** True if the elements are not known yet, so that even `size` has to enumerate them. */
  get isDeferred(): boolean {
    return false;
  }

  /** The number of components of each element; 0 for numbers and for elements that exist already. */
  protected get componentsOfElements(): number {
    return 0;
  }

  /** The sets from which the components of the elements come. With the first element, they determine a lazy set. */
  protected get factors(): readonly Value[] {
    return this.parts.filter((part) => part instanceof TlaSet);
  }

  /** Prints the expression that built the set, for sets too large to list. */
  protected abstract describe(): string;

  /** All elements in canonical order, if they have been listed already. */
  get listed(): readonly Value[] | null {
    return this.array;
  }

  /** Visits elements in canonical order until `visit` returns true, like `Array.some`. */
  some(visit: (x: Value) => boolean, at?: Site): boolean {
    this.checkEnumerable(at);
    const size = this.size;
    for (let i = 0; i < size; i++) {
      noteEnumeration(1);
      if (visit(this.elementAt(i))) return true;
    }
    return false;
  }

  /** All elements in canonical order; an error for infinite and for very large sets. */
  toArray(at?: Site): readonly Value[] {
    if (this.array === null) {
      this.checkEnumerable(at);
      this.checkListable(this.size, at);
      noteEnumeration(this.size);
      this.array = this.makeArray();
    }
    return this.array;
  }

  /** Throws if `count` elements would not fit in memory. */
  checkListable(count: number, at?: Site, components = this.componentsOfElements): void {
    const bytes = components === 0 ? 0 : BYTES_PER_OBJECT + BYTES_PER_COMPONENT * components;
    if (count > ENUMERATION_LIMIT || count * (BYTES_PER_COMPONENT + bytes) > memoryForValues())
      fail('too-large', 'Attempted to enumerate the set {0}, which is too large', [this], at);
  }

  protected makeArray(): readonly Value[] {
    const array: Value[] = [];
    for (let i = 0; i < this.size; i++) array.push(this.elementAt(i));
    return array;
  }

  checkEnumerable(at?: Site): void {
    if (this.size === Infinity) {
      fail('not-enumerable', 'Attempted to enumerate the infinite set {0}', [this], at);
    }
  }

  [Symbol.iterator](): Iterator<Value> {
    return this.toArray()[Symbol.iterator]();
  }

  override toJSON(): unknown {
    return isListable(this) ? SetElements.from(this.toArray()) : super.toJSON();
  }

  /** The operator that built a lazy set. Two infinite sets are equal exactly if their operators and `parts` are. */
  get constructedBy(): string {
    return '';
  }

  get parts(): readonly Value[] {
    return [];
  }

  #compareConstruction(other: TlaSet): number {
    const order = compare(this.constructedBy, other.constructedBy) || this.parts.length - other.parts.length;
    if (order !== 0) return order;
    for (let i = 0; i < this.parts.length; i++) {
      const partOrder = compare(this.parts[i] as Value, other.parts[i] as Value);
      if (partOrder !== 0) return partOrder;
    }
    return 0;
  }

  #sameConstruction(other: TlaSet): boolean {
    return this.constructedBy !== '' && this.#compareConstruction(other) === 0;
  }

  override compareTo(other: TlaObject): number {
    const set = other as TlaSet;
    const size = this.size;
    if (size !== set.size) return size < set.size ? -1 : 1;
    if (size === Infinity) return this.#compareConstruction(set);
    if (this.#sameConstruction(set)) return 0;
    for (let i = 0; i < size; i++) {
      const order = compare(this.elementAt(i), set.elementAt(i));
      if (order !== 0) return order;
    }
    return 0;
  }

  override equalTo(other: TlaObject, at: Site | undefined): boolean {
    const set = other as TlaSet;
    const size = this.size;
    if (this.#sameConstruction(set)) return true;
    if (size === Infinity || set.size === Infinity) {
      return fail(
        'not-enumerable',
        'Attempted to compare the sets {0} and {1}, one of which is infinite',
        [this, set],
        at,
      );
    }
    if (size !== set.size) return false;
    for (let i = 0; i < size; i++) if (!equals(this.elementAt(i), set.elementAt(i), at)) return false;
    return true;
  }

  override hash(lane: Lane): number {
    let h = lane === 0 ? this.lane0 : this.lane1;
    if (h === 0) {
      h = this.computeHash(lane);
      if (lane === 0) this.lane0 = h;
      else this.lane1 = h;
    }
    const size = this.size;
    return mix(h ^ Math.imul((size % 0x7fffffff) | 0, 0x2c1b3c6d));
  }

  /** The sum of the elements' hashes, unless there are too many. */
  protected computeHash(lane: Lane): number {
    const size = this.size;
    if (size === Infinity) {
      let construction = hashInLane(this.constructedBy, lane);
      for (const part of this.parts) construction = combine(construction, hashInLane(part, lane), lane);
      return construction;
    }
    if (size > ENUMERATION_LIMIT)
      return [this.elementAt(0), ...this.factors].reduce<number>(
        (h, part) => combine(h, hashInLane(part, lane), lane),
        0,
      );
    let h = 0;
    const { listed } = this;
    if (listed !== null) for (let i = 0; i < size; i++) h = (h + hashElement(listed[i] as Value, lane)) | 0;
    else
      this.some((x) => {
        h = (h + hashElement(x, lane)) | 0;
        return false;
      });
    return h;
  }

  override toString(): string {
    return this.size > MAX_LISTED_ELEMENTS
      ? this.describe()
      : `{${this.toArray().map(toTlaString).join(', ')}}`;
  }
}
