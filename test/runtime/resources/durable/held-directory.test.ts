import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  closeSync,
  constants,
  cpSync,
  mkdirSync,
  mkdtempSync,
  opendirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { inspect } from 'node:util';
import { Worker } from 'node:worker_threads';
import { Level } from 'level';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { openNode } from '../../../../runtime/node/open-node.ts';
import { openLevelStorage } from '../../../../runtime/resources/durable/level-storage.ts';
import type { LevelStorage } from '../../../../runtime/resources/durable/level-storage.ts';
import type { ResourceError } from '../../../../runtime/resources/errors.ts';

/** LevelDB's write buffer has 4 MiB. So the write after this one starts a new log, and moves the old one to a table. */
const largeValue = new Uint8Array(5 * 2 ** 20);
const smallValue = new Uint8Array(1);
/** Such a batch takes several turns of the event loop to reach LevelDB. */
const manyPuts = Array.from(
  { length: 10_000 },
  (_, index) => ({ kind: 'put', key: `${index}`, value: smallValue }) as const,
);

const storageModule = new URL('../../../../runtime/resources/durable/level-storage.ts', import.meta.url).href;

/** In Node, `Level` is the class of classic-level, which its declaration does not say. */
interface NativeLibrary {
  destroy(location: string): Promise<void>;
}

let root = '';
let directory = '';

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'mpcal-pinned-'));
  directory = join(root, 'data');
});

afterEach(() => rmSync(root, { recursive: true, force: true }));

function put(storage: LevelStorage, key: string, value: Uint8Array): Promise<void> {
  return storage.write([{ kind: 'put', key, value }]);
}

function filesIn(path: string): Record<string, string> {
  return Object.fromEntries(readdirSync(path).map((name) => [name, readFileSync(join(path, name), 'hex')]));
}

async function keysIn(path: string): Promise<readonly string[]> {
  const storage = await openLevelStorage(path);
  return storage.keys('').finally(() => storage.close());
}

/** Makes a closed database, and returns a function that renames it to `directory`, and the present one to `aside`. */
async function prepareSwap(aside: string): Promise<{ swap: () => void; files: Record<string, string> }> {
  const volume = join(root, 'volume');
  const other = await openLevelStorage(volume);
  await put(other, 'theirs', smallValue);
  await other.close();
  const swap = (): void => {
    renameSync(directory, aside);
    renameSync(volume, directory);
  };
  return { swap, files: filesIn(volume) };
}

describe.runIf(process.platform === 'linux')('a directory that takes the place of an open database', () => {
  it.each([false, true])('is not harmed by a later write, with pin: %s', async (pin) => {
    const aside = join(root, 'aside');
    const { swap, files } = await prepareSwap(aside);
    const storage = await openLevelStorage(directory, { pin });
    await put(storage, 'ours', largeValue);
    swap();
    await expect(put(storage, 'unconfirmed', smallValue)).rejects.toMatchObject({ code: 'STORAGE_REMOVED' });
    await expect(storage.close()).rejects.toMatchObject({ code: 'STORAGE_REMOVED' });

    expect(filesIn(directory)).toEqual(files);
    expect(await keysIn(directory)).toEqual(['theirs']);
    expect(await keysIn(aside)).toContain('ours');
  });

  it.each([false, true])('is not harmed by later reads, with pin: %s', async (pin) => {
    const aside = join(root, 'aside');
    const { swap, files } = await prepareSwap(aside);
    // Each opening makes a table of the last log. A search for `m1` passes the newer table in vain.
    for (const middle of ['m1', 'm2']) {
      const earlier = await openLevelStorage(directory);
      for (const key of ['a', middle, 'z']) await put(earlier, key, smallValue);
      await earlier.close();
    }
    const storage = await openLevelStorage(directory, { pin });
    swap();
    const outcomeOf = (read: Promise<unknown>): Promise<string> =>
      read.then(
        () => 'read',
        (error: ResourceError) => error.code,
      );
    const outcomes = new Set([await outcomeOf(storage.entries(''))]);
    // LevelDB compacts a table after 100 such searches.
    for (let count = 0; count < 300; count += 1) outcomes.add(await outcomeOf(storage.get('m1')));
    await expect(storage.close()).rejects.toMatchObject({ code: 'STORAGE_REMOVED' });

    expect(filesIn(directory)).toEqual(files);
    expect(await keysIn(aside)).toEqual(['a', 'm1', 'm2', 'z']);
    expect([...outcomes]).toEqual(['STORAGE_REMOVED']);
  });

  it.each([false, true])('is not read if only its files have come, with pin: %s', async (pin) => {
    const { files } = await prepareSwap(join(root, 'aside'));
    const storage = await openLevelStorage(directory, { pin });
    for (const name of readdirSync(directory)) rmSync(join(directory, name));
    cpSync(join(root, 'volume'), directory, { recursive: true });
    await expect(storage.get('theirs')).rejects.toMatchObject({ code: 'STORAGE_REMOVED' });
    await expect(storage.close()).rejects.toMatchObject({ code: 'STORAGE_REMOVED' });
    expect(filesIn(directory)).toEqual(files);
  });

  it('is not harmed by a node with pinDirectory', async () => {
    const aside = join(root, 'aside');
    const { swap, files } = await prepareSwap(aside);
    const node = await openNode({ self: 1, directory, pinDirectory: true });
    const storage = node.store?.storage as LevelStorage;
    await put(storage, 'ours', largeValue);
    const writing = storage.write(manyPuts);
    await setImmediate();
    swap();
    await expect(writing).rejects.toMatchObject({ code: 'STORAGE_REMOVED' });
    await expect(node.close()).rejects.toThrow('removed or replaced');

    expect(filesIn(directory)).toEqual(files);
    await expect(openNode({ self: 2, directory: aside, pinDirectory: true })).rejects.toMatchObject({
      code: 'STORAGE_IDENTITY_MISMATCH',
    });
  });

  it('is not harmed by the work that a pinned database has begun', async () => {
    const aside = join(root, 'aside');
    const { swap, files } = await prepareSwap(aside);
    const storage = await openLevelStorage(directory, { pin: true });
    await put(storage, 'ours', largeValue);
    const writing = storage.write(manyPuts);
    await setImmediate();
    swap();
    await expect(writing).rejects.toMatchObject({ code: 'STORAGE_REMOVED' });
    await expect(storage.close()).rejects.toMatchObject({ code: 'STORAGE_REMOVED' });

    expect(filesIn(directory)).toEqual(files);
    expect(await keysIn(aside)).toContain('ours');
  });
});

