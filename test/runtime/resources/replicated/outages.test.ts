/** Replicas that are cut off, or lose their data. */
import { simulate } from 'mpcal-ts/testing';
import type { World } from 'mpcal-ts/testing';
import { expect, it } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import { testNode } from '../../node/fixtures.ts';
import { add, updating } from './fixtures.ts';
import type { Update } from './fixtures.ts';

const quiet = { spec: false, faults: [], seeds: [0] } as const;

/** Three replicas without disks, which have agreed on the value 1. */
async function replicas(world: World) {
  const start = (self: number) =>
    world.start(`n${self}`, async () => {
      const codes: unknown[] = [];
      const environment = {
        ...rt.nodeEnvironment(),
        warn: (problem: Error) => codes.push(Object(problem).code),
      };
      const node = await rt.openNode({
        self,
        listen: `n${self}:1`,
        peers: (id) => `n${String(id)}:1`,
        environment,
      });
      const x = await node.replicated('x', 0, { replicas: [1, 2, 3], lingerMilliseconds: 0 });
      return { node, x, codes, update: (change: Update) => node.run(updating(change), { params: { x } }) };
    });
  const all = [start(1), start(2), start(3)] as const;
  await all[0].call(({ update }) => update(add));
  await world.sleep(500);
  return all;
}

it('a section that only reads waits for a majority, and sees the writes that it had missed', async () => {
  let seen: unknown[] = [];
  await simulate(quiet, async (world) => {
    const [a, b, c] = await replicas(world);
    world.partition([a], [b, c], { milliseconds: 2000 });
    await b.call(({ update }) => update(add));
    let last = 0;
    const reading = a.call(({ update }) => update((value) => (last = value)));
    await world.sleep(100);
    const during = await a.call(({ node }) => node.inspect());
    await reading;
    seen = [during, last];
  });
  expect(seen).toMatchObject([[{ status: 'waiting', waitsFor: ['x'] }], 2]);
});

it('a replica warns once of each peer that has begun another history, and keeps its own', async () => {
  let seen: unknown[] = [];
  await simulate(quiet, async (world) => {
    const [a, b, c] = await replicas(world);
    world.partition([a], [b, c], { milliseconds: 3000 });
    await Promise.all([b, c].map((member) => member.crash({ milliseconds: 100 })));
    await b.retry(({ update }) => update(() => 7));
    await world.sleep(8000);
    seen = await a.call(({ x, codes }) => [x.value, ...codes.filter((code) => code === 'REPLICA_FOREIGN')]);
  });
  expect(seen).toEqual([1, 'REPLICA_FOREIGN', 'REPLICA_FOREIGN']);
});

it('a replica whose id is a string opens its own disk, and no other does', async () => {
  const open = async (self: string, storage: rt.Storage) => {
    const node = await testNode({ self, storage });
    const x = await node.replicated('x', 0, { replicas: [self] });
    await node.run(updating(add), { params: { x } });
    await node.close();
    return x.value;
  };
  const storage = rt.newMemoryStorage();
  await open('east of a:1', storage);
  await expect(open('east of a:1', storage.crash())).resolves.toBe(2);
  await expect(open('west', storage.crash())).rejects.toMatchObject({ code: 'STORAGE_IDENTITY_MISMATCH' });
});
