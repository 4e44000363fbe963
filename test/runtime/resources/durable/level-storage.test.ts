import { rmSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, rm, writeFile, cp, rename } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Level } from 'level';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { openLevelStorage } from '../../../../runtime/resources/durable/level-storage.ts';
import { newPersistentLog } from '../../../../runtime/resources/durable/persistent-log.ts';
import { makeRecordFromObject, makeTuple, toTlaString } from '../../../../runtime/tla/index.ts';
import { Harness } from '../../../../runtime/testing/index.ts';

let directory = '';

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'mpcal-level-'));
});

afterEach(async () => {
  await rm(directory, { recursive: true, force: true });
});

const bytes = new TextEncoder().encode('value');

describe('a LevelDB database', () => {
  it('keeps its data when reopened', async () => {
    const first = await openLevelStorage(directory);
    await first.write([{ kind: 'put', key: 'a', value: bytes }]);
    await first.close();
    const second = await openLevelStorage(directory);
    expect((await second.entries('')).map(([key]) => key)).toEqual(['a']);
    await second.close();
  });

  it.each([2, 2_500])('applies a batch of %i puts and a deletion in order', async (length) => {
    const storage = await openLevelStorage(directory);
    const puts = Array.from({ length }, (_, key) => ({ kind: 'put', key: `${key}`, value: bytes }) as const);
    await storage.write([...puts, { kind: 'delete', key: '0' }]);
    const keys = await storage.keys('');
    await storage.close();
    expect([keys.length, keys[0]]).toEqual([length - 1, '1']);
  });

  it('creates its directory and any missing parents', async () => {
    const storage = await openLevelStorage(join(directory, 'deep', 'er'));
    await storage.close();
    expect(await readdir(join(directory, 'deep'))).toEqual(['er']);
  });

  it('waits for pending writes on close', async () => {
    const first = await openLevelStorage(directory);
    const write = first.write([{ kind: 'put', key: 'a', value: bytes }]);
    await first.close();
    await expect(write).resolves.toBeUndefined();
  });

  it.each([
    ['if it stays missing', () => Promise.resolve()],
    ['even if it is replaced', () => mkdir(directory).then(() => writeFile(join(directory, 'LOCK'), ''))],
  ])('detects the removal of its directory while idle, %s', async (_when, replace) => {
    const storage = await openLevelStorage(directory);
    const failure = new Promise((resolve) => storage.onFailure?.(resolve));
    await rm(directory, { recursive: true });
    await replace();
    expect(await failure).toMatchObject({ code: 'STORAGE_REMOVED' });
    await expect(storage.close()).rejects.toMatchObject({ code: 'STORAGE_REMOVED' });
  });

  it('does not confirm a write to a directory that was removed', async () => {
    const storage = await openLevelStorage(directory);
    // The watcher has no turn before the write begins.
    rmSync(directory, { recursive: true });
    const write = storage.write([{ kind: 'put', key: 'a', value: bytes }]);
    await expect(write).rejects.toMatchObject({ code: 'STORAGE_REMOVED' });
    await storage.close().catch(() => undefined);
  });

  it('does not confirm a write during which the directory is removed', async () => {
    const storage = await openLevelStorage(directory);
    const write = storage.write([{ kind: 'put', key: 'a', value: bytes }]);
    // The write begins in a microtask, and LevelDB's answer needs a turn of the event loop.
    await new Promise((resolve) => queueMicrotask(() => process.nextTick(resolve)));
    rmSync(directory, { recursive: true });
    await expect(write).rejects.toMatchObject({ code: 'STORAGE_REMOVED' });
    await storage.close().catch(() => undefined);
  });

  it('names the directory when it is already in use', async () => {
    const storage = await openLevelStorage(directory);
    await expect(openLevelStorage(directory)).rejects.toMatchObject({
      code: 'STORAGE_LOCKED',
      message: expect.stringContaining(`${directory} is in use by`) as string,
    });
    await storage.close();
  });

  it('says why a directory cannot be used', async () => {
    const file = join(directory, 'file');
    await writeFile(file, 'text');
    await expect(openLevelStorage(join(file, 'database'))).rejects.toMatchObject({
      code: 'STORAGE_UNUSABLE',
      message: expect.stringContaining('ENOTDIR') as string,
    });
  });

  it.each([
    ['a CURRENT file that points nowhere', 'CURRENT', 'nowhere\n'],
    ['a CURRENT file without a name', 'CURRENT', 'x'],
    ['a damaged manifest', 'MANIFEST', 'nonsense, and enough of it to fill the header of a record'],
  ])('reports %s as corruption', async (_name, prefix, text) => {
    const storage = await openLevelStorage(directory);
    await storage.write([{ kind: 'put', key: 'a', value: bytes }]);
    await storage.close();
    const file = (await readdir(directory)).find((name) => name.startsWith(prefix)) ?? '';
    await writeFile(join(directory, file), text);
    await expect(openLevelStorage(directory)).rejects.toMatchObject({ code: 'STORAGE_CORRUPT' });
  });

  describe('with an identity', () => {
    it('reopens under the same identity', async () => {
      await (await openLevelStorage(directory, { identity: 'cluster/1' })).close();
      const again = await openLevelStorage(directory, { identity: 'cluster/1' });
      expect(await again.entries('')).toEqual([]);
      await again.close();
    });

    it('rejects a different identity and names both', async () => {
      await (await openLevelStorage(directory, { identity: 'cluster/1' })).close();
      await expect(openLevelStorage(directory, { identity: 'cluster/2' })).rejects.toMatchObject({
        code: 'STORAGE_IDENTITY_MISMATCH',
        message: expect.stringMatching(/belongs to "cluster\/1", but "cluster\/2"/) as string,
      });
      // The failed attempt must have released the lock.
      await (await openLevelStorage(directory, { identity: 'cluster/1' })).close();
    });

    it('rejects existing data that has no identity', async () => {
      const anonymous = await openLevelStorage(directory);
      await anonymous.write([{ kind: 'put', key: 'a', value: bytes }]);
      await anonymous.close();
      await expect(openLevelStorage(directory, { identity: 'cluster/1' })).rejects.toMatchObject({
        code: 'STORAGE_IDENTITY_MISMATCH',
      });
    });
  });

  describe('has an incarnation', () => {
    it('that survives reopening, but changes when the data is wiped', async () => {
      const incarnations: string[] = [];
      for (const begin of [false, false, true]) {
        if (begin) await rm(directory, { recursive: true });
        const storage = await openLevelStorage(directory);
        incarnations.push(storage.incarnation);
        await storage.close();
      }
      expect(incarnations[0]).toMatch(/^[0-9a-f]{16}$/);
      expect(incarnations[1]).toBe(incarnations[0]);
      expect(incarnations[2]).not.toBe(incarnations[0]);
    });

    it('that changes when the directory is restored from a copy, but not when it is renamed', async () => {
      const [first, second, copy] = ['first', 'second', 'copy'].map((name) => join(directory, name)) as [
        string,
        string,
        string,
      ];
      const identityOf = async (path: string): Promise<readonly string[]> => {
        const storage = await openLevelStorage(path);
        await storage.write([{ kind: 'put', key: 'a', value: bytes }]);
        await storage.close();
        return [storage.origin, storage.incarnation];
      };
      const original = await identityOf(first);
      expect(original[0]).toBe('empty');
      await cp(first, copy, { recursive: true, preserveTimestamps: true });
      await rename(first, second);
      expect(await identityOf(second)).toEqual(original);
      await rm(second, { recursive: true });
      await cp(copy, second, { recursive: true, preserveTimestamps: true });
      const restored = await identityOf(second);
      expect(restored[0]).toBe('copy');
      expect(restored[1]).not.toBe(original[1]);
      expect(await identityOf(second)).toEqual(restored);
    });

    it('even if it was created before incarnations existed', async () => {
      const database = new Level<string, Uint8Array>(directory, { valueEncoding: 'view' });
      await database.put('meta:identity', new TextEncoder().encode('cluster/1'), { sync: true });
      await database.put('data:a', bytes, { sync: true });
      await database.close();
      const first = await openLevelStorage(directory, { identity: 'cluster/1' });
      expect([first.origin, (await first.entries('')).length]).toEqual(['upgrade', 1]);
      await first.close();
      const second = await openLevelStorage(directory, { identity: 'cluster/1' });
      expect([second.origin, second.incarnation]).toEqual(['upgrade', first.incarnation]);
      await second.close();
    });
  });

  it('keeps a persistent log across a restart', async () => {
    const commands = { concat: 1, pop: 2 };
    const storage = await openLevelStorage(directory);
    const harness = new Harness({ storage });
    const log = await newPersistentLog('plog', { storage }, commands);
    for (const entries of [makeTuple('a', 'b'), makeTuple('c')]) {
      const attempt = harness.attempt();
      log.write(attempt, makeRecordFromObject({ cmd: 1, entries }));
      attempt.commitNow();
      await harness.domain.sync();
    }
    await storage.close();
    const reopened = await openLevelStorage(directory);
    const recovered = await newPersistentLog('plog', { storage: reopened }, commands);
    expect(toTlaString(recovered.value)).toBe('<<"a", "b", "c">>');
    await reopened.close();
  });
});
