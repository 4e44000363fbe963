import { describe, expect, it } from 'vitest';
import { BackgroundWrites } from '../../../../runtime/kernel/durability/background-writes.ts';
import type { Writing } from '../../../../runtime/kernel/durability/background-writes.ts';
import { ManualEnvironment } from '../world.ts';

interface Trial {
  readonly environment: ManualEnvironment;
  readonly background: BackgroundWrites;
  /** The number of steps that the job has taken. */
  steps(): number;
  /** Lets the sections write a batch of this size. */
  change(bytes: number): void;
}

/** Starts a job of 100 steps, each of which takes a millisecond. */
function started(): Trial {
  const environment = new ManualEnvironment();
  const background = new BackgroundWrites(environment, {
    isCollecting: () => false,
    flush: () => undefined,
    fail: (cause) => expect.fail(String(cause)),
  });
  let steps = 0;
  function* job(): Writing {
    while (steps < 100) {
      steps += 1;
      environment.clock.advance(1);
      yield;
    }
  }
  background.start(job());
  return {
    environment,
    background,
    steps: () => steps,
    change: (bytes) => void background.before([{ kind: 'put', key: 'key', value: new Uint8Array(bytes) }]),
  };
}

describe('a job in the background', () => {
  it('takes all idle time while no section writes', () => {
    const { environment, steps } = started();
    environment.runDeferred();
    expect(steps()).toBe(100);
  });

  it('rests between short slices while sections write, and hurries when they have stopped', async () => {
    const { environment, steps, change } = started();
    change(100);
    environment.runDeferred();
    expect(steps()).toBe(1);
    await environment.advance(60);
    expect(steps()).toBe(100);
  });

  it('does not rest once the sections are megabytes ahead', () => {
    const { environment, steps, change } = started();
    change(5_000_000);
    environment.runDeferred();
    expect(steps()).toBe(100);
  });

  it.each([
    ['rests again if the earlier job has ended', true, 1],
    ['must catch up too if the earlier job has not', false, 100],
  ])('that follows one which was far behind %s', (_, hasEnded, expected) => {
    const { environment, background, change } = started();
    change(5_000_000);
    if (hasEnded) environment.runDeferred();
    let steps = 0;
    function* next(): Writing {
      while (steps < 100) {
        steps += 1;
        environment.clock.advance(1);
        if (steps === 1) change(100);
        yield;
      }
    }
    background.start(next());
    environment.runDeferred();
    expect(steps).toBe(expected);
  });

  it('leaves no timer behind when it is abandoned', () => {
    const { environment, background, change } = started();
    change(100);
    environment.runDeferred();
    expect(environment.clock.timersPending).toBe(1);
    background.stop();
    expect(environment.clock.timersPending).toBe(0);
  });
});
