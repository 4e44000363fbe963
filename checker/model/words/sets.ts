/** Operators on sets. Operands that are sets may be LAZY, and so may results. Elements are canonical. */
import { everyField } from '../../../runtime/tla/functions/fields.ts';
import * as tla from '../../../runtime/tla/index.ts';
import { unionOfMembers } from '../../../runtime/tla/sets/operators.ts';
import { isComparable } from './comparable.ts';
import { domain, isPackedFunction, pushMerged } from './functions.ts';
import type { Heap } from './heap.ts';
import {
  DIFFERENCE,
  FUNCTIONS,
  INTERSECTION,
  RECORDS,
  SEQUENCES,
  SUBSETS,
  TUPLES,
  UNION,
  callRuntime,
  packLazily,
  popCall,
  runtimeOperator,
} from './lazy.ts';
import { equal, indexIn, isAtHint, order, search, searchIn } from './order.ts';
import { popCollection, unpack, unpackAll } from './packing.ts';
import type { Word } from './word.ts';
import { ABSENT, BASE, FUNCTION, ITEMS, LAZY, SEQUENCE, SET, STRING, TRUE } from './word.ts';

const runtime = {
  has: runtimeOperator((set, element) => tla.memberOf(element, set)),
  isSubset: runtimeOperator((a, b) => tla.subsetOf(a, b)),
  union: runtimeOperator((a, b) => tla.union(a, b)),
  intersection: runtimeOperator((a, b) => tla.intersection(a, b)),
  difference: runtimeOperator((a, b) => tla.difference(a, b)),
  bigUnion: runtimeOperator((sets) => tla.bigUnion(sets)),
  unionOfSet: runtimeOperator((...sets) => tla.bigUnion(tla.makeSet(sets))),
  unionOfSetOnDemand: runtimeOperator((...sets) => tla.bigUnion(tla.makeSet(sets), undefined, true)),
  cardinality: runtimeOperator((set) => tla.cardinality(set)),
  interval: runtimeOperator((low, high) => tla.interval(low, high)),
};

/** More elements than this are sorted by the library, since inserting them one by one takes quadratic time. */
const MOST_INSERTED = 256;

/** Pops the elements from `start` on, which may repeat and be in any order, and returns their set. */
export function popSet(heap: Heap, start: number): Word {
  const { stack, top } = heap;
  if (top - start > MOST_INSERTED) sortStack(heap, start);
  let size = 0;
  for (let at = start; at < top; at += 1) {
    const element = stack[at] as Word;
    const index = search(heap, stack, start, size, element);
    if (index >= 0) continue;
    for (let to = start + size; to > start + ~index; to -= 1) stack[to] = stack[to - 1] as Word;
    stack[start + ~index] = element;
    size += 1;
  }
  heap.top = start + size;
  return popCollection(heap, SET, 0, start);
}

function sortStack(heap: Heap, start: number): void {
  heap.stack.subarray(start, heap.top).sort((a, b) => order(heap, a, b));
}

export function has(heap: Heap, set: Word, element: Word): boolean {
  return heap.kindOf(set) === SET ? packedHas(heap, set, element) : rememberedHas(heap, set, element);
}

function rememberedHas(heap: Heap, set: Word, element: Word): boolean {
  const known = heap.memberships.get(set, element, 0);
  if (known !== ABSENT) return known === 1;
  return heap.memberships.set(set, element, 0, Number(boxHas(heap, set, element))) === 1;
}

function packedHas(heap: Heap, set: Word, element: Word): boolean {
  if (element < BASE && isFewIntegers(heap, set)) return hasInteger(heap, set, element);
  if (indexIn(heap, set, element) >= 0) return true;
  return !isComparable(heap, set, element) && searchIn(heap, set, element) >= 0;
}

/** Up to this size, a scan is quicker than looking up a hint. */
const FEW_ELEMENTS = 8;

