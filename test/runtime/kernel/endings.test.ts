import { describe, expect, it } from 'vitest';
import {
  DurableStore,
  ensureArchetypeRefParam,
  newMPCalContext,
  nodeEnvironment,
  withDurability,
  withScheduler,
} from '../../../runtime/kernel/index.ts';
import type { Carrier, MPCalArchetype, MPCalContextConfig, Resource } from '../../../runtime/kernel/index.ts';
import { startHub } from '../../../runtime/net/index.ts';
import { newChannel } from '../../../runtime/resources/channels/channel.ts';
import { newHashMap } from '../../../runtime/resources/variables/hash-map.ts';
import { newIncrementalMap } from '../../../runtime/resources/variables/incremental-map.ts';
import {
  LocalSharedVariable,
  newLocalSharedVariable,
} from '../../../runtime/resources/variables/local-shared-variable.ts';
import { newTcpMailboxes } from '../../../runtime/resources/mailboxes/mailboxes.ts';
import { newOutputChannel } from '../../../runtime/resources/channels/output-channel.ts';
import { newPersistentLog } from '../../../runtime/resources/durable/persistent-log.ts';
import { newPersistentValue } from '../../../runtime/resources/durable/persistent-value.ts';
import { makeRecordFromObject, makeTuple } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { archetypeOf, BLOCKED, DONE, Outside, resourceOf } from './archetypes.ts';
import { makeWorld, ManualStorage } from './world.ts';
import type { World } from './world.ts';

/** Writes `value(round)` to `target` in each of `rounds` rounds. */
const writes = (rounds: number, value: (round: number) => Value = (round) => round): MPCalArchetype =>
  archetypeOf(
    'Writes',
    {
      loop: (iface, frame) => {
        if (!iface.write(resourceOf(frame, 'target'), value(frame.counter + 1))) return BLOCKED;
        frame.counter += 1;
        return frame.counter === rounds ? DONE : 0;
      },
    },
    { refs: ['target'] },
  );

/** Outputs `source` once it differs from `initial`. */
const forwards = (initial: Value): MPCalArchetype =>
  archetypeOf(
    'Forwards',
    {
      only: (iface, frame) => {
        const value = iface.read(resourceOf(frame, 'source'));
        if (value === undefined || value === initial) return BLOCKED;
        return iface.write(resourceOf(frame, 'out'), value) ? DONE : BLOCKED;
      },
    },
    { refs: ['source', 'out'] },
  );

const waits = archetypeOf(
  'Waits',
  { only: (iface, frame) => (iface.read(resourceOf(frame, 'x')) === true ? DONE : BLOCKED) },
  { refs: ['x'] },
);

const binding = (refs: Readonly<Record<string, Resource>>): MPCalContextConfig[] =>
  Object.entries(refs).map(([name, resource]) => ensureArchetypeRefParam(name, resource));

interface Disk {
  readonly storage: ManualStorage;
  readonly store: DurableStore;
}

function newDisk({ scheduler }: World): Disk {
  const storage = new ManualStorage();
  return { storage, store: new DurableStore(storage, scheduler) };
}

/** The state of a promise once the world is idle. */
async function outcomeOf(world: World, promise: Promise<unknown>): Promise<string> {
  let outcome = 'pending';
  promise.then(
    () => (outcome = 'resolved'),
    (error: unknown) => (outcome = (error as { readonly code?: string }).code ?? String(error)),
  );
  await world.environment.runUntilIdle();
  return outcome;
}

const commands = { concat: 'concat', pop: 'pop' };
const append = makeRecordFromObject({ cmd: 'concat', entries: makeTuple(1) });

