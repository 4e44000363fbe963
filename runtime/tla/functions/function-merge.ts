import { asFunction } from '../coerce.ts';
import { fail } from '../errors.ts';
import { ARRAY_LIMIT, TlaFunction, canonicalFunction } from './function.ts';
import type { TlaFunctionLike } from './function-like.ts';
import { MAX_RECORD_FIELDS, TlaRecord } from './record.ts';
import { mergeRecords } from './record-merge.ts';
import type { Site } from '../site.ts';
import { sortDistinct } from '../sorted-array.ts';
import { TlaTuple } from './tuple.ts';
import type { Value } from '../value.ts';
import { compare, sameValue } from '../value.ts';

/** An operand of @@ up to this size is merged into a large one key by key. */
const KEYWISE_MERGE_LIMIT = 8;

/** `f @@ g`: the left operand wins. */
export function mergeFunctions(f: Value, g: Value, at?: Site): Value {
  const left = asFunction(f, at);
  const right = asFunction(g, at);
  if (right.size === 0 || left === right) return left;
  if (left.size === 0) return right;
  if (left instanceof TlaTuple && right instanceof TlaTuple) {
    return right.length <= left.length ? left : left.concat(right.slice(left.length, right.length));
  }
  if (left.size <= KEYWISE_MERGE_LIMIT) {
    const merged = overwriteKeys(right, left, at);
    if (merged !== undefined) return merged;
  } else if (right.size <= KEYWISE_MERGE_LIMIT && left instanceof TlaFunction) {
    return addMissingKeys(left, right, at);
  }
  if (
    left instanceof TlaRecord &&
    right instanceof TlaRecord &&
    left.size + right.size <= MAX_RECORD_FIELDS
  ) {
    return mergeRecords(left, right);
  }
  return joinedInOrder(left, right) ?? mergeAll(left, right, at);
}

/**
 * Joins a large function with one whose keys all come later, without visiting its own. The keys must all be strings, or
 * all integers. Values of one type are adjacent in the canonical order, so checking both ends is enough.
 */
function joinedInOrder(left: TlaFunctionLike, right: TlaFunctionLike): Value | undefined {
  if (left.size <= ARRAY_LIMIT || !(right instanceof TlaFunction)) return undefined;
  const first = right.entryAt(0).key;
  const last = right.entryAt(right.size - 1).key;
  if (left instanceof TlaTuple && first === left.size + 1 && last === left.size + right.size)
    return left.concat(TlaTuple.of(right.values()));
  if (!(left instanceof TlaFunction) || typeof last === 'object') return undefined;
  const isInOrder =
    typeof left.entryAt(0).key === typeof last && compare(left.entryAt(left.size - 1).key, first) < 0;
  return isInOrder ? left.followedBy(right) : undefined;
}

/** Adds or replaces a few pairs in `base`. Returns undefined if its representation does not support that. */
function overwriteKeys(base: TlaFunctionLike, pairs: TlaFunctionLike, at?: Site): Value | undefined {
  let result: TlaFunctionLike = base;
  for (let i = 0; i < pairs.size; i++) {
    const key = pairs.keyAt(i);
    const value = pairs.valueAt(i);
    if (result instanceof TlaTuple && typeof key === 'number' && key >= 1 && key <= result.length + 1) {
      result = key > result.length ? result.append(value) : result.with(key - 1, value);
    } else if (result instanceof TlaRecord && result.get(key) !== undefined) {
      result = result.with(result.shape.indexOf(key as string), value);
    } else if (result instanceof TlaFunction) {
      result = result.replaced(key, value) ?? result.extended(key, value, at);
    } else {
      return undefined;
    }
  }
  return result;
}

function addMissingKeys(base: TlaFunction, pairs: TlaFunctionLike, at?: Site): Value {
  let result: TlaFunctionLike = base;
  for (let i = 0; i < pairs.size; i++) {
    const key = pairs.keyAt(i);
    if (result.get(key) !== undefined) continue;
    if (!(result instanceof TlaFunction)) return mergeAll(result, pairs, at);
    result = result.extended(key, pairs.valueAt(i), at);
  }
  return result;
}

function mergeAll(left: TlaFunctionLike, right: TlaFunctionLike, at?: Site): Value {
  if (left.size === Infinity || right.size === Infinity) {
    return fail(
      'not-enumerable',
      'Attempted to apply @@ to a function with an infinite domain',
      [left, right],
      at,
    );
  }
  const keys: Value[] = [];
  const values: Value[] = [];
  let i = 0;
  let j = 0;
  while (i < left.size || j < right.size) {
    const order = i === left.size ? 1 : j === right.size ? -1 : compare(left.keyAt(i), right.keyAt(j));
    keys.push(order <= 0 ? left.keyAt(i) : right.keyAt(j));
    values.push(order <= 0 ? left.valueAt(i) : right.valueAt(j));
    if (order <= 0) i++;
    if (order >= 0) j++;
  }
  return canonicalFunction(sortDistinct(keys, at), values);
}

/** Removes a key from f. Returns f itself if the key is not in the domain. */
export function withoutKey(f: TlaFunctionLike, key: Value): TlaFunctionLike {
  if (f.get(key) === undefined) return f;
  if (f instanceof TlaFunction) return f.without(key);
  const keys: Value[] = [];
  const values: Value[] = [];
  for (let i = 0; i < f.size; i++) {
    if (sameValue(f.keyAt(i), key)) continue;
    keys.push(f.keyAt(i));
    values.push(f.valueAt(i));
  }
  return canonicalFunction(keys, values);
}
