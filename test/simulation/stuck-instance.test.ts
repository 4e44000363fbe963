import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { openNode } from '../../runtime/index.ts';
import type { Instance, SystemNode } from '../../runtime/index.ts';
import { simulate } from '../../simulation/index.ts';
import { temporaryFolder } from '../cli/harness.ts';
import { load, spec } from '../compiler/emit/harness.ts';
import { testNode } from '../runtime/node/fixtures.ts';
import type { Factory } from '../runtime/node/fixtures.ts';
import { lasting } from '../runtime/node/instances/shop.ts';
import { eventually } from '../waiting.ts';

const text = spec(
  `archetype AJob(ref work, ref clock) variables result; {
    first: skip;
    last: call Retry(ref work, ref clock, 1, 0, 86400000, ref result);
  }
  process (Job = "a") == instance AJob(NewTask({Ok(TRUE)}), NewClock(1)) mapping @1 via Task mapping @2 via Clock;`,
  { extends: 'Resources' },
);
const newAJob = load(text)['newAJob'] as Factory;

async function startJob(node: SystemNode) {
  const jobs = await node.instances('job', newAJob, {
    params: () => ({ work: node.task(() => new Promise<number>(() => {})) }),
  });
  await jobs.start('a');
  return jobs;
}

it('a stuck simulation names the instance and its caller', async () => {
  const directory = temporaryFolder();
  writeFileSync(join(directory, 'Spec.tla'), text);
  const host = async (): Promise<Instance> =>
    (await startJob(await openNode({ self: 'host', directory: 'data' }))).wait('a');
  const run = simulate(
    { spec: join(directory, 'Spec.tla'), seeds: 1, faults: [], directory },
    async (world) => {
      await world.start('host', host).result();
    },
  );
  await expect(run).rejects.toThrow('as AJob("a"), returning to AJob.Done (Spec.tla:7)');
});

it('an instance in its last call has the line of that call, also after a restart', async () => {
  const storage = lasting();
  for (const label of ['Retry(work).retryResult', 'Retry(work).retryPause']) {
    const node = await testNode({ storage });
    const jobs = await startJob(node);
    await eventually(async () => (await jobs.get('a'))?.label === label);
    expect((await jobs.get('a'))?.place).toBe('Spec.tla:7');
    await node.close();
  }
});
