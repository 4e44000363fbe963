/** The guarantees of the manual's page on durability that hold across several kinds of resource. */
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import * as rt from '../../../runtime/index.ts';
import { loadCompiled } from '../../specs/compiled-spec.ts';
import { eventually } from '../../waiting.ts';
import { Shared } from '../kernel/archetypes.ts';
import { temporaryFolder } from '../net/tls/world.ts';
import { outputTo, settle, spec as fixtures, testNode } from './fixtures.ts';
import type { Factory } from './fixtures.ts';

const text = `---- MODULE guarantees ----
  EXTENDS Naturals, TLC
  (* --mpcal guarantees {
    procedure Pause(ref gate) { pause: await gate; return; }
    archetype ATogether(ref kept, ref effect) { both: kept := 1; effect := 1; }
    archetype AInTurn(ref kept, ref effect) { change: kept := 1; show: effect := 1; }
    archetype ALoop(ref jobs, ref work, ref gate, ref out) {
      loop: while (TRUE) { either { work := jobs; } or { await gate; out := work; } }
    }
    archetype AServe(ref api, ref kept) { serve: with (c = api) { kept := 1; api := [id |-> c.id, reply |-> 1]; } }
    archetype AAssign(ref gate, ref out, p) variables rounds = 0; {
      assign: p := p + 1;
      loop: while (TRUE) { await gate; rounds := rounds + 1; out := p; }
    }
    archetype AElement(ref work[_], ref gate, ref out) {
      start: work[1] := 1; wait: await gate; take: await gate; out := work[1];
    }
    archetype AWait(ref gate) { enter: call Pause(ref gate); }
    archetype AWaitToo(ref gate) { enter: call Pause(ref gate); }
    archetype APut(ref gate, ref to, value) { put: await gate = 1; to := value; }
    archetype AGet(ref from, ref out, old) { get: await from # old; out := 1; }
    archetype APutFile(ref gate, ref to[_]) { put: while (TRUE) { with (text = gate) { to["a"] := ToString(text); } } }
    archetype AGetFile(ref from[_], ref out) { get: out := from["a"]; }
  } *)
  ====`;
type Name = 'Together' | 'InTurn' | 'Loop' | 'Serve' | 'Assign' | 'Wait' | 'WaitToo' | 'Put' | 'Get';
type Spec = Record<`newA${Name | 'Element' | 'PutFile' | 'GetFile'}`, Factory>;
const spec = (await loadCompiled('guarantees', text)) as Spec;

function channelOf(...values: readonly rt.Plain[]): rt.Resource {
  const channel = rt.newInputChannel();
  for (const value of values) channel.push(value);
  return channel;
}

describe('on a node with storage', () => {
  /** Returns what `observe` gives while the sync is held, and after it. */
  async function aroundSync(
    factory: Factory,
    effectOn: (node: rt.SystemNode) => rt.Resource,
    observe: () => unknown,
  ): Promise<unknown[]> {
    const storage = rt.newMemoryStorage();
    const node = await testNode({ storage });
    const params = { kept: await node.persistent('kept', 0), effect: effectOn(node) };
    storage.holdSyncs();
    const running = node.run(factory, { params });
    await settle();
    const before = observe();
    storage.releaseSyncs();
    await running;
    return [before, observe()];
  }

  it('the start of a task waits until the changes of its section are on disk', async () => {
    let starts = 0;
    const task = (node: rt.SystemNode): rt.Resource => node.task(() => (starts += 1));
    expect(await aroundSync(spec.newATogether, task, () => starts)).toEqual([0, 1]);
  });

  it('a write to a replicated variable waits until earlier changes are on disk', async () => {
    const other = await testNode({ self: 1, listen: '127.0.0.1:0' });
    const variable = await other.replicated('x', 0, { replicas: [1] });
    expect(
      await aroundSync(
        spec.newAInTurn,
        () => variable,
        () => variable.value,
      ),
    ).toEqual([0, 1]);
  });

  it('a task that closes before that does not start', async () => {
    const work = vi.fn();
    const task = rt.newTask(work);
    await aroundSync(
      spec.newATogether,
      () => task,
      () => task.close(),
    );
    await settle();
    expect(work).not.toHaveBeenCalled();
  });

  it.each(['Counter', 'Slow'] as const)(
    'an endpoint that closes still gives the answers that wait for the disk: A%s',
    async (name) => {
      const storage = rt.newMemoryStorage();
      const node = await testNode({ storage });
      const api = node.endpoint();
      const params = { api, ...(name === 'Slow' ? { gate: rt.newDummy(true) } : { step: 1, left: 1 }) };
      storage.holdSyncs();
      void node.run(fixtures[`newA${name}`], { durable: true, params }).catch(() => undefined);
      const outcome = api.call('add').then(() => 'answered', String);
      await settle();
      await api.close();
      storage.releaseSyncs();
      expect(await outcome).toBe('answered');
    },
  );

  it('a call is rejected if the changes behind its answer cannot be stored', async () => {
    const storage = rt.newMemoryStorage();
    const node = await testNode({ storage });
    const params = { api: node.endpoint(), kept: await node.persistent('kept', 0) };
    storage.failNextWrite();
    node.run(spec.newAServe, { params }).catch(() => undefined);
    await expect(params.api.call('request')).rejects.toThrow('simulated write error');
  });
});

