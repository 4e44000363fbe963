import { existsSync } from 'node:fs';
import { mkdtemp, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'vitest';
import { openLevelStorage } from '../../../../runtime/resources/durable/level-storage.ts';
import { newMemoryStorage } from '../../../../runtime/resources/durable/memory-storage.ts';
import { storageSuite } from '../../../../runtime/testing/index.ts';
import { SimulatedDisk } from '../../../../simulation/disk.ts';

const capabilities = { instances: true, fails: true };

storageSuite(it, 'a memory storage', capabilities, () => {
  let storage = newMemoryStorage();
  return { open: () => (storage = storage.crash()), fail: () => storage.failNextWrite() };
});

storageSuite(it, 'a LevelDB database', capabilities, async () => {
  const directory = await mkdtemp(join(tmpdir(), 'mpcal-storage-'));
  const database = join(directory, 'database');
  const moved = join(directory, 'moved');
  return {
    async open() {
      if (existsSync(moved)) await rename(moved, database);
      return openLevelStorage(database, { identity: 'test' });
    },
    fail: () => rename(database, moved),
    dispose: () => rm(directory, { recursive: true, force: true }),
  };
});

storageSuite(it, 'a simulated disk', capabilities, () => {
  const disk = new SimulatedDisk(() => 0.5);
  let isFull = false;
  return {
    open() {
      isFull = false;
      return disk.openStorage({ afterAccess: setImmediate, refusesWrite: () => isFull }, 'data');
    },
    fail: () => void (isFull = true),
  };
});
