import { describe, expect, it } from 'vitest';
import * as rt from '../../../runtime/index.ts';
import { edited, loadCompiled } from '../../specs/compiled-spec.ts';
import { outputTo, settle, spec, specText, testNode } from './fixtures.ts';
import type { Factories, Factory } from './fixtures.ts';

const callerWith = async (parameter: string, access: string): Promise<Factory> => {
  const declared = edited(specText, 'ACaller(ref work,', `ACaller(ref ${parameter},`);
  const text = edited(
    edited(declared, 'work := "job"', `${access} := "job"`),
    'out := work',
    `out := ${access}`,
  );
  return ((await loadCompiled('fixtures', text)) as Factories).newACaller;
};
const nested = await callerWith('work[_][_]', 'work[[id |-> "a]"]][2]');
const renamed = await callerWith('job', 'job');
const own = await callerWith('work[_]', 'work[self]');

const interrupted = [{ ok: false, error: 'interrupted' }];
const endless = (): rt.Resource => rt.newTask(() => new Promise<never>(() => undefined));

/** Runs a durable caller until nothing more happens. Returns its results, and the disk as a crash leaves it. */
async function life(
  storage: rt.MemoryStorage,
  factory: Factory,
  params: object,
  durable: rt.DurableOptions = {},
): Promise<{ results: rt.Plain[]; disk: rt.MemoryStorage }> {
  const results: rt.Plain[] = [];
  const node = await testNode({ storage });
  const running = node.run(factory, { durable, params: { ...params, out: outputTo(results) } });
  await Promise.race([running.then(settle), settle().then(settle)]);
  return { results, disk: storage.crash() };
}

