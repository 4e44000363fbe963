import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import {
  DurabilityError,
  DurableStore,
  ensureArchetypeRefParam,
  newMPCalContext,
  withDurability,
  withScheduler,
} from '../../../../runtime/kernel/index.ts';
import type { MPCalContext, WriteBatch } from '../../../../runtime/kernel/index.ts';
import type { Writing } from '../../../../runtime/kernel/durability/background-writes.ts';
import { archetypeOf, BLOCKED, DONE, DurableNumber, Outside, resourceOf } from '../archetypes.ts';
import { makeWorld, ManualStorage } from '../world.ts';
import type { World } from '../world.ts';

/** Increments the durable `x` and outputs its value, `rounds` times. */
const promising = (rounds: number): ReturnType<typeof archetypeOf> =>
  archetypeOf(
    'Promising',
    {
      loop: (iface, frame) => {
        // The output is written before `x`, but must still wait for its sync.
        const x = iface.read(resourceOf(frame, 'x'));
        if (x === undefined) return BLOCKED;
        const next = (x as number) + 1;
        iface.write(resourceOf(frame, 'out'), next);
        iface.write(resourceOf(frame, 'x'), next);
        return next === rounds ? DONE : 0;
      },
    },
    { refs: ['x', 'out'] },
  );

interface Node extends World {
  readonly storage: ManualStorage;
  readonly store: DurableStore;
  readonly x: DurableNumber;
  readonly out: Outside;
  readonly context: MPCalContext;
}

function makeNode(rounds: number, sliceMilliseconds?: number): Node {
  const world = makeWorld(1, sliceMilliseconds);
  const storage = new ManualStorage();
  const store = new DurableStore(storage, world.scheduler);
  const x = new DurableNumber('x');
  const out = new Outside();
  const context = newMPCalContext(
    1,
    promising(rounds),
    ensureArchetypeRefParam('x', x),
    ensureArchetypeRefParam('out', out),
    withScheduler(world.scheduler),
    withDurability(store),
  );
  return { ...world, storage, store, x, out, context };
}

const onDisk = (storage: ManualStorage): number =>
  Number(new TextDecoder().decode(storage.contents.get('x') ?? new Uint8Array()));

