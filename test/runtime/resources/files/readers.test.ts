/** Several archetypes read the same files. The commit of one must take neither the content nor the watch from another. */
import { tmpdir } from 'node:os';
import { expect, it } from 'vitest';
import { Random } from '../../../../checker/model/index.ts';
import * as rt from '../../../../runtime/index.ts';
import { archetypeOf, BLOCKED, DONE, Shared } from '../../kernel/archetypes.ts';
import type { Body } from '../../kernel/archetypes.ts';
import { makeWorld } from '../../kernel/world.ts';

/** Files in manual time. They all have the content `disk.text`. */
function setUp(millisecondsOfRead: (path: string) => number = () => 1) {
  const { environment, scheduler } = makeWorld();
  const disk = { text: 'old', watchers: new Set<() => void>() };
  const files = rt.newFileSystem(tmpdir(), {
    read: (path) => {
      const { text } = disk;
      return new Promise((resolve) =>
        environment.clock.setTimer(millisecondsOfRead(path), () => resolve(text)),
      );
    },
    stage: (_, text) =>
      Promise.resolve({ publish: () => void (disk.text = text), discard: () => Promise.resolve() }),
    watch: (_, changed) => {
      disk.watchers.add(changed);
      return () => void disk.watchers.delete(changed);
    },
  });
  const start = (body: Body): rt.MPCalContext => {
    const context = rt.newMPCalContext(1, archetypeOf('A', { body }), rt.withScheduler(scheduler));
    void context.run();
    return context;
  };
  const pass = async (milliseconds: number): Promise<void> => {
    for (let left = milliseconds; left > 0; left -= 1) await environment.advance(1);
  };
  const readOnce = async (): Promise<rt.Value | undefined> => {
    let seen: rt.Value | undefined;
    start((iface) => ((seen = iface.readAt(files, 'a')) === undefined ? BLOCKED : DONE));
    await pass(5);
    return seen;
  };
  const startWaiter = async (): Promise<rt.MPCalContext> => {
    const waiter = start((iface) => (iface.readAt(files, 'a') === 'go' ? DONE : BLOCKED));
    await pass(5);
    return waiter;
  };
  /** Writes the file `a` in a loop. Each write is published only after the slow commit of a second resource. */
  const startWriter = (): void => {
    const commit = () => new Promise<void>((resolve) => environment.clock.setTimer(10, resolve));
    const slow = Object.assign(new Shared(0), { commit });
    start((iface) => (iface.writeAt(files, 'a', `${disk.text}+`) && iface.write(slow, 1) ? 0 : BLOCKED));
  };
  return { environment, startWriter, disk, files, start, pass, readOnce, startWaiter };
}

it("a step that awaits another program's change wakes, although a second step has read the file since", async () => {
  const { disk, pass, readOnce, startWaiter } = setUp();
  const waiter = await startWaiter();
  expect(await readOnce()).toBe('old');
  disk.text = 'go';
  for (const changed of [...disk.watchers]) changed();
  await pass(5);
  expect([waiter.currentLabel, disk.watchers.size]).toEqual([undefined, 0]);
});

it('the next step reads the disk again, although a waiting step still has the content', async () => {
  const { disk, readOnce, startWaiter } = setUp();
  await startWaiter();
  disk.text = 'new';
  expect(await readOnce()).toBe('new');
});

it('the watch ends with the last waiting step', async () => {
  const { disk, startWaiter } = setUp();
  const waiter = await startWaiter();
  expect(disk.watchers.size).toBe(1);
  await waiter.stop();
  expect(disk.watchers.size).toBe(0);
});

it('a step reads a file beside a busy writer whose commits are slow', async () => {
  const { files, start, pass, startWriter } = setUp();
  startWriter();
  const reader = start((iface) => (iface.readAt(files, 'a') === undefined ? BLOCKED : DONE));
  await pass(500);
  expect(reader.currentLabel).toBeUndefined();
});

it.each([1, 2, 3, 4, 5])('a step reads several files beside busy readers, with the seed %i', async (seed) => {
  const random = new Random(seed);
  const { files, start, pass } = setUp(() => 1 + random.below(9));
  const paths = [...'abcd'];
  for (const path of paths) start((iface) => (iface.readAt(files, path) === undefined ? BLOCKED : 0));
  const reader = start((iface) =>
    paths.every((path) => iface.readAt(files, path) === 'old') ? DONE : BLOCKED,
  );
  await pass(50);
  expect(reader.currentLabel).toBeUndefined();
});

/** A variable that a loop raises each millisecond. */
function startCounter({ start, environment }: ReturnType<typeof setUp>): rt.LocalSharedVariable {
  const counter = rt.newLocalSharedVariable(0);
  const tick = rt.newElectionTimer(1, 0, environment);
  start((iface) => {
    const count = iface.read(tick) === true ? iface.read(counter) : undefined;
    return count !== undefined && iface.write(counter, (count as number) + 1) ? 0 : BLOCKED;
  });
  return counter;
}

