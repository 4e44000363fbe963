import { execFile, execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { itInBulk } from '../bulk.ts';
import { manifest, named } from './manifest.ts';

/** These tests inspect the output of `make build`. */
const root = fileURLToPath(new URL('../..', import.meta.url));

const run = (command: string, ...args: readonly string[]): string =>
  execFileSync(command, args, { cwd: root, encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] });

const built = readdirSync(join(root, 'dist'), { recursive: true, withFileTypes: true })
  .filter((entry) => entry.isFile() && entry.name.endsWith('.js'))
  .map((entry) => relative(root, join(entry.parentPath, entry.name)));

interface Loaded {
  readonly files: readonly string[];
  readonly libraries: readonly string[];
}

/** Returns the files and libraries that a built file imports directly. */
function importsOf(file: string, pattern: RegExp): Loaded {
  const text = readFileSync(join(root, file), 'utf8');
  const targets = [...text.matchAll(pattern)].map(([, target = '']) => target);
  const isOurs = (target: string): boolean => target.startsWith('.');
  return {
    files: targets.filter(isOurs).map((target) => join(dirname(file), target)),
    libraries: targets.filter((target) => !isOurs(target) && !target.startsWith('node:')),
  };
}

const statically = /^(?:import|export|\}) .*?"([^"\n]+)";/gmu;
const anyhow = /(?:^(?:import|export|\}) .*?|\bimport\()"([^"\n]+)"/gmu;

/** Returns a built file and its transitive static imports. */
function loadedWith(file: string): Loaded {
  const files = new Set([file]);
  const libraries = new Set<string>();
  for (const each of files) {
    const imports = importsOf(each, statically);
    for (const target of imports.files) files.add(target);
    for (const library of imports.libraries) libraries.add(library);
  }
  return { files: [...files], libraries: [...libraries] };
}

/** Returns the source modules of a built file, relative to the root. */
function modulesIn(file: string): readonly string[] {
  const { sources } = JSON.parse(readFileSync(join(root, `${file}.map`), 'utf8')) as {
    readonly sources: readonly string[];
  };
  return sources.map((source) => join(dirname(file), source));
}

/** Prints the exported name and the actual name of each class in the build. */
const misnamed = `
for (const door of ['mpcal-ts', 'mpcal-ts/runtime', 'mpcal-ts/testing', 'mpcal-ts/checker', 'mpcal-ts/raftkvs'])
  for (const [name, value] of Object.entries(await import(door)))
    if (typeof value === 'function' && /^class\\b/u.test(String(value))) console.log(name, value.name);
`;

/** Checks that classes and functions are identical across entry points. */
const identities = `
import { Source } from 'mpcal-ts';
import { checkModel, prepareModel } from 'mpcal-ts/checker';
import * as raftkvs from 'mpcal-ts/raftkvs';
import * as runtime from 'mpcal-ts/runtime';
import * as generated from 'mpcal-ts/runtime/generated';
const text = \`---- MODULE Pairs ----
EXTENDS Integers
(* --algorithm Pairs
variable pair = <<1, 2>>;
begin a: pair := <<3, 4>>;
end algorithm *)
====\`;
const { value } = prepareModel({
  source: new Source('Pairs.tla', text),
  findModule: () => undefined,
  config: undefined,
  invariants: ['pair[1] = 1'],
});
const { report } = await checkModel(value);
const found = report.trace.states.at(-1).values.get('pair');
console.log(JSON.stringify([
  found instanceof runtime.TlaTuple,
  runtime.toTlaString(found),
  raftkvs.PersistentLog === runtime.PersistentLog,
  generated.makeTuple(1) instanceof runtime.TlaTuple && generated.Frame === runtime.Frame,
  raftkvs.newTimerResource === runtime.newTimerResource,
]));
`;