describe('a durable store', () => {
  it('releases the effects of a section only after its batch is synced', async () => {
    const { environment, storage, out, context } = makeNode(1);
    const run = context.run();
    await environment.runUntilIdle();
    expect([storage.heldBatches, out.seen]).toEqual([1, []]);
    storage.releaseSyncs(1);
    await environment.runUntilIdle();
    await run;
    expect(out.seen).toEqual([1]);
  });

  it('holds the effects of other sections that may have read unsynced data', async () => {
    const node = makeNode(1);
    void node.context.run();
    await node.environment.runUntilIdle();
    const reads = archetypeOf(
      'Reads',
      {
        only: (iface, frame) => {
          const x = iface.read(resourceOf(frame, 'x'));
          return x !== undefined && iface.write(resourceOf(frame, 'out'), x) ? DONE : BLOCKED;
        },
      },
      { refs: ['x', 'out'] },
    );
    const seenByOther = new Outside();
    const other = newMPCalContext(
      2,
      reads,
      ensureArchetypeRefParam('x', node.x),
      ensureArchetypeRefParam('out', seenByOther),
      withScheduler(node.scheduler),
      withDurability(node.store),
    ).run();
    await node.environment.runUntilIdle();
    expect(seenByOther.seen).toEqual([]);
    node.storage.releaseSyncs(1);
    await node.environment.runUntilIdle();
    await other;
    expect(seenByOther.seen).toEqual([1]);
  });

  it('lets many sections commit without waiting and share one sync', async () => {
    const { environment, storage, out, context } = makeNode(50);
    const run = context.run();
    await environment.runUntilIdle();
    expect([storage.batches.length, out.seen.length]).toEqual([1, 0]);
    storage.releaseSyncs(1);
    await environment.runUntilIdle();
    await run;
    expect(storage.batches.length).toBe(1);
    expect(out.seen).toEqual(Array.from({ length: 50 }, (_, index) => index + 1));
  });

  it('puts one operation per changed resource into a batch, whatever the number of sections', async () => {
    const { environment, storage, context } = makeNode(50);
    void context.run();
    await environment.runUntilIdle();
    expect(storage.batches[0]?.length).toBe(1);
  });

  it('puts commits made during a write into the next batch', async () => {
    const { environment, scheduler, storage, store, out } = makeNode(1);
    const x = new DurableNumber('x');
    const slow = archetypeOf(
      'Slow',
      {
        only: (iface, frame) => {
          const x0 = iface.read(resourceOf(frame, 'x')) as number;
          iface.write(resourceOf(frame, 'x'), x0 + 1);
          iface.write(resourceOf(frame, 'out'), x0 + 1);
          return DONE;
        },
      },
      { refs: ['x', 'out'] },
    );
    const step = async (self: number): Promise<void> => {
      void newMPCalContext(
        self,
        slow,
        ensureArchetypeRefParam('x', x),
        ensureArchetypeRefParam('out', out),
        withScheduler(scheduler),
        withDurability(store),
      ).run();
      await environment.runUntilIdle();
    };
    await step(1);
    await step(2);
    await step(3);
    expect(storage.batches.length).toBe(1);
    storage.releaseSyncs(1);
    await environment.runUntilIdle();
    expect([storage.batches.length, out.seen]).toEqual([2, [1]]);
    storage.releaseSyncs(1);
    await environment.runUntilIdle();
    expect(out.seen).toEqual([1, 2, 3]);
  });

  it('never reveals data that a crash at any point would lose', async () => {
    // A crash can follow any step: a section or a sync.
    await fc.assert(
      fc.property(fc.array(fc.constantFrom('turn', 'sync'), { maxLength: 40 }), async (steps) => {
        const { environment, storage, out, context } = makeNode(30, 0);
        void context.run();
        let largestSeen = 0;
        for (const step of steps) {
          if (step === 'turn') await environment.runUntilIdle();
          else {
            storage.releaseSyncs(1);
            await environment.runUntilIdle();
          }
          largestSeen = (out.seen[out.seen.length - 1] as number | undefined) ?? 0;
          // Recovering now must find every value that was output.
          expect(onDisk(storage)).toBeGreaterThanOrEqual(largestSeen);
          expect(out.seen).toEqual(Array.from({ length: out.seen.length }, (_, index) => index + 1));
        }
        const stopped = context.stop();
        while (storage.heldBatches > 0) {
          storage.releaseSyncs(1);
          await environment.runUntilIdle();
        }
        await stopped;
      }),
      { seed: 11, numRuns: 60 },
    );
  });

  it('reveals unsynced data if it is mutated to release early', async () => {
    // This mutant runs effects on commit, to show that the property above can fail.
    class EarlyStore extends DurableStore {
      override release(effect: () => void): void {
        effect();
      }
    }
    const { environment, scheduler } = makeWorld();
    const storage = new ManualStorage();
    const out = new Outside();
    void newMPCalContext(
      1,
      promising(3),
      ensureArchetypeRefParam('x', new DurableNumber('x')),
      ensureArchetypeRefParam('out', out),
      withScheduler(scheduler),
      withDurability(new EarlyStore(storage, scheduler)),
    ).run();
    await environment.runUntilIdle();
    expect(out.seen.length).toBeGreaterThan(onDisk(storage));
  });
});

describe('a failed sync', () => {
  it('releases nothing and fails every context in the domain with the cause', async () => {
    const { environment, storage, store, out, context } = makeNode(3);
    const failed = context.run().catch((error: unknown) => error);
    // A second context, which stays parked.
    const parked = newMPCalContext(
      2,
      archetypeOf('Parked', { only: () => BLOCKED }),
      withScheduler((context as unknown as { scheduler: World['scheduler'] }).scheduler),
      withDurability(store),
    )
      .run()
      .catch((error: unknown) => error);
    await environment.runUntilIdle();
    storage.fail(new Error('disk on fire'));
    await environment.runUntilIdle();
    expect(await parked).toBeInstanceOf(DurabilityError);
    expect(((await parked) as Error).message).toContain('disk on fire');
    expect(store.failure).toBeInstanceOf(DurabilityError);
    expect(out.seen).toEqual([]);
    await failed;
    await expect(store.whenIdle()).rejects.toBeInstanceOf(DurabilityError);
  });

  it('is also reported when collecting a batch throws', async () => {
    const { environment, store, x, out, context } = makeNode(1);
    x.collect = () => {
      throw new Error('no such encoding');
    };
    const run = context.run().catch((error: unknown) => error);
    await environment.runUntilIdle();
    await run;
    expect(store.failure?.message).toContain('no such encoding');
    expect(out.seen).toEqual([]);
  });

  it('immediately fails a context that starts later', async () => {
    const { environment, storage, store, scheduler, context } = makeNode(1);
    void context.run();
    await environment.runUntilIdle();
    storage.fail(new Error('gone'));
    await environment.runUntilIdle();
    const late = newMPCalContext(
      3,
      archetypeOf('Late', { only: () => DONE }),
      withScheduler(scheduler),
      withDurability(store),
    );
    await expect(late.run()).rejects.toBeInstanceOf(DurabilityError);
  });
});

