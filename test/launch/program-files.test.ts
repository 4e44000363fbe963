/** The program and the user's module that `compile --program` writes. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { itInBulk } from '../bulk.ts';
import { folderWith } from '../cli/check-spec.ts';
import { runIn } from '../cli/harness.ts';
import { Run } from './run.ts';
import { specOf, timed } from './specs.ts';

const needy = specOf(
  String.raw`mapping macro Cell { read { yield $variable } write { yield $value } }
  \* @writes A.work: Nat
  \* @reads A.work: Results(Nat)
  archetype A(ref work, ref cell, ref _idle, ref out) { a: work := 2; cell := 1; b: out := Double(work.value) + cell }
  archetype switch(ref work) { a: work := 1; b: await work.ok }
  process (P = 1) == instance A(NewTask({Ok(1)}), 0, 0, <<>>)
    mapping @1 via Task mapping @2 via Cell mapping @3 via Cell mapping @4 via OutputChannel;
  process (Q = 2) == instance switch(NewTask({Ok(1)})) mapping @1 via Task;`,
  'CONSTANTS Double(_), Unused(_)',
);

const compile = (folder: string, ...flags: string[]): ReturnType<typeof runIn> =>
  runIn(folder, 'compile', 's.tla', '--program', 'main.ts', ...flags);
const textIn = (folder: string, name: string): string => readFileSync(join(folder, name), 'utf8');

it('the module has an entry for each parameter and operator that needs code, and for no other', async () => {
  const folder = folderWith(needy);
  expect((await compile(folder)).out).toContain('wrote main.module.ts');
  const entries = [...textIn(folder, 'main.module.ts').matchAll(/(\w+): undefined/gu)];
  expect(entries.map(([, name]) => name)).toEqual(['work', 'cell', 'work', 'Double']);
  expect(textIn(folder, 'main.ts')).toMatch(
    /from '.\/main.module.js'[^]*code.constants[^]*code.A[^]*code.switch/u,
  );
});

it('a macro that the settings name needs no entry, and a wrong name is refused', async () => {
  const folder = folderWith({
    ...needy,
    'right.yaml': 'macros: { Cell: SharedVariable }',
    'wrong.yaml': 'macros: { Call: SharedVariable }',
  });
  expect((await compile(folder, '--settings', 'wrong.yaml')).error).toMatch(
    /wrong.yaml:1: .*Did you mean Cell/u,
  );
  expect(existsSync(join(folder, 's.ts'))).toBe(false);
  await compile(folder, '--settings', 'right.yaml');
  expect(textIn(folder, 'main.module.ts')).not.toContain('cell');
  expect(textIn(folder, 'main.ts')).toContain("--settings 'right.yaml'");
  expect((await runIn(folder, 'compile', 's.tla', '--check', '--settings', 'right.yaml')).code).toBe(0);
  expect((await runIn(folder, 'compile', 's.tla', '--check')).error).toContain('stale');
});

it('a spec that needs no code gets no module', async () => {
  const folder = folderWith(timed);
  expect((await compile(folder)).out).toBe('wrote s.ts\nwrote main.ts\n');
  expect(textIn(folder, 'main.ts')).not.toContain('main.module');
});

it('neither file is overwritten, and a deleted one is written again', async () => {
  const folder = folderWith({ ...needy, 'main.module.ts': 'mine' });
  expect((await compile(folder, '--force')).out).toMatch(/wrote main.ts\nkept main.module.ts/u);
  expect(textIn(folder, 'main.module.ts')).toBe('mine');
  rmSync(join(folder, 'main.module.ts'));
  expect(JSON.parse((await compile(folder, '--json')).out)).toMatchObject({
    program: null,
    module: 'main.module.ts',
  });
});

it('a program that imports no module gets none', async () => {
  const folder = folderWith({ ...needy, 'main.ts': 'mine' });
  expect((await compile(folder)).code).toBe(0);
  expect(existsSync(join(folder, 'main.module.ts'))).toBe(false);
});

it("the compiled module cannot take the name of the user's", async () => {
  const folder = folderWith(needy);
  const { code, error } = await compile(folder, '-o', 'main.module.ts');
  expect([code, error]).toEqual([1, expect.stringContaining('Choose another name')]);
  expect(existsSync(join(folder, 'main.ts'))).toBe(false);
});

itInBulk('the files pass tsc, refuse to start until they are filled in, and also serve run', async () => {
  const root = fileURLToPath(new URL('../..', import.meta.url));
  const folder = folderWith({ ...needy, 'package.json': '{ "type": "module" }' });
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(root, join(folder, 'node_modules/mpcal-ts'));
  for (const [name, target] of [
    ['node_modules/@types', 'node_modules/@types'],
    ['tsconfig.json', 'tools/template/tsconfig.json'],
  ] as const)
    symlinkSync(join(root, target), join(folder, name));
  const node = (...args: string[]): { status: number | null; stdout: string; stderr: string } =>
    spawnSync(process.execPath, args, { cwd: folder, encoding: 'utf8', input: '' });
  const tsc = (): string => node(join(root, 'node_modules/ts7/bin/tsc')).stdout;
  await compile(folder);
  const written = textIn(folder, 'main.module.ts');
  const fillIn = (...code: string[]): void => {
    const filled = written.replaceAll(': undefined', () => `: ${code.shift()}`);
    writeFileSync(join(folder, 'main.module.ts'), `import * as rt from 'mpcal-ts/runtime';\n${filled}`);
  };
  const cell = '{ create: () => rt.newLocalSharedVariable(0) }';
  const double = '(n) => 2 * Number(n)';

  expect(tsc()).toBe('');
  expect(node('dist/main.js')).toMatchObject({ status: 1, stderr: expect.stringMatching(/^s.tla:\d+: /u) });

  fillIn('async (n) => String(n)', '{ create: () => 0 }', '() => true', double);
  expect(tsc().match(/^main.module.ts/gmu)).toHaveLength(2);

  fillIn('async (n) => n + 1', cell, '() => true', double);
  expect(tsc()).toBe('');
  const output = '{"from":1,"param":"out","output":7}\n';
  expect(node('dist/main.js').stdout).toBe(output);
  expect(node(join(root, 'dist/cli/main.js'), 'run', 's.tla', '--module', 'main.module.ts').stdout).toBe(
    output,
  );
});

itInBulk('a program that was compiled with settings needs them, and has the data of run', async () => {
  const root = fileURLToPath(new URL('../..', import.meta.url));
  const { 's.tla': text } = specOf(
    `archetype A(ref n, ref out) { a: n := n + Step; out := n }
    process (P = 1) == instance A(0, <<>>) mapping @1 via Persistent mapping @2 via OutputChannel;`,
    'CONSTANT Step',
  );
  const folder = folderWith({ 's.yaml': 'constants: { Step: 5 }', 'package.json': '{ "type": "module" }' });
  for (const name of ['node_modules', 'spec']) mkdirSync(join(folder, name));
  symlinkSync(root, join(folder, 'node_modules/mpcal-ts'));
  writeFileSync(join(folder, 'spec/s.tla'), text);
  const settings = ['--settings', 's.yaml'];
  await runIn(
    folder,
    'compile',
    'spec/s.tla',
    '--program',
    join(folder, 'main.ts'),
    '--const',
    'Step=1',
    ...settings,
  );
  const program = ['--import', import.meta.resolve('tsx'), 'main.ts'];
  expect((await new Run(folder, 'spec/s.tla --settings s.yaml').ends()).values).toEqual([5]);
  expect((await new Run(folder, '--until done', program).ends(2)).error).toContain(
    'Pass that file with --settings',
  );
  expect((await new Run(folder, settings.join(' '), program).ends()).values).toEqual([10]);
});
