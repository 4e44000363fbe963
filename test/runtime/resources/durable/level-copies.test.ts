import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { Level } from 'level';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { nodeEnvironment, openNode } from '../../../../runtime/index.ts';
import type { NodeOptions } from '../../../../runtime/index.ts';
import { openLevelStorage } from '../../../../runtime/resources/durable/level-storage.ts';

let root = '';
let directory = '';
let backup = '';

beforeEach(() => {
  root = fs.mkdtempSync(join(tmpdir(), 'mpcal-copies-'));
  directory = join(root, 'data');
  backup = join(root, 'backup');
});

afterEach(() => fs.rmSync(root, { recursive: true }));

const write = [{ kind: 'put', key: 'a', value: Uint8Array.of(1) }] as const;

/** Runs a program that writes once, and returns its incarnation. */
async function run(): Promise<string> {
  const storage = await openLevelStorage(directory);
  await storage.write(write);
  await storage.close();
  // File times advance in ticks of some milliseconds.
  await setTimeout(20);
  return storage.incarnation;
}

/** Writes the backup into the existing files, as `cp -a` does. */
function overwrite(skipsEqualFiles = false): void {
  for (const name of fs.readdirSync(backup)) {
    const path = join(directory, name);
    const bytes = fs.readFileSync(join(backup, name));
    if (!skipsEqualFiles || !fs.existsSync(path) || !bytes.equals(fs.readFileSync(path)))
      fs.writeFileSync(path, bytes);
  }
}

/** Restores as `rsync -a --inplace --delete` does. */
function synchronise(): void {
  for (const name of fs.readdirSync(directory))
    if (!fs.existsSync(join(backup, name))) fs.rmSync(join(directory, name));
  overwrite(true);
}

/** Leaves the directory as a version without stamps wrote it. */
async function removeStamp(): Promise<void> {
  const database = new Level(directory);
  const lines = (await database.get('meta:incarnation')).split('\n');
  fs.truncateSync(join(directory, 'ANCHOR'));
  const [anchor, mark] = ['ANCHOR', 'SYNCED'].map((name) =>
    fs.statSync(join(directory, name), { bigint: true }),
  );
  const location = `${anchor?.ino} ${anchor?.ctimeNs} ${mark?.ino}`;
  await database.put('meta:incarnation', [...lines.slice(0, 2), location].join('\n'), { sync: true });
  await setTimeout(20);
  await database.close();
  for (const name of fs.readdirSync(directory))
    if (name.startsWith('STAMP')) fs.rmSync(join(directory, name));
}

describe('a database keeps its incarnation', () => {
  it.each<[string, (path: string, name: string) => void]>([
    ['chmod', (path) => fs.chmodSync(path, 0o660)],
    ['chown', (path) => fs.chownSync(path, fs.statSync(path).uid, fs.statSync(path).gid)],
    ['touch', (path) => fs.utimesSync(path, new Date(), new Date())],
    ['ln', (path, name) => fs.linkSync(path, join(root, name))],
  ])('after %s on all its files, if the file system has birth times', async (_tool, change) => {
    const before = await run();
    for (const name of fs.readdirSync(directory)) change(join(directory, name), name);
    const { birthtimeMs, ctimeMs } = fs.statSync(join(directory, 'ANCHOR'));
    expect((await run()) === before).toBe(birthtimeMs > 0 && birthtimeMs < ctimeMs);
  });

  it('when it gets its first stamp', async () => {
    const before = await run();
    await removeStamp();
    expect([await run(), await run()]).toEqual([before, before]);
  });
});

describe.each([
  ['cp', overwrite],
  ['rsync', synchronise],
])('a restore in place with %s gives a new incarnation', (_tool, restore) => {
  it('that later starts keep', async () => {
    const before = await run();
    fs.cpSync(directory, backup, { recursive: true });
    await run();
    restore();
    const after = await run();
    expect(after).not.toBe(before);
    expect(await run()).toBe(after);
  });

  it('if the backup was made while the database was open', async () => {
    const storage = await openLevelStorage(directory);
    await storage.write(write);
    fs.cpSync(directory, backup, { recursive: true });
    await storage.write(write);
    await storage.close();
    await setTimeout(20);
    restore();
    expect(await run()).not.toBe(storage.incarnation);
  });

  it('if the backup has no stamp yet', async () => {
    const before = await run();
    await removeStamp();
    fs.cpSync(directory, backup, { recursive: true });
    await run();
    restore();
    expect(await run()).not.toBe(before);
  });
});

describe('a node', () => {
  async function warningsOfStart(options: NodeOptions<number> = { directory }): Promise<readonly Error[]> {
    const warnings: Error[] = [];
    const environment = { ...nodeEnvironment(), warn: (warning: Error) => void warnings.push(warning) };
    const node = await openNode({ self: 1, environment, ...options });
    await node.close();
    return warnings;
  }

  beforeEach(async () => {
    await run();
    fs.cpSync(directory, backup, { recursive: true });
    await run();
  });

  it('warns if a restore has left the later files in place', async () => {
    overwrite();
    expect(await warningsOfStart()).toMatchObject([{ code: 'STORAGE_MIXED' }]);
  });

  it('also warns of that if it is given an open storage', async () => {
    overwrite();
    const storage = await openLevelStorage(directory);
    expect(await warningsOfStart({ storage })).toMatchObject([{ code: 'STORAGE_MIXED' }]);
  });

  it('closes the directory if the host refuses it by throwing that warning', async () => {
    overwrite();
    const warn = (warning: Error): never => {
      throw warning;
    };
    const opening = openNode({ self: 1, directory, environment: { ...nodeEnvironment(), warn } });
    await expect(opening).rejects.toMatchObject({ code: 'STORAGE_MIXED' });
    expect(await warningsOfStart()).toEqual([]);
  });

  it('does not warn if the restore has deleted them', async () => {
    synchronise();
    expect(await warningsOfStart()).toEqual([]);
  });
});

it('writing renames the stamp, so that a restore after a crash is recognised', async () => {
  const stamps = (): string[] => fs.readdirSync(directory).filter((name) => name.startsWith('STAMP'));
  const storage = await openLevelStorage(directory);
  await storage.write(write);
  const before = stamps();
  await setTimeout(120);
  await storage.write(write);
  expect(stamps()).toHaveLength(1);
  expect(stamps()).not.toEqual(before);
  await storage.close();
});

it('deleting ANCHOR gives a database a new incarnation', async () => {
  const before = await run();
  fs.rmSync(join(directory, 'ANCHOR'));
  expect(await run()).not.toBe(before);
});
