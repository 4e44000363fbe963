/** The waits of an instance for its slow fair branches must outlast its stays in memory. fair-turns.test.ts has their order. */
import { tmpdir } from 'node:os';
import { describe, expect, it } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import { LastingWaits } from '../../../../runtime/node/instances/lasting-waits.ts';
import { ManualClock } from '../../../../runtime/testing/index.ts';
import { seededRandom } from '../../../../runtime/testing/seeded-random.ts';
import { loadCompiled } from '../../../specs/compiled-spec.ts';
import { slowResource } from '../../kernel/slow-resource.ts';
import { settle, testNode } from '../fixtures.ts';
import { Database } from './database.ts';
import { lasting } from './shop.ts';

const periodMilliseconds = 5000;

const text = String.raw`---- MODULE cases ----
  EXTENDS Naturals
  (* --mpcal cases {
    archetype ACase(ref clock, ref files[_], needsFile) variables due = 0, letter = ""; {
      plan: due := clock + ${periodMilliseconds};
      wait: await clock >= due;
      \* @fair
      act: either { goto plan } or { goto plan } or { if (needsFile) { letter := files["letter"] } };
    }
    archetype AWatch(ref clock, ref flag) variables due = 0; {
      plan: due := clock + ${periodMilliseconds};
      wait: await clock >= due;
      \* @fair
      look: either { goto plan } or { await flag };
    }
    archetype AReader(ref clock, ref files[_]) variables due = 0, letter = ""; {
      plan: due := clock + ${periodMilliseconds};
      wait: await clock >= due;
      \* @fair
      act: either { goto plan } or { letter := files["letter"]; goto plan };
    }
    archetype ABoth(ref clock, ref first, ref second) variables due = 0; {
      plan: due := clock + ${periodMilliseconds};
      wait: await clock >= due;
      \* @fair
      act: either { goto plan } or { first := TRUE; second := TRUE };
    }
    archetype ABusy(ref clock, ref flag, ref slow) variables due = 0; {
      work: await ~flag; slow := 1;
      plan: due := clock + 200;
      wait: await clock >= due; goto work;
    }
    archetype ALock(ref flag, ref slow) { lock: flag := FALSE; slow := 1 }
  } *)
  ====`;

const spec = (await loadCompiled('cases', text)) as Record<
  'newABoth' | 'newABusy' | 'newACase' | 'newAReader' | 'newAWatch' | 'newALock',
  (bindings: { self: rt.Plain; params: object }) => rt.MPCalContext
>;

async function openInManualTime(storage: rt.Storage = lasting()) {
  const clock = new ManualClock();
  const environment = { ...rt.nodeEnvironment(), clock, random: seededRandom(1) };
  return { node: await testNode({ storage, environment }), clock, environment };
}

function slowFiles(clock: ManualClock, readMilliseconds: () => number) {
  return rt.newFileSystem(tmpdir(), {
    read: () => new Promise((resolve) => clock.setTimer(readMilliseconds(), () => resolve('text'))),
    stage: () => Promise.reject(new Error('these files are only read')),
    watch: () => () => {},
  });
}

it.each([
  ['is quick', undefined],
  ['reads a file', 20],
  ['needs much longer than the first limit of a wait', 400],
])('an instance that leaves memory in each round reaches a last fair branch that %s', async (_, readTime) => {
  const { node, clock } = await openInManualTime();
  const files = slowFiles(clock, () => readTime ?? 0);
  let activations = 0;
  const cases = await node.instances('case', spec.newACase, {
    params: () => {
      activations += 1;
      return { clock: node.clock, files };
    },
  });
  await cases.start('a', { needsFile: readTime !== undefined });
  const statusOf = async (): Promise<unknown> => (await cases.get('a'))?.status;
  while (activations < 60 && (await statusOf()) !== 'finished') {
    // A longer step could let a limit and a later answer come at once.
    clock.advance((await statusOf()) === 'running' ? 50 : 500);
    await settle();
  }
  expect(activations).toBeGreaterThan(1);
  expect(await statusOf()).toBe('finished');
});

