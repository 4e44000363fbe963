/**
 * format-5.tar.gz has what a cluster of 0.3.0 stored after a recovery, with its snapshots in pages. Never replace that file.
 *
 * | path | contents |
 * | --- | --- |
 * | `data/` | three servers. Server 3 got its snapshot from the leader. Server 2 was killed while it wrote one. |
 * | `recovered/` | server 1 at an earlier time, when the entry that skips revisions was still in its log |
 * | `raftkvs.backup` | a backup of the last state |
 * | `expected.json` | a `Sample` |
 */
import { createHash } from 'node:crypto';
import { readFileSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import type { TestContext } from 'vitest';
import { restoreBackup } from '../../../systems/raftkvs/index.ts';
import type { Condition, RaftkvsStore, ReadOptions, Transaction } from '../../../systems/raftkvs/index.ts';
import { unpack } from '../../archive.ts';
import { itInBulk } from '../../bulk.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { TestCluster } from './cluster.ts';
import { rowOf, rowsIn } from './rows.ts';

useVirtualTime();

/** Stands for a long list. The hash is that of its JSON. */
interface Digest {
  readonly count: number;
  readonly sha256: string;
}

interface State {
  readonly revision: number;
  readonly pairs: Digest;
  readonly leases: readonly string[];
  /** It holds while the lock `job` keeps its holder. */
  readonly guard: Condition;
}

interface Sample {
  /** `lost` is a revision that the recovery has lost. */
  readonly early: State & { readonly lost: number };
  readonly last: State & {
    readonly compacted: number;
    readonly pairsAtCompacted: Digest;
    readonly history: Digest;
    readonly receipt: { transaction: Transaction; idempotencyKey: string; revision: number };
  };
}

const settings = `leaderElection: { timeout: 400ms, timeoutOffset: 400ms }
appendEntriesSendInterval: 50ms
snapshotEntries: 100
history: 8MB`;
const compacted = { code: 'RAFTKVS_COMPACTED' };

function digestOf(list: readonly unknown[]): Digest {
  return { count: list.length, sha256: createHash('sha256').update(JSON.stringify(list)).digest('hex') };
}

async function pairsIn(store: RaftkvsStore, options?: ReadOptions): Promise<Digest> {
  return digestOf(await rowsIn(store, options));
}

/** Each change is the pair after it and the pair before it. */
async function changesIn(store: RaftkvsStore, start: number, end: number): Promise<Digest> {
  const changes = [];
  for await (const { revision, events } of await store.watch({ prefix: '' }, { start, previous: true })) {
    for (const { pair, previous } of events) changes.push([rowOf(pair), previous ? rowOf(previous) : null]);
    if (revision >= end) break;
  }
  return digestOf(changes);
}

/** A stopped cluster with the directories of `data/`. The other files are in `folder`. */
async function unpackSample(context: TestContext, servers = 3) {
  const cluster = await TestCluster.during(context, { servers, running: [], settings });
  const folder = dirname(cluster.config.dataDir);
  unpack(fileURLToPath(new URL('format-5.tar.gz', import.meta.url)), folder);
  const sample = JSON.parse(readFileSync(join(folder, 'expected.json'), 'utf8')) as Sample;
  return { cluster, folder, sample };
}

async function start(cluster: TestCluster): Promise<RaftkvsStore> {
  await Promise.all([...cluster.config.servers.keys()].map((id) => cluster.startServer(id)));
  await cluster.leader();
  return cluster.connect({ clientIds: [] });
}

async function expectReceipt(store: RaftkvsStore, { last: { receipt } }: Sample): Promise<void> {
  const { transaction, idempotencyKey, revision } = receipt;
  expect(await store.transaction(transaction, { idempotencyKey })).toMatchObject({
    isRepeat: true,
    revision,
  });
}

async function expectState(store: RaftkvsStore, { revision, pairs, leases, guard }: State): Promise<void> {
  expect(await pairsIn(store)).toEqual(pairs);
  expect((await store.leases()).map(({ id }) => id).sort()).toEqual(leases);
  await expect(store.lock('job', { waitMilliseconds: 0 })).rejects.toMatchObject({
    code: 'RAFTKVS_LOCK_TAKEN',
  });
  const put = { put: 'new key', value: 'v', lease: leases[0] as string };
  const guarded = await store.transaction({ if: [guard], then: [put] });
  expect(guarded.ok).toBe(true);
  expect(guarded.revision).toBeGreaterThan(revision);
}

async function expectAgreement(cluster: TestCluster, store: RaftkvsStore): Promise<void> {
  const { revision, pairs } = await store.read({ prefix: '' });
  await cluster.settled();
  for (const server of cluster.servers.values())
    expect(server.status()).toMatchObject({ revision, keys: pairs.length, isLearner: false });
}

describe('an upgrade from 0.3.0', () => {
  it('opens all directories with their pairs, history, receipts, leases and lock', async (context) => {
    const { cluster, sample } = await unpackSample(context);
    const { last } = sample;
    const store = await start(cluster);
    expect(await pairsIn(store, { revision: last.compacted })).toEqual(last.pairsAtCompacted);
    await expect(pairsIn(store, { revision: last.compacted - 1 })).rejects.toMatchObject(compacted);
    expect(await changesIn(store, last.compacted + 1, last.revision)).toEqual(last.history);
    await expectReceipt(store, sample);
    await expectState(store, last);
    await expectAgreement(cluster, store);
  });

  itInBulk('builds new snapshots on the stored pages, and loads them again', async (context) => {
    const { cluster } = await unpackSample(context);
    const store = await start(cluster);
    for (let count = 0; count < 250; count += 1) await store.put(`bulk/${(37 * count) % 4000}`, `${count}`);
    const pairs = await pairsIn(store);
    await Promise.all([store.close(), cluster.stopServers()]);
    const again = await start(cluster);
    expect(await pairsIn(again)).toEqual(pairs);
    await expectAgreement(cluster, again);
  });

  itInBulk('rebuilds the cluster from the directory whose snapshot came from the leader', async (context) => {
    const { cluster, sample } = await unpackSample(context);
    for (const id of [1, 2]) rmSync(cluster.directoryOf(id), { recursive: true });
    const store = await start(cluster);
    await expectReceipt(store, sample);
    await expectState(store, sample.last);
    await expectAgreement(cluster, store);
  });

  itInBulk('replays a recovery from the log, and refuses the revisions that it has lost', async (context) => {
    const { cluster, folder, sample } = await unpackSample(context);
    const { early } = sample;
    rmSync(cluster.config.dataDir, { recursive: true });
    renameSync(join(folder, 'recovered'), cluster.config.dataDir);
    const store = await start(cluster);
    await expect(pairsIn(store, { revision: early.lost })).rejects.toMatchObject(compacted);
    await expect(changesIn(store, early.lost + 1, early.revision)).rejects.toMatchObject(compacted);
    await expectState(store, early);
  });

  it('restores its backup with the leases and the lock', async (context) => {
    const { cluster, folder, sample } = await unpackSample(context, 1);
    rmSync(cluster.config.dataDir, { recursive: true });
    await restoreBackup(cluster.config, 1, join(folder, 'raftkvs.backup'));
    await expectState(await start(cluster), sample.last);
  });
});