it('a change of the working directory ends a storage with a relative path, and leaves its data intact', async () => {
  const before = process.cwd();
  onTestFinished(() => process.chdir(before));
  process.chdir(root);
  const storage = await openLevelStorage('data');
  await put(storage, 'before', smallValue);
  process.chdir(before);
  await expect(put(storage, 'after', smallValue)).rejects.toThrow(
    'the data are intact, and need an absolute path',
  );
  await expect(storage.close()).rejects.toMatchObject({ code: 'STORAGE_REMOVED' });
  expect(await keysIn(directory)).toEqual(['before']);
});

it('a storage with a relative path can be read during a change of the working directory', async () => {
  const before = process.cwd();
  onTestFinished(() => process.chdir(before));
  mkdirSync(join(root, 'elsewhere'));
  process.chdir(root);
  const storage = await openLevelStorage('data');
  await put(storage, 'before', smallValue);
  process.chdir('elsewhere');
  expect(await storage.keys('')).toEqual(['before']);
  expect(await storage.get('before')).toHaveLength(1);
  process.chdir(root);
  await put(storage, 'after', smallValue);
  await storage.close();
  expect(await keysIn(directory)).toEqual(['after', 'before']);
});

it('a closed storage does not mistake the next opening for a replacement', async () => {
  const storage = await openLevelStorage(directory);
  await storage.close();
  await keysIn(directory);
  await expect(storage.get('key')).rejects.toMatchObject({ code: 'STORAGE_UNUSABLE' });
});

describe('the library itself', () => {
  it('can neither open nor destroy an open database', async () => {
    const storage = await openLevelStorage(directory);
    await put(storage, 'before', smallValue);
    await expect(new Level(directory).open()).rejects.toMatchObject({ cause: { code: 'LEVEL_LOCKED' } });
    await expect((Level as unknown as NativeLibrary).destroy(directory)).rejects.toMatchObject({
      code: 'LEVEL_LOCKED',
    });
    await put(storage, 'after', smallValue);
    await storage.close();
    expect(await keysIn(directory)).toEqual(['after', 'before']);
  });

  it('never opens a directory together with a storage that starts at the same time', async () => {
    for (let round = 0; round < 30; round += 1) {
      const library = new Level(directory);
      const [ours, theirs] = await Promise.allSettled([openLevelStorage(directory), library.open()]);
      if (ours.status === 'fulfilled') await ours.value.close();
      await library.close();
      expect([ours.status, theirs.status]).toContain('rejected');
    }
  });
});

