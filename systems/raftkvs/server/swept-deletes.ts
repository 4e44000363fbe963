/** Finds the deletes of entries that pushed their own changes out of the history, such as one very large delete. */
import { asFunction, asSet, asTuple, domain, fieldOf, makeSet } from 'mpcal-ts/runtime';
import type { Value } from 'mpcal-ts/runtime';
import { firstPosition, rank } from '../protocol/key-order.ts';
import { keyBehind } from '../protocol/listing.ts';
import type { KeyRange } from '../protocol/operations.ts';

/** A state machine, and the index of the last entry that it has applied. */
export interface Applied {
  readonly stateMachine: Value;
  readonly index: number;
}

/** The commands of RaftLog.tla that create no key. */
const createNoKey: ReadonlySet<Value> = new Set([
  'get',
  'delete',
  'list',
  'open',
  'server',
  'query',
  'watch',
  'members',
  'noop',
  'end',
  'revisions',
  'expire',
  'resize',
  'skip',
]);

/**
 * Returns ranges that cover each key that was deleted between two states. Returns undefined if that
 * is unknown, because a snapshot has replaced the entries, or because one has a command of the user's own module.
 */
export function sweptDeletes(before: Applied, after: Applied, log: Value): KeyRange[] | undefined {
  const written = keysPutBetween(log, before.index, after.index);
  if (written === undefined) return undefined;
  const ranges: KeyRange[] = written.map((key) => ({ key, end: [] }));
  // Apart from the written keys, the later keys are a subset of the earlier ones.
  const earlier = unwrittenKeys(before, written);
  const later = unwrittenKeys(after, written);
  const deleted = earlier.size - later.size;
  if (deleted === 0) return ranges;
  const keys = asSet(domain(fieldOf(before.stateMachine, 'data')));
  const nthDeleted = (count: number): string => {
    const isReached = (position: number): boolean => {
      const bound = keyBehind(keys.elementAt(position) as string);
      return earlier.countBefore(bound) - later.countBefore(bound) >= count;
    };
    return keys.elementAt(firstPosition(keys.size, isReached)) as string;
  };
  return [...ranges, { key: nthDeleted(1), end: [keyBehind(nthDeleted(deleted))] }];
}

/** Counts the keys of a state that are not among the written ones, without visiting them. */
function unwrittenKeys(
  { stateMachine }: Applied,
  written: readonly string[],
): { readonly size: number; countBefore(bound: string): number } {
  const data = asFunction(fieldOf(stateMachine, 'data'));
  const keys = domain(data);
  const excluded = makeSet(written.filter((key) => data.get(key) !== undefined));
  return {
    size: data.size - asSet(excluded).size,
    countBefore: (bound) => rank(keys, bound) - rank(excluded, bound),
  };
}

function keysPutBetween(log: Value, afterIndex: number, lastIndex: number): string[] | undefined {
  const dropped = fieldOf(log, 'index') as number;
  if (dropped > afterIndex) return undefined;
  const entries = asTuple(fieldOf(log, 'entries'));
  const keys: string[] = [];
  for (let index = afterIndex + 1; index <= lastIndex; index++) {
    const command = fieldOf(entries.valueAt(index - dropped - 1), 'cmd');
    const type = fieldOf(command, 'type');
    if (type === 'batch') addKeysPutBy(fieldOf(command, 'ops'), keys);
    else if (type === 'put' || type === 'cas') keys.push(fieldOf(command, 'key') as string);
    else if (!createNoKey.has(type)) return undefined;
  }
  return keys;
}

/** Takes both lists of a transaction. */
function addKeysPutBy(operations: Value, keys: string[]): void {
  const list = asTuple(operations);
  for (let position = 0; position < list.length; position++) {
    const operation = list.valueAt(position);
    const name = fieldOf(operation, 'op');
    if (name === 'put') keys.push(fieldOf(operation, 'key') as string);
    if (name !== 'txn') continue;
    addKeysPutBy(fieldOf(operation, 'success'), keys);
    addKeysPutBy(fieldOf(operation, 'failure'), keys);
  }
}