/** Integers sort after model values, and no other value can share a set with them. So the last element decides. */
function isFewIntegers(heap: Heap, set: Word): boolean {
  const size = heap.sizeOf(set);
  return size <= FEW_ELEMENTS && (size === 0 || heap.itemOf(set, size - 1) < BASE);
}

function hasInteger(heap: Heap, set: Word, integer: Word): boolean {
  const { cells } = heap;
  const first = set + ITEMS;
  const end = first + heap.sizeOf(set);
  for (let at = first; at < end; at += 1) if (cells[at] === integer) return true;
  return false;
}

function boxHas(heap: Heap, set: Word, element: Word): boolean {
  if (element < BASE) return tla.memberOf(element, unpack(heap, set));
  const answer = heap.kindOf(set) === LAZY ? hasByParts(heap, set, element) : undefined;
  return answer ?? callRuntime(heap, runtime.has, set, element) === TRUE;
}

/** Tests a LAZY set by the way it was built. Undefined if the runtime must decide. */
function hasByParts(heap: Heap, set: Word, element: Word): boolean | undefined {
  const kind = heap.kindOf(element);
  const count = heap.sizeOf(set) - 1;
  const first = count > 0 ? heap.itemOf(set, 1) : ABSENT;
  const last = heap.itemOf(set, count);
  switch (heap.itemOf(set, 0)) {
    case SUBSETS:
      return kind === SET ? hasAll(heap, first, element) : undefined;
    case SEQUENCES:
      return kind === SEQUENCE ? hasAll(heap, first, element) : undefined;
    case FUNCTIONS:
      if (!isPackedFunction(heap, element)) return undefined;
      return equal(heap, domain(heap, element), last) && hasAll(heap, first, element);
    case RECORDS:
      if (kind !== FUNCTION) return undefined;
      return equal(heap, heap.linkOf(element), last) && hasFields(heap, set, element);
    case TUPLES:
      if (kind !== SEQUENCE || heap.sizeOf(element) !== count) return undefined;
      for (let index = 0; index < count; index += 1) if (!hasItem(heap, set, element, index)) return false;
      return true;
    case UNION:
      for (let index = 1; index <= count; index += 1)
        if (has(heap, heap.itemOf(set, index), element)) return true;
      return false;
    case INTERSECTION:
      return has(heap, first, element) && has(heap, last, element);
    case DIFFERENCE:
      return has(heap, first, element) && !has(heap, last, element);
    default:
      return undefined;
  }
}

function hasItem(heap: Heap, set: Word, element: Word, index: number): boolean {
  return has(heap, heap.itemOf(set, index + 1), heap.itemOf(element, index));
}

/** A type tag usually decides. Testing it first saves the exceptions of the other fields. */
function hasFields(heap: Heap, set: Word, record: Word): boolean {
  const count = heap.sizeOf(record);
  for (let index = 0; index < count; index += 1) {
    const tags = heap.itemOf(set, index + 1);
    const value = heap.itemOf(record, index);
    const isTag =
      heap.kindOf(value) <= STRING && heap.kindOf(tags) === SET && isComparable(heap, tags, value);
    if (isTag && indexIn(heap, tags, value) < 0) return false;
  }
  return everyField(count, (index) => hasItem(heap, set, record, index));
}

function hasAll(heap: Heap, set: Word, collection: Word): boolean {
  for (let index = 0, size = heap.sizeOf(collection); index < size; index += 1)
    if (!has(heap, set, heap.itemOf(collection, index))) return false;
  return true;
}

export function isSet(heap: Heap, word: Word): boolean {
  return heap.kindOf(word) === SET || tla.isSet(unpack(heap, word));
}

export function isSubset(heap: Heap, a: Word, b: Word): boolean {
  if (heap.kindOf(a) === SET && isSet(heap, b)) return hasAll(heap, b, a);
  return callRuntime(heap, runtime.isSubset, a, b) === TRUE;
}

