import { openNode } from 'mpcal-ts/runtime';
import type { MPCalContext, MPCalContextConfig } from 'mpcal-ts/runtime';
import { simulate } from 'mpcal-ts/testing';
import type { SimulatedRun, World } from 'mpcal-ts/testing';
import { describe, expect, it } from 'vitest';
import { load, spec } from '../compiler/emit/harness.ts';
import { failureOf, quiet } from './hosts.ts';

const days = 86_400_000;
const { newAOrder, newANap } = load(
  spec(`
    archetype AOrder(ref clock, ref api) variables deadline = 0; {
      arm: deadline := clock + 30 * ${days};
      wait: either { await clock >= deadline; } or { with (c = api) { api := [id |-> c.id, reply |-> FALSE]; }; goto wait; };
      over: while (TRUE) { with (c = api) { api := [id |-> c.id, reply |-> TRUE]; } }
    }
    archetype ANap(ref timer) { nap: await timer; }`),
) as Record<
  'newAOrder' | 'newANap',
  (bindings: { self: string | number; params: object }, ...configs: MPCalContextConfig[]) => MPCalContext
>;

function startShop(world: World) {
  const shop = world.start('shop', async () => {
    const node = await openNode({ self: 'order', directory: 'data' });
    const api = node.endpoint();
    void node.run(newAOrder, { durable: true, params: { clock: node.clock, api } });
    return api;
  });
  return { shop, isOver: async () => (await shop.retry((api) => api.call(0))) === true };
}

async function thirtyDays(world: World): Promise<void> {
  await world.until(startShop(world).isOver);
  expect(world.nowMilliseconds).toBeGreaterThan(30 * days);
  expect(world.nowMilliseconds).toBeLessThan(30 * days + 60_000);
}

describe('a simulated wait of 30 days', () => {
  it('takes few steps, and survives crashes', async () => {
    const options = { spec: false, seeds: 4, faults: ['crash', 'pause'], maxSteps: 10_000 } as const;
    expect((await simulate(options, thirtyDays)).faults.crash).toBeGreaterThan(0);
  });

  it('counts against a limit that the test has set', async () => {
    const { code } = await failureOf({ ...quiet, progressMilliseconds: days }, thirtyDays);
    expect(code).toBe('NO_PROGRESS');
  });

  it('does not hide that a run is stuck after it', async () => {
    const { message } = await failureOf(quiet, async (world) => {
      startShop(world);
      await world.until(() => false);
    });
    expect(message).toContain('60 s after the last fault and the last long wait');
  });

  it('adds nothing to the recording', async () => {
    const sizes: number[] = [];
    const onRun = ({ logs }: SimulatedRun): void =>
      void sizes.push(Object.values(logs).join().split('\n').length);
    for (const time of [1000, 29 * days])
      await simulate({ ...quiet, onRun }, (world) => (startShop(world), world.sleep(time)));
    expect(new Set(sizes).size).toBe(1);
  });

  it('ends when the time of day jumps past it', () =>
    simulate(quiet, async (world) => {
      const { shop, isOver } = startShop(world);
      await world.sleep(1000);
      shop.fault('clockJump', { size: 31 * days, milliseconds: 100 });
      await world.sleep(1000);
      expect(await isOver()).toBe(true);
    }));

  it.each([true, false])('on a timer warns if the archetype is durable: %s', async (durable) => {
    let output: readonly string[] = [];
    await simulate({ ...quiet, onRun: (run) => (output = run.output) }, (world) =>
      world
        .start('sleeper', async () => {
          const node = await openNode({ self: 1, directory: 'data' });
          await node.run(newANap, { durable, params: { timer: node.timer(30 * days) } });
        })
        .result(),
    );
    expect(output).toEqual(
      durable ? [expect.stringMatching(/ANap is durable, but its timer .* starts again/u)] : [],
    );
  });
});