describe.runIf(process.platform === 'linux').each([false, true])('an open database, with pin: %s', (pin) => {
  async function openDuringTest(path: string): Promise<void> {
    const storage = await openLevelStorage(path, { pin });
    onTestFinished(() => storage.close().catch(() => undefined));
  }

  it('cannot be opened again under another name', async () => {
    await openDuringTest(directory);
    const link = join(root, 'link');
    symlinkSync(directory, link);
    await expect(openLevelStorage(link)).rejects.toMatchObject({ code: 'STORAGE_LOCKED' });
  });

  it('cannot be opened again after a copy has released its lock', async () => {
    await openDuringTest(directory);
    cpSync(directory, join(root, 'copy'), { recursive: true });
    await expect(openLevelStorage(`${directory}/.`)).rejects.toMatchObject({ code: 'STORAGE_LOCKED' });
  });

  it('is opened by exactly one of two simultaneous calls', async () => {
    const results = await Promise.allSettled([openDuringTest(directory), openDuringTest(directory)]);
    expect(results.filter(({ status }) => status === 'rejected')).toMatchObject([
      { reason: { code: 'STORAGE_LOCKED' } },
    ]);
  });

  it('cannot be opened by another thread', async () => {
    await openDuringTest(directory);
    const script = `
      const { parentPort, workerData } = require('node:worker_threads');
      import('tsx/esm/api')
        .then(({ tsImport }) => tsImport(workerData.storageModule, workerData.storageModule))
        .then(({ openLevelStorage }) => openLevelStorage(workerData.directory))
        .then(() => 'opened', (error) => error.code)
        .then((outcome) => parentPort.postMessage(outcome));`;
    const worker = new Worker(script, { eval: true, execArgv: [], workerData: { storageModule, directory } });
    onTestFinished(async () => void (await worker.terminate()));
    expect(await once(worker, 'message')).toEqual(['STORAGE_LOCKED']);
  });

  it('can be opened after a thread that had it open was ended, even if Node leaves its descriptors open', async () => {
    const script = `
      const { parentPort, workerData } = require('node:worker_threads');
      import('tsx/esm/api')
        .then(({ tsImport }) => tsImport(workerData.storageModule, workerData.storageModule))
        .then(({ openLevelStorage }) => openLevelStorage(workerData.directory))
        .then(() => parentPort.postMessage('opened'));
      parentPort.on('message', () => undefined);`;
    const workerData = { storageModule, directory };
    const worker = new Worker(script, { eval: true, execArgv: [], trackUnmanagedFds: false, workerData });
    await once(worker, 'message').finally(() => worker.terminate());
    expect(await keysIn(directory)).toEqual([]);
  });

  it('cannot be opened while another thread is about to open it', async () => {
    mkdirSync(directory);
    const script = `
      const { parentPort, workerData } = require('node:worker_threads');
      import('tsx/esm/api')
        .then(({ tsImport }) => tsImport(workerData.heldModule, workerData.heldModule))
        .then(({ HeldDirectory }) => parentPort.postMessage(new HeldDirectory(workerData.directory, true).path));
      parentPort.on('message', () => undefined);`;
    const heldModule = new URL('held-directory.ts', storageModule).href;
    const worker = new Worker(script, { eval: true, execArgv: [], workerData: { heldModule, directory } });
    onTestFinished(async () => void (await worker.terminate()));
    expect(await once(worker, 'message')).toEqual([directory]);
    await expect(openLevelStorage(directory)).rejects.toMatchObject({ code: 'STORAGE_LOCKED' });
  });

  it('keeps other processes out after it has refused a second opening in its own', async () => {
    await openDuringTest(directory);
    await expect(openLevelStorage(directory)).rejects.toMatchObject({ code: 'STORAGE_LOCKED' });
    const script = `
      const { openLevelStorage } = await import(${JSON.stringify(storageModule)});
      await openLevelStorage(${JSON.stringify(directory)}).catch((error) => console.log(error.message));`;
    const flags = ['--import', 'tsx', '--input-type=module', '--eval', script];
    const { stdout } = spawnSync(process.execPath, flags, { encoding: 'utf8' });
    expect(stdout).toContain(`${directory} is in use by another process (IO error: lock ${directory}/LOCK`);
  });

  it('is not opened while the library itself has it open', async () => {
    const other = new Level(directory);
    await other.open();
    onTestFinished(() => other.close());
    await expect(openLevelStorage(directory)).rejects.toMatchObject({ code: 'STORAGE_LOCKED' });
  });

  it('confirms no write once the library itself has opened it under another name', async () => {
    const storage = await openLevelStorage(directory, { pin });
    await put(storage, 'before', smallValue);
    const other = new Level(`${directory}/.`);
    await other.open();
    await other.close();
    await expect(put(storage, 'after', smallValue)).rejects.toMatchObject({ code: 'STORAGE_REMOVED' });
    await expect(storage.close()).rejects.toMatchObject({ code: 'STORAGE_REMOVED' });
    expect(await keysIn(directory)).toEqual(['before']);
  });

  it("is not mistaken for the host's descriptor of its directory", async () => {
    mkdirSync(directory);
    const descriptor = openSync(directory, constants.O_RDONLY | constants.O_DIRECTORY);
    onTestFinished(() => closeSync(descriptor));
    expect(await keysIn(directory)).toEqual([]);
  });

  it('is not mistaken for a listing of its directory', async () => {
    mkdirSync(directory);
    const listing = opendirSync(directory);
    onTestFinished(() => listing.closeSync());
    expect(await keysIn(directory)).toEqual([]);
  });

  it("shows the user's path in an error and in its causes", async () => {
    const storage = await openLevelStorage(directory, { pin });
    await put(storage, 'first', largeValue);
    // LevelDB cannot create its next log where a directory is.
    mkdirSync(join(directory, '000004.log'));
    const error: unknown = await put(storage, 'second', smallValue).catch((thrown: unknown) => thrown);
    await storage.close();
    expect(String(error)).toContain(join(directory, '000004.log'));
    expect(inspect(error)).not.toContain('/proc/');
  });
});
