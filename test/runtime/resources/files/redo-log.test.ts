import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative, resolve } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import { RedoLog } from '../../../../runtime/resources/files/redo-log.ts';
import { archetypeOf, load, spec } from '../../../compiler/emit/harness.ts';
import { until } from '../../../waiting.ts';

const compiled = load(
  spec(`
    archetype AWrite(ref files[_], text) { write: files["sub/a"] := text; files["b"] := text; }
    archetype ACopy(ref files[_]) { copy: files["c"] := files["b"]; }`),
);

type Factory = (
  bindings: { self: number; params: object },
  ...configs: rt.MPCalContextConfig[]
) => rt.MPCalContext;

const unpublishable: rt.StagedFile = {
  publish: () => {
    throw new Error('cut off');
  },
  discard: () => Promise.resolve(),
};

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'mpcal-redo-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  mkdirSync(join(folder, 'sub'));
  return folder;
}

async function start(storage: rt.Storage, name: string, files: rt.Resource, text?: string): Promise<void> {
  const store = new rt.DurableStore(storage, new rt.Scheduler(rt.nodeEnvironment()));
  const value = text === undefined ? [] : [rt.ensureArchetypeValueParam('text', text)];
  const state = await rt.withDurableState(store, name);
  await rt
    .newMPCalContext(
      1,
      archetypeOf(compiled, name),
      state,
      rt.ensureArchetypeRefParam('files', files),
      ...value,
    )
    .run();
  await store.whenIdle();
}

/** The storage after a crash that came between the sync of a section and the replacement of its files. */
async function crashedWhileWriting(folder: string, access?: rt.FileAccess): Promise<rt.MemoryStorage> {
  const storage = rt.newMemoryStorage();
  storage.holdSyncs();
  void start(storage, 'AWrite', rt.newFileSystem(folder, access), 'committed');
  await until(() => storage.heldBatches === 1);
  expect(existsSync(join(folder, 'b'))).toBe(false);
  return storage.crash(1);
}

const contents = (folder: string, ...names: readonly string[]): readonly string[] =>
  names.map((name) => readFileSync(join(folder, name), 'utf8'));