describe('a durable resource', () => {
  const kinds: readonly (readonly [string, Value, (store: DurableStore) => Promise<Resource>])[] = [
    ['a value', 1, (store) => newPersistentValue('x', store, 0)],
    ['a log', append, (store) => newPersistentLog('x', store, commands)],
  ];

  it.each(kinds)('uses its own store without withDurability: %s', async (_kind, value, open) => {
    const world = makeWorld();
    const { storage, store } = newDisk(world);
    const target = await open(store);
    const run = newMPCalContext(
      1,
      writes(1, () => value),
      ...binding({ target }),
      withScheduler(world.scheduler),
    ).run();
    expect(await outcomeOf(world, run)).toBe('pending');
    storage.releaseSyncs(1);
    expect(await outcomeOf(world, run)).toBe('resolved');
    expect(storage.contents.size).toBe(1);
  });

  it.each(kinds)(
    'is rejected at startup if the context uses a different database: %s',
    async (_, value, open) => {
      const world = makeWorld();
      const own = newDisk(world);
      const other = newDisk(world);
      const target = newHashMap([[1, await open(other.store)]]);
      const archetype = archetypeOf(
        'Writes',
        { only: (iface, frame) => (iface.writeAt(resourceOf(frame, 'target'), 1, value) ? DONE : BLOCKED) },
        { refs: ['target'] },
      );
      const context = newMPCalContext(
        1,
        archetype,
        ...binding({ target }),
        withScheduler(world.scheduler),
        withDurability(own.store),
      );
      expect(await outcomeOf(world, context.run())).toBe('CONTEXT_CONFIG');
      expect([own.storage.batches, other.storage.batches]).toEqual([[], []]);
    },
  );

  it.each(kinds)('keeps pending writes when it is reopened immediately: %s', async (_kind, value, open) => {
    const world = makeWorld();
    const { storage, store } = newDisk(world);
    const target = await open(store);
    const writer = writes(1, () => value);
    void newMPCalContext(1, writer, ...binding({ target }), withScheduler(world.scheduler)).run();
    await world.environment.runUntilIdle();
    const before = (target as unknown as { readonly value: Value }).value;
    await target.close();
    const opened = open(store);
    expect(await outcomeOf(world, opened)).toBe('pending');
    storage.releaseSyncs(1);
    expect(((await opened) as unknown as { readonly value: Value }).value).toEqual(before);
  });

  it('fails the section before any change if it turns out to use another database', async () => {
    const world = makeWorld();
    const own = newDisk(world);
    const other = newDisk(world);
    const value = await newPersistentValue('x', other.store, 0);
    const archetype = archetypeOf(
      'Writes',
      { only: (iface, frame) => (iface.writeAt(resourceOf(frame, 'target'), 1, 5) ? DONE : BLOCKED) },
      { refs: ['target'] },
    );
    const context = newMPCalContext(
      1,
      archetype,
      ...binding({ target: newIncrementalMap(() => value) }),
      withScheduler(world.scheduler),
      withDurability(own.store),
    );
    expect(await outcomeOf(world, context.run())).toBe('ARCHETYPE_FAILED');
    expect([value.value, own.storage.batches, other.storage.batches]).toEqual([0, [], []]);
  });
});

describe('a context without withDurability', () => {
  it.each([
    ['a persistent value', (store: DurableStore) => newPersistentValue('x', store, 0), undefined],
    ['a shared variable', () => newLocalSharedVariable(0), 'shared'],
    ['a channel', () => newChannel(10), 'shared'],
  ])('sends data read from %s only after it is synced', async (_kind, open, isShared) => {
    const world = makeWorld();
    const { storage, store } = newDisk(world);
    const source = await open(store);
    const durable = await newPersistentValue('y', store, 0);
    const out = new Outside();
    const writer = archetypeOf(
      'Writer',
      {
        only: (iface, frame) => {
          iface.write(resourceOf(frame, 'durable'), 7);
          iface.write(resourceOf(frame, 'source'), 7);
          return DONE;
        },
      },
      { refs: ['durable', 'source'] },
    );
    const scheduled = withScheduler(world.scheduler);
    const reader = newMPCalContext(1, forwards(0), ...binding({ source, out }), scheduled).run();
    void newMPCalContext(
      2,
      writer,
      ...binding({ durable, source }),
      scheduled,
      ...(isShared === undefined ? [] : [withDurability(store)]),
    ).run();
    expect(await outcomeOf(world, reader)).toBe('pending');
    expect(out.seen).toEqual([]);
    storage.releaseSyncs(1);
    expect(await outcomeOf(world, reader)).toBe('resolved');
    expect(out.seen).toEqual([7]);
  });

  it('waits for every database that its output depends on', async () => {
    const world = makeWorld();
    const disks = [newDisk(world), newDisk(world)];
    const out = new Outside();
    const scheduled = withScheduler(world.scheduler);
    const values = await Promise.all(disks.map(({ store }) => newPersistentValue('x', store, 0)));
    const copies = disks.map(() => newLocalSharedVariable(0));
    const copying = archetypeOf(
      'Copying',
      {
        only: (iface, frame) => {
          iface.write(resourceOf(frame, 'value'), 3);
          iface.write(resourceOf(frame, 'copy'), 3);
          return DONE;
        },
      },
      { refs: ['value', 'copy'] },
    );
    for (const [index, value] of values.entries()) {
      const copy = copies[index] as LocalSharedVariable;
      void newMPCalContext(index, copying, ...binding({ value, copy }), scheduled).run();
    }
    const sum = archetypeOf(
      'Sum',
      {
        only: (iface, frame) => {
          const a = iface.read(resourceOf(frame, 'a'));
          const b = iface.read(resourceOf(frame, 'b'));
          if (a !== 3 || b !== 3) return BLOCKED;
          return iface.write(resourceOf(frame, 'out'), 6) ? DONE : BLOCKED;
        },
      },
      { refs: ['a', 'b', 'out'] },
    );
    const [a, b] = copies as [LocalSharedVariable, LocalSharedVariable];
    void newMPCalContext(9, sum, ...binding({ a, b, out }), scheduled).run();
    await world.environment.runUntilIdle();
    disks[1]?.storage.releaseSyncs(1);
    await world.environment.runUntilIdle();
    expect(out.seen).toEqual([]);
    disks[0]?.storage.releaseSyncs(1);
    await world.environment.runUntilIdle();
    expect(out.seen).toEqual([6]);
  });
});

