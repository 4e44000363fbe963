/** A commit costs what it changes, and the shortcuts to that give the same results as the long way. */
import { expect, it, vi } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import { requireEncoding } from '../../../../runtime/kernel/durable-state/storable.ts';
import { patchBetween, patched } from '../../../../runtime/node/instances/patch.ts';
import type { Patch } from '../../../../runtime/node/instances/patch.ts';
import { seededRandom } from '../../../../runtime/testing/seeded-random.ts';
import { encodeVersion } from '../../../../runtime/tla/codec/encode.ts';
import * as tla from '../../../../runtime/tla/index.ts';
import { makeSet } from '../../../../runtime/tla/sets/enumerated-set.ts';
import { difference } from '../../../../runtime/tla/sets/operators.ts';
import { load, spec } from '../../../compiler/emit/harness.ts';
import { settle, testNode } from '../fixtures.ts';
import type { Factory } from '../fixtures.ts';
import { lasting } from './shop.ts';

const { newAFan, newASeen } = load(
  spec(`
    archetype AFan(ref work[_], items) variables open = {}, lost = {}; {
      spread: while (open # items) { with (i \\in items \\ open) { work[i] := i; open := open \\cup {i}; } };
      gather: while (open # {}) {
        with (i \\in open, result = work[i]) { open := open \\ {i}; if (~result.ok) { lost := lost \\cup {i}; } }
      }
    }
    archetype ASeen(ref api, seen) {
      serve: while (TRUE) { with (c = api) { seen := seen \\cup {c.request}; api := [id |-> c.id, reply |-> 1]; } }
    }`),
) as Record<'newAFan' | 'newASeen', Factory>;

const range = (count: number): number[] => Array.from({ length: count }, (_, index) => index);

it('a fan-out asks each task a few times, and a restart interrupts exactly the open ones', async () => {
  const storage = lasting();
  const work = (item: number): Promise<number> | number => (item % 3 === 0 ? new Promise(() => {}) : item);
  const asked = vi.spyOn(rt.Task.prototype, 'isUnderWay', 'get');
  for (const status of ['running', 'finished']) {
    const node = await testNode({ storage });
    const fans = await node.instances('fan', newAFan, {
      params: () => ({ work: rt.newIncrementalMap(() => node.task(work)) }),
    });
    if (!(await fans.start('a', { items: new Set(range(300)) })))
      expect((await fans.wait('a')).variables['lost']).toEqual(new Set(range(100).map((n) => 3 * n)));
    await settle();
    expect((await fans.get('a'))?.status).toBe(status);
    await node.close();
  }
  expect(asked.mock.calls.length).toBeLessThan(5 * 300);
  asked.mockRestore();
});

async function openSeen(storage: rt.Storage) {
  const node = await testNode({ storage });
  const all = await node.instances('seen', newASeen, { params: () => ({ api: node.endpoint() }) });
  const seen = new Set(range(600).map((n) => `${n} `.repeat(20)));
  await all.start('a', { seen });
  const add = (n: number): Promise<unknown> => (seen.add(`${n * 7}!`), all.call('a', 'api', `${n * 7}!`));
  return { node, all, seen, add };
}

it('a small change to a large state writes little, survives a restart, and leaves nothing behind', async () => {
  const storage = lasting();
  const { node, seen, add } = await openSeen(storage);
  const write = vi.spyOn(storage, 'write');
  for (const n of range(100)) await add(n);
  const sizes = write.mock.calls.flatMap(([batch]) =>
    batch.map((one) => (one.kind === 'put' ? one.value.length : 0)),
  );
  expect(sizes.reduce((a, b) => a + b)).toBeLessThan(100 * 5000);
  await node.close();
  const { all } = await openSeen(storage);
  expect((await all.list())[0]?.variables).toEqual({ seen });
  await all.delete('a');
  expect(await storage.entries('instances:')).toEqual([]);
});

it('a reader follows a base that is replaced under it, and reports one that is lost', async () => {
  const storage = lasting();
  const { all, seen, add } = await openSeen(storage);
  await add(0);
  const get = storage.get.bind(storage);
  vi.spyOn(storage, 'get')
    .mockImplementationOnce(get)
    .mockImplementationOnce(async (key) => {
      for (const n of range(100)) await add(n);
      return get(key);
    });
  expect(await all.get('a').then((one) => one?.variables, String)).toEqual({ seen });
  await storage.write([{ kind: 'delete', key: 'instances:seen:base:a' }]);
  await expect(all.get('a')).rejects.toMatchObject({ code: 'STORAGE_CORRUPT' });
});

it('a patch gives back any bytes (seed 1)', () => {
  const random = seededRandom(1);
  const below = (limit: number): number => Math.floor(random() * limit);
  for (const round of range(300)) {
    const some = (most: number): number[] => range(below(most)).map(() => below(1 + (round % 5)));
    const bytes = some(round);
    const base = Uint8Array.from(bytes);
    for (const _ of range(below(4))) bytes.splice(below(bytes.length + 1), below(30), ...some(30));
    expect([...patched(base, patchBetween(base, Uint8Array.from(bytes), Infinity) as Patch)]).toEqual(bytes);
  }
});

it('remembered encodings and differences equal fresh ones (seed 2)', () => {
  const random = seededRandom(2);
  const leaves = new WeakMap();
  const all = makeSet(range(400));
  let done = makeSet(range(200));
  let map: tla.Value = tla.toValue(new Map(range(200).map((n) => [n, { a: n }])));
  for (const round of range(150)) {
    const n = Math.floor(random() * 450);
    done = round % 4 === 0 ? done.without(n) : done.with(n);
    expect(difference(all, done).toArray().join()).toBe(
      range(400)
        .filter((one) => !done.has(one))
        .join(),
    );
    map = tla.mergeFunctions(tla.singletonFunction(n, tla.toValue({ [`f${n % 3}`]: n })), map);
    const state = tla.toValue([
      round % 7 === 0 ? { other: 1 } : 0,
      map,
      round % 5 === 0 ? tla.domain(map) : 0,
    ]);
    expect(Buffer.compare(encodeVersion(state, leaves), tla.encodeValue(state))).toBe(0);
  }
});

it.each<[string, tla.Value, (whole: never, part: tla.Value) => tla.Value]>([
  [
    'set',
    makeSet(range(99).map((n) => tla.makeTuple(n, n))),
    (set: ReturnType<typeof makeSet>, part) => set.with(tla.makeTuple(-set.size, part)),
  ],
  [
    'queue',
    tla.toValue(range(99)),
    (queue: tla.TlaTuple, part) => queue.append(part).slice(1, 100).with(0, 0),
  ],
  [
    'function',
    tla.toValue(new Map(range(99).map((n) => [n, n]))),
    (map, part) => tla.exceptPath(map, [5], () => part),
  ],
])('a part without a stored form is found in a large %s', (_, first, add) => {
  const second = add(first as never, 1);
  requireEncoding(second, first);
  const deep = range(252).reduce<tla.Value>((inner) => tla.makeTuple(inner), 0);
  expect(() => requireEncoding(add(second as never, deep), second)).toThrow('nested');
});
