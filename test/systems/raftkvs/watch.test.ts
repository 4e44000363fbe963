import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Connection } from '../../../systems/raftkvs/client/connect.ts';
import type { Watch } from '../../../systems/raftkvs/index.ts';
import { storedForm } from '../../../systems/raftkvs/protocol/bytes.ts';
import { plainPut } from '../../../systems/raftkvs/protocol/operations.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { quickSettings, TestCluster } from './cluster.ts';

useVirtualTime();

/** The next revisions of a watch, each in the form `put a=1, delete b=`. */
async function nextOf(watch: Watch, count = 1): Promise<string[]> {
  const steps = await Promise.all(Array.from({ length: count }, () => watch.next()));
  return steps.map(
    ({ value }) =>
      value?.events.map(({ type, pair }) => `${type} ${pair.key}=${pair.value}`).join(', ') ?? 'end',
  );
}

describe('a watch of the library', () => {
  let cluster: TestCluster;
  let connection: Connection;
  beforeAll(async () => {
    cluster = await TestCluster.start({ servers: 1, clients: 1, settings: quickSettings });
    connection = await cluster.open();
  });
  afterAll(() => cluster.stop());

  it('reports the writes after it was established, a revision at a time', async () => {
    const { store, operations } = connection;
    await store.put('a/1', 'earlier');
    const [key, prefix, range] = await Promise.all([
      store.watch('a/1'),
      store.watch({ prefix: 'a/' }),
      store.watch({ from: 'a/2', before: 'a0!' }),
    ]);
    const success = ['a/2', 'a/1', 'a0'].map((name) => plainPut(name, 'x'));
    await operations.execute({ op: 'txn', compare: [], success, failure: [] });
    await store.delete('a/1');
    expect(await nextOf(key, 2)).toEqual(['put a/1=x', 'delete a/1=']);
    expect(await nextOf(prefix, 2)).toEqual(['put a/2=x, put a/1=x', 'delete a/1=']);
    expect(await nextOf(range)).toEqual(['put a/2=x, put a0=x']);
    await Promise.all([key, prefix, range].map((watch) => watch.return()));
  });

  it('has the previous pair of a key whose value was empty', async () => {
    const { store } = connection;
    await store.put('empty', '');
    const watch = await store.watch('empty', { previous: true });
    await store.delete('empty');
    expect((await watch.next()).value?.events[0]?.previous).toMatchObject({ key: 'empty', value: '' });
    await watch.return();
  });

  it('starts in the past or in the future, and has previous pairs on request', async () => {
    const { store, operations } = connection;
    const { revision } = await operations.execute(plainPut('b', '1'));
    const past = await store.watch('b', { start: revision, previous: true });
    const future = await store.watch('b', { start: revision + 2 });
    await store.put('b', '2');
    await store.put('b', '3');
    const pair = { key: 'b', value: '1', created: revision, modified: revision, version: 1 };
    expect((await past.next()).value).toEqual({ revision, events: [{ type: 'put', pair }] });
    expect((await past.next()).value?.events[0]?.previous).toEqual(pair);
    expect(past.revision).toBe(revision + 1);
    expect((await future.next()).value?.events).toEqual([
      { type: 'put', pair: { ...pair, value: '3', modified: revision + 2, version: 3 } },
    ]);
    await store.delete('b');
    const tombstone = { key: 'b', value: '', created: 0, modified: revision + 3, version: 0 };
    expect((await future.next()).value?.events).toEqual([{ type: 'delete', pair: tombstone }]);
    await Promise.all([past.return(), future.return()]);
  });

  it('has keys and values that are not text', async () => {
    const watch = await connection.store.watch({ prefix: Uint8Array.of(0xff) });
    await connection.operations.execute(plainPut(storedForm(Uint8Array.of(0xff, 1)), 'x'));
    expect((await watch.next()).value?.events[0]?.pair.keyBytes).toEqual(Buffer.of(0xff, 1));
    await watch.return();
  });

  it('is refused below a compacted revision', async () => {
    const { store, operations } = connection;
    const { revision } = await operations.execute(plainPut('c', '1'));
    await operations.execute({ op: 'compact', revision });
    await expect(store.watch('c', { start: revision - 1 })).rejects.toMatchObject({
      code: 'RAFTKVS_COMPACTED',
      message: expect.stringContaining(`the history begins at ${revision}`) as string,
    });
    const watch = await store.watch('c', { start: revision });
    expect(await nextOf(watch)).toEqual(['put c=1']);
    await watch.return();
  });

  it.for([
    [{ from: 'b', before: 'b' }, {}, 'the range of the watch is empty'],
    [{ prefixes: 'a' }, {}, 'expected a key'],
    ['k'.repeat(2_000_000), {}, 'at most 1572864'],
    ['a', { revision: 7 }, 'found the field `revision`'],
    ['a', { start: 0 }, 'a revision from 1 on, but got 0'],
    ['a', { start: '7' }, 'a revision from 1 on, but got "7"'],
    ['a', { previous: 'no' }, 'the option `previous` must be true or false, but got "no"'],
  ] as const)('refuses bad arguments (%#)', async ([keys, options, message]) => {
    await expect(connection.store.watch(keys as string, options as object)).rejects.toMatchObject({
      code: 'RAFTKVS_BAD_REQUEST',
      message: expect.stringContaining(message) as string,
    });
  });

  it('ends with `return`, with its signal, and with its connection', async () => {
    const { store } = await cluster.open();
    const stop = new AbortController();
    const watches = await Promise.all([store.watch('d'), store.watch('d', stop), store.watch('d')]);
    const ends = Promise.allSettled([...watches.map((watch) => watch.next()), store.watch('d', stop)]);
    await watches[0].return();
    stop.abort('enough');
    await store.close();
    expect(await ends).toMatchObject([
      { value: { done: true } },
      { reason: 'enough' },
      { reason: { code: 'RAFTKVS_CLOSED' } },
      { reason: 'enough' },
    ]);
    await expect(store.watch('d')).rejects.toMatchObject({ code: 'RAFTKVS_CLOSED' });
  });

  it('works with a configured id, and takes no lane from other requests', async () => {
    for (const options of [{ clientIds: [1] }, { concurrentRequests: 1 }]) {
      const { store } = await cluster.open(options);
      const watch = await store.watch('e');
      await store.put('e', '1');
      expect(await nextOf(watch)).toEqual(['put e=1']);
      await store.close();
    }
  });
});

it('a watch continues across a change of leader', async (context) => {
  const cluster = await TestCluster.during(context);
  const { store } = await cluster.open();
  const watch = await store.watch('a');
  await store.put('a', '1');
  await cluster.stopServer((await cluster.leader()).status().id);
  await store.put('a', '2');
  await store.put('a', '3');
  expect(await nextOf(watch, 3)).toEqual(['put a=1', 'put a=2', 'put a=3']);
});