describe('run() with a consumer', () => {
  it('resolves when the consumer is done with the last value', async () => {
    const world = makeWorld();
    let finish: () => void = () => {};
    const target = newOutputChannel({ consumer: () => new Promise<void>((resolve) => (finish = resolve)) });
    const run = newMPCalContext(1, writes(1), ...binding({ target }), withScheduler(world.scheduler)).run();
    expect(await outcomeOf(world, run)).toBe('pending');
    finish();
    expect(await outcomeOf(world, run)).toBe('resolved');
  });

  it.each([
    ['throws', () => (value: Value) => void (value === 3 && fail())],
    ['rejects', () => (value: Value) => (value === 3 ? Promise.reject(new Error('no')) : Promise.resolve())],
  ])('rejects when the consumer %s on the last value', async (_how, makeConsumer) => {
    const world = makeWorld();
    const target = newOutputChannel({ consumer: makeConsumer() });
    const context = newMPCalContext(1, writes(3), ...binding({ target }), withScheduler(world.scheduler));
    const error = context.run().catch((reason: unknown) => reason);
    await world.environment.runUntilIdle();
    expect(await error).toMatchObject({
      code: 'ARCHETYPE_FAILED',
      cause: { code: 'RESOURCE_CONSUMER_FAILED' },
    });
  });

  it('rejects when the consumer fails while the archetype waits for something else', async () => {
    const world = makeWorld();
    let fail_: (error: Error) => void = () => {};
    const out = newOutputChannel({ consumer: () => new Promise((_resolve, reject) => (fail_ = reject)) });
    const archetype = archetypeOf(
      'Both',
      {
        first: (iface, frame) => (iface.write(resourceOf(frame, 'out'), 1) ? 1 : BLOCKED),
        second: (iface, frame) => (iface.read(resourceOf(frame, 'x')) === true ? DONE : BLOCKED),
      },
      { refs: ['out', 'x'] },
    );
    const refs = { out, x: newLocalSharedVariable(false) };
    const run = newMPCalContext(1, archetype, ...binding(refs), withScheduler(world.scheduler)).run();
    expect(await outcomeOf(world, run)).toBe('pending');
    fail_(new Error('disk full'));
    expect(await outcomeOf(world, run)).toBe('ARCHETYPE_FAILED');
  });

  it('accepts a consumer whose result is not a promise', async () => {
    const world = makeWorld();
    const got: Value[] = [];
    const target = newOutputChannel({ consumer: (value) => got.push(value) });
    const run = newMPCalContext(1, writes(3), ...binding({ target }), withScheduler(world.scheduler)).run();
    expect(await outcomeOf(world, run)).toBe('resolved');
    expect(got).toEqual([1, 2, 3]);
  });
});

function fail(): never {
  throw new Error('disk full');
}

describe('run()', () => {
  it.each(['abort', 'onParked', 'preCommit', 'commit'] as const)(
    'rejects when a resource of the host program throws in %s',
    async (method) => {
      const world = makeWorld();
      const x = newLocalSharedVariable(method === 'preCommit' || method === 'commit');
      Object.defineProperty(x, method, { value: fail });
      const run = newMPCalContext(1, waits, ...binding({ x }), withScheduler(world.scheduler)).run();
      expect(await outcomeOf(world, run)).toBe('ARCHETYPE_FAILED');
    },
  );
});

