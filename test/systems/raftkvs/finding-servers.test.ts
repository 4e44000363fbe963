import { describe, expect, it } from 'vitest';
import { makeRecordFromObject, makeTuple } from '../../../runtime/index.ts';
import { Gauge } from '../../../systems/shared/gauge.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { firstAnswer, freeAddresses, TestCluster } from './cluster.ts';

useVirtualTime();

function addressOf(cluster: TestCluster, id: number): string {
  return cluster.config.servers.get(id)?.mailboxAddr as string;
}

describe('a client', () => {
  it('finds its cluster from any of its addresses, in any order', async (context) => {
    const cluster = await TestCluster.during(context);
    await (await cluster.connect()).put('key', 'value');
    const lists = [[2, 3, 1], [1], [2], [3], [3, 3]].map((ids) => ids.map((id) => addressOf(cluster, id)));
    for (const servers of [...lists, [(await freeAddresses()).mailboxAddr, addressOf(cluster, 1)]])
      expect(await (await cluster.connect({}, { servers })).get('key')).toBe('value');
  });

  it('that is idle while servers are added survives the only server in its file', async (context) => {
    const cluster = await TestCluster.during(context, { servers: 1 });
    const stores = [await cluster.connect(), await cluster.connect({ clientIds: [] })];
    for (const store of stores) await store.put('key', 'value');
    await cluster.grow([2, 3]);
    await cluster.stopServer(1);
    for (const store of stores) expect(await store.get('key')).toBe('value');
  });

  it('refuses a list with as many addresses of one cluster as of another', async (context) => {
    const clusters = await Promise.all([TestCluster.during(context), TestCluster.during(context)]);
    const store = await clusters[0].connect(
      {},
      { servers: clusters.map((cluster) => addressOf(cluster, 1)) },
    );
    await expect(store.put('key', 'value')).rejects.toMatchObject({ code: 'RAFTKVS_WRONG_CLUSTER' });
  });

  it('fails when a new cluster has replaced its own, and writes nothing there', async (context) => {
    const cluster = await TestCluster.during(context);
    const store = await cluster.connect();
    await store.put('key', 'first');
    const watching = (await store.watch('key')).next().catch((error: unknown) => error);
    await cluster.stopServers();
    const failure = store.put('key', 'second').catch((error: unknown) => error);
    for (const id of [1, 2, 3]) cluster.replaceDisk(id);
    for (const id of [1, 2, 3]) await cluster.startServer(id);
    expect(await failure).toMatchObject({ code: 'RAFTKVS_WRONG_CLUSTER' });
    expect(await watching).toMatchObject({ code: 'RAFTKVS_WRONG_CLUSTER' });
    expect(await (await cluster.connect({ clientIds: [] })).list()).toEqual([]);
  });

  it('gets no answer to requests that name another cluster', async (context) => {
    const cluster = await TestCluster.during(context);
    const servers = new Gauge();
    const server = makeRecordFromObject({ isMember: true, isOld: false, cluster: 'other' });
    servers.show(makeTuple(server, server, server));
    const store = await cluster.connect({
      requestTimeoutMilliseconds: 1_500,
      interpose: (name, resource) => (name === 'servers' ? servers : resource),
    });
    await expect(store.get('key')).rejects.toMatchObject({
      code: 'RAFTKVS_NO_ANSWER',
      message: expect.not.stringContaining('take effect') as string,
    });
  });

  it('stops sending the writes that it reported as failed', async (context) => {
    const cluster = await TestCluster.during(context);
    const store = await cluster.connect({ requestTimeoutMilliseconds: 300 });
    expect(await firstAnswer(() => store.list())).toEqual([]);
    await cluster.stopServers();
    for (const key of ['a', 'b'])
      await expect(store.put(key, 'abandoned')).rejects.toThrow('no answer in 300 ms');
    for (const id of [1, 2, 3]) await cluster.startServer(id);
    expect(await firstAnswer(() => store.list())).toEqual([]);
  });
});