describe('no outsider sees state that a crash could undo', () => {
  /** Runs a section whose change stays unsynced in `storage`, and that sets the variable `gate` to 1. */
  async function setUp() {
    const scheduler = new rt.Scheduler(rt.nodeEnvironment());
    const start = (factory: Factory, params: object): Promise<void> => {
      const context = factory({ self: 1, params }, rt.withScheduler(scheduler));
      onTestFinished(() => context.stop());
      return context.run();
    };
    const storage = rt.newMemoryStorage();
    storage.holdSyncs();
    onTestFinished(() => storage.releaseSyncs());
    // Effects pass through the stores in the order of their creation.
    const older = new rt.DurableStore(rt.newMemoryStorage(), scheduler);
    const kept = await rt.newPersistentValue('kept', new rt.DurableStore(storage, scheduler), 0);
    const other = new rt.DurableStore(rt.newMemoryStorage(), scheduler);
    return { start, storage, older, other, kept };
  }

  type Open = (store: rt.DurableStore, older: rt.DurableStore) => rt.Resource | Promise<rt.Resource>;
  const entry = { cmd: 'log_concat', entries: [1] };
  it.each<[string, Open, rt.Plain, rt.Plain]>([
    ['a shared variable', () => rt.newLocalSharedVariable(0), 1, 0],
    ["a host's own variable", () => new Shared(0), 1, 0],
    ['a channel', () => rt.newChannel(1), 1, 0],
    ['a value of another store', (store) => rt.newPersistentValue('x', store, 0), 1, 0],
    ['a value of an older store', (_, older) => rt.newPersistentValue('x', older, 0), 1, 0],
    ['a structure of another store', (store) => rt.newPersistentStructure('x', store, 0), 1, 0],
    ['a log of another store', (store) => rt.newPersistentLog('x', store), entry, []],
  ])('if other archetypes pass it on through %s', async (_, open, value, old) => {
    const { start, storage, older, other, kept } = await setUp();
    const gate = rt.newLocalSharedVariable(0);
    const between = await open(other, older);
    const seen = [] as rt.Plain[];
    const runs = [
      start(spec.newATogether, { kept, effect: gate }),
      start(spec.newAPut, { gate, to: between, value }),
      start(spec.newAGet, { from: between, out: outputTo(seen), old }),
    ];
    await settle();
    expect(seen).toEqual([]);
    storage.releaseSyncs();
    await Promise.all(runs);
    expect(seen).toEqual([1]);
  });

  it('if another archetype reads it from a file that is not replaced yet', async () => {
    const { start, storage, kept } = await setUp();
    const gate = rt.newChannel(1);
    const files = rt.newFileSystem(temporaryFolder());
    const seen = [] as rt.Plain[];
    void start(spec.newATogether, { kept, effect: gate });
    void start(spec.newAPutFile, { gate, to: files });
    await eventually(() => storage.heldBatches === 1 && gate.length === 0);
    const reading = start(spec.newAGetFile, { from: files, out: outputTo(seen) });
    await settle();
    expect(seen).toEqual([]);
    storage.releaseSyncs();
    await reading;
    expect(seen).toEqual(['1']);
  });
});