describe('a process that has nothing left to do', () => {
  it('reports a deadlock only for blocked contexts that the host awaits', async () => {
    const world = makeWorld();
    const x = newLocalSharedVariable(false);
    const start = (self: number): Promise<void> =>
      newMPCalContext(self, waits, ...binding({ x }), withScheduler(world.scheduler)).run();
    const awaited = Promise.all([start(1)]);
    let heard = 0;
    start(2).catch(() => (heard += 1));
    expect(await outcomeOf(world, awaited)).toBe('pending');
    world.environment.standStill();
    expect(await outcomeOf(world, awaited)).toBe('DEADLOCK');
    await expect(awaited).rejects.toThrow(/Waits of process 1 waits at Waits.only for ever/);
    expect(heard).toBe(0);
  });
});

describe('closing a context', () => {
  /** A variable with a shared carrier. It logs calls to `close`. */
  class Carried extends LocalSharedVariable {
    private readonly name: string;
    private readonly carrier: Carrier;
    private readonly log: string[];

    constructor(name: string, carrier: Carrier, log: string[]) {
      super(false);
      this.name = name;
      this.carrier = carrier;
      this.log = log;
    }

    override sharedCarriers(): readonly Carrier[] {
      return [this.carrier];
    }

    override close(): Promise<void> {
      this.log.push(this.name);
      return Promise.resolve();
    }
  }

  const newHub = (log: string[]): Carrier => ({
    close: () => {
      log.push('hub');
      return Promise.resolve();
    },
  });

  it('closes its resources, then the synced store, then the hub', async () => {
    const world = makeWorld();
    const log: string[] = [];
    const { storage, store } = newDisk(world);
    storage.close = () => Promise.resolve(void log.push('store'));
    const x = new Carried('x', newHub(log), log);
    const value = await newPersistentValue('v', store, 0);
    const archetype = archetypeOf(
      'Writes',
      {
        only: (iface, frame) => (iface.write(resourceOf(frame, 'value'), 1) ? 1 : BLOCKED),
        last: () => BLOCKED,
      },
      { refs: ['value', 'x'] },
    );
    const context = newMPCalContext(1, archetype, ...binding({ value, x }), withScheduler(world.scheduler));
    const run = context.run();
    await world.environment.runUntilIdle();
    const closed = context.close();
    expect(await outcomeOf(world, closed)).toBe('pending');
    expect(log).toEqual([]);
    storage.releaseSyncs(1);
    expect(await outcomeOf(world, closed)).toBe('resolved');
    expect(await outcomeOf(world, run)).toBe('resolved');
    expect(log).toEqual(['x', 'store', 'hub']);
  });

  it('leaves shared resources open until their last context closes', async () => {
    const world = makeWorld();
    const log: string[] = [];
    const hub = newHub(log);
    const own = new Carried('own', hub, log);
    const shared = new Carried('shared', hub, log);
    const twoRefs = archetypeOf('Two', { only: () => BLOCKED }, { refs: ['x', 'y'] });
    const scheduled = withScheduler(world.scheduler);
    const map = newHashMap([
      [1, own],
      [2, shared],
    ]);
    const one = newMPCalContext(1, twoRefs, ...binding({ x: map, y: shared }), scheduled);
    const two = newMPCalContext(2, waits, ...binding({ x: shared }), scheduled);
    void one.run();
    await one.close();
    expect(log).toEqual(['own']);
    await two.close();
    expect(log).toEqual(['own', 'shared', 'hub']);
  });

  it('closes a resource whose other user has ended, although nobody has closed that one', async () => {
    const log: string[] = [];
    const x = new Carried('x', newHub(log), log);
    const scheduled = withScheduler(makeWorld().scheduler);
    const make = (self: number) => newMPCalContext(self, waits, ...binding({ x }), scheduled);
    const ended = make(1);
    const last = make(2);
    const live = make(3);
    await ended.stop();
    await live.close();
    expect(log).toEqual([]);
    await last.close();
    expect(log).toEqual(['x', 'hub']);
  });

  it('leaves a resource open that a live context has inside a map', async () => {
    const log: string[] = [];
    const x = new Carried('x', newHub(log), log);
    const scheduled = withScheduler(makeWorld().scheduler);
    const live = newMPCalContext(1, waits, ...binding({ x: newHashMap([[1, x]]) }), scheduled);
    await newMPCalContext(2, waits, ...binding({ x }), scheduled).close();
    expect(log).toEqual([]);
    await live.close();
    expect(new Set(log)).toEqual(new Set(['x', 'hub']));
  });

  it('works before run(), during startup, and more than once', async () => {
    const world = makeWorld();
    const x = newLocalSharedVariable(false);
    const make = (): ReturnType<typeof newMPCalContext> =>
      newMPCalContext(1, waits, ...binding({ x }), withScheduler(world.scheduler));
    const unused = make();
    await unused.close();
    expect(() => unused.run()).toThrow(/only once/);
    const starting = make();
    const run = starting.run();
    await Promise.all([starting.close(), starting.close(), starting.stop()]);
    await starting.close();
    expect(await outcomeOf(world, run)).toBe('resolved');
  });

  it('continues after a close fails, and reports every failure', async () => {
    const log: string[] = [];
    const broken: Carrier = { close: () => Promise.reject(new Error('hub broken')) };
    const x = new Carried('x', broken, log);
    const y = new Carried('y', newHub(log), log);
    x.close = () => Promise.reject(new Error('x broken'));
    const archetype = archetypeOf('Two', { only: () => BLOCKED }, { refs: ['x', 'y'] });
    const { scheduler } = makeWorld();
    const context = newMPCalContext(1, archetype, ...binding({ x, y }), withScheduler(scheduler));
    await expect(context.close()).rejects.toThrow(/x broken; hub broken/);
    expect(log).toEqual(['y', 'hub']);
  });

  it('closes the hub of its mailboxes, and rejects if messages have not arrived', async () => {
    const world = makeWorld();
    const environment = { ...nodeEnvironment(), warn: () => undefined };
    const hub = await startHub({ environment, lingerMilliseconds: 20 });
    // Nobody listens there any more.
    const gone = await startHub({ environment, listenAddress: '127.0.0.1:0' });
    const { address } = gone;
    await gone.close();
    const net = newTcpMailboxes({ hub, local: [], addressOf: () => address });
    const archetype = archetypeOf(
      'Sends',
      { only: (iface, frame) => (iface.writeAt(resourceOf(frame, 'net'), 2, 'hello') ? DONE : BLOCKED) },
      { refs: ['net'] },
    );
    const context = newMPCalContext(1, archetype, ...binding({ net }), withScheduler(world.scheduler));
    expect(await outcomeOf(world, context.run())).toBe('resolved');
    await expect(context.close()).rejects.toMatchObject({ code: 'MESSAGES_UNDELIVERED' });
    expect(hub.isClosed).toBe(true);
  });

  it.each(['stop', 'close'] as const)('from its own output consumer does not deadlock: %s', async (how) => {
    const world = makeWorld();
    let isOver = false;
    const target = newOutputChannel({
      consumer: async (value) => {
        await Promise.resolve();
        if (value !== 2) return;
        await context[how]();
        isOver = true;
      },
    });
    const context = newMPCalContext(1, writes(1e9), ...binding({ target }), withScheduler(world.scheduler));
    expect(await outcomeOf(world, context.run())).toBe('resolved');
    expect(isOver).toBe(true);
  });
});

