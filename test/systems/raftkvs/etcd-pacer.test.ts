import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { Pacer } from '../../../systems/raftkvs/etcd/pacer.ts';

it('a pacer runs 32 tasks in each turn, in order', async () => {
  const pacer = new Pacer();
  const [done, counts]: [number[], number[]] = [[], []];
  for (let task = 0; task < 70; task += 1) pacer.run(() => done.push(task));
  for (let turn = 0; turn < 4; turn += 1) {
    counts.push(done.length);
    await setImmediate();
  }
  pacer.run(() => done.push(70));
  expect(counts).toEqual([32, 64, 70, 70]);
  expect(done).toEqual([...Array(71).keys()]);
});