describe('a task that durable archetypes share', () => {
  const text = String.raw`---- MODULE desks ----
    (* --mpcal desks {
      archetype AStart(ref work) { start: work := 1; idle: await FALSE }
      archetype AStartEach(ref work[_]) { start: work[1] := 1; idle: await FALSE }
      archetype AFinish(ref work) { start: work := 1 }
      archetype AFinishEach(ref work[_]) { start: work[1] := 1 }
      archetype ABystander(ref work, ref go) { ping: await go; idle: await FALSE }
      archetype ATake(ref work, ref out) { take: while (TRUE) { out := work } }
    } *)
    ====`;

  it.each([
    ['the one that started it', 'newAStart'],
    ['the one that started it in a map', 'newAStartEach'],
    ['one that took a step meanwhile', 'newABystander'],
  ])('is not interrupted by %s, once another has taken its result', async (_, name) => {
    const desks = (await loadCompiled('desks', text)) as Record<string, Factory>;
    const results: rt.Plain[] = [];
    let storage = rt.newMemoryStorage();
    for (let life = 0; life < 2; life += 1) {
      const node = await testNode({ storage });
      const work = rt.newTask(() => 7);
      const run = async (factory: string, params: object): Promise<void> => {
        void node.run(desks[factory] as Factory, { durable: { name: factory }, params });
        await settle();
      };
      if (name === 'newAStartEach') await run(name, { work: rt.newHashMap([[1, work]]) });
      else await run('newAStart', { work });
      if (name === 'newABystander') await run(name, { work, go: rt.newLocalSharedVariable(true) });
      await run('newATake', { work, out: outputTo(results) });
      storage = storage.crash();
    }
    expect(results).toEqual([{ ok: true, value: 7 }]);
  });

  /** One life of a node in which the starter finishes before the taker starts. Returns the disk after a crash. */
  async function relay(
    storage: rt.MemoryStorage,
    starter: string,
    work: rt.Resource,
    results: rt.Plain[],
  ): Promise<rt.MemoryStorage> {
    const desks = (await loadCompiled('desks', text)) as Record<string, Factory>;
    const node = await testNode({ storage });
    const given = starter === 'newAFinishEach' ? rt.newHashMap([[1, work]]) : work;
    void node.run(desks[starter] as Factory, { durable: { name: 'starter' }, params: { work: given } });
    await settle();
    void node.run(desks['newATake'] as Factory, { durable: true, params: { work, out: outputTo(results) } });
    await settle();
    return storage.crash();
  }

  it.each([
    ['newAFinish', 'the result', () => rt.newTask(() => 7), [{ ok: true, value: 7 }]],
    ['newAFinishEach', 'the result', () => rt.newTask(() => 7), [{ ok: true, value: 7 }]],
    ['newAFinish', 'one interruption', endless, interrupted],
  ])(
    'gives the waiter of a finished %s only %s, however often they restart',
    async (name, _, task, expected) => {
      const results: rt.Plain[] = [];
      let storage = rt.newMemoryStorage();
      for (let life = 0; life < 3; life += 1) storage = await relay(storage, name, task(), results);
      expect(results).toEqual(expected);
    },
  );

  it('gives its result only once, although a second start under the name of its starter was refused', async () => {
    const desks = (await loadCompiled('desks', text)) as Record<string, Factory>;
    const results: rt.Plain[] = [];
    const storage = rt.newMemoryStorage();
    const node = await testNode({ storage });
    const work = rt.newTask(() => 7);
    const start = (): Promise<unknown> =>
      node.run(desks['newAFinish'] as Factory, { durable: { name: 'starter' }, params: { work } });
    const first = start();
    await expect(start()).rejects.toThrow('is open already');
    await first;
    void node.run(desks['newATake'] as Factory, { durable: true, params: { work, out: outputTo(results) } });
    await settle();
    await relay(storage.crash(), 'newAFinish', endless(), results);
    expect(results).toEqual([{ ok: true, value: 7 }]);
  });

  it('does not let a finished starter overwrite a later archetype with its name', async () => {
    const desks = (await loadCompiled('desks', text)) as Record<string, Factory>;
    const storage = rt.newMemoryStorage();
    const node = await testNode({ storage });
    const work = rt.newTask(() => 7);
    await node.run(desks['newAFinish'] as Factory, { durable: true, params: { work } });
    const durable = { version: 2, migrate: (state: rt.StoredState): rt.StoredState => state };
    await node.run(desks['newAFinish'] as Factory, { durable, params: { work: endless() } });
    const stored = await storage.entries('');
    const results: rt.Plain[] = [];
    void node.run(desks['newATake'] as Factory, { params: { work, out: outputTo(results) } });
    await settle();
    expect([results, await storage.entries('')]).toEqual([[{ ok: true, value: 7 }], stored]);
  });

  it('gives its result although the finished starter has closed its store', async () => {
    const desks = (await loadCompiled('desks', text)) as Record<string, Factory>;
    const scheduler = new rt.Scheduler(rt.nodeEnvironment());
    const store = new rt.DurableStore(rt.newMemoryStorage(), scheduler);
    const work = rt.newTask(() => 7);
    const results: rt.Plain[] = [];
    const taker = (desks['newATake'] as Factory)({ self: 2, params: { work, out: outputTo(results) } });
    const durable = [rt.withDurability(store), await rt.withDurableState(store, 'starter')];
    const starter = (desks['newAFinish'] as Factory)({ self: 1, params: { work } }, ...durable);
    await starter.run();
    await starter.close();
    const running = taker.run();
    await settle();
    await taker.close();
    await running;
    expect([results, store.failure]).toEqual([[{ ok: true, value: 7 }], undefined]);
  });
});