export function union(heap: Heap, a: Word, b: Word): Word {
  if (heap.kindOf(a) !== SET || heap.kindOf(b) !== SET) return callRuntime(heap, runtime.union, a, b);
  const start = heap.top;
  pushMerged(heap, a, b, a, b);
  return popCollection(heap, SET, 0, start);
}

/** `set \cup {element}` */
export function insert(heap: Heap, set: Word, element: Word): Word {
  if (heap.kindOf(set) !== SET) return union(heap, set, setOf(heap, element));
  if (isAtHint(heap, set, element)) return set;
  const size = heap.sizeOf(set);
  const index = ~searchIn(heap, set, element);
  if (index < 0) return set;
  const start = heap.top;
  heap.pushItems(set, 0, index);
  heap.push(element);
  heap.pushItems(set, index, size);
  return popCollection(heap, SET, 0, start);
}

/** `set \ {element}` */
export function remove(heap: Heap, set: Word, element: Word): Word {
  if (heap.kindOf(set) !== SET) return difference(heap, set, setOf(heap, element));
  if (!has(heap, set, element)) return set;
  const index = indexIn(heap, set, element);
  const start = heap.top;
  heap.pushItems(set, 0, index);
  heap.pushItems(set, index + 1, heap.sizeOf(set));
  return heap.intern(SET, 0, start);
}

function setOf(heap: Heap, element: Word): Word {
  heap.push(element);
  return popCollection(heap, SET, 0, heap.top - 1);
}

export function intersection(heap: Heap, a: Word, b: Word): Word {
  return heap.kindOf(a) === SET && isSet(heap, b)
    ? select(heap, a, b, true)
    : callRuntime(heap, runtime.intersection, a, b);
}

export function difference(heap: Heap, a: Word, b: Word): Word {
  return heap.kindOf(a) === SET && isSet(heap, b)
    ? select(heap, a, b, false)
    : callRuntime(heap, runtime.difference, a, b);
}

function select(heap: Heap, from: Word, other: Word, isInOther: boolean): Word {
  const start = heap.top;
  for (let index = 0, size = heap.sizeOf(from); index < size; index += 1) {
    const element = heap.itemOf(from, index);
    if (has(heap, other, element) === isInOther) heap.push(element);
  }
  return heap.intern(SET, 0, start);
}

export function bigUnion(heap: Heap, sets: Word): Word {
  if (heap.kindOf(sets) !== SET) return callRuntime(heap, runtime.bigUnion, sets);
  const start = heap.top;
  heap.pushItems(sets, 0, heap.sizeOf(sets));
  return popUnion(heap, start);
}

/** `UNION {a, b}` of the sets from `start` on. Unlike their set, it needs no canonical word for those that are LAZY. */
export function popUnionOfSet(heap: Heap, start: number, onDemand: boolean): Word {
  for (let at = start; at < heap.top; at += 1)
    if (heap.kindOf(heap.stack[at] as Word) === LAZY)
      return popCall(heap, onDemand ? runtime.unionOfSetOnDemand : runtime.unionOfSet, start);
  return bigUnion(heap, popSet(heap, start));
}

/** Pops the sets from `start` on, and returns their union. */
export function popUnion(heap: Heap, start: number): Word {
  const { top } = heap;
  for (let at = start; at < top; at += 1) {
    const set = heap.stack[at] as Word;
    if (heap.kindOf(set) !== SET) {
      heap.top = start;
      return packLazily(heap, unionOfMembers(unpackAll(heap, heap.stack, start, top - start)));
    }
    heap.pushItems(set, 0, heap.sizeOf(set));
  }
  const result = popSet(heap, top);
  heap.top = start;
  return result;
}

export function cardinality(heap: Heap, set: Word): Word {
  return heap.kindOf(set) === SET ? heap.sizeOf(set) : callRuntime(heap, runtime.cardinality, set);
}

export function interval(heap: Heap, low: Word, high: Word): Word {
  return callRuntime(heap, runtime.interval, low, high);
}
