import { execFileSync } from 'node:child_process';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import type { TestContext } from 'vitest';
import { quickSettings, TestCluster, until } from './cluster.ts';
import { startFirstVersion } from './first-version.ts';

/** The data directories of three servers of the first version, and the pairs in them. */
const archive = fileURLToPath(new URL('./format-1.tar.gz', import.meta.url));
const stored = new Map(
  Array.from({ length: 150 }, (_, i) => [
    `${['key ', 'ключ-', 'k/'][i % 3]}${i}`,
    `value ${i} ${'x'.repeat(i % 50)}${i % 7 === 0 ? '\nsecond line "q" \\ end' : ''}`,
  ]),
);

async function withStoredData({ onTestFinished }: TestContext): Promise<TestCluster> {
  const cluster = await TestCluster.start({ servers: 3, clients: 4, settings: quickSettings, running: [] });
  onTestFinished(() => cluster.stop());
  execFileSync('tar', ['-xzf', archive, '-C', dirname(cluster.config.dataDir)]);
  return cluster;
}

describe.concurrent('an upgrade from the first version', () => {
  it('preserves all data through a snapshot and a restart', async (context) => {
    const cluster = await withStoredData(context);
    for (const id of [1, 2]) await cluster.startServer(id);
    const store = await cluster.connect();
    expect(await Promise.all([...stored.keys()].map((key) => store.get(key)))).toEqual([...stored.values()]);
    await cluster.startServer(3);
    await until('snapshots', () => [1, 2, 3].every((id) => cluster.statusOf(id).snapshotIndex > 0));
    for (const id of [1, 2, 3]) await cluster.stopServer(id);
    for (const id of [2, 3]) await cluster.startServer(id);
    expect(new Map(await store.list())).toEqual(stored);
  });

  it('proceeds one server at a time while clients write', async (context) => {
    const cluster = await withStoredData(context);
    const old = await Promise.all([1, 2, 3].map((id) => startFirstVersion(cluster.config, id)));
    context.onTestFinished(async () => void (await Promise.all(old.map((server) => server.stop()))));
    const store = await cluster.connect();
    const expected = new Map(stored);
    const write = async (key: string): Promise<void> => {
      await store.put(key, key);
      expected.set(key, key);
    };
    await write('before');
    await expect(store.delete('before')).rejects.toThrow('server 1 runs the first version');
    for (const [position, server] of old.entries()) {
      await server.stop();
      await write(`without ${position + 1}`);
      await cluster.startServer(position + 1);
      await write(`with ${position + 1}`);
    }
    expect(new Map(await store.list())).toEqual(expected);
    expect(old.flatMap(({ refused }) => refused)).toEqual([]);
  });
});
