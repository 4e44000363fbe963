/** Operators on functions, records and sequences. Each has a fast path for packed operands and leaves the rest to the runtime. */
import * as tla from '../../../runtime/tla/index.ts';
import { BAILOUT } from './bailout.ts';
import type { Heap } from './heap.ts';
import type { RuntimeOperator } from './lazy.ts';
import { callRuntime, canonical, runtimeOperator } from './lazy.ts';
import { equal, hintOf, indexIn, order } from './order.ts';
import { pack, popCollection, unpack } from './packing.ts';
import type { Word } from './word.ts';
import {
  ABSENT,
  BASE,
  BOXED,
  FUNCTION,
  HEAD,
  ITEMS,
  KIND_BITS,
  KIND_MASK,
  LINK,
  LIST,
  SEQUENCE,
  SET,
  STRING,
} from './word.ts';

const runtime = {
  apply: runtimeOperator((f, key) => tla.applyFunction(f, key)),
  except: runtimeOperator((f, key, value) => tla.except(f, key, value)),
  domain: runtimeOperator((f) => tla.domain(f)),
  merge: runtimeOperator((f, g) => tla.mergeFunctions(f, g)),
  len: runtimeOperator((sequence) => tla.len(sequence)),
  head: runtimeOperator((sequence) => tla.head(sequence)),
  tail: runtimeOperator((sequence) => tla.tail(sequence)),
  append: runtimeOperator((sequence, item) => tla.append(sequence, item)),
  concat: runtimeOperator((left, right) => tla.concat(left, right)),
  subSeq: runtimeOperator((sequence, from, to) => tla.subSeq(sequence, from, to)),
};

function slowly(heap: Heap, operator: RuntimeOperator, a: Word, b?: Word, c?: Word): Word {
  return canonical(heap, callRuntime(heap, operator, a, b, c));
}

/** Pops the values from `start` on, and returns the function that maps the elements of `domain` to them. */
export function popFunction(heap: Heap, domain: Word, start: number): Word {
  const size = heap.top - start;
  const isSequence =
    size === 0 ||
    (size <= heap.largestCollection &&
      heap.itemOf(domain, 0) === 1 &&
      heap.itemOf(domain, size - 1) === size);
  return isSequence ? heap.intern(SEQUENCE, 0, start) : popCollection(heap, FUNCTION, domain, start);
}

/** The index of `f[key]` among the items of f, or -1. */
function indexOfKey(heap: Heap, f: Word, key: Word): number {
  const kind = heap.kindOf(f);
  if (kind === FUNCTION) return indexIn(heap, heap.linkOf(f), key);
  return kind === SEQUENCE && key > 0 && key <= heap.sizeOf(f) ? key - 1 : -1;
}

/** This is the most frequent call of packed code, so it is kept small enough to be inlined. */
export function apply(heap: Heap, f: Word, key: Word): Word {
  if (f >= BASE) {
    const { cells } = heap;
    const head = cells[f + HEAD] as number;
    let index = key - 1;
    if ((head & KIND_MASK) === FUNCTION) {
      const keys = cells[f + LINK] as Word;
      index = hintOf(keys, key);
      if (index < head >> KIND_BITS && cells[keys + ITEMS + index] === key)
        return cells[f + ITEMS + index] as Word;
    } else if ((head & KIND_MASK) === SEQUENCE && index >= 0 && index < head >> KIND_BITS)
      return cells[f + ITEMS + index] as Word;
  }
  return applySlowly(heap, f, key);
}

function applySlowly(heap: Heap, f: Word, key: Word): Word {
  const index = indexOfKey(heap, f, key);
  return index >= 0 ? heap.itemOf(f, index) : slowly(heap, runtime.apply, f, key);
}

/** `f[key]`, or ABSENT if that fails. Either operand may be ABSENT. */
export function peek(heap: Heap, f: Word, key: Word): Word {
  const index = indexOfKey(heap, f, key);
  if (index >= 0) return heap.itemOf(f, index);
  const kind = heap.kindOf(f);
  return (kind === BOXED || kind === STRING) && key !== ABSENT ? peekSlowly(heap, f, key) : ABSENT;
}

function peekSlowly(heap: Heap, f: Word, key: Word): Word {
  const { top } = heap;
  try {
    return slowly(heap, runtime.apply, f, key);
  } catch (error) {
    if (!(error instanceof tla.TlaEvaluationError)) throw error;
    heap.top = top;
    return ABSENT;
  }
}

/** The key must be in the domain. */
export function except(heap: Heap, f: Word, key: Word, value: Word): Word {
  heap.lastUser = undefined;
  const known = heap.updates.get(f, key, value);
  return known !== ABSENT ? known : heap.updates.set(f, key, value, updated(heap, f, key, value));
}

function updated(heap: Heap, f: Word, key: Word, value: Word): Word {
  const index = indexOfKey(heap, f, key);
  if (index < 0) return slowly(heap, runtime.except, f, key, value);
  if (heap.itemOf(f, index) === value) return f;
  const start = heap.top;
  heap.pushItems(f, 0, heap.sizeOf(f));
  heap.stack[start + index] = value;
  return heap.intern(heap.kindOf(f), heap.linkOf(f), start);
}

/** True if the word is a function whose values are its items. */
export function isPackedFunction(heap: Heap, word: Word): boolean {
  const kind = heap.kindOf(word);
  return kind === SEQUENCE || kind === FUNCTION;
}

