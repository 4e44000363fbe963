import { expect, it } from 'vitest';
import { nodeEnvironment } from '../../../runtime/index.ts';
import type { Attempt, CommitScope } from '../../../runtime/kernel/resource.ts';
import { ManualClock } from '../../../runtime/testing/index.ts';
import { newLeaderTimeout } from '../../../systems/raftkvs/server/election-timer.ts';

function twoTimeoutsAfter(loadingMilliseconds: number): number[] {
  const clock = new ManualClock();
  const attempt = { touch: () => true } as unknown as Attempt;
  const config = { leaderElection: { timeout: 100, timeoutOffset: 100 }, appendEntriesSendInterval: 10 };
  const environment = { ...nodeEnvironment(), clock, random: () => 0.5 };
  const noHold = { mayStand: () => true, onChange: () => undefined };
  const timer = newLeaderTimeout(config, loadingMilliseconds, environment, noHold);
  return [1, 2].map(() => {
    const start = clock.nowMilliseconds();
    for (; timer.read(attempt) === false; timer.abort()) clock.advance(1);
    timer.write(attempt, true);
    timer.commit({} as CommitScope);
    return clock.nowMilliseconds() - start;
  });
}

it('loading shortens the first election timeout, down to a heartbeat', () => {
  expect([0, 60, 5_000].map(twoTimeoutsAfter)).toEqual([
    [150, 150],
    [90, 150],
    [15, 150],
  ]);
});