describe('a committed write to a file', () => {
  it('is redone when a node opens, and only once', async () => {
    const folder = newFolder();
    const storage = await crashedWhileWriting(folder);
    await (await rt.openNode({ self: 1, storage })).close();
    expect(contents(folder, 'sub/a', 'b')).toEqual(['committed', 'committed']);
    writeFileSync(join(folder, 'b'), 'edited');
    await (await rt.openNode({ self: 1, storage: storage.crash() })).close();
    expect(contents(folder, 'b')).toEqual(['edited']);
  });

  it('is redone through the file access of the host before an archetype without storage reads it', async () => {
    const folder = newFolder();
    const access = rt.nodeFileAccess(folder);
    writeFileSync(join(folder, 'c'), 'old');
    const node = await rt.openNode({ self: 1, storage: await crashedWhileWriting(folder, access) });
    await node.run(compiled['newACopy'] as Factory, { params: { files: rt.newFileSystem(folder, access) } });
    await node.close();
    expect(contents(folder, 'b', 'c')).toEqual(['committed', 'committed']);
  });

  it('is redone through the file access of the host, even if the archetype had finished', async () => {
    const folder = newFolder();
    const access = rt.nodeFileAccess(folder);
    const storage = await crashedWhileWriting(folder, access);
    await (await rt.openNode({ self: 1, storage: storage.crash() })).close();
    expect(existsSync(join(folder, 'b'))).toBe(false);
    await start(storage.crash(), 'AWrite', rt.newFileSystem(folder, access), 'other');
    expect(contents(folder, 'sub/a', 'b')).toEqual(['committed', 'committed']);
  });

  it('is redone before another archetype reads the file', async () => {
    const folder = newFolder();
    await start(await crashedWhileWriting(folder), 'ACopy', rt.newFileSystem(folder));
    expect(contents(folder, 'c')).toEqual(['committed']);
  });

  it.each([
    ['absolute', (path: string) => path],
    ['relative', (path: string) => relative('', path)],
  ])('follows a copied data directory with %s paths, and spares the original', async (_, given) => {
    const original = newFolder();
    const copy = newFolder();
    const run = async (home: string, access: rt.FileAccess | undefined): Promise<void> => {
      const node = await rt.openNode({ self: 1, directory: join(home, 'data') });
      const params = { files: rt.newFileSystem(given(home), access), text: 'committed' };
      await node.run(compiled['newAWrite'] as Factory, { durable: true, params }).finally(() => node.close());
    };
    const failing = { ...rt.nodeFileAccess(original), stage: () => Promise.resolve(unpublishable) };
    await expect(run(original, failing)).rejects.toThrow('cut off');
    cpSync(join(original, 'data'), join(copy, 'data'), { recursive: true });
    await run(copy, undefined);
    expect([contents(copy, 'b'), existsSync(join(original, 'b'))]).toEqual([['committed'], false]);
  });

  it('is only reported when a node opens another data directory than the one that logged it', async () => {
    const folder = newFolder();
    const directory = join(newFolder(), 'data');
    const records = await (await crashedWhileWriting(folder)).entries('');
    const copy = await rt.openLevelStorage(directory);
    await copy.write(records.map(([key, value]) => ({ kind: 'put', key, value })));
    await copy.close();
    const warnings: Error[] = [];
    const environment = { ...rt.nodeEnvironment(), warn: (problem: Error) => void warnings.push(problem) };
    await (await rt.openNode({ self: 1, directory, environment })).close();
    expect([existsSync(join(folder, 'b')), warnings.length]).toEqual([false, 2]);
  });

  it.each<[string, (directory: string) => Promise<rt.NodeOptions<number>>]>([
    ['a directory', (directory) => Promise.resolve({ directory })],
    ['an open storage', async (directory) => ({ storage: await rt.openLevelStorage(directory) })],
  ])('is redone by the original, but not by a copy, given as %s', async (_, optionsFor) => {
    const folder = newFolder();
    const original = join(folder, 'data');
    const copy = join(folder, 'backup');
    const warnings: string[] = [];
    const environment = {
      ...rt.nodeEnvironment(),
      warn: ({ message }: Error) => void warnings.push(message),
    };
    const open = async (directory: string): Promise<rt.SystemNode<number>> =>
      rt.openNode({ self: 1, environment, ...(await optionsFor(directory)) });

    const node = await open(original);
    RedoLog.of(node.store as rt.DurableStore).add(
      { directory: folder, isReal: true },
      join(folder, 'b'),
      'committed',
    );
    await node.close();
    cpSync(original, copy, { recursive: true });
    await (await open(original)).close();
    expect([contents(folder, 'b'), warnings]).toEqual([['committed'], []]);

    writeFileSync(join(folder, 'b'), 'later');
    await (await open(copy)).close();
    expect(contents(folder, 'b')).toEqual(['later']);
    expect(warnings).toEqual([expect.stringContaining(`has moved from ${original}`)]);
  });

  it('waits for its file system if a relative path now means another place', async () => {
    const home = newFolder();
    const elsewhere = newFolder();
    const before = process.cwd();
    onTestFinished(() => process.chdir(before));
    const warnings: string[] = [];
    const environment = {
      ...rt.nodeEnvironment(),
      warn: ({ message }: Error) => void warnings.push(message),
    };
    const options = { self: 1, directory: join(home, 'data'), environment };

    process.chdir(home);
    const first = await rt.openNode(options);
    RedoLog.of(first.store as rt.DurableStore).add(
      { directory: 'sub', isReal: true },
      resolve('sub/b'),
      'committed',
    );
    await first.close();
    process.chdir(elsewhere);
    const second = await rt.openNode(options);
    onTestFinished(() => second.close());
    expect(warnings).toEqual([expect.stringContaining('the working directory has changed')]);

    await second.run(compiled['newACopy'] as Factory, {
      params: { files: rt.newFileSystem(join(home, 'sub')) },
    });
    expect(contents(home, 'sub/b', 'sub/c')).toEqual(['committed', 'committed']);
    expect(existsSync(join(elsewhere, 'sub/b'))).toBe(false);
  });

  it('waits for its file system if it does not say which data directory has logged it', async () => {
    const folder = newFolder();
    const records = await (await crashedWhileWriting(folder)).entries('file:');
    const storage = await rt.openLevelStorage(join(newFolder(), 'data'));
    await storage.write(records.map(([key, value]) => ({ kind: 'put', key, value })));
    const warnings: string[] = [];
    const environment = {
      ...rt.nodeEnvironment(),
      warn: ({ message }: Error) => void warnings.push(message),
    };
    const node = await rt.openNode({ self: 1, storage, environment });
    onTestFinished(() => node.close());
    expect(warnings[0]).toContain(
      `may have moved. It is redone once an archetype starts with a file system on ${folder}.`,
    );
    await node.run(compiled['newACopy'] as Factory, { params: { files: rt.newFileSystem(folder) } });
    expect(contents(folder, 'sub/a', 'b', 'c')).toEqual(['committed', 'committed', 'committed']);
  });

  it('is redone by a file system that has the same folder under another path', async () => {
    const folder = newFolder();
    const link = join(newFolder(), 'link');
    symlinkSync(folder, link);
    const storage = await crashedWhileWriting(folder);
    writeFileSync(join(folder, 'b'), 'earlier');
    await start(storage, 'ACopy', rt.newFileSystem(link));
    expect(contents(folder, 'b', 'c')).toEqual(['committed', 'committed']);
    expect(await storage.entries('file:')).toEqual([]);
  });

  it('is not redone by a file system on another directory', async () => {
    const folder = newFolder();
    const other = newFolder();
    await start(await crashedWhileWriting(folder), 'AWrite', rt.newFileSystem(other), 'other');
    expect(existsSync(join(other, 'b'))).toBe(false);
  });

  it('is refused before the commit if the path is a directory', async () => {
    const folder = newFolder();
    const storage = rt.newMemoryStorage();
    mkdirSync(join(folder, 'b'));
    await expect(start(storage, 'AWrite', rt.newFileSystem(folder), 'text')).rejects.toThrow(
      'it is a directory',
    );
    expect(await storage.entries('file:')).toEqual([]);
  });

  it('stays in the storage when an earlier write has replaced the file', async () => {
    const folder = newFolder();
    const storage = rt.newMemoryStorage();
    const store = new rt.DurableStore(storage, new rt.Scheduler(rt.nodeEnvironment()));
    const [onPublished] = ['first', 'second'].map((content) =>
      RedoLog.of(store).add({ directory: folder, isReal: true }, join(folder, 'b'), content),
    );
    onPublished?.();
    await store.whenIdle();
    expect(await storage.entries('file:')).toHaveLength(1);
  });

  it('leaves the storage once the file has it', async () => {
    const storage = rt.newMemoryStorage();
    await start(storage, 'AWrite', rt.newFileSystem(newFolder()), 'text');
    expect(await storage.entries('file:')).toEqual([]);
  });

  it('stops the start if it cannot be redone, and is kept for the next one', async () => {
    const folder = newFolder();
    const storage = await crashedWhileWriting(folder);
    rmSync(join(folder, 'sub'), { recursive: true });
    writeFileSync(join(folder, 'sub'), 'a file in the way');
    const refusal = {
      code: 'RESOURCE_FILE',
      message: expect.stringMatching(/sub.a cannot be given the content/) as unknown,
    };
    await expect(rt.openNode({ self: 1, storage })).rejects.toMatchObject(refusal);
    await expect(start(storage.crash(), 'ACopy', rt.newFileSystem(folder))).rejects.toMatchObject({
      cause: refusal,
    });
    rmSync(join(folder, 'sub'));
    await (await rt.openNode({ self: 1, storage: storage.crash() })).close();
    expect(contents(folder, 'sub/a')).toEqual(['committed']);
  });

  it('fails a finished archetype if it cannot be redone, and is redone by the next file system', async () => {
    const folder = newFolder();
    const access = rt.nodeFileAccess(folder);
    const storage = await crashedWhileWriting(folder, access);
    const failing = { ...access, stage: () => Promise.resolve(unpublishable) };
    await expect(start(storage, 'AWrite', rt.newFileSystem(folder, failing), 'other')).rejects.toThrow(
      'cut off',
    );
    const log = RedoLog.of(new rt.DurableStore(storage.crash(), new rt.Scheduler(rt.nodeEnvironment())));
    await expect(log.redoIn(folder, failing)).rejects.toThrow('cut off');
    await expect(log.redoIn(folder, access)).resolves.toBeUndefined();
    expect(contents(folder, 'sub/a', 'b')).toEqual(['committed', 'committed']);
  });
});
