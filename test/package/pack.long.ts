import { execFileSync, spawnSync } from 'node:child_process';
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { freePorts } from '../../systems/raftkvs/local-cluster.ts';
import { archivedFiles, unpack } from '../archive.ts';
import { countdown, read, savedFiles } from '../docs/pages.ts';
import { manifest, named } from './manifest.ts';
import { blocksOf, Reader } from './tutorial.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'mpcal-ts-pack-'));

const { 'countdown.tla': spec = '', 'countdown.test.ts': unitTest = '' } = countdown;

function save(files: Readonly<Record<string, string>>, into: string): void {
  for (const [name, text] of Object.entries(files)) writeFileSync(join(into, name), text);
}

const run = (command: string, ...args: readonly string[]): string =>
  execFileSync(command, args, { cwd: folder, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] });

/** Compiles files to dist/ like the project's `npm run build`, but with stricter options. Throws on errors. */
function build(...files: readonly string[]): void {
  const tsc = join(root, 'node_modules/typescript/bin/tsc');
  const strict = ['--strict', '--noUncheckedIndexedAccess', '--exactOptionalPropertyTypes', '--skipLibCheck'];
  const types = ['--types', 'node', '--typeRoots', join(root, 'node_modules/@types')];
  const modules = ['--module', 'NodeNext', '--moduleResolution', 'NodeNext', '--target', 'ES2025'];
  run(process.execPath, tsc, ...strict, ...types, ...modules, '--outDir', 'dist', ...files);
}

interface RunTest {
  readonly title: string;
  readonly status: string;
  readonly failureMessages: readonly string[];
}

/** Runs vitest in the folder and returns the tests of each file. */
function runVitest(...files: readonly string[]): readonly (readonly RunTest[] | undefined)[] {
  const vitest = join(root, 'node_modules/vitest/vitest.mjs');
  const options = ['--reporter=json', '--outputFile=found.json', '--no-isolate', '--maxWorkers=1'];
  spawnSync(process.execPath, [vitest, 'run', ...options, ...files], { cwd: folder });
  const { testResults } = JSON.parse(readFileSync(join(folder, 'found.json'), 'utf8')) as {
    readonly testResults: readonly { readonly name: string; readonly assertionResults: readonly RunTest[] }[];
  };
  return files.map((file) => testResults.find(({ name }) => name.endsWith(file))?.assertionResults);
}

const tarball = `mpcal-ts-${String(manifest.version)}.tgz`;
const filesIn = (archive: string): readonly string[] =>
  archivedFiles(join(folder, archive))
    .map(({ path }) => path)
    .toSorted();

// Installing is slow, so it happens once: in the tutorial's project. `init` runs from the unpacked tarball, with our libraries.
const deskAddress = `127.0.0.1:${(await freePorts(1)).join()}`;
const tutorial = blocksOf(
  readFileSync(join(root, 'docs/tutorial.md'), 'utf8')
    .replace('npx --yes --package REPOSITORY mpcal-ts', 'package/dist/cli/main.js')
    .replace('$ npm install', '$ npm install --prefer-offline --no-audit --no-fund')
    .replaceAll('127.0.0.1:7400', deskAddress),
);
// One seed of the project's simulation is enough to show that it works.
const reader = new Reader(folder, { DESK: deskAddress, MPCAL_SEED: '1' });

