import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { TestContext } from 'vitest';
import { restoreBackup } from '../../../systems/raftkvs/index.ts';
import { plainPut } from '../../../systems/raftkvs/protocol/operations.ts';
import { quickSettings, silentLogger, TestCluster, until, watchedLogger } from './cluster.ts';
import { loadThirdVersion, secondVersion } from './second-version.ts';

const thirdVersion = loadThirdVersion();
const everything = { key: '', end: [''] };
const never = new AbortController().signal;

async function startOld(cluster: TestCluster, id: number): Promise<void> {
  await cluster.stopServer(id);
  cluster.servers.set(id, await thirdVersion.startServer(cluster.config, id, { logger: silentLogger() }));
}

async function upgrade(cluster: TestCluster, id: number): Promise<void> {
  await cluster.stopServer(id);
  await cluster.startServer(id);
}

async function oldCluster({ onTestFinished }: TestContext): Promise<TestCluster> {
  const cluster = await TestCluster.start({ servers: 3, clients: 1, settings: quickSettings, running: [] });
  onTestFinished(() => cluster.stop());
  await Promise.all([1, 2, 3].map((id) => startOld(cluster, id)));
  await cluster.settled();
  return cluster;
}

describe.concurrent('a cluster of the last release without revisions', () => {
  it('refuses the new commands by name, until its last server is upgraded', async (context) => {
    const cluster = await oldCluster(context);
    const { store, operations } = await cluster.open();
    await expect(operations.changes(everything, 1, never)).rejects.toMatchObject({
      code: 'RAFTKVS_NOT_UPGRADED',
      message: expect.stringMatching(
        /^a watch is refused, because server \d runs a version without revisions/u,
      ) as string,
    });
    await store.put('a', '1');
    for (const id of [1, 2]) await upgrade(cluster, id);
    await expect(operations.execute({ op: 'txn', compare: [], success: [], failure: [] })).rejects.toThrow(
      'a transaction is refused, because server 3 runs a version without revisions: upgrade all members',
    );
    await upgrade(cluster, 3);
    await until('level 7', () => [1, 2, 3].every((id) => cluster.statusOf(id).featureLevel === 7));
    await store.put('a', '2');
    expect([1, 2, 3].map((id) => cluster.statusOf(id).revision)).toEqual([undefined, undefined, undefined]);
    expect(await operations.execute(plainPut('b', '1'))).toEqual({ kind: 'done', revision: 2 });
    await until('revision 2', () => [1, 2, 3].every((id) => cluster.statusOf(id).revision === 2));
  });

  it('serves old and new clients throughout, and can be rolled back until revisions start', async (context) => {
    const cluster = await oldCluster(context);
    const oldClient = await thirdVersion.connect(cluster.config, { clientIds: [] });
    context.onTestFinished(() => oldClient.close());
    const { store, operations } = await cluster.open();
    let count = 0;
    await oldClient.put('count', '0');
    const write = async (): Promise<void> => {
      for (const client of [oldClient, store]) {
        const options = { idempotencyKey: String(count) };
        expect(await client.compareAndSet('count', String(count), String((count += 1)), options)).toBe(true);
      }
      await Promise.all(['a', 'b', 'c'].map((key) => store.put(key, String(count))));
      await cluster.settled();
    };
    const steps = [[upgrade, 1], [upgrade, 2], [upgrade, 3], [startOld, 2], [upgrade, 2]] as const; // prettier-ignore
    for (const [restart, id] of steps) {
      await restart(cluster, id);
      await write();
    }
    await until('the first revision', () => operations.execute({ op: 'history' }).then(Boolean, () => false));
    await write();
    expect(await oldClient.list()).toEqual(await store.list());
    for (const id of [1, 2, 3]) expect(cluster.statusOf(id).revision).toBe(6);
  });
});

describe.concurrent('a store with revisions', () => {
  const refusal = 'with revisions: keep this directory, and start version 0.2.0 or later';

  it('is refused by earlier releases, even if its first entry is not committed', async (context) => {
    const cluster = await oldCluster(context);
    for (const id of [1, 2, 3]) await upgrade(cluster, id);
    await until('level 7', () => [1, 2, 3].every((id) => cluster.statusOf(id).featureLevel === 7));
    const { store, operations } = await cluster.open();
    await store.put('a', '1', { idempotencyKey: 'k' });
    await cluster.settled();
    const leader = await cluster.leader();
    const { logLength } = leader.status();
    const others = [1, 2, 3].filter((id) => id !== leader.id);
    await Promise.all(others.map((id) => cluster.stopServer(id)));
    operations.execute(plainPut('b', '1')).catch(() => undefined);
    const hasEntry = (): boolean => leader.status().logLength > logLength;
    await until('the entry', () => hasEntry() || leader.status().role !== 'leader');
    // On a slow machine, the leader may step down before the request arrives.
    if (!hasEntry()) for (const id of others) await cluster.startServer(id);
    await until('revisions', () =>
      others.some((id) => cluster.servers.has(id)) ? leader.status().revision !== undefined : true,
    );
    await cluster.stopServers();
    for (const version of [secondVersion, thirdVersion])
      await expect(
        version.startServer(cluster.config, leader.id, { logger: silentLogger() }),
      ).rejects.toThrow(refusal);
    for (const id of [1, 2, 3]) await cluster.startServer(id);
    expect(await store.get('a')).toBe('1');
  });

  it('gives an old client a backup of its pairs, unless one of them has a lease', async (context) => {
    const cluster = await TestCluster.during(context, { servers: 1, running: [] });
    const { logger, warning } = watchedLogger();
    await cluster.startServer(1, { logger });
    const { operations } = await cluster.open();
    const id = '00000000000000ab';
    await operations.execute({ op: 'grant', id, ttl: 600, at: 0 });
    await operations.execute(plainPut('a', '1'));
    const oldClient = await thirdVersion.connect(cluster.config, { clientIds: [] });
    context.onTestFinished(() => oldClient.close());
    const path = `${cluster.config.dataDir}.backup`;
    await oldClient.backup(path);
    expect(readFileSync(path, 'utf8')).toMatch(/"version":1,.*\n\["a","1"\]\n\{"sha256"/u);
    expect(await warning('backupWithoutRevisions')).toContain('upgrade raftkvs-client');
    await operations.execute(plainPut('lock', '', id));
    const user = new AbortController();
    const refused = oldClient.backup(`${path}2`, { signal: user.signal });
    expect(await warning('backupRefused')).toContain('would make keys with a lease permanent');
    user.abort(new Error('enough'));
    await expect(refused).rejects.toThrow('enough');

    const restored = await TestCluster.during(context, { servers: 1, running: [] });
    await restoreBackup(restored.config, 1, path);
    await expect(startOld(restored, 1)).rejects.toThrow(refusal);
  });
});
