import { cpSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { describe, expect, it, vi } from 'vitest';
import { makeRecordFromObject, makeTuple, openLevelStorage, toValue } from '../../../runtime/index.ts';
import type { Storage, Value } from '../../../runtime/index.ts';
import { BackupEncoder } from '../../../systems/raftkvs/backup/format.ts';
import { restoreBackup } from '../../../systems/raftkvs/index.ts';
import { notePath } from '../../../systems/raftkvs/server/note-files.ts';
import { RevisionsMark } from '../../../systems/raftkvs/server/revisions-mark.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { freeAddresses, quickSettings, TestCluster, watchedLogger } from './cluster.ts';

useVirtualTime();

const refusal = 'with revisions: keep this directory';

/** Opens the directory of server 1 as a release without revisions does. */
function openAsEarlierRelease(cluster: TestCluster): Promise<string> {
  return openLevelStorage(cluster.directoryOf(1), { identity: 'raftkvs server 1 of 1' }).then(
    (storage) => storage.close().then(() => 'opened'),
    String,
  );
}

describe('a data directory', () => {
  it('does not vote after it was copied or moved back, unless it is trusted by its name', async (context) => {
    const cluster = await TestCluster.during(context, { servers: 1 });
    const directory = cluster.directoryOf(1);
    const aside = cluster.directoryOf(99);
    const statusAtStart = async () => {
      const status = (await cluster.startServer(1)).status();
      await cluster.stopServers();
      return status;
    };
    await cluster.stopServers();
    expect(await statusAtStart()).toMatchObject({ isLearner: false });
    renameSync(directory, aside);
    cpSync(aside, directory, { recursive: true });
    const copy = await statusAtStart();
    rmSync(directory, { recursive: true });
    renameSync(aside, directory);
    const original = await statusAtStart();
    expect([copy.isLearner, original.isLearner]).toEqual([true, true]);
    await expect(cluster.startServer(1, { trustData: copy.incarnation })).rejects.toThrow(
      original.incarnation,
    );
    await cluster.startServer(1, { trustData: original.incarnation });
    // In virtual time. Without the trust, it would wait for ten seconds.
    const start = performance.now();
    await cluster.settled();
    expect(performance.now() - start).toBeLessThan(5_000);
  });

  it('that was emptied waits for an added server that the configuration lacks', async (context) => {
    const cluster = await TestCluster.during(context, { servers: 2 });
    const config = await cluster.grow([3]);
    const { cluster: name } = cluster.statusOf(1);
    await cluster.stopServers();
    for (const id of [1, 2]) rmSync(cluster.directoryOf(id), { recursive: true });
    const { logger, warning } = watchedLogger();
    for (const id of [1, 2]) await cluster.startServer(id, { logger });
    await expect(warning('waiting')).resolves.toContain('nothing from server 3');
    expect(cluster.statusOf(1)).toMatchObject({ isLearner: true, cluster: null });
    await cluster.startServer(3, {}, config);
    await cluster.settled();
    expect(cluster.statusOf(1).cluster).toBe(name);
  });

  it('is closed to earlier releases once it has revisions', async (context) => {
    const cluster = await TestCluster.during(context, { servers: 1 });
    await cluster.stopServers();
    expect(await openAsEarlierRelease(cluster)).toContain(refusal);
  });

  it('is marked for an uncommitted entry that needs revisions, even if that replaces another', () => {
    const setIdentity = vi.fn(() => Promise.resolve());
    const mark = new RevisionsMark({ setIdentity } as unknown as Storage, 'server');
    const logOf = (...types: string[]): Value =>
      makeRecordFromObject({
        index: 0,
        entries: makeTuple(...types.map((type) => toValue({ cmd: { type } }))),
      });
    mark.observeLog(logOf('put'), logOf());
    expect(setIdentity).not.toHaveBeenCalled();
    mark.observeLog(logOf('batch', 'put'), logOf('put'));
    expect(setIdentity).toHaveBeenCalledOnce();
  });

  it('is restored only for a founder without notes, and is then closed to earlier releases', async (context) => {
    const cluster = await TestCluster.during(context, { servers: 1, running: [] });
    const { config } = cluster;
    const path = `${config.dataDir}.backup`;
    const directory = cluster.directoryOf(1);
    const encoder = new BackupEncoder();
    writeFileSync(
      path,
      Buffer.concat([encoder.header({ cluster: 'old', index: 1, keys: 0 }), encoder.end().bytes]),
    );
    await expect(restoreBackup({ ...config, persist: false }, 1, path)).rejects.toThrow('nothing on disk');
    await expect(restoreBackup({ ...config, numServers: 0 }, 1, path)).rejects.toThrow('no addedServers');
    await expect(restoreBackup(config, 2, path)).rejects.toThrow('no server 2');
    await restoreBackup(config, 1, path);
    expect(await openAsEarlierRelease(cluster)).toContain(refusal);
    rmSync(directory, { recursive: true });
    for (const note of [notePath(directory, 'last'), notePath(directory, 'members')]) {
      writeFileSync(note, '');
      await expect(restoreBackup(config, 1, path)).rejects.toThrow(`${note} belongs to another cluster`);
      rmSync(note);
    }
    expect(existsSync(directory)).toBe(false);
  });
});

describe('a dataDir that takes the place of that of a running server', () => {
  /** Puts a `dataDir` with an empty directory of server 1 in place, and returns a function that lists all that it has. */
  function swapDataDir(cluster: TestCluster): () => readonly string[] {
    const { dataDir } = cluster.config;
    renameSync(dataDir, `${dataDir}-aside`);
    mkdirSync(cluster.directoryOf(1), { recursive: true });
    return () => readdirSync(dataDir, { recursive: true, encoding: 'utf8' });
  }

  /** Lets the server finish the writes that follow a request. Virtual time waits for the disk. */
  function quiet(): Promise<void> {
    return new Promise((resolve) => setTimeout(resolve, 2_000));
  }

  async function stopDisplaced(cluster: TestCluster): Promise<void> {
    // This rejects unless a write has noticed the swap already.
    await cluster.stopServer(1).catch(() => undefined);
  }

  it('gets no note of a new member, and the server stops', async (context) => {
    const cluster = await TestCluster.during(context, { servers: 1 });
    const server = await cluster.leader();
    const addresses = await freeAddresses();
    const store = await cluster.connect();
    await store.put('color', 'blue');
    await quiet();
    const contents = swapDataDir(cluster);
    store.addServer(2, addresses).catch(() => undefined);
    await expect(server.failed).rejects.toThrow(`${cluster.directoryOf(1)} was removed or replaced`);
    await stopDisplaced(cluster);
    expect(contents()).toEqual(['server-1']);
  });

  it('gets no mark of the applied entries', async (context) => {
    const cluster = await TestCluster.during(context, { servers: 1 });
    (await cluster.leader()).localReads();
    await (await cluster.connect()).put('color', 'blue');
    await quiet();
    const contents = swapDataDir(cluster);
    await stopDisplaced(cluster);
    expect(contents()).toEqual(['server-1']);
  });

  it('gets no note of old deletes', async (context) => {
    const cluster = await TestCluster.during(context, {
      servers: 1,
      settings: `${quickSettings}\nhistory: 8MB`,
    });
    const server = await cluster.leader();
    const store = await cluster.connect();
    for (let count = 0; count < 20; count += 1) await store.put('large', 'x'.repeat(500_000));
    await quiet();
    const contents = swapDataDir(cluster);
    expect(server.keepTombstones().deletes?.through).toBeGreaterThan(1);
    await stopDisplaced(cluster);
    expect(contents()).toEqual(['server-1']);
  });
});