describe('a task that a crash cut off', () => {
  const growing = (): object => ({ work: rt.newIncrementalMap(() => rt.newIncrementalMap(endless)) });
  const fixed = (...keys: number[]): object => ({
    work: rt.newHashMap([[{ id: 'a]' }, rt.newHashMap(keys.map((key) => [key, endless()] as const))]]),
  });

  it.each([
    ['in maps that grow', growing(), growing()],
    ['in a map that has got an entry', fixed(2), fixed(1, 2)],
  ])('counts as interrupted %s', async (_, before, after) => {
    const { disk } = await life(rt.newMemoryStorage(), nested, before);
    expect((await life(disk, nested, after)).results).toEqual(interrupted);
  });

  it("is not taken for another instance's, if they share a map", async () => {
    let disk = rt.newMemoryStorage();
    const results: rt.Plain[] = [];
    for (const order of [
      [1, 2, 3],
      [3, 2, 1],
    ]) {
      const node = await testNode({ storage: disk });
      const params = { work: rt.newIncrementalMap(endless), out: outputTo(results) };
      for (const self of order) {
        await Promise.race([node.run(own, { self, durable: { name: `order ${self}` }, params }), settle()]);
        await settle();
      }
      disk = disk.crash();
    }
    expect(results).toEqual([interrupted, interrupted, interrupted].flat());
  });

  it('is found by its position, as earlier versions stored it', async () => {
    const { disk } = await life(rt.newMemoryStorage(), nested, fixed(2));
    const migrate = (state: rt.StoredState): rt.StoredState => ({ ...state, tasks: ['work 0 0'] });
    expect((await life(disk, nested, fixed(2), { version: 2, migrate })).results).toEqual(interrupted);
  });

  it('is a difference if its entry is gone', async () => {
    const { disk } = await life(rt.newMemoryStorage(), nested, fixed(2));
    await expect(life(disk, nested, fixed(1))).rejects.toThrow(
      'its task work[[id |-> "a]"]][2] was under way',
    );
  });

  it('is a difference if its parameter was renamed, which migrate can mend', async () => {
    const { disk } = await life(rt.newMemoryStorage(), spec.newACaller, { work: endless() });
    await expect(life(disk.crash(), renamed, { job: endless() })).rejects.toThrow(
      'its task work was under way',
    );
    const migrate = (state: rt.StoredState): rt.StoredState => ({ ...state, tasks: ['job'] });
    expect((await life(disk.crash(), renamed, { job: endless() }, { migrate })).results).toEqual(interrupted);
  });
});

it.each([0, 4])('a migrated state is stored although no section follows, after %i passes', async (passes) => {
  const gate = rt.newInputChannel();
  for (let passed = 0; passed < passes; passed += 1) gate.push(true);
  const first = await life(rt.newMemoryStorage(), spec.newANested, { gate });
  const idle = (): object => ({ gate: rt.newInputChannel() });
  const second = await life(first.disk, spec.newANested, idle(), { version: 2, migrate: (state) => state });
  expect((await life(second.disk, spec.newANested, idle(), { version: 2 })).results).toEqual([]);
});

/** A host's resource that gives each index to its one task. */
class Desk extends rt.Resource {
  private readonly task = endless();

  override readAt(attempt: rt.Attempt): rt.Value | undefined {
    return this.task.read(attempt);
  }

  override writeAt(attempt: rt.Attempt, _index: rt.Value, value: rt.Value): boolean {
    return this.task.write(attempt, value);
  }

  override innerResources(): rt.Resource[] {
    return [this.task];
  }

  override commit(): void {}
  override abort(): void {}
}

it.each([
  ['a parameter', own, () => new Desk()],
  ['an element of a map', nested, () => rt.newIncrementalMap(() => new Desk())],
])('a task behind the indices of a resource that is %s counts as interrupted', async (_, factory, work) => {
  const { disk } = await life(rt.newMemoryStorage(), factory, { work: work() });
  expect((await life(disk, factory, { work: work() })).results).toEqual(interrupted);
});

it('a node warns of a running task whose index migrate has forgotten', async () => {
  const booking = async (kind: string): Promise<Factory> => {
    const text = String.raw`---- MODULE trip ----
      EXTENDS Resources
      (* --mpcal trip {
        \* @indices ATrip.book: {"${kind}"}
        archetype ATrip(ref book[_]) { ask: book["${kind}"] := 1; hear: await book["${kind}"].ok; }
        process (Trip = 1) == instance ATrip([k \in {"${kind}"} |-> NewTask({Ok(1)})]) mapping @1[_] via Task;
      } *)
      ====`;
    return ((await loadCompiled('trip', text)) as Record<'newATrip', Factory>).newATrip;
  };
  const warningsOf = async (
    storage: rt.MemoryStorage,
    kind: string,
    durable: rt.DurableOptions,
  ): Promise<Error[]> => {
    const node = await testNode({ storage });
    void node.run(await booking(kind), { durable, params: { book: () => new Promise(() => undefined) } });
    await settle().then(settle);
    return node.warnings;
  };
  const storage = rt.newMemoryStorage();
  expect(await warningsOf(storage, 'car', {})).toEqual([]);
  expect(
    await warningsOf(storage.crash(), 'rental', { version: 2, migrate: (stored) => stored }),
  ).toMatchObject([
    { message: expect.stringContaining('book["car"], which is outside the @indices of book') },
  ]);
});
