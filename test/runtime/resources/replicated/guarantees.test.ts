/** The guarantees of the manual's page on replicated variables that concern one replica and its disk. */
import { simulate } from 'mpcal-ts/testing';
import type { SimulatedNode, World } from 'mpcal-ts/testing';
import { describe, expect, it } from 'vitest';
import { schema } from '../../../../runtime/generated.ts';
import * as rt from '../../../../runtime/index.ts';
import { Backoff } from '../../../../runtime/resources/replicated/ports.ts';
import { Harness, ManualClock } from '../../../../runtime/testing/index.ts';
import { settle, testNode } from '../../node/fixtures.ts';
import { add, updating } from './fixtures.ts';
import type { Update } from './fixtures.ts';

const alone = { replicas: [1] };
const update = (node: rt.SystemNode, x: rt.Resource, change = add): Promise<void> =>
  node.run(updating(change), { params: { x } });

/** The disk of a single replica of `x` that has added 1. */
async function usedDisk(): Promise<rt.MemoryStorage> {
  const storage = rt.newMemoryStorage();
  const node = await testNode({ storage });
  await update(node, await node.replicated('x', 0, alone));
  return storage.crash();
}

describe('a replica with a disk', () => {
  it('learns a write only once that is on the disk', async () => {
    const storage = await usedDisk();
    const node = await testNode({ storage });
    const x = await node.replicated('x', 0, alone);
    await settle();
    storage.holdSyncs();
    const adding = update(node, x);
    await settle();
    const early = x.value;
    storage.releaseSyncs();
    await adding;
    expect([early, x.value]).toEqual([1, 2]);
  });

  it('fails the section if the disk fails, even a section without storage of its own', async () => {
    const storage = await usedDisk();
    const x = await (await testNode({ storage })).replicated('x', 0, alone);
    await settle();
    storage.failNextWrite();
    await expect(updating(add)({ self: 1, params: { x } }).run()).rejects.toThrow('simulated write error');
  });

  it('keeps variables with different names apart', async () => {
    const node = await testNode({ storage: await usedDisk() });
    expect((await node.replicated('y', 7, alone)).data).toBe(7);
  });

  it('refuses a disk that has other replicas', async () => {
    const peers = { 2: (await testNode({ listen: '127.0.0.1:0' })).address ?? '' };
    const node = await testNode({ storage: await usedDisk(), listen: '127.0.0.1:0', self: 1, peers });
    const options = { replicas: [1, 2], lingerMilliseconds: 0 };
    await expect(node.replicated('x', 0, options)).rejects.toThrow(rt.StoredStateError);
  });

  it('warns once of a copied directory, and goes on if it is the only replica', async () => {
    let storage = Object.assign(await usedDisk(), { incarnation: 'copy' });
    const lives: unknown[] = [];
    for (let life = 0; life < 2; life += 1) {
      const node = await testNode({ storage });
      const x = await node.replicated('x', 0, alone);
      await update(node, x);
      lives.push([x.value, ...node.warnings.map((warning) => Object(warning).code)]);
      storage = storage.crash();
    }
    expect(lives).toEqual([[2, 'REPLICA_COPIED'], [3]]);
  });
});

it('a write that breaks the type fails its section only if the value that it read was current', async () => {
  let last: unknown;
  await simulate({ spec: false, faults: [], seeds: 1 }, async (world) => {
    const start = (self: number) =>
      world.start(`n${self}`, async () => {
        const node = await rt.openNode({ self, listen: `n${self}:1`, peers: (id) => `n${String(id)}:1` });
        const x = await node.replicated('x', 0, { replicas: [1, 2, 3], schema: schema.natural });
        return (change: Update) => update(node, x, change).then(() => x.value, String);
      });
    const a = start(1);
    const b = start(2);
    const c = start(3);
    await world.sleep(1_000);
    world.partition([a], [b, c], { milliseconds: 3_000 });
    await b.call((change) => change(() => 5));
    last = await a.call((change) => change((value) => value - 1));
  });
  expect(last).toBe(4);
});

