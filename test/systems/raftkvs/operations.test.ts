import { expect, it } from 'vitest';
import { model } from '../../../generated/raftkvs/raftkvs.ts';
import { toValue } from '../../../runtime/index.ts';
import type { Plain } from '../../../runtime/index.ts';
import { plainPut, wholeRange } from '../../../systems/raftkvs/protocol/operations.ts';
import type { ResultOf } from '../../../systems/raftkvs/protocol/operations.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { TestCluster } from './cluster.ts';

useVirtualTime();

const everything = { key: '', end: [''] };
const never = new AbortController().signal;

it('each write gets a revision, and earlier ones can be read', async (context) => {
  const { store, operations } = await (await TestCluster.during(context)).open();
  expect(await operations.execute(plainPut('a', '1'))).toEqual({ kind: 'done', revision: 2 });
  await store.put('a', '2');
  const compare = [{ key: 'a', end: [], field: 'version', relation: '=', operand: 2 }] as const;
  const success = [{ op: 'delete', key: 'a', end: [], withPairs: false } as const, plainPut('b', '3')];
  expect(await operations.execute({ op: 'txn', compare, success, failure: [] })).toMatchObject({
    ok: true,
    revision: 4,
  });
  const at = async (revision: number) =>
    ((await operations.execute({ ...wholeRange(everything), revision })) as ResultOf<'pairs'>).pairs;
  expect(await Promise.all([1, 2, 3, 4].map(at))).toEqual([
    [],
    [{ key: 'a', value: '1', created: 2, modified: 2, version: 1, lease: '' }],
    [{ key: 'a', value: '2', created: 2, modified: 3, version: 2, lease: '' }],
    [{ key: 'b', value: '3', created: 4, modified: 4, version: 1, lease: '' }],
  ]);
});

it('a page ends with the pair that reaches a megabyte, or at its limit', async (context) => {
  const { operations } = await (await TestCluster.during(context, { servers: 1 })).open();
  const lengths = { a: 2 ** 20 - 3, b: 1, c: 1, d: 1 };
  for (const [key, length] of Object.entries(lengths))
    await operations.execute(plainPut(key, 'x'.repeat(length)));
  const page = async (key: string, limit: number): Promise<unknown> => {
    const range = { ...wholeRange({ key, end: [''] }), shows: 'page', limit } as const;
    const { pairs, more } = (await operations.execute(range)) as ResultOf<'pairs'>;
    return [pairs.map((pair) => pair.key).join(''), more];
  };
  expect([await page('a', 0), await page('b', 2), await page('b', 3)]).toEqual([
    ['ab', true],
    ['bc', true],
    ['bcd', false],
  ]);
});

it('a watch waits until the keys of an expired lease go, at one revision', async (context) => {
  const { operations } = await (await TestCluster.during(context)).open();
  const id = '00000000000000ab';
  const start = performance.now();
  await operations.execute({ op: 'grant', id, ttl: 1, at: 0 });
  const success = ['a', 'b'].map((key) => plainPut(key, 'x', id));
  const { revision } = await operations.execute({ op: 'txn', compare: [], success, failure: [] });
  let result = await operations.changes(everything, revision + 1, never);
  while (result.revision === revision) result = await operations.changes(everything, revision + 1, never);
  expect(performance.now() - start).toBeGreaterThan(1_000);
  expect(performance.now() - start).toBeLessThan(1_500);
  expect(result).toMatchObject({
    changes: ['a', 'b'].map((key) => ({ revision: revision + 1, pair: { key, version: 0 } })),
  });
});