describe('the npm package, in an empty folder', () => {
  beforeAll(async () => {
    execFileSync('npm', ['pack', '--ignore-scripts', '--silent', '--pack-destination', folder], {
      cwd: root,
      stdio: 'ignore',
    });
    unpack(join(folder, tarball), folder);
    symlinkSync(join(root, 'node_modules'), join(folder, 'package/node_modules'));
    await reader.follow(tutorial.slice(0, 1));
    rmSync(join(folder, 'package'), { recursive: true });
    symlinkSync('tickets/node_modules', join(folder, 'node_modules'));
    writeFileSync(join(folder, 'package.json'), '{ "name": "user", "private": true, "type": "module" }');
    save(countdown, folder);
    // Reuse our vitest instead of installing it.
    symlinkSync(join(root, 'node_modules/vitest'), join(folder, 'node_modules/vitest'));
  }, 240_000);

  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  it('contains every entry point, and so does the copy that init makes', () => {
    const paths = filesIn(tarball);
    expect(named.filter((path) => !paths.includes(`package/${path}`))).toEqual([]);
    expect(named).toContain('dist/checker/parallel/worker.cjs');
    expect(named).toContain('dist/compiler/index.d.ts');
    expect(filesIn(`tickets/vendor/${tarball}`)).toEqual(paths);
  });

  it('takes a reader through the tutorial', async () => {
    expect(tutorial.length).toBeGreaterThan(10);
    await reader.follow(tutorial.slice(1));
  }, 240_000);

  it("takes a reader through the README, in the tutorial's project", async () => {
    save(savedFiles('README.md'), join(folder, 'tickets'));
    await reader.follow(blocksOf(read('README.md')).filter(({ language }) => /console|diff/u.test(language)));
  }, 120_000);

  it('compiles a spec to TypeScript that type-checks under strict and runs against mpcal-ts/runtime', () => {
    run('npx', '--no', 'mpcal-ts', 'compile', 'countdown.tla');
    expect(readdirSync(folder)).toContain('countdown.ts');
    build('main.ts', 'countdown.ts', 'countdown.test.ts');
    expect(run(process.execPath, 'dist/main.js').split('\n')).toEqual(['3', '2', '1', 'liftoff', '']);
  }, 60_000);

  it('bundles with a program into one standalone file, without the native code of LevelDB', () => {
    const elsewhere = join(folder, 'elsewhere');
    const esbuild = join(root, 'node_modules/esbuild/bin/esbuild');
    const bundled = join(elsewhere, 'main.mjs');
    run(esbuild, 'main.ts', '--bundle', '--platform=node', '--format=esm', `--outfile=${bundled}`);
    const apart = mkdtempSync(join(tmpdir(), 'mpcal-ts-bundle-'));
    try {
      copyFileSync(bundled, join(apart, 'main.mjs'));
      const printed = execFileSync(process.execPath, ['main.mjs'], { cwd: apart, encoding: 'utf8' });
      expect(printed).toBe('3\n2\n1\nliftoff\n');
    } finally {
      rmSync(apart, { recursive: true, force: true });
    }
  });

  it('has the shipped configurations and models, and no generated mutants', () => {
    const installed = join(folder, 'node_modules/mpcal-ts');
    expect(readdirSync(join(installed, 'systems/raftkvs/configs'))).toContain('local-3.yaml');
    // docs/orders.md copies from these.
    for (const file of ['dist/tutorials/orders/host.ts', 'specs/orders/models/LIVE.cfg'])
      expect(readFileSync(join(installed, file), 'utf8')).not.toBe('');
    const shipped = readdirSync(join(installed, 'specs/raftkvs'));
    expect(shipped).toEqual(expect.arrayContaining(['README.md', 'models', 'recorded.json', 'v1']));
    expect(shipped).not.toContain('mutants');
  });

  it('compiles the shipped raftkvs spec, with its modules and without warnings', () => {
    const main = 'node_modules/mpcal-ts/specs/raftkvs/raftkvs.tla';
    const printed = run('node_modules/.bin/mpcal-ts', 'compile', main, '-o', 'raftkvs.ts', '--json');
    expect(JSON.parse(printed)).toMatchObject({ diagnostics: [] });
    expect(readFileSync(join(folder, 'raftkvs.ts'), 'utf8')).toContain("site('RaftLog.tla'");
  });

  it('passes the documented vitest test, and fails it with a counterexample for a broken spec', () => {
    mkdirSync(join(folder, 'broken'));
    writeFileSync(join(folder, 'broken/countdown.tla'), spec.replace('left := left - 1', 'left := left - 2'));
    writeFileSync(
      join(folder, 'broken.test.ts'),
      unitTest.replaceAll('countdown.tla', 'broken/countdown.tla'),
    );
    const [tests = [], [test] = []] = runVitest('countdown.test.ts', 'broken.test.ts');
    expect(tests.map(({ title, status }) => [title, status])).toEqual([
      ['the countdown falls by one and reaches zero', 'passed'],
      ['the countdown outputs 1', 'passed'],
    ]);
    expect(test?.status).toBe('failed');
    expect(test?.failureMessages.join('\n')).toMatch(
      /State 2: .*loop[^]*left: 3 -> 1[^]*expected 'property' to be 'ok'/u,
    );
  }, 60_000);

  it('checks with several threads in a program started by node --eval', () => {
    const counters = `---- MODULE Counters ----
EXTENDS Integers
(* --algorithm Counters
process p \\in 1..4
variable n = 0;
begin
a: while n < 12 do n := n + 1; end while;
end process
end algorithm *)
====
`;
    writeFileSync(join(folder, 'Counters.tla'), counters);
    const program = `import { check } from 'mpcal-ts/checker';
      const { result, distinct } = await check({ spec: 'Counters.tla', workers: 2 });
      console.log(result, distinct);`;
    expect(run(process.execPath, '--input-type=module', '--eval', program)).toBe(`ok ${14 ** 4}\n`);
  });

  it('reports a wrong spec with a code frame and exit code 1', () => {
    writeFileSync(join(folder, 'wrong.tla'), spec.replace('left := left - 1', 'left := lfet - 1'));
    let status: number | undefined;
    let message = '';
    try {
      run('node_modules/.bin/mpcal-ts', 'compile', 'wrong.tla');
    } catch (error) {
      const failure = error as { status: number; stderr: string };
      status = failure.status;
      message = failure.stderr;
    }
    expect(status).toBe(1);
    const line = spec.split('\n').findIndex((text) => text.includes('left - 1')) + 1;
    expect(message).toContain(`wrong.tla:${line}:`);
    expect(message).toContain('lfet');
    expect(readdirSync(folder)).not.toContain('wrong.ts');
  });
});
