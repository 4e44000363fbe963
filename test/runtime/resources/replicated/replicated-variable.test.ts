import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { simulate } from 'mpcal-ts/testing';
import { describe, expect, it, onTestFinished } from 'vitest';
import { schema } from '../../../../runtime/generated.ts';
import * as rt from '../../../../runtime/index.ts';
import { model } from '../../../../runtime/protocols/replication.ts';
import { Backoff } from '../../../../runtime/resources/replicated/ports.ts';
import { Harness, ManualClock, contractSuite } from '../../../../runtime/testing/index.ts';
import { sized } from '../../../bulk.ts';
import { Authority } from '../../../certificates.ts';
import { until } from '../../../waiting.ts';
import { Shared } from '../../kernel/archetypes.ts';
import { testNode } from '../../node/fixtures.ts';
import { add, factoryOf, updating } from './fixtures.ts';
import type { Update } from './fixtures.ts';

type Options = Partial<rt.ReplicatedVariableOptions<number>>;

/** Replicas 1, 2, ... of a number, without nodes. */
async function replicasOf(count: number, options: Options = {}) {
  const warnings: Error[] = [];
  const environment = { ...rt.nodeEnvironment(), warn: (problem: Error) => warnings.push(problem) };
  const replicas = Array.from({ length: count }, (_, index) => index + 1);
  const hubs = await Promise.all(
    replicas.map(() => rt.startHub({ environment, listenAddress: '127.0.0.1:0' })),
  );
  const addressOf = (id: rt.Value) => hubs[(id as number) - 1]?.address;
  const open = (self: number, more: Options = {}) =>
    rt.newReplicatedVariable<number>({
      hub: hubs[self - 1] as rt.Hub,
      self,
      replicas,
      addressOf,
      initial: 0,
      ...options,
      ...more,
      scheduler: new rt.Scheduler(environment),
    });
  const variables = await Promise.all(replicas.map((self) => open(self)));
  const close = async (): Promise<void> => {
    await Promise.all(variables.map((variable) => variable.close()));
    await Promise.all(hubs.map((hub) => hub.close()));
  };
  const at = (self: number) => variables[self - 1] as rt.ReplicatedVariable<number>;
  return { at, variables, hubs, addressOf, open, warnings, close };
}

async function testReplicas(count: number, options?: Options): ReturnType<typeof replicasOf> {
  const replicas = await replicasOf(count, options);
  onTestFinished(replicas.close);
  return replicas;
}

const run = (params: object, update: Update) => updating(update)({ self: 1, params }).run();
const { natural } = schema;

/** Sends a message to replica 1. */
function send(net: rt.Resource, message: unknown): void {
  const attempt = new Harness().attempt();
  net.writeAt(attempt, 1, rt.toValue(message as rt.Plain));
  attempt.commitNow();
}

contractSuite(
  it,
  'a replicated variable',
  { reads: 'value', writes: 'updates', indexable: false, decides: true, afterClose: 'error' },
  async () => {
    const { at, close } = await replicasOf(2, { lingerMilliseconds: 0 });
    const changeElsewhere = async (value: rt.Value): Promise<rt.Value> => {
      let found = NaN;
      await run({ x: at(2) }, (before) => ((found = before), value));
      return found;
    };
    return { resource: at(1), harness: new Harness(), samples: [1, 2], changeElsewhere, dispose: close };
  },
);

