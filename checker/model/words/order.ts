/** Equality and order of words. Both throw the runtime's error for values that TLC cannot compare, such as 1 and "a". */
import { TlaEvaluationError, compare, equals } from '../../../runtime/tla/index.ts';
import type { Heap } from './heap.ts';
import { unpack } from './packing.ts';
import type { Word } from './word.ts';
import { ABSENT, BASE, BOXED, FUNCTION, ITEMS, MODEL_VALUE, SEQUENCE, STRING } from './word.ts';

export function equal(heap: Heap, a: Word, b: Word): boolean {
  if (a === b) return true;
  if (a >= BASE || b >= BASE) requireComparable(heap, a, b);
  return false;
}

function requireComparable(heap: Heap, a: Word, b: Word): void {
  const kind = heap.kindOf(a);
  const other = heap.kindOf(b);
  // Collections of different sizes, as in `queue # <<>>`, differ before any items are compared.
  const mayClash =
    kind === other
      ? kind > STRING && heap.sizeOf(a) === heap.sizeOf(b)
      : kind !== MODEL_VALUE && other !== MODEL_VALUE;
  if (mayClash) order(heap, a, b);
}

/** Negative, zero or positive, as the runtime's `compare`. */
export function order(heap: Heap, a: Word, b: Word): number {
  if (a === b || (a < BASE && b < BASE)) return a - b;
  const known = heap.orders.get(a, b, 0);
  return known !== ABSENT ? known : heap.orders.set(a, b, 0, structuralOrder(heap, a, b));
}

/** The words differ. */
function structuralOrder(heap: Heap, a: Word, b: Word): number {
  const kind = heap.kindOf(a);
  const other = heap.kindOf(b);
  if (kind !== other) {
    if (kind === MODEL_VALUE || other === MODEL_VALUE) return kind - other;
    const areFunctions = Math.min(kind, other) === SEQUENCE && Math.max(kind, other) === FUNCTION;
    return (areFunctions && heap.sizeOf(a) - heap.sizeOf(b)) || orderOfValues(heap, a, b);
  }
  if (kind <= STRING || kind === BOXED) return orderOfValues(heap, a, b);
  if (heap.sizeOf(a) !== heap.sizeOf(b)) return heap.sizeOf(a) - heap.sizeOf(b);
  if (heap.linkOf(a) !== heap.linkOf(b)) return order(heap, heap.linkOf(a), heap.linkOf(b));
  const { cells } = heap;
  let at = ITEMS;
  while (cells[a + at] === cells[b + at]) at += 1;
  const left = cells[a + at] as Word;
  const right = cells[b + at] as Word;
  // Fields of different types are no error if another field tells the records apart. The runtime decides that.
  if (kind === FUNCTION) {
    if (areOfTwoTypes(heap.kindOf(left), heap.kindOf(right))) return orderOfValues(heap, a, b);
    try {
      return order(heap, left, right);
    } catch (error) {
      if (!(error instanceof TlaEvaluationError)) throw error;
      return orderOfValues(heap, a, b);
    }
  }
  return order(heap, left, right);
}

function areOfTwoTypes(kind: number, other: number): boolean {
  return kind !== other && kind !== MODEL_VALUE && other !== MODEL_VALUE && Math.min(kind, other) <= STRING;
}

function orderOfValues(heap: Heap, a: Word, b: Word): number {
  const left = unpack(heap, a);
  const right = unpack(heap, b);
  equals(left, right);
  return compare(left, right) < 0 ? -1 : 1;
}

/** The index of a word among sorted ones, or `~i` if it would be inserted at index i. */
export function search(heap: Heap, words: Int32Array, from: number, count: number, word: Word): number {
  let low = 0;
  let high = count;
  while (low < high) {
    const middle = (low + high) >> 1;
    const side = order(heap, word, words[from + middle] as Word);
    if (side === 0) return middle;
    if (side < 0) high = middle;
    else low = middle + 1;
  }
  return ~low;
}

const HINTS = 1 << 13;
const hints = new Uint8Array(HINTS);

/** The index at which the element was last found in the SET. It may be stale, so verify it. */
export function hintOf(set: Word, element: Word): number {
  return hints[(element ^ (set << 4)) & (HINTS - 1)] as number;
}

export function isAtHint(heap: Heap, set: Word, element: Word): boolean {
  const hint = hintOf(set, element);
  return hint < heap.sizeOf(set) && heap.itemOf(set, hint) === element;
}

function noteHint(set: Word, element: Word, index: number): number {
  return (hints[(element ^ (set << 4)) & (HINTS - 1)] = index);
}

/** The index of an element of a SET, or -1. Never throws. */
export function indexIn(heap: Heap, set: Word, element: Word): number {
  return isAtHint(heap, set, element) ? hintOf(set, element) : scan(heap, set, element);
}

function scan(heap: Heap, set: Word, element: Word): number {
  const { cells } = heap;
  const first = set + ITEMS;
  for (let at = first, end = first + heap.sizeOf(set); at < end; at += 1)
    if (cells[at] === element) return noteHint(set, element, at - first);
  return -1;
}

/** `search` in a SET. Throws if the element cannot be compared with its neighbours. */
export function searchIn(heap: Heap, set: Word, element: Word): number {
  const index = search(heap, heap.cells, set + ITEMS, heap.sizeOf(set), element);
  return index < 0 ? index : noteHint(set, element, index);
}