/** A variable that the slow commits of a loop keep locked. */
function startBusyLock({ start, environment }: ReturnType<typeof setUp>, milliseconds: number): rt.Resource {
  const commit = () => new Promise<void>((resolve) => environment.clock.setTimer(milliseconds, resolve));
  const busy = Object.assign(new Shared(0), { commit });
  start((iface) => (iface.write(busy, 1) ? 0 : BLOCKED));
  return busy;
}

it('a step reads a file whose path changes during each load', async () => {
  for (const milliseconds of [5, 300]) {
    const world = setUp(() => milliseconds);
    const counter = startCounter(world);
    const reader = world.start((iface) =>
      iface.readAt(world.files, String(iface.read(counter))) === undefined ? BLOCKED : DONE,
    );
    await world.pass(10 * milliseconds);
    expect(reader.currentLabel).toBeUndefined();
  }
});

it('such a step keeps its path while it waits for a busy lock', async () => {
  const world = setUp(() => 5);
  const counter = startCounter(world);
  const busy = startBusyLock(world, 37);
  const reader = world.start((iface) => {
    const text = iface.readAt(world.files, String(iface.read(counter)));
    return text !== undefined && iface.write(busy, text) ? DONE : BLOCKED;
  });
  await world.pass(120);
  expect(reader.currentLabel).toBeUndefined();
});

it('two such steps that use two counters in opposite order do not wait for each other', async () => {
  const world = setUp(() => 5);
  const counters = [startCounter(world), startCounter(world)];
  let attempts = 0;
  const readers = [counters, counters.toReversed()].map((order, reader) =>
    world.start((iface) => {
      // Steps that wake each other without end would keep the manual time from advancing.
      if ((attempts += 1) > 1_000) return BLOCKED;
      const isRead = order.every((counter, position) => {
        const count = iface.read(counter);
        return (
          count !== undefined && iface.readAt(world.files, [reader, position, count].join('-')) !== undefined
        );
      });
      return isRead ? DONE : BLOCKED;
    }),
  );
  await world.pass(90);
  expect(readers.map(({ currentLabel }) => currentLabel)).toEqual([undefined, undefined]);
});

it('such steps leave the writer about three quarters of the time, whatever their number and their guards', async () => {
  for (const stepCount of [1, 6]) {
    for (const next of [0, BLOCKED]) {
      const world = setUp(() => 20);
      const counter = startCounter(world);
      const answers = Array.from({ length: stepCount }, () => ({ count: 0 }));
      for (const [step, answered] of answers.entries())
        world.start((iface) => {
          const count = iface.read(counter);
          if (count === undefined || iface.readAt(world.files, [step, count].join('-')) === undefined)
            return BLOCKED;
          answered.count += 1;
          return next;
        });
      await world.pass(2_000);
      expect(counter.value).toBeGreaterThan(1_400);
      expect(Math.min(...answers.map(({ count }) => count))).toBeGreaterThanOrEqual(3);
    }
  }
});

it('a step that reads many files, one after another, holds up nobody', async () => {
  const world = setUp(() => 5);
  const counter = startCounter(world);
  const reader = world.start((iface) => {
    iface.read(counter);
    return [...'abcdefghij'].every((path) => iface.readAt(world.files, path) !== undefined) ? DONE : BLOCKED;
  });
  await world.pass(60);
  expect(reader.currentLabel).toBeUndefined();
  expect(counter.value).toBeGreaterThanOrEqual(59);
});

it.each(Array.from({ length: 40 }, (_, seed) => seed))(
  'random steps over changing paths and busy locks all commit, with seed %i',
  async (seed) => {
    const random = new Random(seed);
    const loadMilliseconds = 2 + random.below(20);
    const world = setUp(() => loadMilliseconds);
    const counters = [startCounter(world), startCounter(world)];
    const locks = [7, 31].map((milliseconds) => startBusyLock(world, milliseconds + random.below(10)));
    const variables = [...counters, ...locks];
    const steps = [0, 1, 2].map((step) => {
      const used = Array.from(
        { length: 1 + random.below(3) },
        () => variables[random.below(4)] as rt.Resource,
      );
      return world.start((iface) => {
        const isRead = used.every((variable, position) => {
          const value = iface.read(variable);
          return (
            value !== undefined && iface.readAt(world.files, [step, position, value].join('-')) !== undefined
          );
        });
        return isRead ? DONE : BLOCKED;
      });
    });
    const isDone = (): boolean => steps.every(({ currentLabel }) => currentLabel === undefined);
    for (let left = 400; left > 0 && !isDone(); left -= 1) await world.pass(50);
    expect(isDone()).toBe(true);
  },
);