/** The result may be LAZY. */
export function domain(heap: Heap, f: Word): Word {
  const kind = heap.kindOf(f);
  if (kind === FUNCTION) return heap.linkOf(f);
  if (kind !== SEQUENCE) return callRuntime(heap, runtime.domain, f);
  const size = heap.sizeOf(f);
  return (heap.ranges[size] ||= heap.pin(pack(heap, tla.interval(1, size))));
}

/** `key :> value` */
export function singleton(heap: Heap, key: Word, value: Word): Word {
  const start = heap.top;
  heap.push(key);
  const keys = popCollection(heap, SET, 0, start);
  heap.push(value);
  return popFunction(heap, keys, start);
}

/** `f @@ g` */
export function merge(heap: Heap, f: Word, g: Word): Word {
  if (!isPackedFunction(heap, f) || !isPackedFunction(heap, g)) return slowly(heap, runtime.merge, f, g);
  const left = domain(heap, f);
  const right = domain(heap, g);
  const start = heap.top;
  pushMerged(heap, left, right, left, right);
  const keys = popCollection(heap, SET, 0, start);
  pushMerged(heap, left, right, f, g);
  return popFunction(heap, keys, start);
}

/** Merges two sets, and pushes for each element the item of `ofLeft` or `ofRight` at its index. The left set wins ties. */
export function pushMerged(heap: Heap, left: Word, right: Word, ofLeft: Word, ofRight: Word): void {
  const leftSize = heap.sizeOf(left);
  const rightSize = heap.sizeOf(right);
  let i = 0;
  let j = 0;
  while (i < leftSize && j < rightSize) {
    const side = order(heap, heap.itemOf(left, i), heap.itemOf(right, j));
    heap.push(side <= 0 ? heap.itemOf(ofLeft, i++) : heap.itemOf(ofRight, j));
    if (side >= 0) j += 1;
  }
  heap.pushItems(ofLeft, i, leftSize);
  heap.pushItems(ofRight, j, rightSize);
}

/** -1 unless the word is a packed sequence. */
function lengthOf(heap: Heap, word: Word): number {
  return heap.kindOf(word) === SEQUENCE ? heap.sizeOf(word) : -1;
}

export function len(heap: Heap, sequence: Word): number {
  const length = lengthOf(heap, sequence);
  return length >= 0 ? length : slowly(heap, runtime.len, sequence);
}

export function head(heap: Heap, sequence: Word): Word {
  return lengthOf(heap, sequence) > 0 ? heap.itemOf(sequence, 0) : slowly(heap, runtime.head, sequence);
}

export function tail(heap: Heap, sequence: Word): Word {
  const length = lengthOf(heap, sequence);
  return length > 0 ? subSeq(heap, sequence, 2, length) : slowly(heap, runtime.tail, sequence);
}

export function append(heap: Heap, sequence: Word, item: Word): Word {
  const length = lengthOf(heap, sequence);
  if (length < 0) return slowly(heap, runtime.append, sequence, item);
  const start = heap.top;
  heap.pushItems(sequence, 0, length);
  heap.push(item);
  return popCollection(heap, SEQUENCE, 0, start);
}

export function concat(heap: Heap, left: Word, right: Word): Word {
  if (lengthOf(heap, left) < 0 || lengthOf(heap, right) < 0) return slowly(heap, runtime.concat, left, right);
  const start = heap.top;
  heap.pushItems(left, 0, heap.sizeOf(left));
  heap.pushItems(right, 0, heap.sizeOf(right));
  return popCollection(heap, SEQUENCE, 0, start);
}

export function subSeq(heap: Heap, sequence: Word, from: Word, to: Word): Word {
  const start = heap.top;
  return pushSlice(heap, sequence, from, to)
    ? heap.intern(SEQUENCE, 0, start)
    : slowly(heap, runtime.subSeq, sequence, from, to);
}

/** `SubSeq(s, 1, m) = SubSeq(t, 1, n)`. Long sequences bail out, because the generated code caches their comparison. */
export function arePrefixesEqual(heap: Heap, s: Word, m: Word, t: Word, n: Word): boolean {
  const length = Math.min(lengthOf(heap, s), lengthOf(heap, t));
  if (length < 0) throw BAILOUT;
  if (m === n && m <= length) {
    let index = s === t ? m : 0;
    while (index < m && heap.itemOf(s, index) === heap.itemOf(t, index)) index += 1;
    if (index === m) return true;
  }
  return equal(heap, subSeq(heap, s, 1, m), subSeq(heap, t, 1, n));
}

/** Pushes the items of `SubSeq(sequence, from, to)`. Returns false, and pushes nothing, if that is not a packed sequence. */
export function pushSlice(heap: Heap, sequence: Word, from: Word, to: Word): boolean {
  const length = lengthOf(heap, sequence);
  if (length < 0 || from >= BASE || (from <= to && (from < 1 || to > length))) return false;
  if (from <= to) heap.pushItems(sequence, from - 1, to);
  return true;
}

/** An object whose items are those of a sequence. */
export function itemsOf(heap: Heap, sequence: Word): Word {
  if (heap.kindOf(sequence) === SEQUENCE) return sequence;
  const value = unpack(heap, sequence);
  if (!(value instanceof tla.TlaTuple)) throw BAILOUT;
  const start = heap.top;
  for (const item of value) heap.push(pack(heap, item));
  return heap.intern(LIST, 0, start);
}
