import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { BackupProgress } from '../../../systems/raftkvs/index.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { TestCluster } from './cluster.ts';

useVirtualTime();

function pathIn(cluster: TestCluster, name: string): string {
  return join(dirname(cluster.config.dataDir), name);
}

function pairsIn(path: string): Map<string, string> {
  const lines = readFileSync(path, 'utf8').split('\n').slice(1, -2);
  return new Map(lines.map((line) => (JSON.parse(line) as string[]).slice(0, 2) as [string, string]));
}

describe('a backup', () => {
  it('holds one state, with the writes before it and none from its transfer', async (context) => {
    const cluster = await TestCluster.during(context);
    const store = await cluster.connect({ clientIds: [] });
    const pairs = new Map(
      ['', 'a\n"', 'm', 'z\u{1F600}'].map((key) => [key, `${key}\0`.padEnd(200_000, 'x')]),
    );
    for (const [key, value] of pairs) await store.put(key, value);
    const path = pathIn(cluster, 'backup');
    const progress: BackupProgress[] = [];
    const later: Promise<unknown>[] = [];
    const summary = await store.backup(path, {
      onProgress: (step) => {
        progress.push(step);
        later.push(store.put('z\u{1F600}', 'later'), store.delete('m'));
      },
    });
    await Promise.all(later);
    expect(pairsIn(path)).toEqual(pairs);
    expect(progress.map(({ keys, totalKeys }) => `${keys}/${totalKeys}`)).toEqual(['0/4', '2/4', '4/4']);
    const bytes = readFileSync(path);
    const sha256 = createHash('sha256')
      .update(bytes.subarray(0, bytes.lastIndexOf('{')))
      .digest('hex');
    expect(summary).toMatchObject({
      cluster: cluster.statusOf(1).cluster,
      keys: 4,
      bytes: bytes.length,
      sha256,
    });
    expect(statSync(path).mode & 0o777).toBe(0o600);
  });

  it('never overwrites a file, and leaves none if it fails', async (context) => {
    const cluster = await TestCluster.during(context, { servers: 2 });
    const store = await cluster.connect({ requestTimeoutMilliseconds: 1_500 });
    await store.put('key', 'value');
    const path = pathIn(cluster, 'backup');
    const taken = {
      code: 'RAFTKVS_BAD_REQUEST',
      message: expect.stringContaining('never overwrites') as string,
    };
    // The file appears during the first backup, and is there before the second.
    await expect(store.backup(path, { onProgress: () => writeFileSync(path, 'mine') })).rejects.toMatchObject(
      taken,
    );
    await expect(store.backup(path)).rejects.toMatchObject(taken);
    await expect(store.backup(`${path}s/one`)).rejects.toThrow('its folder does not exist');
    // More backups are abandoned than the servers can hold at once.
    for (let round = 0; round < 5; round += 1) {
      const user = new AbortController();
      const options = { signal: user.signal, onProgress: () => user.abort(new Error('enough')) };
      await expect(store.backup(`${path}2`, options)).rejects.toThrow('enough');
    }
    const onProgress = (): void => void cluster.stopServers();
    await expect(store.backup(`${path}2`, { onProgress })).rejects.toThrow('stopped answering after 0 pairs');
    expect(readFileSync(path, 'utf8')).toBe('mine');
    expect(readdirSync(dirname(path)).sort()).toEqual(['backup', 'data']);
  });
});
