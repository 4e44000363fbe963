import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import type { TestContext } from 'vitest';
import { LevelStorage } from '../../../runtime/resources/durable/level-storage.ts';
import type { RangeRequest } from '../../../systems/raftkvs/etcd/messages.ts';
import type { Draft } from '../../../systems/raftkvs/etcd/protobuf.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { quickSettings, TestCluster, until, watchedLogger } from './cluster.ts';
import { etcdRefusal, serveEtcdDuring } from './etcd-api.ts';
import type { EtcdClient } from './etcd-api.ts';

useVirtualTime();

const all = { key: 'k', rangeEnd: 'l' };
const timedOut = etcdRefusal(14, 'request timed out');

async function valueAt(client: EtcdClient, key: string): Promise<string | undefined> {
  return (await client.call('Range', { key, serializable: true })).kvs[0]?.value;
}

/** Writes 128 keys in each revision. */
async function fill(client: EtcdClient, revisions: number): Promise<void> {
  for (let round = 0; round < revisions; round += 1) {
    const puts = Array.from({ length: 128 }, (_, n) => ({ key: `k${round}-${n}`, value: String(n % 7) }));
    await client.call('Txn', { success: puts.map((requestPut) => ({ requestPut })) });
  }
}

async function isolate(cluster: TestCluster, id: number): Promise<void> {
  for (const other of [1, 2, 3]) if (other !== id) await cluster.stopServer(other);
  await until('the loss of the leader', () => cluster.statusOf(id).leader === null);
}

/** Server 1 has applied some writes, and all servers have stopped. */
async function stoppedWithData(context: TestContext, settings: string, writes: number): Promise<TestCluster> {
  const cluster = await TestCluster.during(context, { settings });
  const api = await serveEtcdDuring(context, cluster);
  for (let n = 1; n <= writes; n += 1) await api.client.call('Put', { key: `k${n}`, value: 'x'.repeat(100) });
  await cluster.settled();
  await api.close();
  await cluster.stopServers();
  return cluster;
}

it('answers serializable reads without a majority as the leader did, and no others', async (context) => {
  const cluster = await TestCluster.during(context);
  const { client } = await serveEtcdDuring(context, cluster);
  await fill(client, 12);
  const requests = [
    { key: 'k3-3' },
    all,
    { ...all, revision: 2 },
    { ...all, revision: 11, keysOnly: true },
    { ...all, sortTarget: 4, sortOrder: 2, limit: 5 },
    { ...all, countOnly: true },
  ];
  const answers = async (serializable: boolean): Promise<object[]> => {
    const responses = await Promise.all(
      requests.map((one) => client.call('Range', { ...one, serializable })),
    );
    return responses.map((response) => ({ ...response, header: response.header?.revision }));
  };
  const expected = await answers(false);
  expect(await answers(true)).toEqual(expected);
  await cluster.settled();
  await isolate(cluster, 1);
  expect(await answers(true)).toEqual(expected);

  const { client: hasty } = await serveEtcdDuring(context, cluster, 1, { timeoutMilliseconds: 200 });
  const own = { requestRange: { key: 'k3-3', serializable: true } };
  const compare = [{ key: 'k3-3', version: 1 }];
  expect(await hasty.call('Txn', { compare, success: [own], failure: [own] })).toMatchObject({
    succeeded: true,
    responses: [{ responseRange: { kvs: [{ value: '3' }] } }],
  });
  // The others may have committed that revision.
  await expect(hasty.call('Range', { ...all, revision: 99, serializable: true })).rejects.toMatchObject(
    timedOut,
  );
  await expect(hasty.call('Range', { key: 'k3-3' })).rejects.toMatchObject(timedOut);
  for (const failure of [
    [{ requestRange: all }],
    [{ requestPut: { key: 'a' } }],
    [{ requestTxn: { success: [own] } }],
  ])
    await expect(hasty.call('Txn', { compare, success: [own], failure })).rejects.toMatchObject(timedOut);
  await expect(hasty.call('Txn', { compare })).rejects.toMatchObject(timedOut);
});

