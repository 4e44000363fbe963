import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Remembered } from '../../../systems/raftkvs/server/remembered.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { TestCluster, until, watchedLogger } from './cluster.ts';

useVirtualTime();

/** Starts a server that listens at once, but takes this long for the last part of its data. */
async function startSlowly(cluster: TestCluster, id: number, milliseconds: number): Promise<void> {
  const read = vi.spyOn(Remembered, 'read').mockImplementationOnce(async (...parameters) => {
    await new Promise((resolve) => setTimeout(resolve, milliseconds));
    return Remembered.read(...parameters);
  });
  onTestFinished(() => read.mockRestore());
  void cluster.startServer(id);
  await until('the loading', () => read.mock.calls.length > 0);
}

it('servers on new machines wait for a survivor that is still loading', async (context) => {
  const cluster = await TestCluster.during(context);
  const { cluster: name } = cluster.statusOf(1);
  await cluster.stopServers();
  for (const id of [2, 3]) cluster.replaceDisk(id);
  await startSlowly(cluster, 1, 4_000);
  const { logger, warning } = watchedLogger();
  for (const id of [2, 3]) await cluster.startServer(id, { logger });
  await until('the survivor', () => cluster.servers.has(1));
  expect(cluster.statusOf(2).cluster).toBeNull();
  expect(await warning('awaitsData')).toContain('waits for server 1');
  await cluster.settled();
  expect(cluster.statusOf(2).cluster).toBe(name);
});

it('a trusted server does not continue alone while another survivor is loading', async (context) => {
  const cluster = await TestCluster.during(context);
  const { cluster: name } = cluster.statusOf(1);
  await cluster.stopServers();
  rmSync(join(cluster.directoryOf(2), 'ANCHOR'));
  const { incarnation } = (await cluster.startServer(2)).status();
  await cluster.stopServers();
  await startSlowly(cluster, 1, 12_000);
  await cluster.startServer(2, { trustData: incarnation });
  await until('the survivor', () => cluster.servers.has(1));
  expect(cluster.statusOf(2).cluster).toBe(name);
  await cluster.settled();
});

it('new servers found a cluster without one that is slow, but empty', async (context) => {
  const cluster = await TestCluster.during(context, { running: [] });
  await startSlowly(cluster, 1, 4_000);
  for (const id of [2, 3]) await cluster.startServer(id);
  await until('the slow server', () => cluster.servers.has(1));
  expect(cluster.statusOf(2).cluster).not.toBeNull();
});
