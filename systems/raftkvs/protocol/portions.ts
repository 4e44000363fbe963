import {
  applyFunction,
  asFunction,
  asInteger,
  asSet,
  asString,
  asTuple,
  compare,
  elementAt,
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
 * The constants of the specification that depend on sizes in bytes and on the order of keys: how much of a log, of a state machine or of the
 * keys goes into one message.
 */

/** A message is not made larger than this, but for a single entry that is. */
const portionBytes = 1024 * 1024;

/** Bytes of an entry or a session beside its texts, about. */
const overheadBytes = 64;

/** Texts up to this length count by their characters, which is quicker than counting their bytes. */
const shortTextLength = 256;

/** About the bytes that a value takes in a message. Only texts can be long. */
function sizeOf(value: Value | undefined): number {
  if (typeof value !== 'string') return overheadBytes;
  return overheadBytes + (value.length <= shortTextLength ? value.length : Buffer.byteLength(value));
}

/** About the bytes of a log entry. */
export function sizeOfEntry(entry: Value): number {
  const command = asFunction(fieldOf(entry, 'cmd'));
  const expected = command.get('expected');
  const bytes = sizeOf(command.get('key')) + sizeOf(command.get('value'));
  return expected !== undefined && isTuple(expected) ? bytes + sizeOf(expected.at(0)) : bytes;
}

/** `Fitting(entries)`: how many entries, from the first, fit into one message; at least one. */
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

/** The first position, from 0, at which a condition holds that then holds for all behind it; `size` if there is none. */
function firstPosition(size: number, holds: (position: number) => boolean): number {
  let [low, high] = [0, size];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (holds(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}

/**
 * `SnapshotPart(sm, after)`: the data behind a key, and when there are no more, the sessions. `after` is where the part before ended:
 * `<<>>` in the beginning, then `<<"data", key>>` or `<<"sessions", client>>`.
 */
export function snapshotPart(stateMachine: Value, after: Value): Value {
  const [kind = 'data', last] = [...asTuple(after)];
  const parts: Record<string, Value> = { data: emptyTuple, sessions: emptyTuple };
  let bytes = 0;
  let end: Value = after;
  for (const name of kind === 'data' ? ['data', 'sessions'] : ['sessions']) {
    const whole = asFunction(fieldOf(stateMachine, name));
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
    parts[name] = makeFunctionFromEntries(taken);
    if (from + taken.length < whole.size) return part(parts, end, false);
  }
  return part(parts, end, true);
}

function part(parts: Readonly<Record<string, Value>>, last: Value, isLast: boolean): Value {
  return makeRecordFromObject({ ...parts, last, isLast });
}

/** `Listing(cmd, data, keys)`: the first pairs whose keys have a prefix and are not before `from`, as many as fit into one answer. */
export function listing(command: Value, data: Value, keys: Value): Value {
  const { size } = asSet(keys);
  const [prefix, from] = [asString(fieldOf(command, 'key')), fieldOf(command, 'from')];
  const limit = Math.min(asInteger(fieldOf(command, 'limit')), pairsPerAnswer);
  const least = compare(from, prefix) < 0 ? prefix : from;
  const found: Value[] = [];
  let characters = 0;
  let position = firstPosition(size, (at) => compare(elementAt(keys, at), least) >= 0);
  for (; position < size && found.length < limit && characters < longAnswerCharacters; position += 1) {
    const key = asString(elementAt(keys, position));
    if (!key.startsWith(prefix)) break;
    const value = asString(applyFunction(data, key));
    characters += key.length + value.length;
    found.push(makeTuple(key, value));
  }
  return makeTupleFrom(found);
}
