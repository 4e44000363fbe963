import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { newOutputChannel, openNode } from 'mpcal-ts/runtime';
import { simulate } from 'mpcal-ts/testing';
import type { SimulatedRun, SimulationOptions, World } from 'mpcal-ts/testing';
import { describe, expect, it } from 'vitest';
import type { Factory } from '../runtime/node/fixtures.ts';
import { loadCompiled } from '../specs/compiled-spec.ts';
import { failureOf, quiet } from './hosts.ts';

const spec = fileURLToPath(new URL('payment.tla', import.meta.url));
const { newAOrder } = (await loadCompiled('payment', readFileSync(spec, 'utf8'))) as { newAOrder: Factory };
const taskFaults = ['taskFails', 'taskHangs', 'taskLate'] as const;

/** Starts a shop that pays for one order. Each charge notes the life of the shop that it lands in. */
function startShop(world: World, options: { timeoutMilliseconds?: number } = { timeoutMilliseconds: 200 }) {
  const charges: { milliseconds: number; life: number }[] = [];
  let life = 0;
  const shop = world.start('shop', async () => {
    life += 1;
    const node = await openNode({ self: 'shop', directory: 'data' });
    const charge = node.task(async (_, signal) => {
      await node.sleep(10, { signal });
      charges.push({ milliseconds: world.nowMilliseconds, life });
      await node.sleep(10);
      return 'paid';
    }, options);
    const out = newOutputChannel({ consumer: () => undefined });
    await node.run(newAOrder, { durable: true, params: { charge, clock: node.clock, out } });
  });
  return { shop, charges };
}

/** The provider has no idempotency keys. */
async function chargesOnce(world: World): Promise<void> {
  const { shop, charges } = startShop(world);
  await shop.result();
  world.heal();
  await world.sleep(100);
  if (charges.length !== 1) throw new Error(`charged ${charges.length} times`);
}

it('a run in which a fault sets the clock back conforms', async () => {
  const { notes } = await simulate({ ...quiet, spec }, async (world) => {
    const { shop } = startShop(world);
    shop.fault('taskFails', { milliseconds: 1000 });
    shop.fault('clockJump', { size: 600_000, milliseconds: 500 });
    await shop.result();
  });
  expect(notes).toContainEqual(expect.stringContaining('the macro Clock goes back'));
});

describe('the faults of tasks', () => {
  it.each([
    ['taskFails', 'the tasks of shop fail'],
    ['taskHangs', 'the tasks of shop hang'],
    ['taskLate', 'a late call of shop lands'],
  ] as const)('%s finds a double charge, and its seed repeats it', async (kind, line) => {
    const options = { spec: false, faults: [kind], faultMilliseconds: 200 } satisfies SimulationOptions;
    const { message, seed } = await failureOf(options, chargesOnce);
    expect(message).toMatch(/charged \d+ times/u);
    expect(message).toContain(line);
    expect(message.match(/the tasks of shop/gu)).toHaveLength(1);
    const again = await failureOf({ ...options, seeds: [seed] }, chargesOnce);
    expect(again.message.split('Page')[0]).toBe(message.split('Page')[0]);
  });

  it('give runs that the spec explains', async () => {
    const faults = [...taskFaults, 'crash'] as const;
    const logs: string[] = [];
    const onRun = (run: SimulatedRun): void => void logs.push(...Object.values(run.logs));
    const options = { spec, faults, sometimes: faults, seeds: 25, faultMilliseconds: 300, onRun };
    await simulate(options, (world) => startShop(world).shop.result());
    for (const error of ['timeout', 'interrupted', 'made this call fail'])
      expect(logs.join()).toContain(error);
  });

  it('violate the invariant of a model without a key', async () => {
    const options = { spec, constants: ['HasKey = FALSE'], faults: taskFaults, faultMilliseconds: 200 };
    const { message } = await failureOf(options, (world) => startShop(world).shop.result());
    expect(message).toContain('violates the invariant AtMostOnce');
  });

  it.each([undefined, 'all'] as const)('do not strike with faults: %s', async (faults) => {
    const options = { spec: false, seeds: 3, faultMilliseconds: 100, ...(faults && { faults }) } as const;
    const summary = await simulate(options, (world) => startShop(world).shop.result());
    expect(Object.keys(summary.faults).filter((kind) => kind.startsWith('task'))).toEqual([]);
  });

  it('a late effect lands after the time limit', () =>
    simulate(quiet, async (world) => {
      const { shop, charges } = startShop(world);
      shop.fault('taskLate', { milliseconds: 100, size: 1 });
      await shop.result();
      expect(charges.map(({ milliseconds }) => milliseconds > 200)).toEqual([true, true]);
    }));

  it('a late effect lands after the restart', () =>
    simulate(quiet, async (world) => {
      const { shop, charges } = startShop(world, {});
      shop.fault('taskLate', { milliseconds: 100, size: 1 });
      await world.sleep(50);
      await shop.crash({ milliseconds: 500 });
      await shop.result();
      expect(charges.map(({ life }) => life)).toEqual([2, 2]);
    }));

  it('a late call without a time limit is only slow', () =>
    simulate(quiet, async (world) => {
      const { shop, charges } = startShop(world, {});
      shop.fault('taskLate', { milliseconds: 1000, size: 1 });
      await shop.result();
      expect(charges.map(({ milliseconds }) => milliseconds > 1000)).toEqual([true]);
    }));

  it('a call that hangs without a time limit is reported', async () => {
    const { code, message } = await failureOf(quiet, async (world) => {
      const { shop } = startShop(world, {});
      shop.fault('taskHangs', { milliseconds: 100 });
      await shop.result();
    });
    expect(code).toBe('NO_PROGRESS');
    expect(message).toContain(
      'a call of a task of shop hangs. Give the task the option timeoutMilliseconds.',
    );
  });

  it('the pause of Retry survives a restart', () =>
    simulate(quiet, async (world) => {
      const calls: number[] = [];
      const shop = world.start('shop', async () => {
        const node = await openNode({ self: 'shop', directory: 'data' });
        const charge = node.task(() => {
          if (calls.push(world.nowMilliseconds) === 1) throw new Error('busy');
        });
        const out = newOutputChannel({ consumer: () => undefined });
        await node.run(newAOrder, { durable: true, params: { charge, clock: node.clock, out } });
      });
      await world.until(() => calls.length > 0);
      await world.sleep(5);
      await shop.crash({ milliseconds: 5 });
      await shop.result();
      const [first = 0, second = 0] = calls;
      expect([calls.length, second - first >= 49, second - first < 75]).toEqual([2, true, true]);
    }));
});
