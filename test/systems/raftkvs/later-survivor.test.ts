import { expect, it, vi } from 'vitest';
import type { ServerAddresses } from '../../../systems/raftkvs/config/config.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { silentLogger, TestCluster, until } from './cluster.ts';

useVirtualTime();

const pause = (milliseconds: number): Promise<void> => new Promise((done) => setTimeout(done, milliseconds));

it('a survivor that calls another removed leaves the recovery to it, if that has later writes', async (context) => {
  const cluster = await TestCluster.during(context, { servers: 5 });
  const store = await cluster.connect({ clientIds: [] });
  await cluster.stopServer(5);
  await store.removeServer(5);
  await until('server 1 knows of the removal', () => !cluster.statusOf(1).voters.includes(5));
  await pause(1_000);
  await cluster.stopServer(1);
  await cluster.startServer(5);
  await store.addServer(5, cluster.config.servers.get(5) as ServerAddresses);
  await until('server 5 votes again', () => cluster.statusOf(5).voters.includes(5));
  await store.put('color', 'blue');
  await pause(1_000);
  await cluster.stopServers();
  for (const id of [2, 3, 4]) cluster.replaceDisk(id);

  // Server 1 hears from server 5. Without it, server 1 would have all the votes that it asks for.
  const warn = vi.fn();
  await cluster.startServer(1, { logger: Object.assign(silentLogger(), { warn }) });
  await cluster.startServer(5);
  await pause(3_000);
  await cluster.stopServer(5);
  for (const id of [2, 3, 4]) await cluster.startServer(id);
  await pause(5_000);
  expect(cluster.statusOf(1).leader).toBeNull();
  expect(warn).toHaveBeenCalledWith({ event: 'laterSurvivor', server: 5 }, expect.any(String));

  await cluster.startServer(5);
  await cluster.settled();
  expect(await (await cluster.connect({ clientIds: [] })).get('color')).toBe('blue');
});