it("shows a follower's callers their own writes and compactions", async (context) => {
  const cluster = await TestCluster.during(context);
  const follower = ((await cluster.leader()).id % 3) + 1;
  const { client } = await serveEtcdDuring(context, cluster, follower);
  for (const value of ['1', '2', '3', '4']) {
    await client.call('Put', { key: 'a', value });
    expect(await valueAt(client, 'a')).toBe(value);
  }
  await cluster.settled();
  await client.call('Compact', { revision: 4 });
  await expect(client.call('Range', { key: 'a', revision: 3, serializable: true })).rejects.toMatchObject(
    etcdRefusal(11, 'mvcc: required revision has been compacted'),
  );
});

it('reads at a committed revision that the follower has not applied yet', async (context) => {
  const cluster = await TestCluster.during(context);
  const { id } = await cluster.leader();
  const follower = (id % 3) + 1;
  const writer = await serveEtcdDuring(context, cluster, id);
  const { client } = await serveEtcdDuring(context, cluster, follower);
  const rangeOf = async (request: Draft<RangeRequest>) => await client.call('Range', request);
  const txnOf = async (requestRange: Draft<RangeRequest>) =>
    (await client.call('Txn', { success: [{ requestRange }] })).responses[0]?.responseRange;
  const put = async (value: string): Promise<number> =>
    (await writer.client.call('Put', { key: 'k', value })).header?.revision ?? 0;
  for (const read of [rangeOf, txnOf])
    for (const keys of [{ key: 'k' }, all, { ...all, sortTarget: 4, sortOrder: 2 }]) {
      await put('old');
      await cluster.settled();
      const request = { ...keys, revision: await put('new'), serializable: true };
      await expect(read(request)).resolves.toMatchObject({ kvs: [{ value: 'new' }] });
      await expect(read({ ...request, revision: request.revision + 1 })).rejects.toMatchObject(
        etcdRefusal(11, 'mvcc: required revision is a future revision'),
      );
    }

  // The follower learns of this commit only from the next leader.
  const revision = await put('last');
  await cluster.stopServer(id);
  await expect(rangeOf({ key: 'k', revision, serializable: true })).resolves.toMatchObject({
    kvs: [{ value: 'last' }],
  });
});

it('stops waiting for a leader that has gone', async (context) => {
  const cluster = await TestCluster.during(context);
  const follower = ((await cluster.leader()).id % 3) + 1;
  const { client } = await serveEtcdDuring(context, cluster, follower, { timeoutMilliseconds: 3_600_000 });
  await client.call('Put', { key: 'a', value: 'old' });
  await cluster.settled();
  await client.call('Put', { key: 'b' });
  await Promise.all([1, 2, 3].filter((id) => id !== follower).map((id) => cluster.stopServer(id)));
  const start = performance.now();
  expect(await valueAt(client, 'a')).toBe('old');
  expect(performance.now() - start).toBeLessThan(3_600_000);
});

it.for([
  ['only a log', quickSettings.replace('snapshotEntries: 40', ''), 5],
  ['a snapshot and a log', quickSettings, 55],
] as const)(
  'has its data and its status after it restarts alone with %s',
  async ([, settings, writes], context) => {
    const cluster = await stoppedWithData(context, settings, writes);
    // The first of these lives must not forget what the one before it had applied.
    for (let life = 0; life < 2; life += 1) {
      await cluster.stopServers();
      await cluster.startServer(1);
      const api = await serveEtcdDuring(context, cluster);
      const status = await api.client.call('Status', {});
      expect(status.header?.revision).toBe(writes + 1);
      expect(status.dbSize).toBeGreaterThan(writes * 350);
      expect(await api.client.call('Range', { ...all, serializable: true })).toMatchObject({
        header: { revision: writes + 1 },
        count: writes,
      });
      await api.close();
    }
    await cluster.startServer(2);
    const { client } = await serveEtcdDuring(context, cluster);
    await client.call('Put', { key: 'k1', value: 'new' });
    expect(await valueAt(client, 'k1')).toBe('new');
  },
);

