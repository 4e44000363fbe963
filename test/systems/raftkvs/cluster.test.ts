import { describe, expect, it } from 'vitest';
import type { TestContext } from 'vitest';
import type { RaftkvsClient } from '../../../systems/raftkvs/client/connect.ts';
import { sized } from '../../bulk.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { TestCluster, until } from './cluster.ts';

useVirtualTime();

async function start(
  context: TestContext,
  servers: number,
  clients: number,
): Promise<readonly [TestCluster, RaftkvsClient]> {
  const cluster = await TestCluster.start({ servers, clients });
  context.onTestFinished(() => cluster.stop());
  return [cluster, await cluster.connect()];
}

async function putAndGet(store: RaftkvsClient, first: number, count: number): Promise<void> {
  for (let index = first; index < first + count; index += 1) {
    await store.put(`key${index % 3}`, `value${index}`);
    expect(await store.get(`key${index % 3}`)).toBe(`value${index}`);
  }
}

/** Waits until every server has applied all committed entries and has the same number of keys. */
async function untilLevel({ servers }: TestCluster): Promise<void> {
  await until('all servers applying the same entries', () => {
    const statuses = [...servers.values()].map((server) => server.status());
    const [first] = statuses;
    return statuses.every(
      ({ commitIndex, logLength, keys }) =>
        commitIndex === first?.commitIndex && logLength === commitIndex && keys === first.keys,
    );
  });
}

describe('a cluster', () => {
  it.for(sized([1, 2], [1, 2, 3, 4, 5]))(
    'of %d servers answers 10 puts, each followed by its get',
    async (servers, context) => {
      const [running, store] = await start(context, servers, 1);
      await putAndGet(store, 0, 10);
      await untilLevel(running);
    },
  );

  it('reports a key as absent until it is stored', async (context) => {
    const [, store] = await start(context, 3, 1);
    expect(await store.get('nothing')).toBeUndefined();
    await store.put('nothing', '');
    expect(await store.get('nothing')).toBe('');
  });

  it('of three servers survives the loss of its leader with all data', async (context) => {
    const [running, store] = await start(context, 3, 1);
    await putAndGet(store, 0, 5);
    await running.stopServer((await running.leader()).id);
    expect(await store.get('key1')).toBe('value4');
    await putAndGet(store, 5, 5);
  });

  it('of three servers survives the loss of a follower', async (context) => {
    const [running, store] = await start(context, 3, 1);
    await putAndGet(store, 0, 5);
    const leader = await running.leader();
    await running.stopServer([1, 2, 3].find((id) => id !== leader.id) ?? 0);
    await putAndGet(store, 5, 5);
  });

  it('lets a restarted server recover its log and catch up', async (context) => {
    const [running, store] = await start(context, 3, 1);
    await putAndGet(store, 0, 5);
    const { id } = await running.leader();
    await running.stopServer(id);
    await putAndGet(store, 5, 5);
    const server = await running.startServer(id);
    expect(server.status().logLength).toBeGreaterThan(0);
    await untilLevel(running);
    expect(server.status().lastTerm).toBeGreaterThan(0);
    expect(server.status().keys).toBe(3);
  });

  it('keeps its data when all servers restart', async (context) => {
    const [running, store] = await start(context, 3, 1);
    await putAndGet(store, 0, 3);
    for (const id of [1, 2, 3]) await running.stopServer(id);
    for (const id of [1, 2, 3]) await running.startServer(id);
    expect(await store.get('key2')).toBe('value2');
  });

  it.for(sized([3], [3, 5]))('answers %d concurrent clients with 50 puts each', async (clients, context) => {
    const [running, store] = await start(context, 3, clients);
    const work = Array.from({ length: clients }, async (_, client) => {
      for (let index = 0; index < 50; index += 1) {
        await store.put(`key${client}`, `value${index}`);
        if (index % 10 === 9) expect(await store.get(`key${client}`)).toBe(`value${index}`);
      }
    });
    await Promise.all(work);
    await untilLevel(running);
    expect((await running.leader()).status().keys).toBe(clients);
  });

  it('queues requests beyond the number of its clients', async (context) => {
    const [, store] = await start(context, 1, 2);
    await Promise.all(Array.from({ length: 20 }, (_, index) => store.put(`key${index}`, String(index))));
    const values = await Promise.all(Array.from({ length: 20 }, (_, index) => store.get(`key${index}`)));
    expect(values).toEqual(Array.from({ length: 20 }, (_, index) => String(index)));
  });

  it('stores values of a megabyte and keys with spaces and any Unicode', async (context) => {
    const [, store] = await start(context, 3, 2);
    const value = '𝄞é'.repeat(170_000);
    await Promise.all([store.put('a key "quoted"\n', value), store.put('ключ 値 😀', '')]);
    expect(await store.get('a key "quoted"\n')).toBe(value);
    expect(await store.get('ключ 値 😀')).toBe('');
  });

  it('rejects invalid or oversized strings and keeps serving', async (context) => {
    const [, store] = await start(context, 1, 1);
    await expect(store.put('\ud800', '')).rejects.toMatchObject({ code: 'RAFTKVS_BAD_REQUEST' });
    await expect(store.put('key', 'x'.repeat(1_600_000))).rejects.toMatchObject({
      code: 'RAFTKVS_BAD_REQUEST',
    });
    await store.put('key', 'value');
    expect(await store.get('key')).toBe('value');
  });

  it('without a majority lets requests time out', async (context) => {
    const [running, store] = await start(context, 3, 1);
    await store.put('key', '1');
    await running.stopServer(1);
    await running.stopServer(2);
    await store.close();
    const other = await running.connect({ requestTimeoutMilliseconds: 300 });
    await expect(other.get('key')).rejects.toMatchObject({ code: 'RAFTKVS_NO_ANSWER' });
    await running.startServer(1);
    await other.close();
    expect(await (await running.connect()).get('key')).toBe('1');
  });
});
