import { encodeValue, toValue } from 'mpcal-ts/runtime';
import type { Plain } from 'mpcal-ts/runtime';
import { expect, it } from 'vitest';
import { storedForm } from '../../../systems/raftkvs/protocol/bytes.ts';
import {
  faultOf,
  operationLimitBytes,
  sizeOfOperation,
} from '../../../systems/raftkvs/protocol/operation-checks.ts';
import { plainPut, wholeRange } from '../../../systems/raftkvs/protocol/operations.ts';
import type {
  Comparison,
  KeyOperation,
  Operation,
  Transaction,
} from '../../../systems/raftkvs/protocol/operations.ts';
import { clientFrameLimitBytes, requestLimitBytes } from '../../../systems/raftkvs/protocol/requests.ts';

const causeOf = (operation: Operation) => faultOf(operation)?.cause;
const put = (key: string) => plainPut(key, 'v');
const get: KeyOperation = { op: 'get', key: 'k' };
const remove = (key: string, ...end: string[]): KeyOperation => ({
  op: 'delete',
  key,
  end,
  withPairs: false,
});
const txn = (
  success: KeyOperation[],
  failure: KeyOperation[] = [],
  compare: Comparison[] = [],
): Transaction => ({ op: 'txn', compare, success, failure });
const times = <Item>(count: number, item: Item): Item[] => Array.from({ length: count }, () => item);
const hasValue = (key: string, operand: string): Comparison => ({
  key,
  end: [],
  field: 'value',
  relation: '=',
  operand,
});
const nested = (depth: number): KeyOperation => (depth === 0 ? get : txn([nested(depth - 1)]));

it('a transaction shares a budget of 128 with the nested ones, and nests eight deep', () => {
  expect(causeOf(txn(times(128, get), times(128, get), times(128, hasValue('k', ''))))).toBeUndefined();
  expect(causeOf(txn([txn(times(126, get))], [get, get]))).toBeUndefined();
  for (const wrong of [
    txn(times(129, get)),
    txn([], times(129, get)),
    txn([], [], times(129, hasValue('k', ''))),
    txn([txn(times(127, get))], [get, get]),
    txn(times(20, txn(times(20, txn(times(20, get)))))),
  ])
    expect(causeOf(wrong)).toBe('too many operations');
  expect([8, 9, 1_000].map((depth) => causeOf(nested(depth)))).toEqual([undefined, 'too deep', 'too deep']);
});

it.each<[string, boolean, KeyOperation[]]>([
  ['two puts', true, [put('a'), put('a')]],
  ['a put and a later delete', true, [put('a'), remove('a')]],
  ['a put in a deleted range', true, [remove('a', 'c'), put('b')]],
  ['a put and a nested one', true, [put('a'), txn([], [put('a')])]],
  ['puts in two nested transactions', true, [txn([put('a')]), txn([], [put('a')])]],
  ['a nested put and a delete', true, [txn([put('a')]), remove('a')]],
  ['a put and a nested delete', true, [put('a'), txn([remove('a')])]],
  ['a nested delete and a later nested put', true, [txn([remove('a')]), txn([put('a')])]],
  ['a nested put and a later nested delete', false, [txn([put('a')]), txn([remove('a')])]],
  ['a put at the end of a deleted range', false, [remove('a', 'c'), put('c'), remove('b')]],
  ['a put and a delete without an upper bound', false, [remove('a', ''), put('b')]],
  [
    'writes in both lists of a nested transaction',
    false,
    [txn([put('a'), put('b')], [put('a'), remove('b')])],
  ],
])('%s count as a duplicate key: %s, as in etcd', (_name, isDuplicate, list) => {
  const expected = isDuplicate ? 'duplicate key' : undefined;
  expect([causeOf(txn(list)), causeOf(txn([], list))]).toEqual([expected, expected]);
});

it('the largest pair can be put and compared, and every accepted operation fits into a frame', () => {
  const text = 'x'.repeat(requestLimitBytes - 1);
  const binary = storedForm(Buffer.alloc(requestLimitBytes - 1, 0xff));
  const far = { ...wholeRange({ key: 'a', end: ['b'] }), revision: 2 ** 52, limit: 2 ** 52 };
  const filters = times(4, { field: 'modified', relation: '!=', operand: 2 ** 52 } as const);
  for (const fitting of [
    plainPut('k', binary),
    txn([plainPut('k', text)], [get], [hasValue('k', text)]),
    txn(times(63, txn(times(63, { ...far, filters })))),
  ]) {
    expect(causeOf(fitting)).toBeUndefined();
    expect(encodeValue(toValue(fitting as Plain)).length).toBeLessThan(sizeOfOperation(fitting) + 512 * 1024);
  }
  expect(operationLimitBytes + 512 * 1024).toBeLessThan(clientFrameLimitBytes);
  for (const large of [
    plainPut('kk', text),
    plainPut('kk', binary),
    txn(['a', 'b', 'c'].map((key) => plainPut(key, text))),
  ])
    expect(causeOf(large)).toBe('too large');
});

it('lease ids, times to live, numbers and stored forms must be well-formed', () => {
  const id = '00000000000000ab';
  const grant = (ttl: number): Operation => ({ op: 'grant', id, ttl, at: 0 });
  expect([0, 1, 1.5, 9e9, 9e9 + 1].map(grant).map(causeOf)).toEqual([
    'ttl',
    undefined,
    'ttl',
    undefined,
    'ttl',
  ]);
  const wrong: Operation[] = [
    { op: 'grant', id: '0'.repeat(16), ttl: 1, at: 0 },
    { op: 'renew', id, at: -1 },
    { op: 'revoke', id: id.toUpperCase() },
    { op: 'compact', revision: NaN },
    { ...wholeRange({ key: '', end: [''] }), limit: -1 },
    plainPut('k', 'v', 'ab'),
    plainPut('k', '\ud800'),
    txn([remove('a', 'a\udfffb')]),
    txn([], [], [{ key: 'k', end: [], field: 'lease', relation: '=', operand: 'ab' }]),
    txn([], [], [{ key: 'k', end: [], field: 'version', relation: '=', operand: 0.5 }]),
  ];
  expect(wrong.map(causeOf)).toEqual(times(wrong.length, 'malformed'));
});
