import { cpSync, renameSync, rmSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { TestContext } from 'vitest';
import { openLevelStorage } from '../../../runtime/index.ts';
import { silentLogger, TestCluster, until } from './cluster.ts';

/** Servers 1 and 2 acknowledge a write. Then server 2 loses it and server 1 stays away, while server 3 returns. */
async function afterLoss(context: TestContext, isRestored: boolean): Promise<TestCluster> {
  const cluster = await TestCluster.during(context);
  const directory = cluster.directoryOf(2);
  const backup = cluster.directoryOf(99);
  const store = await cluster.connect();
  await store.put('order', 'placed');
  await cluster.settled();
  await Promise.all([cluster.stopServer(2), cluster.stopServer(3)]);
  cpSync(directory, backup, { recursive: true });
  await cluster.startServer(2);
  await store.put('order', 'paid');
  await Promise.all([store.close(), cluster.stopServer(1), cluster.stopServer(2)]);
  rmSync(directory, { recursive: true });
  if (isRestored) renameSync(backup, directory);
  await Promise.all([cluster.startServer(2), cluster.startServer(3)]);
  return cluster;
}

describe.concurrent('data directories', () => {
  it.for(['emptied', 'outdated'])(
    'an %s server elects no leader that lacks a write',
    async (loss, context) => {
      const cluster = await afterLoss(context, loss === 'outdated');
      const impatient = await cluster.connect({ clientIds: [], requestTimeoutMilliseconds: 2_500 });
      await expect(impatient.get('order')).rejects.toMatchObject({ code: 'RAFTKVS_NO_ANSWER' });
      expect(cluster.statusOf(2).isLearner).toBe(true);
      await cluster.startServer(1);
      await cluster.settled();
      await cluster.stopServer(1);
      expect(await (await cluster.connect()).get('order')).toBe('paid');
    },
  );

  it('an operator can trust a directory by its name, and accept the loss', async (context) => {
    const cluster = await afterLoss(context, true);
    const { incarnation } = cluster.statusOf(2);
    await cluster.stopServer(2);
    await expect(cluster.startServer(2, { trustData: 'another' })).rejects.toThrow(incarnation);
    await cluster.startServer(2, { trustData: incarnation });
    expect(await (await cluster.connect()).get('order')).toBe('placed');
  });

  it('two emptied servers wait for the one that has the data', async (context) => {
    const cluster = await TestCluster.during(context);
    const store = await cluster.connect();
    await store.put('key', 'kept');
    await cluster.settled();
    for (const id of [1, 2, 3]) await cluster.stopServer(id);
    for (const id of [2, 3]) rmSync(cluster.directoryOf(id), { recursive: true });
    for (const id of [2, 3]) await cluster.startServer(id);
    const impatient = await cluster.connect({ clientIds: [], requestTimeoutMilliseconds: 3_000 });
    await expect(impatient.get('key')).rejects.toMatchObject({ code: 'RAFTKVS_NO_ANSWER' });
    await cluster.startServer(1);
    expect(await store.get('key')).toBe('kept');
  });

  it('an older directory that is moved back cannot vote immediately', async (context) => {
    const cluster = await TestCluster.during(context);
    await cluster.stopServer(2);
    renameSync(cluster.directoryOf(2), cluster.directoryOf(99));
    await cluster.startServer(2);
    await cluster.settled();
    await cluster.stopServer(2);
    rmSync(cluster.directoryOf(2), { recursive: true });
    renameSync(cluster.directoryOf(99), cluster.directoryOf(2));
    expect((await cluster.startServer(2)).status().isLearner).toBe(true);
    await cluster.settled();
  });

  it('a follower that lost entries without noticing catches up', async (context) => {
    const cluster = await TestCluster.during(context);
    await (await cluster.connect()).put('key', 'value');
    await cluster.settled();
    const follower = ((await cluster.leader()).id % 3) + 1;
    await cluster.stopServer(follower);
    const storage = await openLevelStorage(cluster.directoryOf(follower));
    await storage.write((await storage.entries('log:')).map(([key]) => ({ kind: 'delete', key })));
    await storage.close();
    expect((await cluster.startServer(follower)).status()).toMatchObject({ isLearner: false, logLength: 0 });
    await cluster.settled();
    expect(cluster.statusOf(follower).keys).toBe(1);
  });

  it('a whole cluster is restored from the copy of one directory', async (context) => {
    const cluster = await TestCluster.during(context);
    const store = await cluster.connect();
    await store.put('key', 'kept');
    await cluster.settled();
    for (const id of [1, 2, 3]) await cluster.stopServer(id);
    cpSync(cluster.directoryOf(1), cluster.directoryOf(99), { recursive: true });
    for (const id of [1, 2, 3]) rmSync(cluster.directoryOf(id), { recursive: true });
    renameSync(cluster.directoryOf(99), cluster.directoryOf(1));
    for (const id of [1, 2, 3]) await cluster.startServer(id);
    expect(await store.get('key')).toBe('kept');
    await cluster.settled();
  });

  it('two of three servers found a cluster, and the third gets a snapshot in parts', async (context) => {
    const cluster = await TestCluster.during(context, { running: [1, 2] });
    const store = await cluster.connect({ clientIds: [] });
    const value = 'x'.repeat(30_000);
    await Promise.all(Array.from({ length: 100 }, (_, index) => store.put(`key${index}`, value)));
    await cluster.startServer(3);
    await cluster.settled();
    expect(cluster.statusOf(3).snapshotIndex).toBeGreaterThan(0);
    // The data must now come from the disk of server 3.
    for (const id of [1, 2, 3]) await cluster.stopServer(id);
    for (const id of [1, 2]) rmSync(cluster.directoryOf(id), { recursive: true });
    for (const id of [3, 2, 1]) await cluster.startServer(id);
    expect((await store.list()).filter(([, found]) => found === value)).toHaveLength(100);
  });

  it('a directory of another cluster is reported and left as it is', async (context) => {
    const [ours, theirs] = await Promise.all([TestCluster.during(context), TestCluster.during(context)]);
    await Promise.all([ours.stopServer(3), theirs.stopServer(3)]);
    rmSync(ours.directoryOf(3), { recursive: true });
    renameSync(theirs.directoryOf(3), ours.directoryOf(3));
    await (await ours.connect()).put('key', 'ours');
    const errors: unknown[] = [];
    const logger = Object.assign(silentLogger(), { error: (fields: unknown) => void errors.push(fields) });
    await ours.startServer(3, { logger });
    await until('a report', () => errors.length > 0);
    expect(errors[0]).toMatchObject({ event: 'foreignCluster' });
    expect(ours.statusOf(3)).toMatchObject({ leader: null, keys: 0, cluster: theirs.statusOf(1).cluster });
  });
});
