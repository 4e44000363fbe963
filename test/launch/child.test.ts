import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { forkNode } from '../../runtime/launch/running/child.ts';
import { temporaryFolder } from '../cli/harness.ts';

it.each([
  ['flag', 'flag'],
  [undefined, 'inherited'],
])('a node with --record %s records into the folder %s', async (record, folder) => {
  vi.stubEnv('MPCAL_TRACE_DIR', 'inherited');
  onTestFinished(() => void vi.unstubAllEnvs());
  const entry = join(temporaryFolder(), 'node.mjs');
  writeFileSync(entry, 'process.send([process.env.MPCAL_TRACE_DIR]);');
  expect((await once(forkNode(entry, '1', record), 'message'))[0]).toEqual([folder]);
});
