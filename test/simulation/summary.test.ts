import { simulate } from 'mpcal-ts/testing';
import type { FaultKind, World } from 'mpcal-ts/testing';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { afterOneStep, failureOf, openBroker, quiet, twoJobs } from './hosts.ts';

/** One node without peers. */
async function loneNode(world: World): Promise<void> {
  await world.start('broker', openBroker).retry(({ status }) => status('a'));
}

describe('a simulation that passes', () => {
  it('returns the faults by kind, and the labels reached', async () => {
    const summary = await simulate({ ...quiet, seeds: 2 }, async (world) => {
      const broker = world.start('broker', openBroker);
      await broker.call(({ submit }) => submit('a'));
      await broker.crash({ milliseconds: 10 });
      // No packet meets this one.
      broker.fault('delay');
      world.sometimes('an odd seed', world.seed === 1);
    });
    expect(summary).toEqual({
      seeds: 3,
      faults: { crash: 3 },
      labels: { 'ABroker.serve': 3 },
      sometimes: { 'an odd seed': 1 },
      notes: [],
    });
  });

  it('runs more seeds if its own have met no fault by chance', async () => {
    const seeds: number[] = [];
    const options = { spec: false, seeds: [100], faults: ['crash'] } as const;
    const { faults } = await simulate({ ...options, onRun: ({ seed }) => seeds.push(seed) }, (world) => {
      if (world.seed === 100) world.heal();
      return loneNode(world);
    });
    expect(seeds.slice(0, 2)).toEqual([100, 1]);
    expect(faults.crash).toBeGreaterThan(0);
  });
});

describe('a simulation fails if no fault strikes', () => {
  it.each<[string, readonly FaultKind[], (world: World) => unknown]>([
    ['a host outside world.start', ['crash', 'pause'], async () => (await openBroker()).status('a')],
    ['a node without peers', ['delay', 'loss', 'partition'], loneNode],
  ])('%s', async (_, faults, scenario) => {
    await expect(simulate({ spec: false, seeds: 2, faults }, scenario)).rejects.toMatchObject({
      code: 'NO_FAULT_STRUCK',
      message: expect.stringContaining(faults.join(', ')),
    });
  });
});

describe('a demand', () => {
  it('may name a label, a fault or an event', () =>
    simulate({ ...quiet, sometimes: ['serve', 'AWorker.report', 'pause', 'the end'] }, async (world) => {
      await twoJobs(world);
      world.start('other', () => undefined).fault('pause');
      world.sometimes('the end');
    }));

  const unmet = { ...quiet, sometimes: ['AWorker.report', 'crash', 'a call that is never made'] };
  const never = afterOneStep((world) => world.sometimes('a false condition', false));

  it('that no seed meets fails the simulation', async () => {
    await expect(simulate(unmet, never)).rejects.toMatchObject({
      code: 'NEVER_HAPPENED',
      message: expect.stringContaining(['a false condition', ...unmet.sometimes].join('\n  ')),
    });
  });

  it('does not bind the one seed of MPCAL_SEED', async () => {
    onTestFinished(() => void vi.unstubAllEnvs());
    vi.stubEnv('MPCAL_SEED', '7');
    expect((await simulate({ ...unmet, faults: ['crash'] }, never)).faults).toEqual({ crash: 0 });
  });

  it.each([undefined, () => false])('takes no condition such as %s', async (condition) => {
    const { message } = await failureOf(quiet, (world) => world.sometimes('a', condition as never));
    expect(message).toContain('takes a name and a boolean');
  });
});

describe('random crashes find a transfer that is not atomic', () => {
  it.each([
    ['if its writes are far apart', 1_000, 1],
    ['if they are close, in a long run', 1, 1_000],
  ])('%s', async (_, gapMilliseconds, pauseMilliseconds) => {
    const { message } = await failureOf(
      { spec: false, faults: ['crash'], maxFaults: 2, progressMilliseconds: 20_000 },
      async (world) => {
        let underWay = 0;
        const bank = world.start('bank', openBroker);
        await bank.retry(async ({ node, status }) => {
          await status('a');
          for (let transfer = 0; transfer < 5; transfer += 1) {
            await node.sleep(10 + pauseMilliseconds);
            underWay += 1;
            await node.sleep(gapMilliseconds);
            underWay -= 1;
          }
        });
        expect(underWay, 'money is lost').toBe(0);
      },
    );
    expect(message).toContain('money is lost');
  });
});

it('a situation counts once for each seed, even if its condition is false later', async () => {
  const scenario = afterOneStep((world) => {
    for (const holds of [true, false]) world.sometimes('once', holds);
  });
  expect(await simulate({ ...quiet, seeds: [0, 1] }, scenario)).toMatchObject({
    seeds: 2,
    sometimes: { once: 2 },
  });
});

it('the end of the name of a label meets no demand', async () => {
  await expect(simulate({ ...quiet, sometimes: ['serve'.slice(1)] }, loneNode)).rejects.toMatchObject({
    code: 'NEVER_HAPPENED',
  });
});
