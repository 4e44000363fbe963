import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { ManualClock } from '../../../runtime/testing/index.ts';
import { Pacer } from '../../../systems/raftkvs/etcd/pacer.ts';

/** Each arrival is a time and one of eight connections, which last wrote long ago. Returns when each write starts. */
async function startsOf(
  arrivals: readonly (readonly [atMilliseconds: number, connection: number])[],
  answerMilliseconds = 3,
): Promise<readonly number[]> {
  const clock = new ManualClock();
  const pacer = new Pacer(clock);
  const connections = Array.from({ length: 8 }, () => ({}));
  for (const connection of connections)
    await expect(pacer.run(connection, () => Promise.reject(new Error('full')))).rejects.toThrow('full');
  clock.advance(1_000);
  const starts: number[] = [];
  for (let now = 0; now <= 60; now += 1) {
    for (const [position, [at, connection]] of arrivals.entries()) {
      if (at !== now) continue;
      void pacer.run(connections[connection] ?? {}, () => {
        starts[position] = clock.nowMilliseconds() - 1_000;
        return new Promise<void>((resolve) => clock.setTimer(answerMilliseconds, resolve));
      });
    }
    await setImmediate();
    clock.advance(1);
    await setImmediate();
  }
  return starts;
}

const apart = (...times: number[]): (readonly [number, number])[] => times.map((at, n) => [at, n]);

it('overlapping writes of occasional writers start together, until they come singly', async () => {
  expect(await startsOf(apart(0, 1, 5, 15, 16, 25, 35, 40))).toEqual([0, 10, 10, 20, 20, 30, 35, 40]);
});

it('a frequent writer never waits for the beat, and takes the others along', async () => {
  expect(await startsOf([...apart(0, 1), [2, 0], [3, 0]])).toEqual([0, 2, 2, 3]);
});

it('an unanswered write holds up others for five beats at most', async () => {
  expect(await startsOf(apart(0, 1, 30), 1_000)).toEqual([0, 50, 50]);
});

it('the first write of a connection waits only in a crowd', async () => {
  expect(await startsOf(Array.from({ length: 5 }, () => [0, -1]))).toEqual([0, 0, 0, 0, 10]);
});
