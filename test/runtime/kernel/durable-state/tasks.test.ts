import { expect, it } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import { Tasks } from '../../../../runtime/kernel/durable-state/tasks.ts';

/** A host's own kind of task. Unlike the built-in one, it does not tell when its result is taken. */
class Job extends rt.Interruptible {
  isUnderWay = false;

  interrupt(): void {}
  commit(): void {}
  abort(): void {}
}

/** Each step is a commit that starts (+) or ends (-) a job of the map, or another process's start (!) of one. */
function listedAfter(steps: string): rt.Plain[] {
  const jobs = [new Job(), new Job(), new Job(), new Job()];
  const work = rt.newHashMap(jobs.map((job, index) => [index, job] as const));
  const tasks = new Tasks(new Map([['work', work]]), 1);
  for (const [sign, digit] of steps.split(' ')) {
    (jobs[Number(digit)] as Job).isUnderWay = sign !== '-';
    if (sign === '+') tasks.noteWrite(work, [Number(digit)]);
    tasks.underWay();
  }
  return [...tasks.underWay()].map((name) => rt.fromValue(name)).sort();
}

it.each([
  ['+0 +1 +2', [0, 1, 2]],
  ['+0 +1 +2 -0', [1, 2]],
  ['+0 +1 +2 -0 -2', [1]],
  ['+0 +1 +2 -2 -0 +2 -1', [2]],
  ['+0 +1 +2 +3 -1 -2 -0 +1 -3', [1]],
  ['+0 -0 +0', [0]],
  ['+0 -0 !0 !1', []],
])('after %s, a process stores the jobs %j as its own', (steps, expected) => {
  expect(listedAfter(steps)).toEqual(expected.map((index) => `work[${index}]`));
});
