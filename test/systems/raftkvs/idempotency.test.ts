import { describe, expect, it } from 'vitest';
import { useVirtualTime } from '../../virtual-time.ts';
import { firstAnswer, quickSettings, silentLogger, TestCluster, until } from './cluster.ts';
import { secondVersion } from './second-version.ts';

useVirtualTime();

const guest = { clientIds: [], concurrentRequests: 4 };

describe('a write with an idempotency key', () => {
  it('takes effect once, across clients, leaders, snapshots and restarts', async (context) => {
    const cluster = await TestCluster.during(context);
    const first = await cluster.connect(guest);
    const second = await cluster.connect(guest);
    const writeAll = async (store: typeof first): Promise<unknown[]> => [
      await store.compareAndSet('lock', undefined, 'mine', { idempotencyKey: 'take' }),
      await store.compareAndSet('lock', 'later', 'never', { idempotencyKey: 'miss' }),
      await store.delete('lock', { idempotencyKey: 'release' }),
      await store.put('lock', 'old', { idempotencyKey: 'put' }),
    ];
    const results = [true, false, true, undefined];
    const leader = await cluster.leader();
    const away = (leader.id % 3) + 1;
    await cluster.stopServer(away);
    expect(await writeAll(first)).toEqual(results);
    await first.put('lock', 'later');
    expect(await writeAll(second)).toEqual(results);

    // The server that was away gets the receipts in a snapshot. Then it is the only one that can pass them on.
    cluster.replaceDisk(away);
    await Promise.all(Array.from({ length: 150 }, () => first.compareAndSet('filler', '', '')));
    await cluster.startServer(away);
    await until('a snapshot', () => cluster.statusOf(away).snapshotIndex > 0);
    await cluster.settled();
    await cluster.stopServers();
    for (const id of [1, 2, 3]) if (id !== away) cluster.replaceDisk(id);
    await Promise.all([1, 2, 3].map((id) => cluster.startServer(id)));
    expect(await writeAll(second)).toEqual(results);
    expect(await second.get('lock')).toBe('later');
  });

  it('is refused if the key belongs to another request', async (context) => {
    const store = await (await TestCluster.during(context, { servers: 1 })).connect(guest);
    const options = { idempotencyKey: 'k' };
    await store.compareAndSet('a', undefined, '1', options);
    for (const other of [
      () => store.compareAndSet('a', '', '1', options),
      () => store.compareAndSet('a', undefined, '2', options),
      () => store.compareAndSet('b', undefined, '1', options),
      () => store.put('a', '1', options),
      () => store.delete('a', options),
    ])
      await expect(other()).rejects.toMatchObject({ code: 'RAFTKVS_KEY_REUSED' });
    expect(await store.list()).toEqual([['a', '1']]);
    await expect(store.delete('a', { idempotencyKey: '' })).rejects.toThrow('1 to 255 characters');
  });

  it('is refused until every member runs a version that knows such keys', async (context) => {
    const cluster = await TestCluster.during(context, { running: [] });
    await Promise.all([1, 2].map((id) => cluster.startServer(id)));
    cluster.servers.set(3, await secondVersion.startServer(cluster.config, 3, { logger: silentLogger() }));
    await cluster.settled();
    const put = async (): Promise<void> =>
      (await cluster.connect(guest)).put('a', '1', { idempotencyKey: 'k' });
    await expect(put()).rejects.toMatchObject({ code: 'RAFTKVS_NOT_UPGRADED' });
    // Now the client cannot see the old server, so the leader must refuse.
    await cluster.stopServer(3);
    await cluster.leader();
    await expect(put()).rejects.toThrow('or has not shown its version');
    await cluster.startServer(3);
    await firstAnswer(put);
  });
});

describe('the level of features in the log', () => {
  const keyedPut = async (cluster: TestCluster): Promise<void> =>
    (await cluster.connect(guest)).put('a', '1', { idempotencyKey: 'k' });
  /** Only a leader logs the level, and the second version knows no levels. So this server never stands for election. */
  const startOld = async (cluster: TestCluster, id: number): Promise<void> => {
    const config = { ...cluster.config, leaderElection: { timeout: 150, timeoutOffset: 1e9 } };
    cluster.servers.set(id, await secondVersion.startServer(config, id, { logger: silentLogger() }));
  };
  const levelIs = (cluster: TestCluster, level: number): Promise<void> =>
    until(`level ${level}`, () => [1, 2].every((id) => cluster.statusOf(id).featureLevel === level));
  /** No server remembers an announcement of server 3 afterwards. */
  const restartMajority = async (cluster: TestCluster): Promise<void> => {
    await cluster.stopServers();
    await Promise.all([1, 2].map((id) => cluster.startServer(id)));
    await cluster.settled();
  };

  it('lets a majority take the first keyed write, after snapshots and a restart', async (context) => {
    const cluster = await TestCluster.during(context);
    const store = await cluster.connect(guest);
    await Promise.all(Array.from({ length: 100 }, () => store.compareAndSet('filler', '', '')));
    await until('snapshots', () => [1, 2].every((id) => cluster.statusOf(id).snapshotIndex > 0));
    await restartMajority(cluster);
    await expect(keyedPut(cluster)).resolves.toBeUndefined();
  });

  it('falls when a member is rolled back, and rises when it is upgraded', async (context) => {
    const cluster = await TestCluster.start({
      servers: 3,
      clients: 1,
      settings: quickSettings,
      running: [1, 2],
    });
    context.onTestFinished(() => cluster.stop());
    await startOld(cluster, 3);
    await cluster.settled();
    await cluster.stopServer(3);
    await cluster.startServer(3);
    await levelIs(cluster, 7);
    await cluster.stopServer(3);
    await startOld(cluster, 3);
    await levelIs(cluster, 2);
    await restartMajority(cluster);
    await expect(keyedPut(cluster)).rejects.toMatchObject({ code: 'RAFTKVS_NOT_UPGRADED' });
    await cluster.startServer(3);
    await levelIs(cluster, 7);
    await restartMajority(cluster);
    await expect(keyedPut(cluster)).resolves.toBeUndefined();
  });
});