it.each([
  ['warns if the host has no handler', false, ['Fails.only of process 1 failed: disk full']],
  ["goes only to the host's handler", true, []],
])('the failure of a context with a store %s', async (_, isHandled, expected) => {
  const world = makeWorld();
  const warnings: string[] = [];
  Object.assign(world.environment, { warn: ({ message }: Error) => warnings.push(message) });
  const configs = [withScheduler(world.scheduler), withDurability(newDisk(world).store)];
  const run = newMPCalContext(1, archetypeOf('Fails', { only: fail }), ...configs).run();
  if (isHandled) run.catch(() => undefined);
  await world.environment.runUntilIdle();
  expect(warnings).toEqual(expected);
});

it('a disk that fails after the last section gives one warning if the host has no handler', async () => {
  const world = makeWorld();
  const warnings: string[] = [];
  Object.assign(world.environment, { warn: ({ name }: Error) => warnings.push(name) });
  const { storage, store } = newDisk(world);
  const target = await newPersistentValue('x', store, 0);
  void newMPCalContext(1, writes(1), ...binding({ target }), withScheduler(world.scheduler)).run();
  await world.environment.runUntilIdle();
  storage.fail(new Error('full'));
  await world.environment.runUntilIdle();
  expect(warnings).toEqual(['DurabilityError']);
});