describe('after a crash', () => {
  it.each([
    [[], [{ ok: false, error: 'interrupted' }]],
    [[true], [{ ok: true, value: 'done' }]],
  ])('a task counts as interrupted exactly if its result was not read', async (gate, expected) => {
    const results: rt.Plain[] = [];
    const life = async (storage: rt.MemoryStorage, jobs: rt.Resource, gate: rt.Resource): Promise<void> => {
      const node = await testNode({ storage });
      const params = { jobs, gate, work: node.task(() => 'done'), out: outputTo(results) };
      void node.run(spec.newALoop, { durable: true, params });
      await settle();
    };
    const storage = rt.newMemoryStorage();
    await life(storage, channelOf('job'), channelOf(...gate));
    await life(storage.crash(), channelOf(), channelOf(true));
    expect(results).toEqual(expected);
  });
});

describe('a restart of a durable archetype', () => {
  /** Runs it until nothing more happens, and returns the disk as a crash leaves it. */
  async function life(
    storage: rt.MemoryStorage,
    factory: Factory,
    params: object,
    durable: true | rt.DurableOptions = true,
  ): Promise<rt.MemoryStorage> {
    const running = (await testNode({ storage })).run(factory, { durable, params });
    await Promise.race([running.then(settle), settle()]);
    return storage.crash();
  }
  const waiting = (version = 1): Promise<rt.MemoryStorage> =>
    life(rt.newMemoryStorage(), spec.newAWait, { gate: channelOf() }, { version });

  it('leaves an archetype finished that had finished', async () => {
    const seen: rt.Plain[] = [];
    let storage = rt.newMemoryStorage();
    for (const value of ['first', 'second'])
      storage = await life(storage, spec.newAPut, { gate: channelOf(1), to: outputTo(seen), value });
    expect(seen).toEqual(['first']);
  });

  it('keeps an assigned value parameter, even if the host once passes the same value', async () => {
    const seen: rt.Plain[] = [];
    let storage = rt.newMemoryStorage();
    for (const p of [1, 2, 9])
      storage = await life(storage, spec.newAAssign, { gate: channelOf(true), out: outputTo(seen), p });
    expect(seen).toEqual([2, 2, 2]);
  });

  it('learns of an interrupted task in a map, even after a second crash', async () => {
    const seen: rt.Plain[] = [];
    let storage = rt.newMemoryStorage();
    for (const gate of [channelOf(), channelOf(true), channelOf(true)]) {
      const work = rt.newIncrementalMap(() => rt.newTask(() => 'done'));
      storage = await life(storage, spec.newAElement, { work, gate, out: outputTo(seen) });
    }
    expect(seen).toEqual([{ ok: false, error: 'interrupted' }]);
  });

  it('refuses a state whose stack has a label that the spec has lost', async () => {
    const migrate = (state: rt.StoredState): rt.StoredState => ({
      ...state,
      calls: state.calls.map((call) => ({ ...call, label: 'gone' })),
    });
    await expect(
      life(await waiting(), spec.newAWait, { gate: channelOf() }, { version: 2, migrate }),
    ).rejects.toThrow('it is at the label gone, which Pause lacks');
  });

  it('does not call migrate for a state that fits', async () => {
    const migrate = vi.fn((state: rt.StoredState) => state);
    await life(await waiting(2), spec.newAWait, { gate: channelOf() }, { version: 2, migrate });
    expect(migrate).not.toHaveBeenCalled();
  });

  it('refuses the state of another archetype', async () => {
    await expect(life(await waiting(), spec.newAWaitToo, { gate: channelOf() })).rejects.toThrow(
      'it was stored by the archetype AWait',
    );
  });

  it('refuses the state of a later version', async () => {
    await expect(life(await waiting(2), spec.newAWait, { gate: channelOf() })).rejects.toThrow(
      'it has version 2, but the program has version 1',
    );
  });

  it('refuses a state that is in a procedure which the spec has lost', async () => {
    const renamed = (await loadCompiled('guarantees', text.replaceAll('Pause', 'Rest'))) as Spec;
    await expect(life(await waiting(), renamed.newAWait, { gate: channelOf() })).rejects.toThrow(
      'it is in the procedure Pause, which the spec lacks',
    );
  });
});

it('run resolves only when the last task of its archetype has ended', async () => {
  const node = await testNode();
  const order = [] as string[];
  const effect = node.task(() => settle().then(() => order.push('task')));
  await node.run(spec.newATogether, { params: { kept: rt.newDummy(), effect } });
  expect(order).toEqual(['task']);
});