it('a replica waits one to two timeouts, and doubles that up to three times', () => {
  const clock = new ManualClock();
  const timer = new Backoff(100, { ...rt.nodeEnvironment(), clock, random: () => 0.5 });
  const section = (access: (attempt: rt.Attempt) => unknown): unknown => {
    const attempt = new Harness().attempt();
    const result = access(attempt);
    attempt.commitNow();
    return result;
  };
  const waits = ['longer', 'longer', 'same', 'longer', 'longer', 'reset'].map((command) => {
    section((attempt) => timer.write(attempt, command));
    const start = clock.nowMilliseconds();
    while (section((attempt) => timer.read(attempt)) === false) clock.advance(50);
    return clock.nowMilliseconds() - start;
  });
  expect(waits).toEqual([300, 600, 600, 1_200, 1_200, 150]);
});

it('a section without a majority waits, and its node warns after five seconds', async () => {
  const clock = new ManualClock();
  const environment = { ...rt.nodeEnvironment(), clock };
  const peers = { 2: (await testNode({ listen: '127.0.0.1:0' })).address ?? '' };
  const node = await testNode({ self: 1, listen: '127.0.0.1:0', peers, environment });
  const x = await node.replicated('x', 0, { replicas: [1, 2] });
  const running = update(node, x).catch(() => undefined);
  const pass = async (milliseconds: number): Promise<number> => {
    await settle();
    clock.advance(milliseconds);
    await settle();
    return node.warnings.filter((warning) => Object(warning).code === 'MAJORITY_MISSING').length;
  };
  const counts = [await pass(4_999), await pass(1)];
  let isClosed = false as boolean;
  void Promise.allSettled([running, node.close()]).then(() => (isClosed = true));
  while (!isClosed) await pass(1_000);
  expect([...counts, x.value]).toEqual([0, 1, 0]);
});

describe('closing one of two replicas', () => {
  /** Both have added 1, or only the first. Returns the outcome of `scene`, and the first one's warnings. */
  async function closing(
    secondAdds: boolean,
    scene: (world: World, first: Member, second: Member) => Promise<unknown>,
  ) {
    let result: unknown[] = [];
    await simulate({ spec: false, faults: [], seeds: [0] }, async (world) => {
      result = [];
      const start = (self: number): Member =>
        world.start(`n${self}`, async () => {
          const usual = rt.nodeEnvironment();
          const simulation = {
            ...(usual.simulation as NonNullable<typeof usual.simulation>),
            died: () => undefined,
          };
          const warn = (problem: Error): void => void (self === 1 && result.push(Object(problem).code));
          const node = await rt.openNode({
            self,
            listen: `n${self}:1`,
            peers: (id) => `n${String(id)}:1`,
            environment: { ...usual, simulation, warn },
            closeTimeoutMilliseconds: 2_000,
          });
          return { node, x: await node.replicated('x', 0, { replicas: [1, 2] }) };
        });
      const first = start(1);
      const second = start(2);
      for (const member of secondAdds ? [first, second] : [first])
        await member.call(({ node, x }) => update(node, x));
      result.unshift(await scene(world, first, second));
    });
    return result;
  }
  type Member = SimulatedNode<{ node: rt.SystemNode; x: rt.Resource }>;

  const secondsToClose = async (world: World, first: Member): Promise<number> => {
    const start = world.nowMilliseconds;
    await first.call(({ node }) => node.close());
    return Math.round((world.nowMilliseconds - start) / 1_000);
  };

  it('ends at once if the other has finished', async () => {
    expect(await closing(true, secondsToClose)).toEqual([0]);
  });

  it("lingers beyond the node's limit for one that has not used the variable, and then warns", async () => {
    expect(await closing(false, secondsToClose)).toEqual([5, 'REPLICAS_LEFT_BEHIND']);
  });

  it('rejects with RESOURCE_IN_DOUBT if a write has no majority yet', async () => {
    const outcomes = new Set<string>();
    for (let delay = 0; delay < 8; delay += 1) {
      const [outcome] = await closing(true, async (world, first, second) => {
        const adding = first.call(({ node, x }) => update(node, x).catch(({ cause }) => cause.code));
        await world.sleep(delay / 2);
        world.partition([first], [second], { milliseconds: Infinity });
        await world.sleep(100);
        return Promise.all([adding, first.call(({ node }) => node.close().catch(({ cause }) => cause.code))]);
      });
      outcomes.add(String(outcome));
    }
    expect([...outcomes].sort()).toEqual([',', 'RESOURCE_IN_DOUBT,RESOURCE_IN_DOUBT']);
  });
});