describe('the build', () => {
  it('imports only libraries that are declared as dependencies', () => {
    const libraries = built.flatMap((file) => importsOf(file, anyhow).libraries);
    expect(libraries).toContain('level');
    const declared = [manifest.dependencies, manifest.peerDependencies].flatMap((one) =>
      Object.keys(one as object),
    );
    const isDeclared = (path: string): boolean => declared.some((name) => `${path}/`.startsWith(`${name}/`));
    expect(libraries.filter((path) => !isDeclared(path))).toEqual([]);
  });

  it('has no JavaScript that nothing loads', () => {
    const loaded = new Set([...named, ...built.flatMap((file) => importsOf(file, anyhow).files)]);
    expect(built.filter((file) => !loaded.has(file))).toEqual([]);
  });

  it('imports only files that exist', () => {
    const targets = built.flatMap((file) => importsOf(file, anyhow).files);
    expect(targets.length).toBeGreaterThan(0);
    expect(targets.filter((file) => !existsSync(join(root, file)))).toEqual([]);
  });

  it('has every module in one file only, apart from the self-contained bundles', () => {
    const modules = built
      .filter((file) => !['dist/cli/main.js', 'dist/checker/browser.js'].includes(file))
      .flatMap(modulesIn);
    expect(modules).toContain('runtime/tla/functions/tuple.ts');
    expect(modules.filter((module, index) => modules.indexOf(module) !== index)).toEqual([]);
  });

  it.each(Object.entries(manifest.bin as Record<string, string>))('%s prints its version', (_, file) => {
    expect(run(process.execPath, file, '--version')).toBe(`${manifest.version}\n`);
  });

  itInBulk('shares classes between entry points', () => {
    const found = run(process.execPath, '--input-type=module', '--eval', identities);
    expect(JSON.parse(found)).toEqual([true, '<<3, 4>>', true, true, true]);
  });

  it('every entry point loads with require', () => {
    const entries = Object.keys(manifest.exports as object).map((path) => join('mpcal-ts', path));
    const loaded = `${JSON.stringify(entries)}.filter((entry) => Object.keys(require(entry)).length > 0).join()`;
    expect(run(process.execPath, '--print', loaded)).toBe(`${entries.join()}\n`);
  });

  itInBulk('preserves class names', () => {
    const lines = run(process.execPath, '--input-type=module', '--eval', misnamed).trim().split('\n');
    expect(lines).toContain('TlaTuple TlaTuple');
    expect(lines.filter((line) => !/^(\w+) \1$/u.test(line))).toEqual([]);
  });

  it.each(['programs', 'chunks'])('dist/%s has the licences of its libraries', (folder) => {
    expect(readFileSync(join(root, 'dist', folder, 'LICENSES.txt'), 'utf8')).toContain(
      '===== chevrotain =====',
    );
  });

  it('raftkvs-server loads the etcd API and its library only on demand', () => {
    const { files, libraries } = loadedWith('dist/systems/raftkvs/server.js');
    const isOfEtcd = (module: string): boolean => module.startsWith('systems/raftkvs/etcd/');
    expect([
      files.flatMap(modulesIn).filter(isOfEtcd),
      libraries.filter((name) => /protobuf|grpc/u.test(name)),
    ]).toEqual([[], []]);
    expect(built.flatMap((file) => importsOf(file, statically).libraries)).toContain('protobufjs/minimal.js');
  });

  it.each([
    ['dist/systems/raftkvs/index.js', 'specs/raftkvs/raftkvs.tla'],
    ['dist/runtime/index.js', 'specs/replication/replication.tla'],
  ])('the source maps of %s lead to %s', (entry, spec) => {
    expect(loadedWith(entry).files.flatMap(modulesIn)).toContain(spec);
  });

  it('a search thread does not load the parser', () => {
    const hasParser = (name: string): boolean =>
      readFileSync(join(root, `dist/programs/${name}.cjs`), 'utf8').includes('performSelfAnalysis');
    expect(['check', 'worker'].map(hasParser)).toEqual([true, false]);
  });

  it('the script for compile has no checker, and scripts are ASCII', () => {
    const scripts = ['compile', 'check', 'main', 'worker'].map((name) =>
      readFileSync(join(root, `dist/programs/${name}.cjs`), 'latin1'),
    );
    expect(scripts.map((text) => text.includes('ExecutableModel'))).toEqual([false, true, true, true]);
    expect(scripts.filter((text) => /[\x80-\xff]/.test(text))).toHaveLength(0);
  });

  itInBulk('compile and check run their own scripts, and load no locale data', () => {
    const folder = join(process.env['MPCAL_TEST_FOLDER'] as string, 'own-scripts');
    const withoutLocales =
      'data:text/javascript,Number.prototype.toLocaleString = globalThis.Intl = undefined';
    for (const args of [
      ['check', 'test/oracle/tla/CoinJar.tla'],
      ['compile', 'specs/dqueue/dqueue.tla', '-o', `${folder}.ts`],
    ])
      execFileSync(process.execPath, ['--import', withoutLocales, 'dist/cli/main.js', ...args], {
        cwd: root,
        env: { ...process.env, MPCAL_CODE_CACHE: folder },
      });
    expect(
      readdirSync(folder)
        .map((name) => name.replace(/-.*/u, ''))
        .sort(),
    ).toEqual(['check', 'compile']);
  });

  itInBulk('concurrent first runs fill the code cache, with one file for each set of flags', async () => {
    const folder = join(process.env['MPCAL_TEST_FOLDER'] as string, 'first-runs');
    const options = { cwd: root, env: { ...process.env, MPCAL_CODE_CACHE: folder } };
    const evaluate = async (...flags: readonly string[]): Promise<string> =>
      (await promisify(execFile)(process.execPath, [...flags, 'dist/cli/main.js', 'eval', '2 ∈ ℕ'], options))
        .stdout;
    expect(await Promise.all([evaluate(), evaluate(), evaluate('--no-opt')])).toEqual(
      Array(3).fill('TRUE\n'),
    );
    const written = (): readonly number[] =>
      readdirSync(folder).map((name) => statSync(join(folder, name)).mtimeMs);
    const before = written();
    expect(before).toHaveLength(2);
    // A run that could not use the bytecode would replace it.
    expect(await evaluate()).toBe('TRUE\n');
    expect(written()).toEqual(before);
  });

  itInBulk('threads start when Node has options for the whole process', () => {
    const command = [
      'simulate',
      'tools/bench/checker/Counters.tla',
      '--num',
      '4',
      '--workers',
      '2',
      '--json',
    ];
    const report = run(process.execPath, '--max-old-space-size=1000', 'dist/cli/main.js', ...command);
    expect(JSON.parse(report)).toMatchObject({ workers: 2 });
  });

  it('loads the checker without resources or networking', () => {
    const { files, libraries } = loadedWith('dist/checker/index.js');
    const modules = files.flatMap(modulesIn);
    expect(modules).toContain('checker/parallel/thread.ts');
    expect(modules.filter((module) => /^(?:cli|runtime\/(?:resources|net))\//u.test(module))).toEqual([]);
    expect(libraries).not.toContain('level');
  });
});
