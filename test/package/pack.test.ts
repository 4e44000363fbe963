import { execFileSync } from 'node:child_process';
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

const root = fileURLToPath(new URL('../..', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'mpcal-ts-pack-'));

const [readme, checking] = ['README.md', 'docs/checking.md'].map((name) =>
  readFileSync(join(root, name), 'utf8'),
) as [string, string];

/** Extracts a marked example from a page of the documentation. */
function example(name: string, page = readme): string {
  const marker = `<!-- example: ${name} -->`;
  const text = page.slice(page.indexOf(marker) + marker.length);
  const fenced = /^\s*```\w*\n([\s\S]*?)```/.exec(text);
  if (!page.includes(marker) || fenced?.[1] === undefined) throw new Error(`there is no example ${name}`);
  return fenced[1];
}

const spec = example('countdown.tla');

const run = (command: string, ...args: readonly string[]): string =>
  execFileSync(command, args, { cwd: folder, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] });

/** Type-checks files with strict options, and throws on errors. */
function typeCheck(...files: readonly string[]): void {
  const tsc = join(root, 'node_modules/typescript/bin/tsc');
  const strict = ['--strict', '--noUncheckedIndexedAccess', '--exactOptionalPropertyTypes', '--skipLibCheck'];
  const types = ['--types', 'node', '--typeRoots', join(root, 'node_modules/@types')];
  const modules = ['--module', 'NodeNext', '--moduleResolution', 'NodeNext', '--target', 'ES2023'];
  run(process.execPath, tsc, ...strict, ...types, ...modules, ...files);
}

/** Creates a subfolder with this spec and the documented unit test. */
function projectWith(name: string, text: string): string {
  mkdirSync(join(folder, name));
  writeFileSync(join(folder, name, 'countdown.tla'), text);
  writeFileSync(join(folder, name, 'countdown.test.ts'), example('countdown.test.ts', checking));
  return name;
}

interface RunTest {
  readonly title: string;
  readonly status: string;
  readonly failureMessages: readonly string[];
}

/** What `npx vitest run` finds in a folder below the user's, by its JSON report. */
function vitestIn(name: string): readonly RunTest[] {
  const vitest = join(root, 'node_modules/vitest/vitest.mjs');
  const args = [vitest, 'run', '--reporter=json', '--outputFile=found.json'];
  const place = join(folder, name);
  try {
    execFileSync(process.execPath, args, { cwd: place, stdio: 'ignore' });
  } catch {
    // The report describes the failures.
  }
  const report = JSON.parse(readFileSync(join(place, 'found.json'), 'utf8')) as {
    readonly testResults: readonly { readonly assertionResults: readonly RunTest[] }[];
  };
  return report.testResults.flatMap(({ assertionResults }) => assertionResults);
}

describe('the npm package, in an empty folder', () => {
  beforeAll(() => {
    execFileSync('npm', ['pack', '--ignore-scripts', '--silent', '--pack-destination', folder], {
      cwd: root,
      stdio: 'ignore',
    });
    const [tarball] = readdirSync(folder).filter((name) => name.endsWith('.tgz'));
    writeFileSync(join(folder, 'package.json'), '{ "name": "user", "private": true, "type": "module" }');
    run('npm', 'install', '--prefer-offline', '--no-audit', '--no-fund', `./${tarball ?? 'no tarball'}`);
    writeFileSync(join(folder, 'countdown.tla'), spec);
    writeFileSync(join(folder, 'main.ts'), example('main.ts'));
    writeFileSync(join(folder, 'countdown.test.ts'), example('countdown.test.ts', checking));
    // Reuse our vitest instead of installing it.
    symlinkSync(join(root, 'node_modules/vitest'), join(folder, 'node_modules/vitest'));
  }, 240_000);

  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  it('compiles a spec to TypeScript that type-checks under strict and runs against mpcal-ts/runtime', () => {
    run('npx', 'mpcal-ts', 'compile', 'countdown.tla');
    expect(readdirSync(folder)).toContain('countdown.ts');
    typeCheck('--noEmit', 'main.ts', 'countdown.ts');
    const tsx = join(root, 'node_modules/tsx/dist/cli.mjs');
    expect(run(process.execPath, tsx, 'main.ts').split('\n')).toEqual(['3', '2', '1', '"liftoff"', '']);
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
      expect(printed).toBe('3\n2\n1\n"liftoff"\n');
    } finally {
      rmSync(apart, { recursive: true, force: true });
    }
  });

  it('has the shipped configurations and models, and no generated mutants', () => {
    const installed = join(folder, 'node_modules/mpcal-ts');
    expect(readdirSync(join(installed, 'systems/raftkvs/configs'))).toContain('local-3.yaml');
    expect(readdirSync(join(installed, 'specs/raftkvs')).toSorted()).toEqual([
      'README.md',
      'models',
      'raftkvs.tla',
      'recorded.cfg',
      'recorded.json',
      'recorded.tla',
    ]);
  });

  it('checks a spec in the documented vitest test', () => {
    typeCheck('--noEmit', 'countdown.test.ts');
    const tests = vitestIn(projectWith('right', spec));
    expect(tests.map(({ title, status }) => [title, status])).toEqual([
      ['counts down by one, and lands', 'passed'],
      ['has more to say than liftoff', 'passed'],
    ]);
  }, 60_000);

  it('fails that unit test with the counterexample when the spec is broken', () => {
    const broken = spec.replace('left := left - 1', 'left := left - 2');
    const [test] = vitestIn(projectWith('broken', broken));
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
      run('npx', 'mpcal-ts', 'compile', 'wrong.tla');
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
