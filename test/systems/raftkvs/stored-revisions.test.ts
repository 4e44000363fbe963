/**
 * format-4.tar.gz has the directories of three servers of 0.2.0, a backup, and their contents. Each kind of write occurs
 * under `early/` in the snapshots, and under `late/` in the logs. Never replace that file.
 */
import { readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import type { TestContext } from 'vitest';
import { restoreBackup } from '../../../systems/raftkvs/index.ts';
import type { Condition, Transaction } from '../../../systems/raftkvs/index.ts';
import { unpack } from '../../archive.ts';
import { itInBulk } from '../../bulk.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { TestCluster, until } from './cluster.ts';
import { rowOf, rowsIn } from './rows.ts';
import type { Row } from './rows.ts';

useVirtualTime();

interface Sample {
  readonly revision: number;
  readonly pairs: readonly Row[];
  readonly compacted: number;
  readonly pairsAtCompacted: readonly Row[];
  readonly history: readonly [after: Row, before: Row | null][];
  readonly leases: readonly string[];
  readonly endedLeases: readonly string[];
  /** It lasts five seconds. */
  readonly shortLease: string;
  /** It holds while the lock `job` keeps its holder. */
  readonly guard: Condition;
  readonly receipts: readonly {
    transaction: Transaction;
    idempotencyKey: string;
    result: [ok: boolean, revision: number];
  }[];
}

const settings =
  'leaderElection: { timeout: 400ms, timeoutOffset: 400ms }\nappendEntriesSendInterval: 50ms\nsnapshotEntries: 100';

/** Starts servers on the directories `kept`, or one server on the backup. */
async function startSample(context: TestContext, kept: readonly number[] | 'backup') {
  const ids = kept === 'backup' ? [1] : [1, 2, 3];
  const cluster = await TestCluster.during(context, { servers: ids.length, running: [], settings });
  const folder = dirname(cluster.config.dataDir);
  unpack(fileURLToPath(new URL('format-4.tar.gz', import.meta.url)), folder);
  if (kept === 'backup') {
    rmSync(cluster.config.dataDir, { recursive: true });
    await restoreBackup(cluster.config, 1, join(folder, 'raftkvs.backup'));
  } else for (const id of ids) if (!kept.includes(id)) rmSync(cluster.directoryOf(id), { recursive: true });
  await Promise.all(ids.map((id) => cluster.startServer(id)));
  await cluster.leader();
  const sample = JSON.parse(readFileSync(join(folder, 'expected.json'), 'utf8')) as Sample;
  return { cluster, sample, store: await cluster.connect({ clientIds: [] }) };
}

type Started = Awaited<ReturnType<typeof startSample>>;

async function expectHistory({ store, sample }: Started): Promise<void> {
  const { revision, compacted } = sample;
  expect(await rowsIn(store, { revision })).toEqual(sample.pairs);
  expect(await rowsIn(store, { revision: compacted })).toEqual(sample.pairsAtCompacted);
  await expect(rowsIn(store, { revision: compacted - 1 })).rejects.toMatchObject({
    code: 'RAFTKVS_COMPACTED',
  });
  const changes = [];
  for await (const watched of await store.watch({ prefix: '' }, { start: compacted + 1, previous: true })) {
    for (const { pair, previous } of watched.events)
      changes.push([rowOf(pair), previous ? rowOf(previous) : null]);
    if (watched.revision >= revision) break;
  }
  expect(changes).toEqual(sample.history);
}

async function expectReceipts({ store, sample }: Started): Promise<void> {
  for (const { transaction, idempotencyKey, result } of sample.receipts) {
    const { isRepeat, ok, revision } = await store.transaction(transaction, { idempotencyKey });
    expect([isRepeat, ok, revision], idempotencyKey).toEqual([true, ...result]);
  }
}

async function expectPairsAndLeases({ cluster, store, sample }: Started): Promise<void> {
  await until('the end of the short lease', async () => (await store.get('short/early')) === undefined);
  expect(await rowsIn(store)).toEqual(sample.pairs.filter((row) => row.at(-1) !== sample.shortLease));
  await expect(store.lock('job', { waitMilliseconds: 0 })).rejects.toMatchObject({
    code: 'RAFTKVS_LOCK_TAKEN',
  });
  for (const lease of [...sample.endedLeases, sample.shortLease])
    await expect(store.put('new key', 'v', { lease })).rejects.toMatchObject({ code: 'RAFTKVS_LEASE_ENDED' });
  for (const lease of sample.leases) await store.put('new key', 'v', { lease });
  const guarded = await store.transaction({ if: [sample.guard], then: [{ put: 'new key', value: 'w' }] });
  expect(guarded.ok).toBe(true);
  expect(guarded.revision).toBeGreaterThan(sample.revision);
  const { revision, pairs } = await store.read({ prefix: '' });
  const status = { revision, keys: pairs.length, leases: sample.leases.length, isLearner: false };
  await cluster.settled();
  for (const server of cluster.servers.values()) expect(server.status()).toMatchObject(status);
}

describe('an upgrade from 0.2.0', () => {
  it('opens all directories with their pairs, history, receipts, leases and lock', async (context) => {
    const started = await startSample(context, [1, 2, 3]);
    await expectHistory(started);
    await expectReceipts(started);
    await expectPairsAndLeases(started);
  });

  itInBulk('rebuilds the cluster from the directory whose snapshot came from the leader', async (context) => {
    const started = await startSample(context, [3]);
    await expectReceipts(started);
    await expectPairsAndLeases(started);
  });

  it('restores its backup with the leases and the lock', async (context) => {
    await expectPairsAndLeases(await startSample(context, 'backup'));
  });
});