describe('a storage that reports a failure between writes', () => {
  function makeStore(): World & Pick<Node, 'storage' | 'store'> & { report(): void } {
    const world = makeWorld();
    let listener: (error: Error) => void;
    const onFailure = (given: typeof listener): (() => void) => {
      listener = given;
      return () => undefined;
    };
    const storage = Object.assign(new ManualStorage(), { onFailure });
    const store = new DurableStore(storage, world.scheduler);
    return { ...world, storage, store, report: () => listener(new Error('taken over')) };
  }
  const small = { collect: (batch: WriteBatch) => batch.put('key', new Uint8Array()) };

  it('gets no batch that was being collected then', async () => {
    const { environment, storage, store, report } = makeStore();
    function* slowly(batch: WriteBatch): Generator<void, void> {
      small.collect(batch);
      environment.clock.advance(10);
      environment.defer(report);
      yield;
    }
    store.markDirty({ collect: slowly });
    await environment.runUntilIdle();
    expect([store.failure?.message, storage.batches]).toEqual([expect.stringContaining('taken over'), []]);
  });

  it('gets no later batch, and no participant is asked for one', async () => {
    const { environment, storage, store, report } = makeStore();
    const collect = vi.fn(small.collect);
    report();
    store.markDirty({ collect });
    await environment.runUntilIdle();
    expect([collect.mock.calls, storage.batches]).toEqual([[], []]);
  });

  it('loses each waiting or later effect once, even if the write in progress succeeds', async () => {
    const { environment, storage, store, report } = makeStore();
    const seen: string[] = [];
    const release = (name: string): void =>
      store.release(
        () => seen.push(`${name} left`),
        () => seen.push(`${name} lost`),
      );
    release('early');
    store.markDirty(small);
    release('waiting');
    const idle = store.whenIdle().catch((error: unknown) => error);
    await environment.runUntilIdle();
    report();
    storage.releaseSyncs(1);
    await environment.runUntilIdle();
    release('late');
    expect(seen).toEqual(['early left', 'waiting lost', 'late lost']);
    expect(await idle).toBe(store.failure);
  });

  it('is closed, although closing the store rejects', async () => {
    const { storage, store, report } = makeStore();
    const close = vi.spyOn(storage, 'close');
    report();
    await expect(store.close()).rejects.toThrow('the storage failed (taken over)');
    expect(close).toHaveBeenCalledOnce();
  });
});

describe('the effects that wait for a sync', () => {
  const change = { collect: (batch: WriteBatch) => batch.put('key', new Uint8Array()) };

  it('are not overtaken by one that the first of them registers', async () => {
    const { environment, storage, store } = makeNode(1);
    const seen: string[] = [];
    store.markDirty(change);
    store.release(() => store.release(() => seen.push('third')));
    store.release(() => seen.push('second'));
    storage.releaseSyncs();
    await environment.runUntilIdle();
    expect(seen).toEqual(['second', 'third']);
  });

  it('still run if one of them throws, which gives a warning', async () => {
    const { environment, storage, store } = makeNode(1);
    const seen: string[] = [];
    Object.assign(environment, { warn: ({ message }: Error) => seen.push(message) });
    store.markDirty(change);
    store.release(() => expect.fail('broken'));
    store.release(() => seen.push('second'));
    storage.releaseSyncs();
    await environment.runUntilIdle();
    expect(seen).toEqual(['broken', 'second']);
  });

  it('each run once and in order, also if thousands leave while others wait', async () => {
    const { environment, storage, store } = makeNode(1);
    const numbers = [...Array(10_000).keys()];
    const seen: number[] = [];
    for (const half of [numbers.slice(0, 5000), numbers.slice(5000)]) {
      store.markDirty(change);
      for (const number of half) store.release(() => seen.push(number));
      await environment.runUntilIdle();
    }
    for (const count of [5000, 10_000]) {
      storage.releaseSyncs(1);
      await environment.runUntilIdle();
      expect(seen).toEqual(numbers.slice(0, count));
    }
  });
});

