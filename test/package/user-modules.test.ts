/** The built command loads a user's modules through hooks, which must leave `require` alone. */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { builtCommand } from '../built-command.ts';
import { folderWith, from, steps } from '../cli/deployment-fixture.ts';

const migration = 'export const migrate = (stored: unknown) => stored; export { version };';

it.each<[string, Record<string, string>]>([
  [
    'an enum, under the name that TypeScript imports',
    {
      'm.ts': `import { Release } from './h.js'; const version = Release.Two; ${migration}`,
      'h.ts': 'export enum Release { Two = 2 }',
    },
  ],
  [
    'CommonJS that requires TypeScript',
    {
      'm.ts': `import version from './c.cjs'; ${migration}`,
      'c.cjs': "module.exports = require('./h.ts').version;",
      'h.ts': 'const version: number = 2; module.exports = { version };',
    },
  ],
])('a migration may use %s, without a warning of Node', (_what, files) => {
  const cwd = folderWith(steps);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  const args = [builtCommand, ...from, '--from-version', '1', '--module', 'm.ts'];
  const { status, stderr } = spawnSync(process.execPath, args, { cwd, encoding: 'utf8' });
  expect([status, stderr]).toEqual([0, expect.not.stringContaining('(node:')]);
});
