import { readFileSync } from 'node:fs';
import { describe, expect, expectTypeOf, it, onTestFinished } from 'vitest';
import type { ADeviceBindings } from '../../../../generated/cart/cart.ts';
import * as rt from '../../../../runtime/index.ts';
import type { Plain, Value } from '../../../../runtime/index.ts';
import * as schema from '../../../../runtime/schema/builders.ts';
import { Harness, resourceSuite, until } from '../../../../runtime/testing/index.ts';
import { loadCompiled } from '../../../specs/compiled-spec.ts';
import { newAuthority } from '../../net/tls/world.ts';
import { outputTo, settle, testNode } from '../../node/fixtures.ts';

type Factory = (bindings: { self: Plain; params: object; constants?: object }) => rt.MPCalContext;
const text = readFileSync(new URL('replicas.tla', import.meta.url), 'utf8');
const spec = (await loadCompiled('replicas', text)) as Record<
  `newA${'Count' | 'Rounds' | 'Apply' | 'WriteTwo'}`,
  Factory
>;

const add = (elem: Plain): Value => rt.toValue({ cmd: 1, elem });
const remove = (elem: Plain): Value => rt.toValue({ cmd: 2, elem });
const commit = (crdt: rt.Resource, command: Value): void => {
  const attempt = new Harness().attempt();
  crdt.write(attempt, command);
  attempt.commitNow();
};

/** Hubs on loopback, and the options of a replica on each. */
async function network(size: number) {
  const warnings: string[] = [];
  const environment = { ...rt.nodeEnvironment(), warn: ({ message }: Error) => void warnings.push(message) };
  const peers = Array.from({ length: size }, (_, index) => index + 1);
  const hubs = await Promise.all(peers.map(() => rt.startHub({ environment, listenAddress: '127.0.0.1:0' })));
  onTestFinished(async () => void (await Promise.all(hubs.map((hub) => hub.close()))));
  const addressOf = (id: Value): string | undefined => hubs[Number(id) - 1]?.address;
  const at = (self: number) => ({
    hub: hubs[self - 1] as rt.Hub,
    self,
    peers,
    addressOf,
    lingerMilliseconds: 200,
  });
  return { at, peers, warnings };
}

function closing<Closable extends { close(): Promise<void> }>(thing: Closable): Closable {
  onTestFinished(() => thing.close().catch(() => undefined));
  return thing;
}

const storeOn = (storage: rt.Storage): rt.DurableStore =>
  new rt.DurableStore(storage, new rt.Scheduler(rt.nodeEnvironment()));

const afterSetCommand = (before: Value, command: Value): Value =>
  rt.makeSet([...rt.asSet(before).toArray(), rt.fieldOf(command, 'elem')]);

describe.each([false, true])('with durable: %s', (durable) => {
  const sets = { samples: [add('a'), add('b')], after: afterSetCommand } as const;
  for (const [name, type, subject] of [
    [
      'a grow-only counter',
      rt.growOnlyCounter(),
      { samples: [1, 2], after: (a: Value, b: Value) => Number(a) + Number(b) },
    ],
    ['an add-wins set', rt.addWinsSet(), sets],
    ['a last-writer-wins set', rt.lastWriterWinsSet(), sets],
  ] as const)
    resourceSuite(
      it,
      name,
      { reads: 'value', writes: 'updates', indexable: false, afterClose: 'error', durable },
      async () => {
        const storage = rt.newMemoryStorage();
        const harness = new Harness({ storage });
        const hub = await rt.startHub({ environment: harness.environment });
        const options = {
          hub,
          self: 1,
          peers: [1],
          addressOf: () => undefined,
          ...(durable && { store: storeOn(storage) }),
        };
        const resource = await Promise.resolve(rt.newCrdt<Plain, unknown, unknown>(type, options));
        return { ...subject, resource, harness, dispose: () => hub.close() };
      },
    );
});

