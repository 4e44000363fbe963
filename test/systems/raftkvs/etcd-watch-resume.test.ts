import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { TestContext } from 'vitest';
import type { WatchCreateRequest } from '../../../systems/raftkvs/etcd/messages.ts';
import type { Draft } from '../../../systems/raftkvs/etcd/protobuf.ts';
import type { KeyOperation } from '../../../systems/raftkvs/protocol/operations.ts';
import { deletedRange, deletesSince, withDeletes } from '../../../systems/raftkvs/server/deleted-ranges.ts';
import type { DeletedRanges } from '../../../systems/raftkvs/server/deleted-ranges.ts';
import { sized } from '../../bulk.ts';
import { seededRandom } from '../../seeded-random.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { quickSettings, TestCluster, until } from './cluster.ts';
import { serveEtcdDuring } from './etcd-api.ts';
import { eventsOf, WatchCall } from './etcd-watch-call.ts';

useVirtualTime();

const large = 'x'.repeat(900_000);

function putOf(key: string, value: string): KeyOperation {
  return { op: 'put', key, value, lease: '', keepsValue: false, keepsLease: false, withPairs: false };
}

function deleteOf(key: string, ...end: string[]): KeyOperation {
  return { op: 'delete', key, end, withPairs: false };
}

/** One server with a history of 8 MB. */
async function storeDuring(context: TestContext) {
  const settings = `${quickSettings.replace('40', '8')}\nhistory: 8MB`;
  const cluster = await TestCluster.during(context, { servers: 1, settings });
  const connection = await cluster.open();
  let api = await serveEtcdDuring(context, cluster);
  const put = async (key: string, value = ''): Promise<number> =>
    (await api.client.call('Put', { key, value })).header?.revision ?? 0;
  return {
    put,
    /** The file in which the server remembers old deletes. */
    note: join(cluster.config.dataDir, '.server-1.deletes'),
    client: () => api.client,
    open: () => new WatchCall(context, api.address),
    remove: async (key: string, rangeEnd = ''): Promise<number> =>
      (await api.client.call('DeleteRange', { key, rangeEnd })).header?.revision ?? 0,
    async transact(operations: readonly KeyOperation[]): Promise<void> {
      // As in etcd, one nested transaction may delete a key that an earlier one puts.
      const txnOf = (success: readonly KeyOperation[]): KeyOperation => ({
        op: 'txn',
        compare: [],
        success,
        failure: [],
      });
      await connection.operations.execute(txnOf(operations.map((operation) => txnOf([operation]))));
    },
    async turnHistoryOver(): Promise<void> {
      for (let count = 0; count < 6; count++) await put('~busy', large);
    },
    /** The restarted server cannot learn the dropped changes from its log. */
    async restart(meanwhile: () => void = () => undefined): Promise<void> {
      const { commitIndex } = cluster.statusOf(1);
      await until('a snapshot', () =>
        put('~small').then(() => cluster.statusOf(1).snapshotIndex >= commitIndex),
      );
      await api.close();
      await cluster.stopServer(1);
      meanwhile();
      await cluster.startServer(1);
      api = await serveEtcdDuring(context, cluster);
    },
    /** The events that a new watch gets up to the present. */
    async watched(request: Draft<WatchCreateRequest>): Promise<string[] | 'compacted'> {
      const call = new WatchCall(context, api.address);
      await call.create(request);
      const responses = await call.untilProgress();
      call.stream.close();
      return responses.some(({ compactRevision }) => compactRevision > 0)
        ? 'compacted'
        : eventsOf(responses, 0n);
    },
  };
}

