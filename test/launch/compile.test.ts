import { appendFileSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { folderWith } from '../cli/check-spec.ts';
import { runIn } from '../cli/harness.ts';
import { commit, timed } from './specs.ts';

it('compile --check fails for missing or stale code, needs no source map, and writes nothing', async () => {
  const folder = folderWith(timed);
  const check = async (): Promise<string> => {
    const { code, out, error } = await runIn(folder, 'compile', 's.tla', '--check');
    return `${code} ${out}${error}`;
  };
  expect(await check()).toMatch(/^1 .*s.ts is missing/);
  expect(readdirSync(folder)).toEqual(['s.tla']);
  await runIn(folder, 'compile', 's.tla');
  expect(await check()).toBe('0 s.ts is up to date\n');
  appendFileSync(join(folder, 's.ts.map'), ' ');
  expect(await check()).toMatch(/^1 .*s.ts.map is stale/);
  rmSync(join(folder, 's.ts.map'));
  expect(await check()).toMatch(/^0/);
  writeFileSync(join(folder, 's.tla'), timed['s.tla'].replace(':= n', ':= n + 1'));
  for (const _ of [1, 2]) expect(await check()).toMatch(/^1 .*s.ts is stale/);
  expect(readdirSync(folder)).toEqual(['s.tla', 's.ts']);
});

it('compile --program writes the constants, and never overwrites the program', async () => {
  const folder = folderWith(commit);
  const path = join(folder, 'src/main.ts');
  await runIn(folder, 'compile', 's.tla', '--program', path, '--const', 'Coordinator=boss');
  expect(readFileSync(path, 'utf8')).toMatch(/from '..\/s.js'[^]*Coordinator: 'boss'/);
  expect(readFileSync(path, 'utf8')).toMatch(/standIns: \['p1', 'p2', 'boss'/);
  writeFileSync(path, 'mine');
  expect((await runIn(folder, 'compile', 's.tla', '--program', path, '--force')).out).toContain('kept');
  expect(readFileSync(path, 'utf8')).toBe('mine');
  expect((await runIn(folder, 'compile', 's.tla', '--program', 's.ts')).code).toBe(2);
});