it('comparisons order the ids of leases as numbers with a sign', async (context) => {
  const { operations } = await (await TestCluster.during(context, { servers: 1 })).open();
  const ascending = ['8000000000000000', 'ffffffffffffffff', '', '0000000000000001', '7fffffffffffffff'];
  for (const id of ascending.filter(Boolean)) await operations.execute({ op: 'grant', id, ttl: 1000, at: 0 });
  for (const [position, id] of ascending.entries()) {
    await operations.execute(plainPut('a', '', id));
    for (const [other, operand] of ascending.entries()) {
      const compare = [{ key: 'a', end: [], field: 'lease', relation: '<', operand }] as const;
      const result = await operations.execute({ op: 'txn', compare, success: [], failure: [] });
      expect(result, `${id} < ${operand}`).toMatchObject({ ok: position < other });
    }
  }
});

it("a put's missing lease comes before its missing key, except in a transaction", async (context) => {
  const { operations } = await (await TestCluster.during(context, { servers: 1 })).open();
  const put = { ...plainPut('a', '', '0000000000000001'), keepsValue: true };
  expect(await operations.execute(put)).toMatchObject({ error: 'no lease' });
  const transaction = { op: 'txn', compare: [], success: [put], failure: [] } as const;
  expect(await operations.execute(transaction)).toMatchObject({ error: 'no key' });
});

it('small requests that share a batch do not flush the history of a waiting watch', async (context) => {
  // This quota gives the history 8 MB, which the deleted values exceed.
  const settings = 'quota: 24MB\npersist: false';
  const { store } = await (await TestCluster.during(context, { servers: 1, settings })).open();
  const keys = Array.from({ length: 7 }, (_, position) => `large/${position}`);
  for (const key of keys) await store.put(key, 'x'.repeat(1_500_000));
  const watch = await store.watch('quiet');
  await Promise.all(keys.map((key) => store.delete(key)));
  await store.put('quiet', 'still');
  expect((await watch.next()).value).toMatchObject({ events: [{ pair: { value: 'still' } }] });
  await watch.return();
});

it('puts in a row have the effect of single ones, and leave a full history nearly full', () => {
  const { operators: spec } = model();
  const room = 2_000_000;
  const after = (withPairs: boolean) => {
    const ops = Array.from({ length: 1_000 }, (_, n) => ({
      ...plainPut(`k${(n * n) % 97}`, `v${n}`),
      withPairs,
    }));
    let machine = spec.WithRoom(spec.WithRevisions(spec.EmptyStateMachine()), room);
    for (let round = 0; round < 5; round += 1) [machine] = spec.ExecutedAll(ops, machine) as [Plain];
    const { history, ...tables } = machine as {
      history: { changes: Map<number, { offset: number; revision: number }>; size: number; oldest: number };
    };
    const rows = [...history.changes.values()];
    const free = room - (history.size - (rows[0]?.offset ?? 0));
    expect([free >= 0, free < room / 1024 + 520, history.oldest]).toEqual([true, true, rows[0]?.revision]);
    return { tables, rows: rows.slice(-3_900) };
  };
  expect(after(false)).toEqual(after(true));
});

it('a step of applying ends with the first entry that packs several operations', () => {
  const entryOf = (count: number) => ({ cmd: { type: 'batch', ops: Array(count).fill(plainPut('k', 'v')) } });
  const log = toValue({ index: 10, entries: [1, 1, 2, 2, 1, 1].map(entryOf) });
  const ends = [10, 13, 14, 16].map((from) => model().operators.Affordable(log, from, 16));
  expect(ends).toEqual([13, 14, 16, 16]);
});

it('a step of applying also ends with an entry that may delete many keys', () => {
  const batch = (op: Plain) => ({ type: 'batch', ops: [op] });
  const commands = [
    batch({ op: 'delete', end: [] }),
    batch({ op: 'renew' }),
    batch({ op: 'delete', end: [''] }),
    batch({ op: 'revoke' }),
    { type: 'expire', value: '' },
    { type: 'put', value: '' },
  ];
  const log = toValue({ index: 0, entries: commands.map((cmd) => ({ cmd })) });
  expect([0, 3, 4].map((from) => model().operators.Affordable(log, from, 6))).toEqual([3, 4, 5]);
});
