import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { expect, it } from 'vitest';
import { folderWith } from '../../cli/check-spec.ts';
import { root } from '../../docs/pages.ts';

it.each([
  'dist/systems/raftkvs/demo.js',
  'dist/systems/raftkvs/server.js --help',
  'dist/systems/locksvc/client.js --help',
  '--import tsx systems/cart/demo.ts',
])('node %s ends quietly and leaves no data if nobody reads its output', async (command) => {
  const folder = folderWith({});
  const child = spawn(process.execPath, command.split(' '), {
    cwd: root,
    env: { ...process.env, TMPDIR: folder },
  });
  child.stdout.destroy();
  let errors = '';
  child.stderr.on('data', (chunk) => (errors += String(chunk)));
  await once(child, 'close');
  expect(errors).not.toContain('EPIPE');
  expect(child.exitCode, errors).toBe(0);
  expect(readdirSync(folder).filter((name) => !name.startsWith('tsx-'))).toEqual([]);
});
