/** The shapes of words. See shapes.ts. */
import type { Heap } from './heap.ts';
import type { Shape } from './shapes.ts';
import { MIXED } from './shapes.ts';
import type { Word } from './word.ts';
import { ABSENT, BASE, FUNCTION, INTEGER, MODEL_VALUE, SEQUENCE, SET, SHAPE, STRING } from './word.ts';

// The names of parts. The keys of a function are named by its negated size, and items from `firstPartOf` on.
const ELEMENTS = 0;
const VALUES = 1;

/** Longer sequences and records have one shape for all their items, as has any other function. */
export const LONGEST_TUPLE = 6;
export const LONGEST_RECORD = 16;

/** True if comparing the word with any element of the SET certainly raises no error. */
export function isComparable(heap: Heap, set: Word, word: Word): boolean {
  const size = heap.sizeOf(set);
  const kind = heap.kindOf(word);
  if (size === 0 || kind === MODEL_VALUE) return true;
  if (kind <= STRING) return kind === heap.kindOf(heap.itemOf(set, size - 1));
  return heap.shapes.withPart(shapeOf(heap, set), ELEMENTS, shapeOf(heap, word)) !== MIXED;
}

export function shapeOf(heap: Heap, word: Word): Shape {
  if (word < BASE) return INTEGER;
  const known = heap.cells[word + SHAPE] as Shape;
  return known !== ABSENT ? known : (heap.cells[word + SHAPE] = newShapeOf(heap, word));
}

/** Functions of different sizes differ before any keys are compared, and those on different domains before any values. */
function newShapeOf(heap: Heap, word: Word): Shape {
  const { shapes } = heap;
  const kind = heap.kindOf(word);
  if (kind <= STRING) return kind;
  if (kind > SET) return MIXED;
  const size = heap.sizeOf(word);
  if (size === 0) return kind === SET ? SET : FUNCTION;
  if (kind === SET) return shapes.withPart(SET, ELEMENTS, shapeOfItems(heap, word));
  const link = heap.linkOf(word);
  const keys = kind === SEQUENCE ? INTEGER : shapeOfItems(heap, link);
  let shape = shapes.withPart(FUNCTION, keysOf(size), keys);
  if (kind === SEQUENCE ? size > LONGEST_TUPLE : size > LONGEST_RECORD || keys !== STRING)
    return shapes.withPart(shape, VALUES, shapeOfItems(heap, word));
  if (shapes.isFull) return MIXED;
  const first = firstPartOf(heap, link, size);
  for (let index = 0; index < size; index += 1)
    shape = shapes.withPart(shape, first + index, shapeOf(heap, heap.itemOf(word, index)));
  return shape;
}

function keysOf(size: number): number {
  return -Math.min(size, LONGEST_TUPLE + 1);
}

/** The name of the first item of a tuple, or of a record with the field names `link`. The other items follow it. */
export function firstPartOf(heap: Heap, link: Word, size: number): number {
  return link === 0 ? size * LONGEST_TUPLE : heap.pin(link);
}

function shapeOfItems(heap: Heap, word: Word): Shape {
  let shape: Shape = MODEL_VALUE;
  let last = shape;
  for (let index = 0, size = heap.sizeOf(word); index < size; index += 1) {
    const next = shapeOf(heap, heap.itemOf(word, index));
    if (next !== last) shape = heap.shapes.join(shape, (last = next));
  }
  return shape;
}

/** The join of the elements of a SET and a tuple or record, without the items of that. */
export function joinedOutline(heap: Heap, set: Word, kind: number, size: number): Shape {
  const { shapes } = heap;
  const functions = shapes.join(shapes.partOf(shapeOf(heap, set), ELEMENTS), FUNCTION);
  return shapes.withPart(functions, keysOf(size), kind === SEQUENCE ? INTEGER : STRING);
}
