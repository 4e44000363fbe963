/** The client's reads and transactions, on the reference store. */
import { expect, it } from 'vitest';
import type { Keys } from '../../../systems/raftkvs/client/pairs.ts';
import { read } from '../../../systems/raftkvs/client/reading.ts';
import type { ReadOptions } from '../../../systems/raftkvs/client/reading.ts';
import { transact } from '../../../systems/raftkvs/client/transactions.ts';
import { plainPut } from '../../../systems/raftkvs/protocol/operations.ts';
import type { Operations } from '../../../systems/raftkvs/protocol/operations.ts';
import { emptyStore, execute } from './workload/reference-store.ts';

/** It has the keys a to e at revision 6, and pages of two pairs. Another client overwrites e after each request. */
function busyStore(): Operations {
  let store = emptyStore;
  for (const key of 'abcde') [, store] = execute(store, plainPut(key, 'old'));
  return {
    execute(operation) {
      const paged =
        operation.op === 'range' ? { ...operation, limit: Math.min(operation.limit, 2) } : operation;
      const [result, after] = execute(store, paged);
      [, store] = execute(after, plainPut('e', 'new'));
      return Promise.resolve(result);
    },
    changes: () => Promise.reject(new Error('nobody watches')),
  };
}

it('all pages of a read have the revision of the first', async () => {
  const pairs = [...'abcde'].map((key) => ({ key, value: 'old' }));
  expect(await read(busyStore(), { prefix: '' })).toMatchObject({ pairs, revision: 6, more: false });
});

it('a read of the present starts again if its revision is lost, but not for ever', async () => {
  const losing = (times: number, store = busyStore()): Operations => {
    let losses = 0;
    return {
      ...store,
      execute: (operation) =>
        operation.op === 'range' && operation.revision > 0 && losses++ < times
          ? Promise.resolve({ kind: 'error', error: 'compacted', revision: 9 })
          : store.execute(operation),
    };
  };
  expect(await read(losing(2), { prefix: '' })).toMatchObject({ pairs: { length: 5 }, revision: 8 });
  await expect(read(losing(3), { prefix: '' })).rejects.toThrow('read a smaller range');
  await expect(read(losing(1), { prefix: '' }, { revision: 6 })).rejects.toThrow('read the present');
});

it.each<[Keys, ReadOptions, string, boolean]>([
  [{ from: 'b' }, {}, 'bcde', false],
  [{ before: 'd' }, {}, 'abc', false],
  [{ prefix: '' }, { limit: 3 }, 'abc', true],
  [{ prefix: '' }, { limit: 5 }, 'abcde', false],
  [{ before: 'e' }, { from: 'b' }, 'bcd', false],
  [{ from: 'c' }, { from: 'a' }, 'cde', false],
  [{ prefix: '' }, { from: 'd', after: 'a' }, 'de', false],
])('a read of %j with %j gives %s', async (keys, options, ...expected) => {
  const { pairs, more } = await read(busyStore(), keys, options);
  expect([pairs.map(({ key }) => key).join(''), more]).toEqual(expected);
});

it('a get in a transaction keeps its limit, and counts all keys', async () => {
  const { results } = await transact(busyStore(), { then: [{ get: { from: 'b' }, limit: 1 }] });
  expect(results).toMatchObject([{ pairs: [{ key: 'b' }], count: 4 }]);
});

it('a transaction needs each of its conditions, and both bounds of a test', async () => {
  const holds = async (key: string): Promise<boolean> => {
    const conditions = [
      { key, version: 1 },
      { key, created: { above: 2, below: 4 } },
    ];
    return (await transact(busyStore(), { if: conditions })).ok;
  };
  expect(await Promise.all([...'abc'].map(holds))).toEqual([false, true, false]);
});