describe('after a long outage of a disk, the next one starts with short waits', () => {
  const stepMilliseconds = 100;

  async function afterOutage() {
    const database = new Database();
    const { node, clock } = await openInManualTime(database.storage());
    const disk = { readMilliseconds: 3000 };
    const files = slowFiles(clock, () => disk.readMilliseconds);
    const readers = await node.instances('reader', spec.newAReader, {
      params: () => ({ clock: node.clock, files }),
    });
    /** Lets time pass until an instance has waited so many times. Returns the milliseconds of each wait. */
    const waitsOf = async (id: string, count: number): Promise<number[]> => {
      const waits: number[] = [];
      let waited = 0;
      const end = clock.nowMilliseconds() + 30 * periodMilliseconds;
      while (waits.length < count && clock.nowMilliseconds() < end) {
        clock.advance(stepMilliseconds);
        await settle();
        const isWaiting = (await readers.get(id))?.label === 'act';
        if (!isWaiting && waited > 0) waits.push(waited);
        waited = isWaiting ? waited + stepMilliseconds : 0;
      }
      return waits;
    };
    await readers.start('a', {});
    expect(await waitsOf('a', 5)).toEqual([100, 200, 400, 800, 1600]);
    return { clock, database, disk, readers, waitsOf };
  }

  it('for an instance that has not met it', async () => {
    const { readers, waitsOf } = await afterOutage();
    await readers.start('b', {});
    expect(await waitsOf('b', 1)).toEqual([100]);
  });

  it('for an instance that has read the file since', async () => {
    const { disk, readers, waitsOf } = await afterOutage();
    disk.readMilliseconds = 0;
    await waitsOf('a', 1);
    expect((await readers.get('a'))?.variables['letter']).toBe('text');
    disk.readMilliseconds = 3000;
    // The quick read has taken one step of the clock, and the limit is twice that.
    expect(await waitsOf('a', 1)).toEqual([2 * stepMilliseconds]);
  });

  it('for an instance that was stopped', async () => {
    const { readers, waitsOf } = await afterOutage();
    await readers.stop('a');
    await readers.retry('a');
    expect(await waitsOf('a', 1)).toEqual([100]);
  });

  it('for an instance that has moved away and back', async () => {
    const { database, waitsOf } = await afterOutage();
    await database.move('a');
    database.moveBack('a');
    expect(await waitsOf('a', 1)).toEqual([100]);
  });

  it('for a new instance with the id of a deleted one', async () => {
    const { clock, readers, waitsOf } = await afterOutage();
    clock.advance(2000);
    await settle();
    await readers.delete('a');
    await readers.start('a', {});
    expect(await waitsOf('a', 1)).toEqual([100]);
  });
});

it('instances that wait long for a fair branch get one warning together', async () => {
  const { node, clock } = await openInManualTime();
  const files = slowFiles(clock, () => 3000);
  const readers = await node.instances('reader', spec.newAReader, {
    params: () => ({ clock: node.clock, files }),
  });
  for (const id of ['a', 'b', 'c']) await readers.start(id, {});
  while (clock.nowMilliseconds() < 30 * periodMilliseconds) {
    clock.advance(200);
    await settle();
  }
  expect(node.warnings).toMatchObject([{ code: 'SLOW_BRANCH' }]);
  expect(node.warnings[0]?.message).toMatch(/^AReader\.act \(cases\.tla:\d+\) has waited \d+ ms/u);
});

it('an instance takes a fair branch whose two variables are never unlocked together', async () => {
  const { node, clock, environment } = await openInManualTime();
  const pass = async (milliseconds: number): Promise<void> => {
    for (let passed = 0; passed < milliseconds; passed += 50) {
      clock.advance(50);
      await settle();
    }
  };
  const flags = { first: rt.newLocalSharedVariable(false), second: rt.newLocalSharedVariable(false) };
  for (const [self, flag] of Object.entries(flags)) {
    const slow = slowResource(environment, 400);
    await node.start(spec.newABusy, { self, params: { clock: node.clock, flag, slow } });
    await pass(300);
  }
  const both = await node.instances('both', spec.newABoth, {
    params: () => ({ clock: node.clock, ...flags }),
  });
  await both.start('a', {});
  await pass(40 * periodMilliseconds);
  expect(await both.get('a')).toMatchObject({ status: 'finished' });
});

it('the node keeps nothing for an instance whose waits have all sufficed', () => {
  const waits = new LastingWaits();
  const unused = waits.of('a');
  waits.keep('a', unused);
  expect(waits.of('a')).not.toBe(unused);
});

it('a commit that hangs delays each instance once', async () => {
  const { node, clock, environment } = await openInManualTime();
  const flag = rt.newLocalSharedVariable(false);
  const hangMilliseconds = 20 * periodMilliseconds;
  const locking = node.run(spec.newALock, {
    self: 0,
    params: { flag, slow: slowResource(environment, hangMilliseconds) },
  });
  const watches = await node.instances('watch', spec.newAWatch, {
    params: () => ({ clock: node.clock, flag }),
  });
  const ids = ['a', 'b'];
  for (const id of ids) await watches.start(id, {});
  const delays = new Set<string>();
  while (clock.nowMilliseconds() <= hangMilliseconds) {
    clock.advance(500);
    await settle();
    for (const id of ids) {
      const watch = await watches.get(id);
      if (watch?.label === 'look') delays.add(`${id} at ${Number(watch.variables['due'])}`);
    }
  }
  await locking;
  expect([...delays].sort()).toEqual(ids.map((id): unknown => expect.stringContaining(`${id} at `)));
});

it('commits that hang now and then do not add up', async () => {
  const { node, clock, environment } = await openInManualTime();
  const flag = rt.newLocalSharedVariable(false);
  const watches = await node.instances('watch', spec.newAWatch, {
    params: () => ({ clock: node.clock, flag }),
  });
  await watches.start('a', {});
  const hangMilliseconds = 4 * periodMilliseconds;
  let waitedMilliseconds = 0;
  for (let hang = 0; hang < 10; hang += 1) {
    const slow = slowResource(environment, hangMilliseconds);
    const locking = node.run(spec.newALock, { self: 0, params: { flag, slow } });
    for (let passed = 0; passed < 2 * hangMilliseconds; passed += 100) {
      clock.advance(100);
      await settle();
      if ((await watches.get('a'))?.label === 'look') waitedMilliseconds += 100;
    }
    await locking;
  }
  expect(waitedMilliseconds).toBeGreaterThanOrEqual(500);
  expect(waitedMilliseconds).toBeLessThan(5000);
});