it('shows no entry that was never committed, after a restart either', async (context) => {
  const cluster = await TestCluster.during(context);
  const { id } = await cluster.leader();
  const api = await serveEtcdDuring(context, cluster, id, { timeoutMilliseconds: 1_000 });
  await api.client.call('Put', { key: 'a', value: 'committed' });
  await Promise.all([1, 2, 3].filter((other) => other !== id).map((other) => cluster.stopServer(other)));
  await expect(api.client.call('Put', { key: 'a', value: 'lost' })).rejects.toMatchObject(timedOut);
  expect(cluster.statusOf(id).logLength).toBeGreaterThan(cluster.statusOf(id).commitIndex);
  await api.close();
  await cluster.stopServer(id);
  await cluster.startServer(id);
  expect(await valueAt((await serveEtcdDuring(context, cluster, id)).client, 'a')).toBe('committed');
});

it('shows no entry that a lone server has applied before its disk has it', async (context) => {
  const cluster = await TestCluster.during(context, { servers: 1 });
  const { client } = await serveEtcdDuring(context, cluster);
  await client.call('Put', { key: 'a', value: 'old' });
  let resume = (): void => undefined;
  const paused = new Promise<void>((resolve) => (resume = resolve));
  const write = vi.spyOn(LevelStorage.prototype, 'write');
  write.mockImplementation(async function (this: LevelStorage, ...batch) {
    await paused;
    write.mockRestore();
    await this.write(...batch);
  });
  const put = client.call('Put', { key: 'a', value: 'new' });
  await until('the new revision', () => cluster.statusOf(1).revision === 3);
  const read = valueAt(client, 'a');
  const early = await Promise.race([read, new Promise((resolve) => setTimeout(resolve, 500, 'waiting'))]);
  resume();
  await put;
  expect(early).toBe('waiting');
  expect(await read).toBe('new');
});

it('asks the leader, and warns, if its module lacks an operator', async (context) => {
  const cluster = await TestCluster.during(context, { servers: 1 });
  const server = await cluster.leader();
  Object.assign(server, { spec: { ...server.spec, executedAll: undefined } });
  const { logger, warning } = watchedLogger();
  const { client } = await serveEtcdDuring(context, cluster, 1, { logger });
  await client.call('Put', { key: 'a', value: '1' });
  expect(await valueAt(client, 'a')).toBe('1');
  expect(await warning('etcd-serializable')).toContain('executedAll');
});

it('notes its progress while it runs, because a crash leaves no time for that', async (context) => {
  const cluster = await TestCluster.during(context, { servers: 1 });
  const { client } = await serveEtcdDuring(context, cluster);
  for (const key of ['a', 'b']) await client.call('Put', { key });
  const path = join(cluster.directoryOf(1), 'APPLIED');
  await until('the mark', () => existsSync(path) && / 3 +\n$/u.test(readFileSync(path, 'utf8')));
  expect(readFileSync(path, 'utf8').split(' ')[1]).toBe(String(cluster.statusOf(1).term));
});

it.for(['damaged', '5 999 6\n'])(
  'applies nothing for the mark %j, which does not fit the log',
  async (mark, context) => {
    const cluster = await stoppedWithData(context, quickSettings, 5);
    writeFileSync(join(cluster.directoryOf(1), 'APPLIED'), mark);
    await cluster.startServer(1);
    const { client } = await serveEtcdDuring(context, cluster);
    expect(await client.call('Range', { ...all, serializable: true })).toMatchObject({
      header: { revision: 1 },
      count: 0,
    });
  },
);
