import {
  applyFunction,
  asFunction,
  asInteger,
  asSet,
  asString,
  asTuple,
  compare,
  emptyTuple,
  fieldOf,
  isTuple,
  makeFunctionFromEntries,
  makeRecordFromObject,
  makeTuple,
  makeTupleFrom,
} from 'mpcal-ts/runtime';
import type { Value } from 'mpcal-ts/runtime';
import { longAnswerCharacters, pairsPerAnswer } from './listing.ts';

/**
 * Implements the spec's constant operators that depend on byte sizes and key order. They decide how much of a log,
 * snapshot or listing fits in one message.
 */

/** The size limit of a message. Only a single oversized entry may exceed it. */
const portionBytes = 1024 * 1024;

/** The approximate size of an entry or session, excluding its strings. */
const overheadBytes = 64;

/** Short strings are measured in characters, which is faster than counting bytes. */
const shortTextLength = 256;

/** Estimates a value's encoded size. Only strings can be large. */
function sizeOf(value: Value | undefined): number {
  if (typeof value !== 'string') return overheadBytes;
  return overheadBytes + (value.length <= shortTextLength ? value.length : Buffer.byteLength(value));
}

/** Estimates a log entry's encoded size. */
export function sizeOfEntry(entry: Value): number {
  const command = asFunction(fieldOf(entry, 'cmd'));
  const expected = command.get('expected');
  const bytes = sizeOf(command.get('key')) + sizeOf(command.get('value'));
  return expected !== undefined && isTuple(expected) ? bytes + sizeOf(expected.at(0)) : bytes;
}

/** `Fitting(entries)` returns the number of leading entries that fit in one message, at least one. */
export function fittingEntries(entries: Value): Value {
  let bytes = 0;
  let count = 0;
  for (const entry of asTuple(entries)) {
    bytes += sizeOfEntry(entry);
    if (bytes > portionBytes && count > 0) break;
    count += 1;
  }
  return count;
}

/** Binary search for the first index at which a monotonic condition holds. Returns `size` if there is none. */
function firstPosition(size: number, holds: (position: number) => boolean): number {
  let [low, high] = [0, size];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (holds(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** The tables of a state machine, in the order of their transfer. The last two are the generations of its receipts. */
const tableNames = ['data', 'sessions', 'earlier', 'recent'] as const;

/**
 * `SnapshotPart(sm, after)` returns the next chunk of a snapshot. The cursor `after` starts as `<<>>`, and continues as
 * the name of a table and the last key sent: `<<"data", key>>`.
 */
export function snapshotPart(stateMachine: Value, after: Value): Value {
  const [kind = 'data', last] = [...asTuple(after)];
  const receipts = asFunction(stateMachine).get('receipts');
  const tables = { data: emptyTuple as Value, sessions: emptyTuple as Value };
  const generations = { earlier: emptyTuple as Value, recent: emptyTuple as Value };
  const part = (end: Value, isLast: boolean): Value => {
    const content = { ...tables, last: end, isLast };
    if (receipts === undefined) return makeRecordFromObject(content);
    const count = fieldOf(receipts, 'count');
    return makeRecordFromObject({ ...content, receipts: makeRecordFromObject({ ...generations, count }) });
  };
  let bytes = 0;
  let end: Value = after;
  for (const name of tableNames.slice(tableNames.findIndex((table) => table === kind))) {
    const source = name in tables ? stateMachine : receipts;
    if (source === undefined) break;
    const whole = asFunction(fieldOf(source, name));
    const from =
      name === kind && last !== undefined
        ? firstPosition(whole.size, (position) => compare(whole.keyAt(position), last) > 0)
        : 0;
    const taken: (readonly [Value, Value])[] = [];
    for (let position = from; position < whole.size && bytes < portionBytes; position += 1) {
      const [key, value] = [whole.keyAt(position), whole.valueAt(position)];
      bytes += sizeOf(key) + sizeOf(value);
      taken.push([key, value]);
      end = makeTuple(name, key);
    }
    Object.assign(name in tables ? tables : generations, { [name]: makeFunctionFromEntries(taken) });
    if (from + taken.length < whole.size) return part(end, false);
  }
  return part(end, true);
}

/** `Listing(cmd, data, keys)` returns the pairs with the given prefix, starting at `from`, that fit in one response. */
export function listing(command: Value, data: Value, keys: Value): Value {
  const sorted = asSet(keys);
  const { size } = sorted;
  const [prefix, from] = [asString(fieldOf(command, 'key')), fieldOf(command, 'from')];
  const limit = Math.min(asInteger(fieldOf(command, 'limit')), pairsPerAnswer);
  const least = compare(from, prefix) < 0 ? prefix : from;
  const found: Value[] = [];
  let characters = 0;
  let position = firstPosition(size, (at) => compare(sorted.elementAt(at), least) >= 0);
  for (; position < size && found.length < limit && characters < longAnswerCharacters; position += 1) {
    const key = asString(sorted.elementAt(position));
    if (!key.startsWith(prefix)) break;
    const value = asString(applyFunction(data, key));
    characters += key.length + value.length;
    found.push(makeTuple(key, value));
  }
  return makeTupleFrom(found);
}
