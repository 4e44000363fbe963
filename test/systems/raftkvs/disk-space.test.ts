import { Level } from 'level';
import { expect, it, onTestFinished, vi } from 'vitest';
import { openLevelReader } from '../../../runtime/resources/durable/level-reader.ts';

import { isStorageFailure } from '../../../systems/shared/text.ts';
import { itInBulk } from '../../bulk.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { quickSettings, silentLogger, TestCluster, until } from './cluster.ts';

useVirtualTime();

itInBulk('a server that gets no more writes removes deleted pairs from its disk', async (context) => {
  const settings = `${quickSettings.replace(/snapshotEntries: \d+/u, 'snapshotEntries: 20')}\nhistory: 8MB`;
  const cluster = await TestCluster.during(context, { servers: 1, settings });
  const store = await cluster.connect();
  const keys = Array.from({ length: 60 }, (_, number) => `report/${number}`);
  for (const key of keys) await store.put(key, 'x'.repeat(300_000));
  // A snapshot is written in the background, and a stop would abandon it.
  const written = cluster.statusOf(1).commitIndex;
  await until('a snapshot with 40 pairs', () => cluster.statusOf(1).snapshotIndex >= written - 20);
  await store.close();
  await cluster.stopServer(1);
  // Its log will not fill up.
  await cluster.startServer(1, {}, { ...cluster.config, snapshotEntries: 1_000 });
  await cluster.settled();
  const again = await cluster.connect();
  await again.transaction({ then: keys.map((key) => ({ delete: key })) });
  const { commitIndex } = cluster.statusOf(1);
  await until('a snapshot without them', () => cluster.statusOf(1).snapshotIndex >= commitIndex);
  await Promise.all([again.close(), cluster.stopServer(1)]);
  const reader = await openLevelReader(cluster.directoryOf(1));
  onTestFinished(() => reader.close());
  const pages = await reader.entries('pages:');
  expect(pages.reduce((sum, [, page]) => sum + page.length, 0)).toBeLessThan(10e6);
});

it('a server whose disk is full names the cause, without a stack trace', async (context) => {
  const cluster = await TestCluster.during(context, { servers: 1 });
  await cluster.stopServer(1);
  const fatal = vi.fn();
  const server = await cluster.startServer(1, { logger: Object.assign(silentLogger(), { fatal }) });
  await cluster.settled();
  const store = await cluster.connect();
  onTestFinished(() => void vi.restoreAllMocks());
  for (const method of ['put', 'batch'] as const)
    vi.spyOn(Level.prototype, method).mockRejectedValue(new Error('No space left on device'));
  store.put('color', 'blue').catch(() => undefined);
  expect(await server.failed.catch(isStorageFailure)).toBe(true);
  const message = expect.stringContaining('No space left on device') as string;
  expect(fatal.mock.calls).toEqual([
    [{ event: 'failed', err: { code: 'DURABILITY_LOST', message } }, message],
  ]);
});
