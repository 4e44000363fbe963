/** 0.3.0 speaks the same protocol, but does not compact its directory. Each release must open what the other has left. */
import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { directoryBytes } from '../../../runtime/resources/durable/directory-size.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { quickSettings, silentLogger, TestCluster, until } from './cluster.ts';
import { loadFifthVersion } from './second-version.ts';

useVirtualTime();

/** A compacted directory has about 10 MB, and one of 0.3.0 up to 55 MB. */
const swollenBytes = 25 * 2 ** 20;

/** It does not compress. */
function valueOf(count: number, bytes: number): string {
  return createHash('shake256', { outputLength: 0.75 * bytes })
    .update(`${count}`)
    .digest('base64');
}

describe('a cluster of 0.3.0', () => {
  it('shrinks in a rolling upgrade and can be rolled back, while old and new clients write', async (context) => {
    const old = loadFifthVersion();
    const cluster = await TestCluster.during(context, {
      running: [],
      settings: `${quickSettings}\nhistory: 8MB`,
    });
    const startOld = async (id: number): Promise<void> => {
      cluster.servers.set(id, await old.startServer(cluster.config, id, { logger: silentLogger() }));
    };
    await Promise.all([1, 2, 3].map(startOld));
    const oldClient = await old.connect(cluster.config, {
      clientIds: [],
      requestTimeoutMilliseconds: 60_000,
    });
    context.onTestFinished(() => oldClient.close());
    const newClient = await cluster.connect({ clientIds: [] });

    const pairs = new Map<string, string>();
    let count = 0;
    const write = async (puts: number, bytes: number): Promise<void> => {
      for (const end = count + puts; count < end; count += 1) {
        const key = `key ${bytes} ${count % 4}`;
        const value = valueOf(count, bytes);
        pairs.set(key, value);
        await (count % 2 === 0 ? oldClient : newClient).put(key, value);
      }
    };
    /** The server misses a snapshot, so it gets one from a leader of either release. */
    const restart = async (id: number, start: (id: number) => Promise<unknown>): Promise<void> => {
      await cluster.settled();
      const { incarnation } = cluster.statusOf(id);
      await cluster.stopServer(id);
      await write(45, 100);
      await start(id);
      expect(cluster.statusOf(id)).toMatchObject({ incarnation, isLearner: false });
      await cluster.settled();
      for (const client of [oldClient, newClient]) expect(new Map(await client.list())).toEqual(pairs);
    };

    await write(160, 200_000);
    const bytesOf = (id: number): Promise<number> => directoryBytes(cluster.directoryOf(id));
    // LevelDB compacts by itself now and then, so one of the directories may be small by chance.
    expect(Math.max(...(await Promise.all([1, 2, 3].map(bytesOf))))).toBeGreaterThan(swollenBytes);
    for (const id of [1, 2, 3]) {
      await restart(id, () => cluster.startServer(id));
      await until('a compaction', async () => (await bytesOf(id)) < swollenBytes);
    }
    for (const id of [1, 2, 3]) await restart(id, startOld);
    for (const server of cluster.servers.values()) {
      expect(server.status().version).toBe('0.3.0');
      expect(await server.metrics()).toContain('"messagesRefused"} 0');
    }
  });
});
