/** "After a recovery" in docs/raftkvs/recovery.md, with clients that keep running. */
import { cpSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import * as fc from 'fast-check';
import { asTuple, emptyTuple, fieldOf } from 'mpcal-ts/runtime';
import { expect, it, vi } from 'vitest';
import type { TestContext } from 'vitest';
import { restoreBackup } from '../../../systems/raftkvs/index.ts';
import type { RaftkvsStore } from '../../../systems/raftkvs/index.ts';
import { RulesGuard } from '../../../systems/raftkvs/server/rules-guard.ts';
import { itInBulk, sized } from '../../bulk.ts';
import { campaign } from '../../simulation/hosts.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { silentLogger, TestCluster, until, watchedLogger } from './cluster.ts';
import { serveEtcdDuring } from './etcd-api.ts';
import { loadFifthVersion } from './second-version.ts';

useVirtualTime();

const long = { ttlSeconds: 600 };
const compacted = { code: 'RAFTKVS_COMPACTED' };
const fifteenDigits = 1e14;
const beside = (cluster: TestCluster, name: string | number): string =>
  join(dirname(cluster.config.dataDir), `${name}`);
const write = async (store: RaftkvsStore, value: string): Promise<number> =>
  (await store.transaction({ then: [{ put: 'key', value }] })).revision;

/** Starts servers on the old copies of their directories, on empty ones, or on those that they have. */
async function start(cluster: TestCluster, data: 'copy' | 'empty' | 'own', ...ids: number[]): Promise<void> {
  for (const id of ids) {
    if (data !== 'own') rmSync(cluster.directoryOf(id), { recursive: true, force: true });
    if (data === 'copy') cpSync(beside(cluster, id), cluster.directoryOf(id), { recursive: true });
    await cluster.startServer(id);
  }
}

async function trust(cluster: TestCluster, data: 'copy' | 'empty'): Promise<void> {
  await start(cluster, data, 1);
  const { incarnation } = cluster.statusOf(1);
  await cluster.stopServer(1);
  await cluster.startServer(1, { trustData: incarnation });
}

async function continueAlone(cluster: TestCluster): Promise<void> {
  await trust(cluster, 'copy');
  await until('a leader', () => cluster.statusOf(1).leader === 1);
}

async function restore(cluster: TestCluster): Promise<void> {
  rmSync(cluster.config.dataDir, { recursive: true });
  await restoreBackup(cluster.config, 1, beside(cluster, 'backup'));
  await start(cluster, 'own', ...cluster.config.servers.keys());
}

/** Server 3 has missed the last writes. */
const remedies: Record<string, (cluster: TestCluster) => Promise<void>> = {
  'one copy': (cluster) => start(cluster, 'copy', 1).then(() => start(cluster, 'empty', 2, 3)),
  'a trusted copy': (cluster) => trust(cluster, 'copy').then(() => start(cluster, 'own', 3)),
  'a trusted empty directory': (cluster) => trust(cluster, 'empty').then(() => start(cluster, 'own', 3)),
  'a server that continues alone': (cluster) =>
    continueAlone(cluster).then(() => start(cluster, 'empty', 2, 3)),
  'copies of all directories': (cluster) => start(cluster, 'copy', 1, 2, 3),
  'a minority': (cluster) => start(cluster, 'own', 3).then(() => start(cluster, 'empty', 1, 2)),
  'a backup': restore,
};

it.for(Object.entries(remedies).slice(0, sized(2, Infinity)))(
  'a recovery from %s repeats no revision, and ends watches, leases and locks',
  async ([, remedy], context) => {
    const cluster = await TestCluster.during(context);
    const { store: old } = await cluster.open();
    const kept = await old.lock('kept', long);
    await write(old, 'saved');
    await old.backup(beside(cluster, 'backup'));
    await cluster.settled();
    await cluster.stopServers();
    for (const id of [1, 2, 3]) cpSync(cluster.directoryOf(id), beside(cluster, id), { recursive: true });
    await start(cluster, 'own', 1, 2);
    await write(old, 'lost');
    const lost = await old.lock('lost', long);
    const running = (await old.watch('key')).next().catch((error: unknown) => error);
    expect([lost.revision, kept.signal.aborted]).toEqual([5, false]);
    await cluster.stopServers();
    await remedy(cluster);

    const { store, operations } = await cluster.open();
    const { revision, pairs } = await store.read('key');
    expect(pairs).toMatchObject([{ value: 'saved', modified: 3 }]);
    const next = await store.lock('lost', long);
    expect(next.revision).toBeGreaterThan(lost.revision);
    expect(next.revision).toBeLessThan(fifteenDigits);
    await write(store, 'new');
    expect(await running).toMatchObject({ code: expect.stringMatching(/COMPACTED|WRONG_CLUSTER/u) });
    const loss = until('the loss of the locks', () => kept.signal.aborted && lost.signal.aborted);
    await expect(loss).resolves.toBeUndefined();
    // etcd's clients resume through a new connection, whatever the cluster's name.
    for (const first of [3, 4, 6])
      await expect(
        store.watch('quiet', { start: first }).then((watch) => watch.next()),
      ).rejects.toMatchObject(compacted);
    await expect(store.read('key', { revision: 4 })).rejects.toMatchObject(compacted);
    expect((await (await store.watch('key', { start: revision })).next()).value?.revision).toBe(revision + 2);
    const renewals = [kept, next].map(({ lease }) =>
      operations.execute({ op: 'renew', id: lease.id, at: 0 }),
    );
    expect(await Promise.all(renewals)).toMatchObject([{ error: 'no lease' }, { kind: 'lease' }]);
    expect(await store.get(kept.key)).toBe('');
    await cluster.settled();
    for (const server of cluster.servers.values()) expect(server.status().revision).toBe(revision + 2);
  },
);

it('a backup that is restored twice repeats no revision, and the server says why it jumps', async (context) => {
  const cluster = await TestCluster.during(context, { servers: 1 });
  await (await cluster.open()).store.backup(beside(cluster, 'backup'));
  let last = 1;
  for (const value of ['first', 'second']) {
    await cluster.stopServers();
    rmSync(cluster.config.dataDir, { recursive: true });
    await restoreBackup(cluster.config, 1, beside(cluster, 'backup'));
    const { logger, warning } = watchedLogger();
    await cluster.startServer(1, { logger });
    expect(await warning('recovery')).toContain('Revisions jump ahead');
    const revision = await write((await cluster.open()).store, value);
    expect(revision).toBeGreaterThan(last + 1);
    expect(revision).toBeLessThan(fifteenDigits);
    last = revision;
  }
});

/** Checks that a remedy reaches running clients, those that resume like etcd's, and the fencing tokens. */
async function expectNoticed(
  cluster: TestCluster,
  remedy: (cluster: TestCluster) => Promise<void>,
): Promise<void> {
  const { store: old } = await cluster.open();
  rmSync(beside(cluster, 'backup'), { force: true });
  await old.backup(beside(cluster, 'backup'));
  await cluster.settled();
  await cluster.stopServers();
  for (const id of [1, 2, 3]) {
    rmSync(beside(cluster, id), { recursive: true, force: true });
    cpSync(cluster.directoryOf(id), beside(cluster, id), { recursive: true });
  }
  await start(cluster, 'own', 1, 2);
  const lock = await old.lock('job', long);
  const errors: unknown[] = [];
  (await old.watch('quiet')).next().catch((error: unknown) => errors.push(error));
  await cluster.stopServers();
  await remedy(cluster);
  const told = until('the errors', () => lock.signal.aborted && errors.length > 0);
  await expect(told).resolves.toBeUndefined();
  const { store } = await cluster.open();
  expect(await write(store, 'new')).toBeGreaterThan(lock.revision + 1);
  const resumed = store.watch('key', { start: lock.revision + 1 }).then((watch) => watch.next());
  await expect(resumed).rejects.toMatchObject(compacted);
  await Promise.all([old.close(), store.close()]);
}

/** Only server 3 keeps its notes, and it never stands for election. */
async function loseAll(cluster: TestCluster): Promise<void> {
  for (const id of [1, 2]) cluster.replaceDisk(id);
  rmSync(cluster.directoryOf(3), { recursive: true });
  const { config } = cluster;
  const { logger, warning } = watchedLogger();
  await cluster.startServer(3, {}, { ...config, leaderElection: { timeout: 3_600_000, timeoutOffset: 1 } });
  for (const id of [1, 2]) await cluster.startServer(id, { logger });
  await expect(warning('recovery')).resolves.toContain('Revisions jump ahead');
}

it('running clients notice a recovery that leaves one server of three', async (context) => {
  await expectNoticed(await TestCluster.during(context), continueAlone);
});

it('a cluster that has lost all directories repeats no revision, if one note is left', async (context) => {
  await expectNoticed(await TestCluster.during(context), loseAll);
});

it('a cluster whose directories are all emptied keeps its revisions short', async (context) => {
  const cluster = await TestCluster.during(context, { servers: 1 });
  const lost = await write((await cluster.open()).store, 'lost');
  await cluster.stopServers();
  await start(cluster, 'empty', 1);
  const revision = await write((await cluster.open()).store, 'new');
  expect(revision).toBeGreaterThan(lost + 1);
  expect(revision).toBeLessThan(fifteenDigits);
});

it('a leader that outlives the directories of a majority skips revisions, also for a pending write', async (context) => {
  const cluster = await TestCluster.during(context);
  const { store } = await cluster.open();
  const before = await write(store, 'before');
  const { id: leader } = await cluster.leader();
  const others = [1, 2, 3].filter((id) => id !== leader);
  await Promise.all(others.map((id) => cluster.stopServer(id)));
  const pending = write(store, 'pending');
  await Promise.all(others.map((id) => start(cluster, 'empty', id)));
  const revision = await pending;
  expect(revision).toBeGreaterThan(before + 1);
  expect((await store.read('key')).pairs).toMatchObject([{ modified: revision, version: 2 }]);
});

/** Leaves the leader with a write that nobody else got, while the others give its revision to another. */
async function diverge(cluster: TestCluster): Promise<{ survivor: number; others: number[]; given: number }> {
  const { store } = await cluster.open();
  await store.put('kept', 'acknowledged');
  await write(store, 'first');
  await cluster.settled();
  const leader = await cluster.leader();
  const { logLength } = leader.status();
  const others = [1, 2, 3].filter((id) => id !== leader.id);
  await Promise.all(others.map((id) => cluster.stopServer(id)));
  store.transaction(doubtful, { idempotencyKey: 'once' }).catch(() => undefined);
  await until('the entry', () => leader.status().logLength > logLength);
  await store.close();
  await cluster.stopServer(leader.id);
  await start(cluster, 'own', ...others);
  const { store: second } = await cluster.open();
  const given = await write(second, 'acknowledged');
  await second.close();
  await cluster.stopServers();
  return { survivor: leader.id, others, given };
}

const doubtful = {
  then: [
    { put: 'key', value: 'in doubt' },
    { put: 'new', value: 'in doubt' },
  ],
};

async function startAlone(cluster: TestCluster, survivor: number): Promise<void> {
  rmSync(join(cluster.directoryOf(survivor), 'ANCHOR'));
  await cluster.startServer(survivor);
  const { incarnation } = cluster.statusOf(survivor);
  await cluster.stopServer(survivor);
  await cluster.startServer(survivor, { trustData: incarnation });
}

async function expectRenumbered(context: TestContext, isAlone: boolean): Promise<void> {
  const cluster = await TestCluster.during(context);
  const { survivor, others, given } = await diverge(cluster);
  if (isAlone) {
    await startAlone(cluster, survivor);
    await until('a leader', () => cluster.statusOf(survivor).leader === survivor);
  } else await start(cluster, 'own', survivor);
  await start(cluster, 'empty', ...others);

  const { store } = await cluster.open();
  const { pairs } = await store.read({ prefix: '' });
  const modified = pairs[1]?.modified ?? 0;
  expect(modified).toBeGreaterThan(given);
  expect(pairs).toMatchObject([
    { key: 'kept', created: 2, modified: 2 },
    { key: 'key', value: 'in doubt', created: 3, version: 2 },
    { key: 'new', created: modified, modified },
  ]);
  expect(await store.transaction(doubtful, { idempotencyKey: 'once' })).toMatchObject({ revision: modified });
  await expect(store.read('key', { revision: given })).rejects.toMatchObject(compacted);
  const resumed = store.watch('key', { start: given }).then((watch) => watch.next());
  await expect(resumed).rejects.toMatchObject(compacted);
  const last = await write(store, 'last');
  await cluster.settled();
  for (const server of cluster.servers.values()) expect(server.status().revision).toBe(last);
  await cluster.stopServer(survivor);
  const rolledBack = loadFifthVersion().startServer(cluster.config, survivor, { logger: silentLogger() });
  await expect(rolledBack).rejects.toThrow('start version 0.4.0 or later');
}

it('a write that was never committed gets a new revision in a recovery, and no other does', (context) =>
  expectRenumbered(context, false));
itInBulk('it does so too on a server that continues alone', (context) => expectRenumbered(context, true));

it('no serializable read shows a revision that a recovery is about to replace', async (context) => {
  const cluster = await TestCluster.during(context);
  const { survivor, given } = await diverge(cluster);
  await startAlone(cluster, survivor);
  const { client } = await serveEtcdDuring(context, cluster, survivor);
  await until('the write in doubt', () => (cluster.statusOf(survivor).revision ?? 0) >= given);
  const { kvs } = await client.call('Range', { key: 'new', serializable: true });
  expect(kvs[0]?.modified).toBeGreaterThan(given);
});

it('nor does a follower that has the writes in doubt before the Skip, also after a restart', async (context) => {
  const cluster = await TestCluster.during(context);
  const { survivor, others, given } = await diverge(cluster);
  const follower = others[0] as number;
  await startAlone(cluster, survivor);
  await until('the jump', () => (cluster.statusOf(survivor).revision ?? 0) > given);
  // The network loses every message that carries the Skip.
  const accept = vi.spyOn(RulesGuard.prototype, 'check').mockImplementation((message) => {
    const entries = asTuple(message.get('mentries') ?? emptyTuple).toArray();
    if (entries.some((entry) => fieldOf(fieldOf(entry, 'cmd'), 'type') === 'skip')) throw new Error('lost');
  });
  context.onTestFinished(() => accept.mockRestore());
  for (const data of ['empty', 'own'] as const) {
    await start(cluster, data, follower);
    const { client, close } = await serveEtcdDuring(context, cluster, follower);
    await until('the write in doubt', () => cluster.statusOf(follower).revision === given);
    const { kvs } = await client.call('Range', { key: 'new', serializable: true });
    expect(kvs[0]?.modified, data).toBeGreaterThan(given);
    await close();
    await cluster.stopServer(follower);
  }
});

it('a server that has had 15 digits keeps them after a short backup, and refuses a short copy', async (context) => {
  const cluster = await TestCluster.during(context, { servers: 1 });
  const { store } = await cluster.open();
  await write(store, 'short');
  await store.backup(beside(cluster, 'backup'));
  await cluster.stopServers();
  cpSync(cluster.directoryOf(1), beside(cluster, 1), { recursive: true });
  rmSync(join(cluster.config.dataDir, '.server-1.scale'));
  await start(cluster, 'empty', 1);
  let last = await write((await cluster.open()).store, 'long');
  expect(last).toBeGreaterThan(fifteenDigits);
  await cluster.stopServers();

  for (const attempt of ['first', 'second']) {
    await expect(start(cluster, 'copy', 1), attempt).rejects.toThrow('revisions of 15 digits');
    await expect(start(cluster, 'own', 1), attempt).rejects.toThrow('revisions of 15 digits');
    cluster.replaceDisk(1);
    await restoreBackup(cluster.config, 1, beside(cluster, 'backup'));
    await start(cluster, 'own', 1);
    const revision = await write((await cluster.open()).store, attempt);
    expect(revision).toBeGreaterThan(last + 1);
    last = revision;
    await cluster.stopServers();
  }
});

itInBulk(
  'a jump during a rollback to 0.3.0 counts, also for a server that kept its directory',
  async (context) => {
    const released = loadFifthVersion();
    const cluster = await TestCluster.during(context);
    await write((await cluster.open()).store, 'short');
    await cluster.settled();
    await cluster.stopServers();
    for (const id of [2, 3]) rmSync(cluster.directoryOf(id), { recursive: true });
    for (const id of [1, 2, 3])
      cluster.servers.set(id, await released.startServer(cluster.config, id, { logger: silentLogger() }));
    const last = await write((await cluster.open()).store, 'long');
    expect(last).toBeGreaterThan(fifteenDigits);
    await cluster.stopServers();

    // The first start must not make the note look current. Only server 1 stands for election.
    await start(cluster, 'empty', 1);
    await cluster.stopServer(1);
    await start(cluster, 'own', 1);
    for (const id of [2, 3]) {
      rmSync(cluster.directoryOf(id), { recursive: true });
      const leaderElection = { timeout: 3_600_000, timeoutOffset: 1 };
      await cluster.startServer(id, {}, { ...cluster.config, leaderElection });
    }
    expect(await write((await cluster.open()).store, 'new')).toBeGreaterThan(last + 1);
  },
);

itInBulk('backups from before and after a jump of 0.3.0 never lead to a lower revision', async (context) => {
  const released = loadFifthVersion();
  const cluster = await TestCluster.during(context, { servers: 1, running: [] });
  const startReleased = async (): Promise<RaftkvsStore> => {
    cluster.servers.set(1, await released.startServer(cluster.config, 1, { logger: silentLogger() }));
    return (await cluster.open()).store;
  };
  const first = await startReleased();
  await write(first, 'first');
  await first.backup(beside(cluster, 'before'));
  await cluster.stopServers();
  rmSync(cluster.config.dataDir, { recursive: true });
  await released.restoreBackup(cluster.config, 1, beside(cluster, 'before'));
  let last = await write(await startReleased(), 'second');
  expect(last).toBeGreaterThan(fifteenDigits);
  await cluster.stopServers();
  await start(cluster, 'own', 1);
  await until('level 7', () => cluster.statusOf(1).featureLevel === 7);
  await (await cluster.open()).store.backup(beside(cluster, 'after'));
  for (const name of ['before', 'after', 'after']) {
    await cluster.stopServers();
    rmSync(cluster.config.dataDir, { recursive: true });
    await restoreBackup(cluster.config, 1, beside(cluster, name));
    const { logger, warning } = watchedLogger();
    await cluster.startServer(1, { logger });
    expect(await warning('recovery')).toContain('15 digits');
    const revision = await write((await cluster.open()).store, name);
    expect(revision).toBeGreaterThan(last + 1);
    last = revision;
  }
});

itInBulk('a member of 0.3.0 follows a jump to a short revision', async (context) => {
  const cluster = await TestCluster.during(context, { servers: 2 });
  await (await cluster.open()).store.backup(beside(cluster, 'backup'));
  await cluster.stopServers();
  rmSync(cluster.config.dataDir, { recursive: true });
  await restoreBackup(cluster.config, 1, beside(cluster, 'backup'));
  await start(cluster, 'own', 1);
  cluster.servers.set(2, await loadFifthVersion().startServer(cluster.config, 2, { logger: silentLogger() }));
  const revision = await write((await cluster.open()).store, 'new');
  expect(revision).toBeLessThan(fifteenDigits);
  await cluster.settled();
  expect(cluster.statusOf(2).revision).toBe(revision);
});

// SEED and COUNT choose other series.
for (const seed of campaign(sized(0, 2)).seeds)
  it(`each of a series of recoveries is noticed, with seed ${seed}`, async (context) => {
    const cluster = await TestCluster.during(context);
    const emptyAll = (): Promise<void> => start(cluster, 'empty', 1, 2, 3);
    const choices = fc.constantFrom(...Object.values(remedies), continueAlone, loseAll, emptyAll);
    for (const remedy of await fc.sample(fc.noBias(choices), { seed, numRuns: 4 })) {
      await expectNoticed(cluster, remedy);
      await start(cluster, 'empty', ...[1, 2, 3].filter((id) => !cluster.servers.has(id)));
      await until('three voters', () => cluster.statusOf(1).voters.length === 3);
    }
  });

async function replaceOneDisk(context: TestContext, servers: number): Promise<void> {
  const cluster = await TestCluster.during(context, { servers });
  const { store } = await cluster.open();
  const lock = await store.lock('job', long);
  await cluster.stopServers();
  for (let id = servers; id > 0; id -= 1) await start(cluster, id === 1 ? 'empty' : 'own', id);
  expect([await write(store, 'next'), lock.signal.aborted]).toEqual([3, false]);
}

it('one lost disk of two loses no write, and skips no revision', (context) => replaceOneDisk(context, 2));
itInBulk('nor does one of three', (context) => replaceOneDisk(context, 3));

itInBulk('a snapshot passes the skipped revisions on', async (context) => {
  const cluster = await TestCluster.during(context, { servers: 2 });
  await (await cluster.open()).store.backup(beside(cluster, 'backup'));
  await cluster.stopServers();
  await restore(cluster);
  const { store } = await cluster.open();
  for (let count = 0; count < 100; count += 1) await write(store, `${count}`);
  for (const id of [1, 2]) {
    await cluster.settled();
    await cluster.stopServer(id);
    await start(cluster, 'empty', id);
  }
  await expect(store.read('key', { revision: 2 })).rejects.toMatchObject(compacted);
});
