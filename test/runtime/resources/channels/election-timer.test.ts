import { beforeEach, describe, expect, it } from 'vitest';
import { newElectionTimer, newTimerResource } from '../../../../runtime/index.ts';
import type { TimerResource, Value } from '../../../../runtime/index.ts';
import { Harness } from '../../../../runtime/testing/index.ts';

let harness: Harness;
let timer: TimerResource;

beforeEach(() => {
  harness = new Harness();
  timer = newElectionTimer(100, 0, harness.environment);
});

function readAfter(milliseconds: number): Value | undefined {
  harness.clock.advance(milliseconds);
  const attempt = harness.attempt();
  const value = timer.read(attempt);
  attempt.commitNow();
  return value;
}

describe('an election timer', () => {
  it('gives TRUE once per delay, measured from the last TRUE', () => {
    expect([350, 0, 99, 1, 0].map(readAfter)).toEqual([true, false, false, true, false]);
  });

  it('gives one section the same reading twice, and keeps the expiry if that section aborts', () => {
    harness.clock.advance(100);
    const attempt = harness.attempt();
    expect([timer.read(attempt), timer.read(attempt)]).toEqual([true, true]);
    attempt.abort();
    expect(readAfter(0)).toBe(true);
  });

  it('restarts when it is written', () => {
    harness.clock.advance(90);
    const attempt = harness.attempt();
    timer.write(attempt, true);
    attempt.commitNow();
    expect([99, 1].map(readAfter)).toEqual([false, true]);
  });

  it('wakes a parked section at each expiry', () => {
    for (let round = 0; round < 3; round += 1) {
      const attempt = harness.attempt();
      timer.read(attempt);
      const parked = attempt.park();
      harness.clock.advance(99);
      expect(parked.woken).toBe(false);
      harness.clock.advance(1);
      expect([parked.woken, readAfter(0)]).toEqual([true, true]);
    }
  });
});

it('a plain timer stays expired after a read', () => {
  timer = newTimerResource(100, 0, harness.environment);
  expect([100, 0, 0].map(readAfter)).toEqual([true, true, true]);
});