describe('a replicated variable', () => {
  it("runs a counter in PGo's style, and each replica ends with the number of nodes", async () => {
    const newANode = await factoryOf('shcounter', 'ANode');
    const { variables, hubs, warnings } = await testReplicas(5);
    const contexts = variables.map((cntr, index) =>
      newANode({ self: index + 1, constants: { NUM_NODES: 5 }, params: { cntr } }),
    );
    await Promise.all(contexts.map((context) => context.run()));
    expect(variables.map(({ value }) => value)).toEqual([5, 5, 5, 5, 5]);
    for (const context of contexts) await context.close();
    expect([hubs.map(({ isClosed }) => isClosed), warnings]).toEqual([Array(5).fill(true), []]);
  });

  it('proposes nothing for a section that another resource vetoes, at once or later', async () => {
    const { at } = await testReplicas(3);
    const other = new Shared(0);
    const verdicts = [false, Promise.resolve(false), Promise.resolve(true)];
    Object.defineProperties(other, {
      mayVeto: { value: true },
      preCommit: { value: () => verdicts.shift() },
    });
    await run({ x: at(1), other }, add);
    await run({ x: at(2) }, add);
    expect([at(2).data, other.commits]).toEqual([2, 1]);
  });

  it('refuses a section with two replicated variables, and changes neither', async () => {
    const { at, open } = await testReplicas(1);
    const other = await open(1, { name: 'other' });
    await expect(run({ x: at(1), other }, add)).rejects.toThrow(
      /AUpdate\.update.*two replicated variables.*Put a label between/su,
    );
    for (const x of [at(1), other]) await run({ x }, (value) => value);
    expect([at(1).value, other.value]).toEqual([0, 0]);
    await other.close();
  });

  it('commits from inside a map', async () => {
    const { at } = await testReplicas(1);
    const map = rt.newIncrementalMap(() => at(1));
    Object.assign(map, { read: (a: rt.Attempt) => map.readAt(a, 1) });
    Object.assign(map, { write: (a: rt.Attempt, value: rt.Value) => map.writeAt(a, 1, value) });
    await run({ x: map }, add);
    expect(at(1).value).toBe(1);
  });

  it('fails a section that writes a wrong or huge value, and goes on', async () => {
    const { at } = await testReplicas(3, { schema: natural });
    await expect(run({ x: at(1) }, () => -1)).rejects.toThrow(/AUpdate\.update.*a write to variable.*-1/su);
    await run({ x: at(1) }, add);
    expect(at(1).data).toBe(1);

    const hub = await rt.startHub({ environment: rt.nodeEnvironment(), frameLimitBytes: 4096 });
    const x = await rt.newReplicatedVariable({ hub, self: 1, replicas: [1], addressOf: String, initial: 0 });
    const context = updating(() => 'x'.repeat(2000))({ self: 1, params: { x } });
    await expect(context.run()).rejects.toThrow('but the limit is 1344');
    await context.close();
  });

  it('may change the type of its value while nodes contend', async () => {
    const { at } = await testReplicas(2);
    const wrap: Update = (value) => (value === 0 ? 'text' : rt.makeTuple(value));
    await Promise.all([1, 2].map((self) => run({ x: at(self) }, wrap)));
    await run({ x: at(1) }, (value) => value);
    expect(at(1).data).toEqual(['text']);
  });

  // Strict turns give 11 commits. The simulation delays sections at random, which can cost an archetype a turn.
  it('lets every archetype of a node commit while others contend', () =>
    simulate({ spec: false, faults: [], seeds: sized(5, 20) }, async (world) => {
      const commits = [0, 0, 0];
      const contend = async (x: object, index: number): Promise<void> => {
        for (; Math.min(...commits) < 5; (commits[index] as number) += 1) await run({ x }, add);
      };
      const host = world.start('host', () => replicasOf(2));
      await host.call(({ at }) => Promise.all([at(1), at(1), at(2)].map(contend)));
      expect(Math.max(...commits)).toBeLessThan(20);
    }));

  const state = model({ Replicas: new Set([1, 2]) }).operators.Blank(8, 0) as { entry: object };
  const good = { from: 2, state, asks: true, wants: false, status: 'busy', leavers: new Set() };
  const withState = (change: object) => ({ ...good, state: { ...state, ...change } });
  it.each([
    ['is no record', 'hello', 'must be a record'],
    ['comes from a stranger', { ...good, from: 7 }, '.from'],
    ['claims to come from the receiver', { ...good, from: 1 }, "this replica's id"],
    ['has a value of another type', withState({ entry: { ...state.entry, version: 9, value: -1 } }), 'is -1'],
    ['votes for no entry', withState({ vote: { ballot: { round: 1, life: 8 } } }), '.vote'],
    [
      'votes for an old version',
      withState({ vote: { ballot: { round: 1, life: 8 }, entry: state.entry } }),
      '.state',
    ],
    [
      'votes for a value of another type',
      withState({
        vote: { ballot: { round: 1, life: 8 }, entry: { ...state.entry, version: 1, value: -1 } },
      }),
      'is -1',
    ],
    [
      'has the last version',
      withState({ entry: { ...state.entry, version: Number.MAX_SAFE_INTEGER } }),
      'too large',
    ],
    ['has the last round', withState({ promised: { round: Number.MAX_SAFE_INTEGER, life: 8 } }), 'too large'],
  ])('reports and drops a message that %s', async (_, message, reason) => {
    const { at, hubs, addressOf, warnings } = await testReplicas(2, { schema: natural });
    const net = rt.newRelaxedMailboxes({
      hub: hubs[1] as rt.Hub,
      name: 'replicated variable',
      local: [],
      addressOf,
    });
    send(net, message);
    await until(() => warnings.length > 0);
    expect(warnings[0]?.message).toContain(reason);
    await run({ x: at(1) }, add);
    expect([at(1).value, hubs[0]?.counters.messagesRefused]).toEqual([1, 1]);
  });

  it.each([
    [{ replicas: [2, 3] }, 'needs its own id 1 among the replicas, which are [2, 3]'],
    [{ replicas: [1, 1] }, 'has a replica twice'],
    [{ replicas: [1, 2] }, 'has no address for the replica 2'],
    [{ timeoutMilliseconds: 0 }, 'timeoutMilliseconds'],
    [{ lingerMilliseconds: -1 }, 'lingerMilliseconds'],
    [{ schema: natural, initial: -1 }, 'the initial value of other'],
  ])('refuses the options %o', async (options, message) => {
    const { open } = await testReplicas(1);
    await expect(open(1, { name: 'other', ...options })).rejects.toThrow(message);
  });

  it("works over TLS, and drops a message in another replica's name", async () => {
    const folder = mkdtempSync(join(tmpdir(), 'mpcal-ts-replicas-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const authority = new Authority(folder);
    const peers = (id: rt.Plain): string | undefined => nodes[Number(id) - 1]?.address;
    const open = (self: number) =>
      testNode({ self, listen: '127.0.0.1:0', peers, tls: authority.issue(`${self}`) });
    const nodes = [await open(1), await open(2), await open(3)] as const;
    const options = { replicas: [1, 2], lingerMilliseconds: 0 };
    const [x] = await Promise.all([
      nodes[0].replicated('x', 0, options),
      nodes[1].replicated('x', 0, options),
    ]);
    await run({ x }, add);
    send(nodes[2].relaxedMailboxes(undefined, { name: 'replicated x' }), good);
    await until(() => nodes[0].warnings.length > 0);
    expect([x.value, nodes[0].warnings[0]?.message]).toEqual([
      1,
      expect.stringContaining('may not send as 2'),
    ]);
  });

  it('reaches a replica at its new address', async () => {
    const peers = (id: rt.Plain): string | undefined => nodes[Number(id) - 1]?.address;
    const open = (self: number) => testNode({ self, listen: '127.0.0.1:0', peers });
    const nodes = [await open(1), await open(2), await open(3)];
    const count = async (node: rt.SystemNode, x: rt.Resource): Promise<void> =>
      node.run(updating(add), { params: { x } });
    const join = (node: rt.SystemNode) =>
      node.replicated('x', 0, { replicas: [1, 2, 3], lingerMilliseconds: 0 });
    const variables = await Promise.all(nodes.map(join));
    for (const [index, node] of nodes.entries()) await count(node, variables[index] as rt.Resource);
    const successor = await open(3);
    await nodes.splice(2, 1, successor)[0]?.close();
    const x = await join(successor);
    await count(successor, x);
    expect(x.data).toBe(4);
  });

  it('gives a large value more time before it repeats itself', () => {
    const clock = new ManualClock();
    const timer = new Backoff(100, { ...rt.nodeEnvironment(), clock });
    timer.allowFor(rt.toValue({ entry: { value: 'x'.repeat(1_000_000) }, promised: { round: 0 }, vote: {} }));
    const attempt = new Harness().attempt();
    timer.write(attempt, 'reset');
    attempt.commitNow();
    const isDueAfter = (milliseconds: number): unknown => {
      clock.advance(milliseconds);
      timer.abort();
      return timer.read(new Harness().attempt());
    };
    expect([isDueAfter(1_000), isDueAfter(1_300)]).toEqual([false, true]);
  });

  it('needs a node that listens', async () => {
    const node = await testNode({ peers: { 2: '127.0.0.1:9' } });
    await expect(node.replicated('x', 0, { replicas: [1, 2] })).rejects.toThrow('needs an address');
  });

  it('resumes from its disk, but not with another type', async () => {
    const disk = rt.newMemoryStorage();
    const storage = Object.assign(Object.create(disk) as rt.Storage, { close: () => Promise.resolve() });
    const first = await testNode({ storage });
    await first.run(updating(add), { params: { x: await first.replicated('x', 0, { replicas: [1] }) } });
    await first.close();

    const second = await testNode({ storage });
    await expect(second.replicated('x', '', { replicas: [1], schema: schema.string })).rejects.toMatchObject({
      code: 'STORED_STATE_DIFFERS',
    });
    expect((await second.replicated('x', 0, { replicas: [1] })).data).toBe(1);
  });
});
