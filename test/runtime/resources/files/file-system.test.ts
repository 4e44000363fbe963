import { existsSync } from 'node:fs';
import {
  chmod,
  mkdir,
  mkdtemp,
  readdir,
  readFile,
  rename,
  rm,
  stat,
  symlink,
  writeFile,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { nodeFileAccess } from '../../../../runtime/resources/files/file-access.ts';
import { newFileSystem } from '../../../../runtime/resources/files/file-system.ts';
import type { FileSystem } from '../../../../runtime/resources/files/file-system.ts';
import type { Value } from '../../../../runtime/tla/index.ts';
import { codeOf, Harness, contractSuite } from '../../../../runtime/testing/index.ts';
import type { ParkedSection } from '../../../../runtime/testing/index.ts';
import { until } from '../../../waiting.ts';

contractSuite(
  it,
  'a file',
  { reads: 'value', writes: 'updates', indexable: true, suspends: true, afterClose: 'error' },
  async () => {
    const directory = await mkdtemp(join(tmpdir(), 'mpcal-file-'));
    await writeFile(join(directory, 'file'), 'before');
    return {
      resource: newFileSystem(directory),
      harness: new Harness(),
      samples: ['first', 'second'],
      readIndex: 'file',
      writeIndex: 'file',
      dispose: () => rm(directory, { recursive: true, force: true }),
    };
  },
);

describe('a file system', () => {
  let directory = '';
  let root = '';
  let files: FileSystem;
  let harness: Harness;

  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'mpcal-files-'));
    root = join(directory, 'root');
    await mkdir(root);
    files = newFileSystem(root);
    harness = new Harness();
  });

  afterEach(async () => {
    await files.close();
    await rm(directory, { recursive: true, force: true });
  });

  async function read(path: string): Promise<Value> {
    for (;;) {
      const attempt = harness.attempt();
      const value = files.readAt(attempt, path);
      if (value !== undefined) {
        attempt.commitNow();
        return value;
      }
      const parked = attempt.park();
      await until(() => parked.woken);
    }
  }

  async function write(path: string, text: string): Promise<void> {
    const attempt = harness.attempt();
    files.writeAt(attempt, path, text);
    expect(await attempt.commit()).toBe(true);
  }

  it('writes whole files, and leaves nothing else in the directory', async () => {
    await write('a', 'one');
    await write('a', 'two');
    expect(await readFile(join(root, 'a'), 'utf8')).toBe('two');
    expect(await readdir(root)).toEqual(['a']);
  });

  it('creates its directory when the first file is written', async () => {
    await rm(root, { recursive: true });
    await write('a', 'text');
    expect(await readFile(join(root, 'a'), 'utf8')).toBe('text');
  });

  it('creates no folder in the place of a file that is being written', async () => {
    const attempt = harness.attempt();
    for (const path of ['a', 'a/b/c']) files.writeAt(attempt, path, 'text');
    await expect(attempt.commit()).rejects.toThrow(`${join(root, 'a')} is a file`);
    expect(await readdir(root)).not.toContain('a');
  });

  it.each([
    ['a/b', 'a', 'it is a directory'],
    ['a', 'a/b', 'a is a file'],
  ])('keeps the path %s, while another file system writes %s', async (early, late, cause) => {
    const commitOf = (system: FileSystem, path: string): Promise<boolean> => {
      const attempt = harness.attempt();
      system.writeAt(attempt, path, 'text');
      return attempt.commit();
    };
    const first = commitOf(files, early);
    const second = commitOf(newFileSystem(root), late);
    await expect(second).rejects.toThrow(cause);
    expect(await first).toBe(true);
    expect(await readFile(join(root, early), 'utf8')).toBe('text');
  });

  it('knows a file that is being written behind a symbolic link too', async () => {
    await mkdir(join(root, 'v1'));
    await symlink('v1', join(root, 'current'));
    const access = nodeFileAccess(root);
    const staged = await access.stage(join(root, 'v1/a'), 'text');
    await expect(access.stage(join(root, 'current/a/b'), 'text')).rejects.toThrow('a is a file');
    staged.publish();
    expect(await readFile(join(root, 'current/a'), 'utf8')).toBe('text');
  });

  it('refuses a file before the folder of an earlier write exists', async () => {
    const access = nodeFileAccess(root);
    const inner = access.stage(join(root, 'a/b'), 'text');
    await expect(access.stage(join(root, 'a'), 'text')).rejects.toThrow('it is a directory');
    // A refusal that has waited for the disk could have lost the race.
    expect(existsSync(join(root, 'a'))).toBe(false);
    await (await inner).discard();
  });

  it.each(['published', 'discarded', 'refused'])('frees the path of a write that was %s', async (end) => {
    const access = nodeFileAccess(root);
    const path = join(root, 'a');
    if (end === 'refused') await mkdir(path);
    const staged = await access.stage(path, 'text').catch(() => undefined);
    if (end === 'published') staged?.publish();
    else await staged?.discard();
    await rm(path, { recursive: true, force: true });
    await write('a/b', 'text');
    expect(await readdir(path)).toEqual(['b']);
  });

  it("leaves it to the host's own file access whether a and a/b exclude each other", async () => {
    const contents = new Map<string, string>();
    const flat = newFileSystem(root, {
      ...nodeFileAccess(root),
      stage: (path, content) =>
        Promise.resolve({
          publish: () => void contents.set(path, content),
          discard: () => Promise.resolve(),
        }),
    });
    const attempt = harness.attempt();
    for (const path of ['a', 'a/b']) flat.writeAt(attempt, path, 'text');
    expect(await attempt.commit()).toBe(true);
    expect([...contents.keys()]).toEqual([join(root, 'a'), join(root, 'a/b')]);
  });

  it('preserves text exactly', async () => {
    const text = 'línea\n\u{1f600}\u0000\r\n';
    await write('a', text);
    expect(await read('a')).toBe(text);
  });

  it('sees external changes in the next section', async () => {
    await writeFile(join(root, 'a'), 'one');
    expect(await read('a')).toBe('one');
    await writeFile(join(root, 'a'), 'two');
    expect(await read('a')).toBe('two');
  });

  it('treats different spellings of a path as one file', async () => {
    await mkdir(join(root, 'sub'));
    const attempt = harness.attempt();
    files.writeAt(attempt, 'sub/../sub/./a', 'text');
    expect(files.readAt(attempt, 'sub/a')).toBe('text');
    attempt.abort();
  });

  it('shows new content to sections at once, but publishes the file only after the sync', async () => {
    await writeFile(join(root, 'a'), 'old');
    const durable = { collect: () => undefined };
    harness.domain.durable(durable);
    await write('a', 'new');
    expect(await readFile(join(root, 'a'), 'utf8')).toBe('old');
    expect(await read('a')).toBe('new');
    await harness.domain.sync();
    expect(await readFile(join(root, 'a'), 'utf8')).toBe('new');
    expect(await read('a')).toBe('new');
  });

  it('lets one section read several files', async () => {
    await writeFile(join(root, 'a'), '1');
    await writeFile(join(root, 'b'), '2');
    let seen: readonly (Value | undefined)[] = [];
    await until(() => {
      const attempt = harness.attempt();
      const a = files.readAt(attempt, 'a');
      seen = a === undefined ? [] : [a, files.readAt(attempt, 'b')];
      attempt.park().leave();
      return seen.length === 2 && !seen.includes(undefined);
    });
    expect(seen).toEqual(['1', '2']);
  });

  async function parkedOn(path: string): Promise<ParkedSection> {
    await read(path);
    for (;;) {
      const attempt = harness.attempt();
      const blocked = files.readAt(attempt, path) === undefined;
      const parked = attempt.park();
      if (!blocked) return parked;
      await until(() => parked.woken);
    }
  }

  it('wakes a parked reader when the file changes externally', async () => {
    await writeFile(join(root, 'a'), 'no');
    const parked = await parkedOn('a');
    expect(parked.woken).toBe(false);
    await writeFile(join(root, 'a'), 'go');
    await until(() => parked.woken);
    expect(await read('a')).toBe('go');
  });

  it.each([
    ['v1/a', 'v1'],
    ['link/a', 'link'],
    ['link/a', 'v1'],
    ['alias', 'alias'],
    ['alias', 'link'],
  ])('reports a change of %s when %s is replaced, but not while it is missing', async (path, moved) => {
    await write('v1/a', 'no');
    await symlink('v1', join(root, 'link'));
    await symlink('link/a', join(root, 'alias'));
    let changes = 0;
    const stop = nodeFileAccess(root).watch(
      join(root, path),
      () => (changes += 1),
      () => undefined,
    );
    await rename(join(root, moved), join(root, 'old'));
    // This I/O gives the watch time to report the move.
    await write('other', '');
    expect(changes).toBe(0);
    await rename(join(root, 'old'), join(root, moved));
    await until(() => changes > 0).finally(stop);
  });

  it('wakes a reader that has parked before the sync of a write, so that it watches the file', async () => {
    harness.domain.durable({ collect: () => undefined });
    await write('a', 'no');
    const parked = await parkedOn('a');
    await harness.domain.sync();
    expect(parked.woken).toBe(true);
  });

  it.each([0o600, 0o775])('keeps the permissions %i of a file that it replaces', async (mode) => {
    await write('a', 'one');
    await chmod(join(root, 'a'), mode);
    await write('a', 'two');
    expect((await stat(join(root, 'a'))).mode & 0o777).toBe(mode);
  });

  it('wakes a section when the file was changed between being read and being watched', async () => {
    const access = nodeFileAccess(root);
    await writeFile(join(root, 'a'), 'no');
    files = newFileSystem(root, { ...access, watch: () => () => undefined });
    await until(() => {
      const attempt = harness.attempt();
      const value = files.readAt(attempt, 'a');
      attempt.abort();
      return value !== undefined;
    });
    await writeFile(join(root, 'a'), 'go');
    const attempt = harness.attempt();
    expect(files.readAt(attempt, 'a')).toBe('no');
    const parked = attempt.park();
    await until(() => parked.woken);
    expect(await read('a')).toBe('go');
  });

  it('wakes a parked reader with an error when the file is removed', async () => {
    await writeFile(join(root, 'a'), 'no');
    const parked = await parkedOn('a');
    await rm(join(root, 'a'));
    await until(() => parked.woken);
    await expect(read('a')).rejects.toMatchObject({ code: 'RESOURCE_FILE' });
  });

  it('reports a missing file, and reads it once it exists', async () => {
    await expect(read('a')).rejects.toMatchObject({
      code: 'RESOURCE_FILE',
      message: expect.stringMatching(/a cannot be read: ENOENT/) as string,
    });
    await writeFile(join(root, 'a'), 'here');
    expect(await read('a')).toBe('here');
  });

  it('creates the directories of a path, also for two files of one section', async () => {
    const attempt = harness.attempt();
    files.writeAt(attempt, 'reports/2026/today', 'one');
    files.writeAt(attempt, 'reports/2026/total', 'two');
    expect(await attempt.commit()).toBe(true);
    expect([await read('reports/2026/today'), await read('reports/2026/total')]).toEqual(['one', 'two']);
  });

  it.each(['n'.repeat(255), '\u{1f600}'.repeat(63)])(
    'writes a file whose name is as long as a disk allows',
    async (name) => {
      await write(name, 'text');
      expect(await readdir(root)).toEqual([name]);
    },
  );

  it.each([
    ['a', 'a/b'],
    ['a/b', 'a'],
  ])('keeps the file %s, and fails the section that writes %s', async (first, second) => {
    await write(first, 'text');
    const attempt = harness.attempt();
    files.writeAt(attempt, second, 'other');
    await expect(attempt.commit()).rejects.toMatchObject({ code: 'RESOURCE_FILE' });
    attempt.abort();
    expect(await read(first)).toBe('text');
  });

  it('creates no directory behind a symbolic link that points outside', async () => {
    await symlink(directory, join(root, 'up'));
    await expect(write('up/new/a', 'text')).rejects.toMatchObject({ code: 'RESOURCE_FILE' });
    expect(await readdir(directory)).toEqual(['root']);
  });

  it('removes the temporary file when another resource vetoes', async () => {
    const attempt = harness.attempt();
    files.writeAt(attempt, 'a', 'text');
    for (const resource of attempt.touched) await resource.preCommit(attempt);
    expect((await readdir(root)).length).toBe(1);
    attempt.abort();
    let left = ['?'];
    await until(() => {
      void readdir(root).then((names) => (left = names));
      return left.length === 0;
    });
  });

  it('removes the temporary file when the section aborts during staging', async () => {
    const attempt = harness.attempt();
    files.writeAt(attempt, 'a', 'text');
    const verdicts = [...attempt.touched].map((resource) => resource.preCommit(attempt));
    attempt.abort();
    await Promise.all(verdicts);
    let left = ['?'];
    await until(() => {
      void readdir(root).then((names) => (left = names));
      return left.length === 0;
    });
    await write('a', 'later');
    expect(await readdir(root)).toEqual(['a']);
  });

  it.each(['../outside', '..', '/etc/hostname', '', '.', 'a/../..', 'a\u0000b'])(
    'rejects the path %j',
    (path) => {
      expect(codeOf(() => files.readAt(harness.attempt(), path))).toBe('RESOURCE_FILE');
    },
  );

  it("rejects a path in a directory whose name only begins with the root's", () => {
    expect(codeOf(() => files.readAt(harness.attempt(), `${root}-other/a`))).toBe('RESOURCE_FILE');
  });

  it('shows the last committed write while an earlier one replaces the file', async () => {
    const effects: (() => void)[] = [];
    const scope = {
      durable: () => undefined,
      release: (effect: () => void) => void effects.push(effect),
      dependsOnStores: undefined,
    };
    for (const text of ['first', 'second']) {
      const attempt = harness.attempt();
      files.writeAt(attempt, 'a', text);
      for (const part of attempt.touched) await part.preCommit(attempt);
      for (const part of attempt.touched) await part.commit(scope);
    }
    effects[0]?.();
    expect(await read('a')).toBe('second');
  });

  it('rejects paths and contents that are not strings', () => {
    expect(codeOf(() => files.readAt(harness.attempt(), 1))).toBe('RESOURCE_FILE');
    expect(codeOf(() => files.writeAt(harness.attempt(), 'a', 1))).toBe('RESOURCE_BAD_VALUE');
  });

  it('rejects a path that UTF-8 would change', () => {
    expect(codeOf(() => files.readAt(harness.attempt(), '\ud800'))).toBe('RESOURCE_FILE');
  });

  it('stores a text with a lone surrogate, and reads it back', async () => {
    await write('a', 'é\ud83d');
    expect((await readFile(join(root, 'a'))).toString('hex')).toBe('c3a9eda0bd');
    expect(await read('a')).toBe('é\ud83d');
  });

  it("gives no lone surrogate to a host's own access, which might replace it", async () => {
    const own = newFileSystem(root, nodeFileAccess(root));
    expect(codeOf(() => own.writeAt(harness.attempt(), 'a', '\ud800'))).toBe('RESOURCE_BAD_VALUE');
    await own.close();
  });

  it('rejects a file that is not UTF-8', async () => {
    await writeFile(join(root, 'latin'), Buffer.from('café', 'latin1'));
    await expect(read('latin')).rejects.toThrow('is not text in UTF-8');
  });

  it('rejects symbolic links that point outside the directory', async () => {
    await writeFile(join(directory, 'secret'), 'secret');
    await symlink(join(directory, 'secret'), join(root, 'link'));
    await symlink(directory, join(root, 'up'));
    await expect(read('link')).rejects.toMatchObject({ code: 'RESOURCE_FILE' });
    await expect(write('up/secret', 'changed')).rejects.toMatchObject({ code: 'RESOURCE_FILE' });
    expect(await readFile(join(directory, 'secret'), 'utf8')).toBe('secret');
  });

  it('fails later sections if a committed file could not be published', async () => {
    const access = nodeFileAccess(root);
    const failing = newFileSystem(root, {
      ...access,
      stage: () =>
        Promise.resolve({
          publish: () => {
            throw new Error('disk gone');
          },
          discard: () => Promise.resolve(),
        }),
    });
    const attempt = harness.attempt();
    failing.writeAt(attempt, 'a', 'text');
    await attempt.commit();
    expect(() => failing.readAt(harness.attempt(), 'a')).toThrow(/disk gone/);
  });
});