describe('a participant with a large value', () => {
  it('stores a consistent snapshot in one batch while sections keep running', async () => {
    const { environment, storage, store } = makeNode(1);
    const seen: string[] = [];
    const large = {
      version: 1,
      collect(batch: WriteBatch): Iterator<void, void> {
        const { version } = large;
        let part = 0;
        return {
          next: () => {
            part += 1;
            batch.put(`${version}.${part}`, new Uint8Array());
            // Each part takes longer than a slice.
            void environment.advance(10);
            return { done: part === 3, value: undefined };
          },
        };
      },
    };
    store.markDirty(large);
    store.release(() => seen.push('first'));
    environment.defer(() =>
      environment.defer(() => {
        seen.push('changed');
        large.version = 2;
        store.markDirty(large);
        store.release(() => seen.push('second'));
      }),
    );
    await environment.runUntilIdle();
    expect(storage.batches.map((batch) => batch.map(({ key }) => key))).toEqual([['1.1', '1.2', '1.3']]);
    storage.releaseSyncs(1);
    await environment.runUntilIdle();
    expect(seen).toEqual(['changed', 'first']);
    storage.releaseSyncs(1);
    await environment.runUntilIdle();
    expect(storage.batches[1]?.map(({ key }) => key)).toEqual(['2.1', '2.2', '2.3']);
    expect(seen).toEqual(['changed', 'first', 'second']);
  });

  it.each([
    ['succeeds', [['part'], ['root']], ['released']],
    ['fails', [['part']], ['lost']],
  ])('goes on only after a write of its first part that %s', async (outcome, keys, effects) => {
    const { environment, storage, store } = makeNode(1);
    const seen: string[] = [];
    function* collect(batch: WriteBatch): Generator<void, void> {
      batch.putAhead?.('part', new Uint8Array(1 << 20));
      yield;
      batch.put('root', new Uint8Array());
    }
    store.markDirty({ collect });
    store.release(
      () => seen.push('released'),
      () => seen.push('lost'),
    );
    await environment.runUntilIdle();
    expect([storage.batches.length, seen]).toEqual([1, []]);
    if (outcome === 'fails') storage.fail(new Error('full'));
    storage.releaseSyncs();
    await environment.runUntilIdle();
    expect([storage.batches.map((batch) => batch.map(({ key }) => key)), seen]).toEqual([keys, effects]);
  });

  it('is written in the turn that began its batch, if its parts are quick', async () => {
    const { environment, storage, store } = makeNode(1);
    environment.clock.advance(1000);
    store.markDirty({ collect: () => [undefined, undefined].values() });
    await environment.runUntilIdle();
    expect([storage.batches.length, environment.turns]).toEqual([1, 1]);
  });

  it('fails the store if its iterator throws', async () => {
    const { environment, store } = makeNode(1);
    const next = (): never => {
      throw new Error('no such encoding');
    };
    store.markDirty({ collect: () => ({ next }) });
    await environment.runUntilIdle();
    expect(store.failure?.message).toContain('no such encoding');
  });
});

describe('closing a store', () => {
  it('waits for the batch in progress', async () => {
    const { environment, storage, store, context } = makeNode(2);
    const close = vi.spyOn(storage, 'close');
    void context.run();
    await environment.runUntilIdle();
    const closed = store.close();
    await environment.runUntilIdle();
    expect(close).not.toHaveBeenCalled();
    storage.releaseSyncs(1);
    await closed;
    expect(close).toHaveBeenCalledOnce();
  });

  it('fails contexts that write to it afterwards', async () => {
    const { environment, storage, store, context } = makeNode(1);
    await Promise.all([store.close(), store.close()]);
    const failure = context.run().catch((error: unknown) => error);
    await environment.runUntilIdle();
    expect(await failure).toMatchObject({ code: 'DURABILITY_LOST' });
    expect(storage.batches).toEqual([]);
  });
});

