import * as fc from 'fast-check';
import { withoutKey } from '../../../../runtime/tla/functions/function-merge.ts';
import {
  asFunction,
  emptyTuple,
  interval,
  isFunctionLike,
  makeFunction,
  makeRecordFromObject,
  makeTuple,
  mergeFunctions,
  singletonFunction,
} from '../../../../runtime/tla/index.ts';
import type { Value } from '../../../../runtime/tla/index.ts';

const leaf = fc.oneof(
  fc.integer({ min: 0, max: 300 }).map((length) => 'z'.repeat(length)),
  fc.nat(9),
  fc.constantFrom(emptyTuple, makeTuple(1, 2), makeRecordFromObject({ value: 'v', version: 1 })),
  fc.integer({ min: 5, max: 60 }).map((size) => makeFunction(interval(3, size), () => 'some words')),
  fc.integer({ min: 50, max: 300 }).map((size) => makeFunction(interval(1, size), (key) => key)),
);
const path = fc.array(fc.constantFrom<Value>('a', 'b', 'c', 1, 2, 3, makeTuple(1)), { maxLength: 3 });
const deepPath = fc.tuple(path, fc.nat(60)).map(([keys, key]) => [...keys, key]);

/** A few edits at any depth, and whether a restart follows them. */
export const step = fc.record({
  edits: fc.array(fc.tuple(fc.oneof(path, deepPath), fc.option(leaf, { freq: 4, nil: undefined })), {
    maxLength: 3,
  }),
  restarts: fc.boolean(),
});

/** Sets the element at a path, creating the path if needed. An undefined `element` removes it. */
export function changedAt(value: Value, path: readonly Value[], element: Value | undefined): Value {
  const [key, ...rest] = path;
  if (key === undefined) return element ?? emptyTuple;
  // Keys of different types cannot be in one function.
  const holder = isFunctionLike(value) && typeof value.keyAt(0) === typeof key ? value : emptyTuple;
  if (rest.length === 0 && element === undefined) return withoutKey(asFunction(holder), key);
  return mergeFunctions(
    singletonFunction(key, changedAt(holder.get(key) ?? emptyTuple, rest, element)),
    holder,
  );
}