describe("a spec in PGo's shape", () => {
  it('counts to 3 on three contexts that close when they end, and the host then reads 3 from each', async () => {
    const { at, peers, warnings } = await network(3);
    const values = peers.map(async (self) => {
      const crdt = rt.newCrdt(rt.growOnlyCounter(), at(self));
      const params = { counter: rt.newIncrementalMap(() => crdt), history: rt.newDummy(new Set()) };
      const context = spec.newACount({ self, params, constants: { Nodes: new Set(peers) } });
      await context.run();
      await context.close();
      return crdt.value;
    });
    expect([await Promise.all(values), warnings]).toEqual([[3, 3, 3], []]);
  });

  it.each([rt.addWinsSet, rt.lastWriterWinsSet])(
    'adds an element in each round, and awaits those of the others',
    async (type) => {
      const { at, peers } = await network(3);
      const rounds = peers.map(async (self) => {
        const outputs: Plain[] = [];
        const crdt = rt.newHashMap([[self, rt.newCrdt(type(), at(self))]]);
        const params = { crdt, out: outputTo(outputs), rounds: 20 };
        await closing(spec.newARounds({ self, params, constants: { Nodes: new Set(peers) } })).run();
        return outputs.length;
      });
      expect(await Promise.all(rounds)).toEqual([20, 20, 20]);
    },
  );

  it('applies commands from a channel, and outputs the set after each', async () => {
    const [node, outputs, input] = [await testNode(), [] as Plain[], rt.newInputChannel()];
    const crdt = rt.newHashMap([[1, await node.crdt('cart', rt.addWinsSet(), { peers: [] })]]);
    void node.run(spec.newAApply, { params: { crdt, in: input, out: outputTo(outputs) } });
    for (const command of [add('a'), add('b'), remove('a'), remove('c')]) input.push(command);
    await until(() => outputs.length === 4);
    expect(outputs).toEqual([['a'], ['a', 'b'], ['b'], ['b']].map((items) => new Set(items)));
  });
});

describe('a section', () => {
  it('keeps the merges that arrive before it aborts or commits, and hides its writes from peers', async () => {
    const { at } = await network(2);
    const [a, b] = [1, 2].map((self) => closing(rt.newCrdt(rt.growOnlyCounter(), at(self)))) as [
      rt.Crdt<number>,
      rt.Crdt<number>,
    ];
    for (const [ending, expected] of [
      ['abort', 10],
      ['commit', 21],
    ] as const) {
      const [attempt, before] = [new Harness().attempt(), a.data];
      a.write(attempt, 1);
      attempt.lock();
      commit(b, 10);
      await until(() => a.data === before + 10);
      expect(b.data).toBe(before + 10);
      await attempt[ending]();
      await until(() => a.data === expected && b.data === expected);
    }
  });

  it.each<[rt.CrdtType<Plain, unknown, unknown>, Plain, Plain, string]>([
    [rt.growOnlyCounter(), 1, -1, 'a grow-only counter cannot add -1. Write a natural number'],
    [rt.growOnlyCounter(), 1, 'one', 'a grow-only counter cannot add "one"'],
    [rt.growOnlyCounter(), 1, Number.MAX_SAFE_INTEGER, 'verflow'],
    [
      rt.addWinsSet(),
      add('a'),
      { cmd: 3, elem: 'a' },
      'an add-wins set has no command [cmd |-> 3, elem |-> "a"]',
    ],
    [rt.lastWriterWinsSet(), add('a'), { cmd: 1 }, 'a last-writer-wins set has no command [cmd |-> 1]'],
    [rt.addWinsSet(schema.string), add('a'), add(1), 'the element: the value is 1, but must be a string'],
    [rt.addWinsSet(), add('a'), add(1), 'equality of the integer 1'],
  ])(
    'with a bad write fails with its place, and changes nothing (%#)',
    async (type, first, second, reason) => {
      const node = await testNode();
      const crdt = await node.crdt('x', type, { peers: [] });
      const before = crdt.data;
      const error = await node
        .run(spec.newAWriteTwo, { params: { crdt, first, second } })
        .catch((thrown: unknown) => thrown);
      expect(error).toMatchObject({ label: 'AWriteTwo.both', cause: { code: 'RESOURCE_BAD_VALUE' } });
      expect(String(error)).toContain(reason);
      expect(String(error)).toContain('AWriteTwo.both of process 1 failed: replicas.tla:30: ');
      expect(crdt.data).toEqual(before);
    },
  );
});

