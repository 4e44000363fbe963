import { describe, expect, it } from 'vitest';
import { Scheduler } from '../../../runtime/kernel/index.ts';
import type { Runnable } from '../../../runtime/kernel/index.ts';
import { makeWorld } from './world.ts';

describe('the scheduler', () => {
  it.each([
    [{}, 'abcabcabc'],
    [{ sectionsPerTurn: 2 }, 'aabbccabc'],
    [{ sectionsPerTurn: 64 }, 'aaabbbccc'],
  ])('with %j runs ready contexts in the order %s', async (options, expected) => {
    const { environment } = makeWorld();
    const scheduler = new Scheduler(environment, options);
    const order: string[] = [];
    const runnable = (name: string, rounds: number): Runnable => {
      let left = rounds;
      const self: Runnable = {
        runSection: () => {
          order.push(name);
          left -= 1;
          if (left > 0) scheduler.makeReady(self);
        },
      };
      return self;
    };
    for (const name of ['a', 'b', 'c']) scheduler.makeReady(runnable(name, 3));
    await environment.runUntilIdle();
    expect(order.join('')).toBe(expected);
  });

  it.each([0, 1.5, NaN])('rejects %d sections per turn', (sectionsPerTurn) => {
    expect(() => new Scheduler(makeWorld().environment, { sectionsPerTurn })).toThrow(/sectionsPerTurn/);
  });

  it('yields to the event loop after a slice, even if contexts are ready', async () => {
    const { environment, scheduler } = makeWorld(1, 4);
    let runs = 0;
    const busy: Runnable = {
      runSection: () => {
        runs += 1;
        void environment.clock;
        if (runs < 100) scheduler.makeReady(busy);
      },
    };
    // Every section "takes" a millisecond of the manual clock.
    let now = 0;
    environment.clock.nowMilliseconds = () => now++;
    scheduler.makeReady(busy);
    await environment.runUntilIdle();
    expect(runs).toBe(100);
    expect(environment.turns).toBeGreaterThan(2);
  });

  it('runs end-of-slice actions once, after the sections', async () => {
    const { environment, scheduler } = makeWorld();
    const order: string[] = [];
    scheduler.makeReady({
      runSection: () => {
        order.push('section 1');
        scheduler.onceAtSliceEnd(() => order.push('end'));
      },
    });
    scheduler.makeReady({ runSection: () => order.push('section 2') });
    await environment.runUntilIdle();
    expect(order).toEqual(['section 1', 'section 2', 'end']);
  });

  it('keeps running other sections when one throws', async () => {
    const { environment, scheduler } = makeWorld();
    const order: string[] = [];
    const fails: Runnable = {
      runSection: () => {
        throw new Error('a fault of ours');
      },
    };
    for (const runnable of [fails, { runSection: () => order.push('next') }]) scheduler.makeReady(runnable);
    await expect(environment.runUntilIdle()).rejects.toThrow('a fault of ours');
    await environment.runUntilIdle();
    expect(order).toEqual(['next']);
  });

  it('rejects a slice length that is not a number', () => {
    const { environment } = makeWorld();
    expect(() => new Scheduler(environment, { sliceMilliseconds: '4' as unknown as number })).toThrow(
      'sliceMilliseconds is "4", but must be a number of at least 0',
    );
  });

  it('schedules nothing while no context is ready', async () => {
    const { environment } = makeWorld();
    await environment.advance(10_000);
    expect(environment.turns).toBe(0);
  });

  it('keeps the order of a long queue', async () => {
    const { environment, scheduler } = makeWorld();
    const order: number[] = [];
    for (let index = 0; index < 5000; index += 1)
      scheduler.makeReady({ runSection: () => order.push(index) });
    await environment.runUntilIdle();
    expect(order).toEqual(Array.from({ length: 5000 }, (_, index) => index));
  });
});
