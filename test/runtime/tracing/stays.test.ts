/** The header of each log of an instance says what the instance was given, or that it was deleted. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import * as rt from '../../../runtime/index.ts';
import { project } from '../assumptions/specs.ts';
import { testNode } from '../node/fixtures.ts';

it('an instance logs its stored arguments when it resumes, and its deletion', async () => {
  const { newA, logs } = project('archetype A(ref gate, cents) { l: await gate }');
  vi.stubEnv('MPCAL_TRACE_DIR', logs);
  onTestFinished(() => void vi.unstubAllEnvs());
  let storage = rt.newMemoryStorage();
  for (const isOpen of [false, true]) {
    const node = await testNode({ storage });
    const params = () => ({ gate: rt.newLocalSharedVariable(isOpen) });
    const orders = await node.instances('order', newA, { params } as never);
    if (isOpen) {
      await orders.wait(1);
      await orders.delete(1);
    } else await orders.start(1, { cents: 5 } as never);
    await node.close();
    storage = storage.crash();
  }
  const lines = readdirSync(logs).flatMap((file) => readFileSync(join(logs, file), 'utf8').split('\n'));
  const linesWith = (text: string): number => lines.filter((line) => line.includes(text)).length;
  expect([linesWith('"params":{"A.cents":"5"}'), linesWith('"deleted":true')]).toEqual([2, 1]);
});