describe('a malformed message', () => {
  const push = { kind: 'push', from: 2, life: 'x', to: '', round: 1, position: ['x', 1], changes: [] };
  const change = (key: Plain, entry: Plain): Plain => ({ ...push, changes: [[new Map([[key, entry]]), []]] });

  it.each<[Plain, string]>([
    ['hello', 'must be a record'],
    [{ ...push, round: -1 }, '.round'],
    [{ ...push, from: 9 }, 'its sender 9 is not among the peers'],
    [{ ...push, changes: [7] }, 'a change must be a pair'],
    [change('2@life', 5), 'the state of an add-wins set cannot contain "2@life"'],
    [change(['a'], { id: -1 }), 'cannot contain -1'],
    [change([1], { id: 1 }), 'the element: the value is 1, but must be a string'],
  ])('is reported and dropped, and the replica goes on (%#)', async (message, reason) => {
    const { at, warnings } = await network(2);
    const a = closing(rt.newCrdt(rt.addWinsSet(schema.string), at(1)));
    const net = closing(rt.newRelaxedMailboxes({ ...at(2), name: 'crdt:main', local: [] }));
    const attempt = new Harness().attempt();
    net.writeAt(attempt, 1, rt.toValue(message));
    attempt.commitNow();
    await until(() => warnings.length > 0);
    expect([warnings, a.data, at(1).hub.counters.messagesRefused]).toEqual([
      [expect.stringContaining(reason)],
      new Set(),
      1,
    ]);
    commit(closing(rt.newCrdt(rt.addWinsSet(), at(2))), add('b'));
    await until(() => a.data.has('b'));
  });

  it('that cannot be merged leaves no part of it behind', async () => {
    const { at, warnings } = await network(2);
    const a = closing(rt.newCrdt(rt.addWinsSet(), at(1)));
    const b = closing(rt.newCrdt(rt.addWinsSet(), at(2)));
    commit(a, add('text'));
    commit(b, add(1));
    await until(() => warnings.length > 0);
    expect([warnings[0], a.data, b.data]).toEqual([
      expect.stringContaining('refused'),
      new Set(['text']),
      new Set([1]),
    ]);
  });
});

describe('a durable replica', () => {
  const open = async <View, Command>(type: rt.CrdtType<Plain, View, Command>, storage: rt.Storage) => {
    const node = await testNode({ storage });
    return { node, crdt: await node.crdt('x', type, { peers: [], durable: true }) };
  };
  const stored = async (first: Plain, second: Plain): Promise<rt.MemoryStorage> => {
    const storage = rt.newMemoryStorage();
    const { node, crdt } = await open(rt.addWinsSet(), storage);
    for (const command of [first, second, second])
      await node.run(spec.newAWriteTwo, { params: { crdt, first: command, second: command } });
    return storage.crash();
  };

  it('has its state after a crash', async () => {
    const { crdt } = await open(rt.addWinsSet(schema.string), await stored(add('a'), add('b')));
    expectTypeOf(crdt.data).toEqualTypeOf<Set<string>>();
    expect(crdt.data).toEqual(new Set(['a', 'b']));
  });

  it('keeps its disk small however often an element comes and goes', async () => {
    const storage = rt.newMemoryStorage();
    const { node, crdt } = await open(rt.addWinsSet(), storage);
    const [input, outputs, element] = [rt.newInputChannel(), [] as Plain[], 'x'.repeat(4_000)];
    void node.run(spec.newAApply, {
      params: { crdt: rt.newHashMap([[1, crdt]]), in: input, out: outputTo(outputs) },
    });
    for (let count = 1; count <= 401; count += 1) {
      input.push(count % 2 === 1 ? add(element) : remove(element));
      if (count % 7 === 0) await settle();
    }
    await until(() => outputs.length === 401);
    const bytes = (await storage.entries('')).reduce((sum, [, record]) => sum + record.length, 0);
    expect(bytes).toBeLessThan(1_200_000);
    expect((await open(rt.addWinsSet(), storage.crash())).crdt.data).toEqual(new Set([element]));
  });

  it('refuses the data of another type', async () => {
    const storage = await stored(add('a'), add('b'));
    await expect(open(rt.growOnlyCounter(), storage)).rejects.toMatchObject({ code: 'STORED_STATE_DIFFERS' });
    expect((await open(rt.addWinsSet(), storage)).crdt.data.size).toBe(2);
  });
});