describe('a context without a store', () => {
  it('cannot write a durable resource', async () => {
    const { environment, scheduler } = makeWorld();
    const run = newMPCalContext(
      1,
      promising(1),
      ensureArchetypeRefParam('x', new DurableNumber('x')),
      ensureArchetypeRefParam('out', new Outside()),
      withScheduler(scheduler),
    ).run();
    const failure = run.catch((error: unknown) => error);
    await environment.runUntilIdle();
    expect(((await failure) as Error).message).toContain('add withDurability');
  });
});

describe('a job in the background', () => {
  const change = { collect: (batch: WriteBatch) => batch.put('change', new Uint8Array()) };
  const keysOf = ({ batches }: ManualStorage): string[] =>
    batches.map((batch) => batch.map(({ key }) => key).join());

  function* pages(count: number, bytes: number): Writing {
    for (let page = 1; page <= count; page += 1)
      yield { kind: 'put', key: `${page}`, value: new Uint8Array(bytes) };
  }

  it('begins after the earlier changes are synced, and its records precede the later ones', async () => {
    const { environment, storage, store } = makeNode(1);
    store.markDirty(change);
    store.writeInBackground(pages(2, 1));
    await environment.runUntilIdle();
    storage.releaseSyncs();
    await environment.runUntilIdle();
    store.markDirty(change);
    await environment.runUntilIdle();
    expect(keysOf(storage)).toEqual(['change', '1,2,change']);
  });

  it('writes a full batch at a time, for which no effect waits', async () => {
    const { environment, storage, store } = makeNode(1);
    store.writeInBackground(pages(4, 200_000));
    await environment.runUntilIdle();
    const effect = vi.fn();
    store.release(effect);
    expect([keysOf(storage), effect.mock.calls.length]).toEqual([['1,2'], 1]);
    storage.releaseSyncs();
    await environment.runUntilIdle();
    expect(keysOf(storage)).toEqual(['1,2', '3,4']);
  });

  it('does not let its own sync pass for that of a later change', async () => {
    const { environment, storage, store } = makeNode(1);
    store.writeInBackground(pages(2, 200_000));
    await environment.runUntilIdle();
    const effect = vi.fn();
    store.markDirty(change);
    store.release(effect);
    for (const calls of [0, 1]) {
      storage.releaseSyncs(1);
      await environment.runUntilIdle();
      expect(effect).toHaveBeenCalledTimes(calls);
    }
  });

  it('fails the store if it throws', async () => {
    const { environment, store } = makeNode(1);
    store.writeInBackground(pages(1, -1));
    await environment.runUntilIdle();
    expect(store.failure?.cause).toBeInstanceOf(RangeError);
  });

  it.each(['before', 'after'])('is abandoned if the store closes %s its start', async (order) => {
    const { environment, storage, store } = makeNode(1);
    if (order === 'after') store.writeInBackground(pages(4, 200_000));
    await store.close();
    if (order === 'before') store.writeInBackground(pages(4, 200_000));
    await environment.runUntilIdle();
    expect([storage.batches, store.failure]).toEqual([[], undefined]);
  });
});

it('a store is idle only once the changes that came during a write are synced too', async () => {
  const { environment, storage, store } = makeNode(1);
  const change = { collect: () => undefined };
  const idle = vi.fn();
  store.markDirty(change);
  await environment.runUntilIdle();
  void store.whenIdle().then(idle);
  store.markDirty(change);
  for (const calls of [0, 1]) {
    storage.releaseSyncs(1);
    await environment.runUntilIdle();
    expect(idle).toHaveBeenCalledTimes(calls);
  }
});

it('a store tells how long its disk has been busy, and how long each sync took', async () => {
  const { environment, storage, store, context } = makeNode(1);
  environment.clock.advance(1000);
  void context.run();
  await environment.runUntilIdle();
  environment.clock.advance(8);
  expect(store.writingMilliseconds).toBe(8);
  storage.releaseSyncs(1);
  await environment.runUntilIdle();
  const { boundsMilliseconds, counts, totalMilliseconds } = store.syncs;
  expect([store.writingMilliseconds, totalMilliseconds, boundsMilliseconds[counts.indexOf(1)]]).toEqual([
    0, 8, 8,
  ]);
});
