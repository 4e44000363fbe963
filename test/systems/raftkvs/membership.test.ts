import { afterEach, expect, it } from 'vitest';
import type { ServerAddresses } from '../../../systems/raftkvs/config/config.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { freeAddresses, quickSettings, TestCluster, until } from './cluster.ts';

useVirtualTime();

let cluster: TestCluster;

afterEach(() => cluster.stop());

/** Starts a server that only its own configuration lists. */
async function startAdded(id: number): Promise<ServerAddresses> {
  const addresses = await freeAddresses();
  await cluster.startServer(
    id,
    {},
    { ...cluster.config, servers: new Map(cluster.config.servers).set(id, addresses) },
  );
  return addresses;
}

it('a client follows its cluster to servers that its configuration lacks', async () => {
  cluster = await TestCluster.start({ servers: 1, clients: 1, settings: quickSettings });
  const store = await cluster.connect({ clientIds: [] });
  await store.put('key', 'first');
  for (const id of [2, 4]) await store.addServer(id, await startAdded(id));
  await cluster.settled();
  expect(cluster.statusOf(4).voters).toEqual([1, 2, 4]);
  await store.removeServer(1);
  await cluster.stopServer(1);
  expect(await store.compareAndSet('key', 'first', 'second')).toBe(true);
  expect(cluster.statusOf(2).servers).toEqual([2, 4]);
});

it('the id of a removed server can be used at another address', async () => {
  cluster = await TestCluster.start({ servers: 1, clients: 1, settings: quickSettings });
  const store = await cluster.connect();
  await store.addServer(2, await freeAddresses());
  await store.put('key', 'a server that never starts stops nothing');
  await store.removeServer(2);
  await store.addServer(2, await startAdded(2));
  await until('a second voter', () => cluster.statusOf(2).voters.length === 2);
  await cluster.settled();
  expect(cluster.statusOf(2).keys).toBe(1);
});

it('invalid membership changes are rejected with a reason', async () => {
  cluster = await TestCluster.start({ servers: 1, clients: 1, settings: quickSettings });
  const store = await cluster.connect();
  await expect(store.removeServer(1)).rejects.toThrow('no majority of the remaining voters');
  await expect(store.removeServer(3)).rejects.toThrow('it is not a member');
  await expect(store.addServer(7, await freeAddresses())).rejects.toThrow('six times numServers');
  await expect(store.addServer(1, await freeAddresses())).rejects.toThrow('the configuration has it at');
  await expect(store.addServer(1, cluster.config.servers.get(1) as ServerAddresses)).rejects.toThrow(
    'a member already',
  );
  expect(cluster.statusOf(1).servers).toEqual([1]);
});