describe('closing a replica whose peer never answers', () => {
  it('rejects if its writes exist nowhere else', async () => {
    const crdt = rt.newCrdt(rt.growOnlyCounter(), { ...(await network(2)).at(1), lingerMilliseconds: 5 });
    commit(crdt, 1);
    await expect(crdt.close()).rejects.toThrow(
      'closed before these peers had its state: 2. Its last writes are lost.',
    );
  });

  it('warns if another peer has them', async () => {
    const { at, warnings } = await network(3);
    const [a, b] = [1, 2].map((self) => closing(rt.newCrdt(rt.growOnlyCounter(), at(self))));
    commit(a as rt.Resource, 1);
    await a?.close();
    expect([warnings, b?.data]).toEqual([[expect.stringContaining('had its state: 3. They get it from')], 1]);
  });
});

it('a wrong type or a missing list of peers is refused at once', async () => {
  const node = await testNode();
  await expect(node.crdt('x', rt.addWinsSet as never, { peers: [] })).rejects.toThrow(
    'call it: addWinsSet()',
  );
  await expect(node.crdt('x', rt.addWinsSet(), {} as never)).rejects.toThrow('the CRDT x needs peers');
  await expect(node.crdt('x', rt.addWinsSet(), { peers: [], durable: true })).rejects.toThrow(
    'needs storage',
  );
});

it('a replica that does not listen exchanges changes over TLS', async () => {
  const authority = newAuthority();
  const server = await testNode({ self: 1, listen: '127.0.0.1:0', tls: authority.issue('1') });
  const client = await testNode({ self: 2, peers: { 1: server.address ?? '' }, tls: authority.issue('2') });
  const replicas = await Promise.all(
    [server, client].map((node) => node.crdt('x', rt.growOnlyCounter(), { peers: [1, 2] })),
  );
  for (const replica of replicas) commit(replica, 1);
  await until(() => replicas.every(({ data }) => data === 2));
  expect([server.warnings, client.warnings]).toEqual([[], []]);
});

it('a wrong address is reported once', async () => {
  const { at, warnings } = await network(3);
  closing(rt.newCrdt(rt.growOnlyCounter(), { ...at(1), addressOf: () => 'nowhere' }));
  await settle();
  expect(warnings).toEqual([expect.stringMatching(/the CRDT main cannot update its peer 2: .*nowhere/u)]);
});

it('fits only a parameter of its own type', () => {
  type Cart = ADeviceBindings['params']['cart'];
  expectTypeOf<rt.Crdt<Set<string>, rt.SetCommand<string>>>().toExtend<Cart>();
  expectTypeOf<rt.Crdt<Set<number>, rt.SetCommand<number>>>().not.toExtend<Cart>();
  expectTypeOf<rt.Crdt<number, number>>().not.toExtend<Cart>();
});
