import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { cachedScript } from '../../tools/bundling/code-cache.ts';

let root = '';
let cache = '';
const at = (path: string): string => join(root, path);
const filesIn = (folder: string): readonly string[] =>
  fs.readdirSync(folder).map((name) => join(folder, name));
const fallback = (): string => at(`tmp/mpcal-ts-cache-${process.getuid?.()}`);

beforeEach(() => {
  root = fs.mkdtempSync(join(tmpdir(), 'mpcal-ts-code-cache-'));
  cache = at(`home/${process.platform === 'darwin' ? 'Library/Caches' : '.cache'}/mpcal-ts`);
  for (const folder of ['home', 'tmp']) fs.mkdirSync(at(folder), 0o700);
  for (const name of ['MPCAL_CODE_CACHE', 'XDG_CACHE_HOME', 'LOCALAPPDATA']) vi.stubEnv(name, undefined);
  vi.stubEnv('HOME', at('home'));
  vi.stubEnv('TMPDIR', at('tmp'));
});

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
  fs.rmSync(root, { recursive: true });
});

/** Runs a script that returns `result`, and tells whether V8 was given bytecode. */
function run(result = 10, use = ''): 'cached' | 'compiled' {
  fs.writeFileSync(at('script.js'), `(() => ${result})()`);
  const { script, save } = cachedScript('main', at('script.js'), use);
  expect(script.runInThisContext()).toBe(result);
  save();
  return script.cachedDataRejected === undefined ? 'compiled' : 'cached';
}

describe('the code cache', () => {
  it('the second run reads the private file that the first wrote', () => {
    expect([run(), run()]).toEqual(['compiled', 'cached']);
    expect(filesIn(cache).map((file) => fs.statSync(file).mode & 0o777)).toEqual([0o600]);
  });

  it('only a new use rewrites the file, and only for a while', () => {
    const rewrites = (use: string): boolean => {
      const [file = ''] = filesIn(cache);
      const before = fs.readFileSync(file);
      run(10, use);
      return !fs.readFileSync(file).equals(before);
    };
    run(10, 'a');
    expect(['a', 'b', 'a', 'b'].map(rewrites)).toEqual([false, true, false, false]);
    expect(Array.from({ length: 30 }, (_, use) => rewrites(String(use))).at(-1)).toBe(false);
  });

  it('another script of the same length does not get the bytecode, even under its own file name', () => {
    run(10);
    const [first = ''] = filesIn(cache);
    expect(run(11)).toBe('compiled');
    fs.copyFileSync(first, filesIn(cache).find((file) => file !== first) ?? '');
    expect([run(11), run(11)]).toEqual(['compiled', 'cached']);
  });

  it.each<[string, (bytes: Buffer) => Buffer]>([
    ['empty', () => Buffer.alloc(0)],
    ['cut short', (bytes) => bytes.subarray(0, -8)],
    [
      'changed in one bit',
      (bytes) => bytes.fill((bytes.at(-20) ?? 0) ^ 1, bytes.length - 20, bytes.length - 19),
    ],
    ['all zeros', (bytes) => bytes.fill(0)],
  ])('a file that is %s is replaced', (_, damage) => {
    run();
    for (const file of filesIn(cache)) fs.writeFileSync(file, damage(fs.readFileSync(file)));
    expect([run(), run()]).toEqual(['compiled', 'cached']);
  });

  it('a file that others may write is replaced', () => {
    run();
    for (const file of filesIn(cache)) fs.chmodSync(file, 0o666);
    expect([run(), run()]).toEqual(['compiled', 'cached']);
  });

  it("another user's cache is neither read nor written", () => {
    run();
    const before = filesIn(cache);
    vi.spyOn(process, 'getuid').mockReturnValue(fs.statSync(cache).uid + 1);
    expect([run(), run(11), run(11)]).toEqual(['compiled', 'compiled', 'compiled']);
    expect(filesIn(cache)).toEqual(before);
  });

  it.each(['missing', 'script.js'])('the temporary folder serves if the home is %s', (home) => {
    vi.stubEnv('HOME', at(home));
    expect([run(), run()]).toEqual(['compiled', 'cached']);
    expect(filesIn(fallback())).toHaveLength(1);
    expect(fs.existsSync(at('missing'))).toBe(false);
  });

  it('a link in the temporary folder is not followed', () => {
    fs.symlinkSync(at('home'), fallback());
    vi.stubEnv('HOME', at('missing'));
    expect([run(), run()]).toEqual(['compiled', 'compiled']);
    expect(filesIn(at('home'))).toEqual([]);
  });

  it('the oldest files are removed, but no files of others', () => {
    run();
    const [oldest = ''] = filesIn(cache);
    fs.writeFileSync(join(cache, 'notes.txt'), '');
    for (const file of filesIn(cache)) fs.utimesSync(file, 0, 0);
    for (let result = 20; result < 40; result++) run(result);
    expect(filesIn(cache)).toHaveLength(13);
    expect([oldest, join(cache, 'notes.txt')].map(fs.existsSync)).toEqual([false, true]);
  });

  it('MPCAL_CODE_CACHE names another folder, or switches the cache off', () => {
    vi.stubEnv('MPCAL_CODE_CACHE', at('chosen'));
    expect([run(), run()]).toEqual(['compiled', 'cached']);
    vi.stubEnv('MPCAL_CODE_CACHE', 'off');
    expect([run(), run()]).toEqual(['compiled', 'compiled']);
    expect([...filesIn(at('home')), ...filesIn(at('tmp'))]).toEqual([]);
  });
});