it('a quiet watch gets no progress unasked, and resumes after a restart', async (context) => {
  const store = await storeDuring(context);
  await store.put('a/1', 'old');
  const startRevision = (await store.put('gone')) + 1;
  const call = store.open();
  await call.create({ key: 'a/1' });
  await store.remove('gone');
  await store.turnHistoryOver();
  await store.restart();
  await expect(call.next()).rejects.toThrow('the stream has ended');
  await store.put('a/1', 'new');
  const watched = (request: Draft<WatchCreateRequest>) => store.watched({ startRevision, ...request });
  expect(await watched({ key: 'a/1', prevKv: true })).toEqual(['put a/1=new was old']);
  expect(await watched({ key: 'a/', rangeEnd: 'a0' })).toEqual(['put a/1=new']);
  expect(await watched({ key: 'absent' })).toEqual([]);
  expect(await watched({ key: '~busy' })).toBe('compacted');
  expect(await watched({ key: '~busy', filters: [0] })).toEqual([]);
  // The changes of the first revision are rebuilt.
  expect(await watched({ key: 'gone' })).toEqual(['delete gone']);
  expect(await watched({ key: 'a/1', startRevision: startRevision - 2 })).toEqual([
    'put a/1=old',
    'put a/1=new',
  ]);
  expect(await watched({ key: 'gone', startRevision: startRevision - 1 })).toBe('compacted');

  // With a damaged note, only a key that exists can show that it was quiet.
  const { note } = store;
  await store.restart(() => writeFileSync(note, readFileSync(note, 'utf8').replaceAll('gone', 'gona')));
  expect(await watched({ key: 'gone' })).toBe('compacted');
  expect(await watched({ key: 'a/1' })).toEqual(['put a/1=new']);

  await store.client().call('Compact', { revision: startRevision + 1 });
  expect(await watched({ key: 'a/1' })).toBe('compacted');
});

it('a delete that outweighs the history ends only the resumed watches of its keys', async (context) => {
  const store = await storeDuring(context);
  for (const key of ['a', 'z']) await store.put(key);
  let startRevision = 0;
  for (let count = 0; count < 10; count++) startRevision = 1 + (await store.put(`m/${count}`, large));
  await store.put('other');
  await store.transact([putOf('brief', ''), deleteOf('brief'), deleteOf('m/', 'm0')]);
  for (const key of ['m/0', 'm/5', 'm/9', 'brief'])
    expect(await store.watched({ key, startRevision }), key).toBe('compacted');
  expect(await store.watched({ key: 'c', rangeEnd: 'm/0', startRevision })).toEqual([]);
  expect(await store.watched({ key: 'p', rangeEnd: '\0', startRevision })).toEqual([]);
});

it('a delete of very many keys is remembered as one range', async (context) => {
  const store = await storeDuring(context);
  for (let group = 10; group < 31; group++)
    await store.transact(Array.from({ length: 100 }, (_, count) => putOf(`m/${group}/${100 + count}`, '')));
  const startRevision = await store.put('other');
  await store.remove('m/', 'm0');
  await store.turnHistoryOver();
  for (const key of ['m/10/100', 'm/20/150', 'm/30/199', 'm/10/100/absent'])
    expect(await store.watched({ key, startRevision }), key).toBe('compacted');
  for (const key of ['m/10/0', 'm/31']) expect(await store.watched({ key, startRevision }), key).toEqual([]);
});

it('a watch of one key resumes at its last put, although the deletes around it are blurred', async (context) => {
  const store = await storeDuring(context);
  for (let group = 10; group < 31; group++)
    await store.transact(Array.from({ length: 100 }, (_, count) => putOf(`m/${group}/${100 + count}`, '')));
  await store.put('m/20', 'old');
  const startRevision = (await store.put('~z', 'old')) + 1;
  // A delete without an upper bound may share its revision with a put of the same key.
  await store.transact([putOf('m/20', 'new'), deleteOf('~z', ''), putOf('~z', 'new')]);
  await store.transact([deleteOf('m/', 'm/20'), deleteOf('m/20/', 'm0')]);
  await store.turnHistoryOver();
  expect(await store.watched({ key: 'm/20', startRevision })).toEqual(['put m/20=new']);
  expect(await store.watched({ key: 'm/20', startRevision, filters: [0] })).toEqual([]);
  expect(await store.watched({ key: 'm/20', startRevision: startRevision - 1 })).toBe('compacted');
  expect(await store.watched({ key: '~z', startRevision })).toEqual(['delete ~z', 'put ~z=new']);

  await store.restart(() => rmSync(store.note));
  expect(await store.watched({ key: 'm/20', startRevision })).toEqual(['put m/20=new']);
  expect(await store.watched({ key: '~z', startRevision })).toBe('compacted');
});

