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
  makeFunctionFromEntries,
  makeTuple,
  makeTupleFrom,
} from 'mpcal-ts/runtime';
import type { Value } from 'mpcal-ts/runtime';
import { hasPrefix } from './bytes.ts';
import { firstPosition, rank } from './key-order.ts';
import { longAnswerCharacters, pairsPerAnswer } from './listing.ts';

/**
 * Implements the spec's constant operators that depend on byte sizes. They decide how much of a log,
 * snapshot or listing fits in one message.
 */

/** The size limit of a message. Only a single oversized entry may exceed it. */
const portionBytes = 1024 * 1024;

/** The approximate size of an entry or session, excluding its strings. */
const overheadBytes = 64;

/** Short strings are measured in characters, which is faster than counting bytes. */
const shortTextLength = 256;
const weighedTextLength = 1024;

/** Estimates a value's encoded size. Numbers and names are part of the overhead. */
function sizeOf(value: Value | undefined, measureText = sizeOfText): number {
  if (typeof value === 'string') return measureText(value);
  if (typeof value !== 'object') return 0;
  let bytes = overheadBytes;
  const fields = asFunction(value);
  for (let position = 0; position < fields.size; position += 1)
    bytes += sizeOf(fields.valueAt(position), measureText);
  return bytes;
}

function sizeOfText(text: string): number {
  return text.length <= shortTextLength ? text.length : Buffer.byteLength(text);
}

/** Estimates a log entry's encoded size. */
export function sizeOfEntry(entry: Value, measureText = sizeOfText): number {
  const command = asFunction(fieldOf(entry, 'cmd'));
  const key = command.get('key') as string;
  const value = command.get('value') as string;
  const rest = command.get('ops') ?? command.get('expected') ?? command.get('stamps');
  return 2 * overheadBytes + measureText(key) + measureText(value) + sizeOf(rest, measureText);
}

/** An entry's size with only the start of each long string. The rest adds no objects, and little to the time of applying it. */
export function weightOfEntry(entry: Value): number {
  return sizeOfEntry(entry, weightOfText);
}

function weightOfText(text: string): number {
  return Math.min(text.length, weighedTextLength);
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

/** The tables of a state machine by the names that cursors use, in the order of their transfer. */
const tablePaths = Object.entries({
  data: ['data'],
  sessions: ['sessions'],
  earlier: ['receipts', 'earlier'],
  recent: ['receipts', 'recent'],
  created: ['created'],
  updated: ['updated'],
  changes: ['history', 'changes'],
  granted: ['leases', 'granted'],
  renewals: ['leases', 'renewals'],
  attached: ['leases', 'attached'],
  earlierResults: ['results', 'earlier'],
  recentResults: ['results', 'recent'],
});

/** The fields of a state machine that a part has at its top. The others are its `store`. */
const topFields: readonly Value[] = ['data', 'sessions', 'receipts'];

function valueAt(value: Value, path: readonly string[]): Value | undefined {
  return path.reduce<Value | undefined>((inner, name) => inner && asFunction(inner).get(name), value);
}

function withValueAt(value: Value, [name, ...rest]: readonly string[], inner: Value): Value {
  if (name === undefined) return inner;
  const others = entriesOf(value).filter(([key]) => key !== name);
  return makeFunctionFromEntries([...others, [name, withValueAt(fieldOf(value, name), rest, inner)]]);
}

function entriesOf(value: Value): (readonly [Value, Value])[] {
  const fields = asFunction(value);
  return Array.from({ length: fields.size }, (_, at) => [fields.keyAt(at), fields.valueAt(at)] as const);
}

/**
 * `SnapshotPart(sm, after)` returns the next chunk of a snapshot. The cursor `after` starts as `<<>>`, and continues as
 * the name of a table and the last key sent: `<<"data", key>>`.
 */
export function snapshotPart(stateMachine: Value, after: Value): Value {
  const [kind = 'data', last] = [...asTuple(after)];
  const first = tablePaths.findIndex(([name]) => name === kind);
  let part = stateMachine;
  let end = after;
  let bytes = 0;
  let isLast = true;
  for (const [index, [name, path]] of tablePaths.entries()) {
    const table = valueAt(stateMachine, path);
    if (table === undefined) continue;
    const whole = asFunction(index < first || !isLast ? emptyTuple : table);
    const from =
      name === kind && last !== undefined
        ? firstPosition(whole.size, (position) => compare(whole.keyAt(position), last) > 0)
        : 0;
    const taken: (readonly [Value, Value])[] = [];
    for (let position = from; position < whole.size && bytes < portionBytes; position += 1) {
      const key = whole.keyAt(position);
      const value = whole.valueAt(position);
      bytes += 2 * overheadBytes + sizeOf(key) + sizeOf(value);
      taken.push([key, value]);
      end = makeTuple(name, key);
    }
    part = withValueAt(part, path, makeFunctionFromEntries(taken));
    if (from + taken.length < whole.size) isLast = false;
  }
  const fields = entriesOf(part).filter(([name]) => name !== 'opened' && name !== 'sure');
  const store = fields.filter(([name]) => !topFields.includes(name));
  return makeFunctionFromEntries([
    ...fields.filter(([name]) => topFields.includes(name)),
    ...(store.length === 0 ? [] : [['store', makeFunctionFromEntries(store)] as const]),
    ['last', isLast && store.length > 0 ? emptyTuple : end],
    ['isLast', isLast],
  ]);
}

/** `Listing(cmd, data, keys)` returns the pairs with the given prefix, starting at `from`, that fit in one response. */
export function listing(command: Value, data: Value, keys: Value): Value {
  const sorted = asSet(keys);
  const { size } = sorted;
  const prefix = asString(fieldOf(command, 'key'));
  const from = fieldOf(command, 'from');
  const limit = Math.min(asInteger(fieldOf(command, 'limit')), pairsPerAnswer);
  const least = compare(from, prefix) < 0 ? prefix : from;
  const found: Value[] = [];
  let characters = 0;
  let position = rank(sorted, least);
  for (; position < size && found.length < limit && characters < longAnswerCharacters; position += 1) {
    const key = asString(sorted.elementAt(position));
    if (!hasPrefix(key, prefix)) break;
    const value = asString(applyFunction(data, key));
    characters += key.length + value.length;
    found.push(makeTuple(key, value));
  }
  return makeTupleFrom(found);
}
