import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { assertConforms, validateTrace } from '../../../checker/index.ts';
import { itInBulk } from '../../bulk.ts';
import { JobQueue } from './programs.ts';

const read = (path: string): string => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8');

itInBulk(
  'keeps its jobs over a kill, reports their outcomes, refuses bad input, and conforms to its spec',
  async () => {
    const queue = await JobQueue.create({ MPCAL_TRACE_DIR: 'FOLDER/logs', WORKER: 'w1' });
    const first = await queue.startBroker();
    expect(await (await queue.post({ id: 'a', payload: 'hello' })).json()).toEqual({ state: 'waiting' });
    await queue.post({ id: 'b', payload: '' });
    const refused = await queue.post({ id: 'c', payload: 7 });
    expect([refused.status, await refused.json()]).toMatchObject([
      400,
      { error: [{ path: ['payload'], message: expect.stringContaining('must be a string') }] },
    ]);
    await queue.stop(first, 'SIGKILL');

    const broker = await queue.startBroker();
    const worker = queue.start('worker');
    await expect
      .poll(() => queue.status('b'))
      .toEqual({ state: 'failed', error: 'there is nothing to shout' });
    await expect.poll(() => queue.status('a')).toMatchObject({ state: 'done' });
    expect(await (await queue.post({ id: 'a', payload: 'again' })).json()).toEqual({
      state: 'done',
      output: 'HELLO',
    });
    expect(await queue.status('c')).toEqual({ state: 'unknown' });
    expect([await queue.stop(worker, 'SIGINT'), await queue.stop(broker, 'SIGINT'), queue.errors]).toEqual([
      0,
      0,
      '',
    ]);

    const specs = new URL('../../../specs/jobqueue/', import.meta.url).pathname;
    const logs = join(queue.folder, 'logs');
    assertConforms(
      await validateTrace({
        spec: `${specs}jobqueue.tla`,
        config: `${specs}models/MC.cfg`,
        constants: ['LeaseTime = 10000'],
        logs,
        strict: true,
      }),
    );
  },
);

it.each([
  ['broker', 40],
  ['worker', 20],
])('the %s has at most %i lines, no cast and no Value', (program, most) => {
  const text = read(`systems/jobqueue/${program}.ts`);
  expect(text.trimEnd().split('\n').length).toBeLessThanOrEqual(most);
  expect(text).not.toMatch(/\b(as|Value|any)\b/u);
});