it('a watch from before the history gets all its events, or ends as compacted', async (context) => {
  const seed = Number(process.env['SEED'] ?? 1);
  const random = seededRandom(seed);
  const anyKey = (): string => `k${Math.floor(random() * 10)}`;
  const store = await storeDuring(context);
  const all = store.open();
  const first = ((await all.create({ key: 'k', rangeEnd: 'l' })).header?.revision ?? 0) + 1;
  let last = first;
  for (let digit = 0; digit < 10; digit++) await store.put(`k${digit}`);
  for (let step = 0; step < 12; step++) {
    const choice = random();
    if (choice < 0.35) last = await store.put(anyKey(), `${step}`);
    else if (choice < 0.8) last = await store.remove(anyKey());
    else {
      const key = anyKey();
      await store.transact([putOf(key, 'first'), deleteOf(key)]);
    }
  }
  await store.turnHistoryOver();
  await store.put(anyKey(), 'recent');
  const responses = await all.untilProgress();
  await store.restart();
  const outcomes = new Set<string>();
  const trialsWithNote = sized(60, 600);
  for (let trial = 0; trial < 1.5 * trialsWithNote; trial++) {
    if (trial === trialsWithNote) await store.restart(() => rmSync(store.note));
    const key = anyKey();
    const rangeEnd = random() < 0.5 ? '' : `k${Number(key[1]) + 1}~`.replace('k10', 'l');
    const startRevision = first + Math.floor(random() * (last + 2 - first));
    const isWatched = (other: string): boolean =>
      rangeEnd === '' ? other === key : other >= key && other < rangeEnd;
    const due = responses.map((response) => ({
      ...response,
      events: response.events.filter(
        ({ kv }) => kv !== undefined && kv.modified >= startRevision && isWatched(kv.key),
      ),
    }));
    const expected = eventsOf(due, 0n);
    const found = await store.watched({ key, rangeEnd, startRevision });
    const isQuiet = expected.every((event) => event.endsWith('recent'));
    const pair = responses
      .flatMap(({ events }) => events)
      .findLast(({ kv }) => kv?.key === key && kv.value !== 'recent')?.kv;
    const needsNoNote =
      rangeEnd === '' &&
      pair !== undefined &&
      pair.version > 0 &&
      pair.created < startRevision &&
      pair.modified <= startRevision;
    if ((isQuiet && trial < trialsWithNote) || needsNoNote || found !== 'compacted')
      expect(found, `seed ${seed}: ${key} to ${rangeEnd} from ${startRevision}`).toEqual(expected);
    outcomes.add(found === 'compacted' ? found : 'resumed');
  }
  expect(outcomes.size).toBe(2);
});

it('a full summary of deletes forgets none, and blurs the keys of a flood', () => {
  const keys = ['config/a', 'config/c', ...Array.from({ length: 500 }, (_, n) => `jobs/${(n * 37) % 500}`)];
  let ranges: DeletedRanges = [];
  for (const [revision, key] of keys.entries())
    ranges = withDeletes(ranges, [deletedRange({ key, end: [] }, revision, true)], 64);
  const since = (key: string, start: number): DeletedRanges => deletesSince(ranges, { key, end: [] }, start);
  expect(ranges).toHaveLength(64);
  expect(keys.filter((key, revision) => since(key, revision).length === 0)).toEqual([]);
  expect(since('config/b', 0)).toEqual([]);
  expect(since('config/a', 0)).toMatchObject([{ isExact: true }]);
  expect(since('jobs/40x', 0)).toMatchObject([{ isExact: false }]);
});
