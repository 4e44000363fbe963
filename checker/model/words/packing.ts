/** Conversion between words and the runtime's values. */
import type { Value } from '../../../runtime/tla/index.ts';
import {
  ModelValue,
  TlaFunctionLike,
  TlaSet,
  TlaTuple,
  canonicalFunction,
  hashOf,
  makeTupleFrom,
  sameValue,
} from '../../../runtime/tla/index.ts';
import { EnumeratedSet } from '../../../runtime/tla/sets/enumerated-set.ts';
import type { Heap } from './heap.ts';
import type { Word } from './word.ts';
import {
  BASE,
  BOXED,
  FALSE,
  FUNCTION,
  ITEMS,
  MODEL_VALUE,
  SEQUENCE,
  SET,
  SLOT,
  STRING,
  TRUE,
} from './word.ts';

/** The word of a value. Evaluates its lazy parts, which may throw TlaEvaluationError. */
export function pack(heap: Heap, value: Value): Word {
  if (typeof value === 'boolean') return value ? TRUE : FALSE;
  if (typeof value === 'number' && value < BASE && value > -BASE) return value | 0;
  heap.lastUser = undefined;
  return heap.words.get(value) ?? packUnknown(heap, value);
}

function packUnknown(heap: Heap, value: Value): Word {
  if (typeof value === 'string') return heap.wrap(STRING, value);
  if (value instanceof ModelValue) return heap.wrap(MODEL_VALUE, value);
  if (value instanceof TlaSet && value.size <= heap.largestCollection)
    return packAll(heap, SET, value.toArray());
  if (!(value instanceof TlaFunctionLike)) return box(heap, value);
  const whole = value.evaluated();
  const { size } = whole;
  if (size > heap.largestCollection) return box(heap, whole);
  if (whole instanceof TlaTuple) return packAll(heap, SEQUENCE, whole.toArray());
  const start = heap.top;
  for (let index = 0; index < size; index += 1) heap.push(pack(heap, whole.keyAt(index)));
  const domain = heap.intern(SET, 0, start);
  for (let index = 0; index < size; index += 1) heap.push(pack(heap, whole.valueAt(index)));
  return heap.intern(FUNCTION, domain, start);
}

function packAll(heap: Heap, kind: number, items: readonly Value[]): Word {
  const start = heap.top;
  for (let index = 0; index < items.length; index += 1) heap.push(pack(heap, items[index] as Value));
  return heap.intern(kind, 0, start);
}

/** A box may share most of its memory with others, or none. This many cells are charged for it. */
const CELLS_PER_BOX = 512;

function box(heap: Heap, value: Value): Word {
  const hash = hashOf(value);
  const bucket = heap.boxes.get(hash) ?? [];
  const known = bucket.find((word) => sameValue(unpack(heap, word), value));
  if (known !== undefined) return known;
  const word = heap.wrap(BOXED, value);
  heap.boxes.set(hash, [...bucket, word]);
  if (typeof value === 'object') heap.allocated += CELLS_PER_BOX;
  return word;
}

/** The value of a word. It is the same object for as long as the word lives. */
export function unpack(heap: Heap, word: Word): Value {
  if (word < BASE) return word;
  const slot = heap.cells[word + SLOT] as number;
  if (slot !== 0) return heap.values[slot] as Value;
  const items = unpackAll(heap, heap.cells, word + ITEMS, heap.sizeOf(word));
  const value = collectionValue(heap, heap.kindOf(word), heap.linkOf(word), items);
  heap.attach(word, value);
  return value;
}

/** The values of `count` consecutive words. */
export function unpackAll(heap: Heap, words: Int32Array, from: number, count: number): Value[] {
  const values: Value[] = [];
  for (let at = from; at < from + count; at += 1) values.push(unpack(heap, words[at] as Word));
  return values;
}

function collectionValue(heap: Heap, kind: number, domain: Word, items: readonly Value[]): Value {
  if (kind === SET) return EnumeratedSet.ofSorted(items);
  if (kind === SEQUENCE) return makeTupleFrom(items);
  return canonicalFunction((unpack(heap, domain) as TlaSet).toArray(), items);
}

/** Pops the items from `start` on, and returns their SET, SEQUENCE or FUNCTION, or its box if it is too large. */
export function popCollection(heap: Heap, kind: number, domain: Word, start: number): Word {
  return heap.top - start <= heap.largestCollection
    ? heap.intern(kind, domain, start)
    : popBox(heap, kind, domain, start);
}

function popBox(heap: Heap, kind: number, domain: Word, start: number): Word {
  const items = unpackAll(heap, heap.stack, start, heap.top - start);
  heap.top = start;
  return box(heap, collectionValue(heap, kind, domain, items));
}
