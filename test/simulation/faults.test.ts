/** The reach and the duration of each fault. */
import { nodeEnvironment, openNode } from 'mpcal-ts/runtime';
import { simulate } from 'mpcal-ts/testing';
import type { SimulatedRun, World } from 'mpcal-ts/testing';
import { describe, expect, it } from 'vitest';
import { SimulatedDisk } from '../../simulation/disk.ts';
import { Faults } from '../../simulation/faults.ts';
import { VirtualTime } from '../../simulation/virtual-time.ts';
import { afterOneStep, openBroker, quiet } from './hosts.ts';

const forever = { milliseconds: Infinity };

/** A node that notes the times of its starts, counted from now. It never finishes its work. */
function startNoting(world: World, name: string) {
  const origin: number = world.nowMilliseconds;
  const starts: number[] = [];
  const node = world.start(name, () => {
    starts.push(Math.round(world.nowMilliseconds - origin));
    return new Promise(() => {});
  });
  return { node, starts };
}

const scripted = (scenario: (world: World) => unknown, options = {}): Promise<void> =>
  simulate({ ...quiet, ...options }, afterOneStep(scenario));

it.each([
  ['delay', 'latencyMilliseconds'],
  ['loss', 'breakChance'],
] as const)('%s hits the packets from and to its node, and no others', (kind, field) => {
  const faults = new Faults(new VirtualTime(), () => undefined);
  faults.begin({ kind, text: '', machine: 'a', size: 0.5, ...forever });
  const on = (from: string, to: string): number => faults.routeOf(from, to, () => 1)[field];
  expect([on('a', 'b'), on('b', 'a'), on('b', 'c'), on('a', 'a')]).toEqual([0.5, 0.5, 0, 0]);
});

describe('a node', () => {
  it('restarts without ending its other faults, or the crash of another node', () =>
    scripted(async (world) => {
      const a = startNoting(world, 'a');
      const b = startNoting(world, 'b');
      for (const { node } of [a, b]) await node.crash(forever);
      a.node.fault('pause', { milliseconds: 50 });
      a.node.restart();
      await world.sleep(100);
      expect([a.starts, b.starts]).toEqual([[50], []]);
    }));

  it('stays down until the last of two crashes has ended', () =>
    scripted(async (world) => {
      const { node, starts } = startNoting(world, 'a');
      for (const milliseconds of [20, 50]) await node.crash({ milliseconds });
      await world.sleep(100);
      expect(starts).toEqual([50]);
    }));

  it.each([
    ['forgetfulDisk', [0, 50]],
    ['fullDisk', [0]],
  ] as const)('that writes nothing during two faults %s starts at %j', (kind, expected) =>
    scripted(async (world) => {
      const { node, starts } = startNoting(world, 'a');
      for (const milliseconds of [20, 50]) node.fault(kind, { milliseconds });
      await world.sleep(100);
      expect(starts).toEqual(expected);
    }),
  );

  it('keeps its writes again after its disk was forgetful', () =>
    scripted(async (world) => {
      const node = world.start('other', openBroker);
      node.fault('forgetfulDisk', { milliseconds: 20 });
      await world.sleep(30);
      await node.call(({ submit }) => submit('a'));
      await node.crash({ milliseconds: 1 });
      expect(await node.call(({ status }) => status('a'))).toEqual({ state: 'waiting' });
    }));

  it('can cancel a timer that became due during a pause', () =>
    scripted(async (world) => {
      const rung: number[] = [];
      const node = world.start('a', () => {
        const { clock } = nodeEnvironment();
        const timers = [20, 30].map((delay) => clock.setTimer(delay, () => rung.push(delay)));
        clock.setTimer(10, () => timers[0]?.cancel());
      });
      await node.result();
      node.fault('pause', { milliseconds: 50 });
      await world.sleep(100);
      expect(rung).toEqual([30]);
    }));

  it.each([
    [{ listen: 'a:1' }, 'ADDRESS_IN_USE'],
    [{ directory: 'data' }, 'STORAGE_LOCKED'],
  ])('cannot open %j twice', (options, code) =>
    scripted(async (world) => {
      const open = () => openNode({ self: 1, ...options });
      await expect(world.start('a', open).call(() => open().then(() => 'opened'))).rejects.toMatchObject({
        code,
      });
    }),
  );
});

it('the limit on progress counts from the end of a fault', () =>
  scripted(
    async (world) => {
      const node = world.start('a', () => 'up');
      await node.crash({ milliseconds: 500 });
      expect(await node.result()).toBe('up');
    },
    { progressMilliseconds: 100 },
  ));

describe('random faults', () => {
  async function schedulesOf(options: object, before: (world: World) => unknown = Boolean) {
    const schedules: SimulatedRun['schedule'][] = [];
    const onRun = ({ schedule }: SimulatedRun) => schedules.push(schedule);
    await simulate({ spec: false, seeds: 4, faults: ['pause'], onRun, ...options }, async (world) => {
      startNoting(world, 'busy');
      await before(world);
      await afterOneStep(() => world.sleep(100))(world);
    });
    return schedules;
  }

  it('keep to maxFaults and faultMilliseconds', async () => {
    const schedules = await schedulesOf({ maxFaults: 1, faultMilliseconds: 5 });
    expect(Math.max(...schedules.map(({ length }) => length))).toBe(1);
    for (const line of schedules.flat()) expect(line).toContain('busy pauses for 5 ms');
  });

  it('spare a node whose work is done', async () => {
    const schedules = await schedulesOf({}, (world) => world.start('done', () => 1).result());
    expect(schedules.flat().filter((line) => parseFloat(line) > 0 && line.includes('done'))).toEqual([]);
  });

  it('end for good when the world heals', async () => {
    const schedules = await schedulesOf({}, (world) => void world.sleep(20).then(() => world.heal()));
    for (const schedule of schedules) expect(schedule.at(-1)).toContain('all faults end');
  });
});

describe('a crash', () => {
  const user = { afterAccess: (action: () => void) => queueMicrotask(action), refusesWrite: () => false };
  const batch = [{ kind: 'put', key: 'a', value: Uint8Array.of(1) }] as const;
  const entriesOf = async (disk: SimulatedDisk) => (await disk.openStorage(user, 'data')).entries('');

  it.each([
    [0.1, 0],
    [0.9, 1],
  ])('keeps or loses an unconfirmed write by chance: %s', async (chance, kept) => {
    const disk = new SimulatedDisk(() => chance);
    (await disk.openStorage(user, 'data')).write(batch).catch(() => undefined);
    disk.crash();
    expect(await entriesOf(disk)).toHaveLength(kept);
  });

  it('does not bring back the data of a forgetful disk that was erased', async () => {
    const disk = new SimulatedDisk(() => 0);
    await (await disk.openStorage(user, 'data')).write(batch);
    disk.setForgetful(true);
    disk.erase();
    disk.crash();
    expect(await entriesOf(disk)).toEqual([]);
  });
});
