import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { builtCommand } from '../built-command.ts';
import { counterConfig, counterSpec, folderWith } from '../cli/check-spec.ts';

/** Takes from Node what the command would use and Bun 1.3 lacks. */
const likeBun = `
process.versions.bun = '1.3.11';
for (const name of ['cachedDataVersionTag', 'getHeapSpaceStatistics'])
  require('node:v8')[name] = () => { throw new Error(name + ' is not implemented'); };`;

it.each([
  ['auto', 0, '"workers": 1'],
  ['2', 2, 'several workers need Node'],
])('without the functions of V8, check --workers %s exits with %i', (workers, code, text) => {
  const cwd = folderWith({ 'Counter.tla': counterSpec, 'Counter.cfg': counterConfig, 'bun.cjs': likeBun });
  const args = [
    '--require',
    join(cwd, 'bun.cjs'),
    builtCommand,
    'check',
    'Counter.tla',
    '--json',
    '--workers',
    workers,
  ];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd, encoding: 'utf8' });
  expect([status, stdout + stderr]).toEqual([code, expect.stringContaining(text)]);
});
