/** Runs whose maps, names and outputs differ from those of the model. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { validateTrace } from 'mpcal-ts/checker';
import * as rt from 'mpcal-ts/runtime';
import { simulate } from 'mpcal-ts/testing';
import { describe, expect, it } from 'vitest';
import { sized } from '../../../bulk.ts';
import { temporaryFolder } from '../../../cli/harness.ts';
import { testNode } from '../../../runtime/node/fixtures.ts';
import type { Factory } from '../../../runtime/node/fixtures.ts';
import { loadCompiled } from '../../../specs/compiled-spec.ts';
import { end } from '../recordings.ts';
import { count, judged, raise, stay } from './guests.ts';

const spec = fileURLToPath(new URL('batches.tla', import.meta.url));
const { newABatch, newAFeed } = (await loadCompiled('batches', readFileSync(spec, 'utf8'))) as Record<
  'newABatch' | 'newAFeed',
  Factory
>;
const openHost = (): Promise<rt.SystemNode> => rt.openNode({ self: 'host', directory: 'data' });

it('two names with one id conform under crashes, with other indices than the model has', async () => {
  const host = async (): Promise<void> => {
    const node = await openHost();
    const params = (): object => ({ work: rt.newIncrementalMap(() => node.task(() => node.sleep(50))) });
    const all = Object.entries({ north: ['tea', 'x'], south: [7, 8, 9] }).map(async ([name, items]) => {
      const batches = await node.instances(name, newABatch, { params } as never);
      await batches.start('1', { items: new Set<rt.Plain>(items) } as never);
      await batches.wait('1');
      await batches.delete('1');
    });
    await Promise.all(all);
  };
  const options = { spec, seeds: sized(3, 40), faults: ['crash'], directory: temporaryFolder() } as const;
  const { notes } = await simulate(options, (world) => world.start('host', host).result());
  expect(notes.join('\n')).toMatch(/has 2 instances.*judged apart.*elements of ABatch.work/s);
});

describe('one name and id', () => {
  it('may be on two nodes that each have a directory', async () => {
    const host = (self: string) => async (): Promise<void> => {
      const node = await rt.openNode({ self, directory: 'data' });
      const params = (): object => ({ work: rt.newIncrementalMap(() => node.task(() => true)) });
      const batches = await node.instances('batch', newABatch, { params } as never);
      await batches.start('1', { items: new Set(['x']) } as never);
      await batches.wait('1');
    };
    const options = { spec, seeds: sized(2, 20), faults: ['crash'], directory: temporaryFolder() } as const;
    const { notes } = await simulate(options, (world) =>
      Promise.all(['a', 'b'].map((self) => world.start(self, host(self)).result())),
    );
    expect(notes.join()).toContain('judged apart');
  });

  it.each([
    ['its node has a new directory', { owner: 'a', node: 'b' }],
    ['its directory has a new node', { owner: 'b', node: 'a' }],
  ])('must not start again if %s', (_, header) => {
    const first = stay('1@a_s1', [count(1), end], { name: 'n', owner: 'a' });
    expect(judged([first, stay('1@b_s1', [count(1), end], { name: 'n', ...header })]).result).toBe('differs');
  });
});

describe('a second name with the same id', () => {
  const north = stay('1@a_s1', [count(1), raise('total', 0), end], { name: 'north' });
  const resultWith = (line: string, name = 'south'): string =>
    judged([north, stay('1@a_s2', [line, end], { name })]).result;

  it('is judged too', () => {
    expect([resultWith(count(1)), resultWith(count(2)), resultWith(count(1), 'north')]).toEqual([
      'conforms',
      'differs',
      'differs',
    ]);
  });

  it("is not rejected for reading the other's changes", () => {
    expect(resultWith(raise('total', 1))).toBe('undecided');
  });
});

it('the summary of a simulation has each kind of note once, from whichever seed', async () => {
  const host = async (): Promise<void> => {
    await (await openHost()).run(newAFeed, { durable: true, params: { out: rt.newOutputChannel() } });
  };
  const options = { spec, seeds: 12, faults: ['crash'], directory: temporaryFolder() } as const;
  const { notes } = await simulate(options, (world) => world.start('host', host).result());
  expect(notes.filter((note) => note.includes('lost'))).toEqual([
    expect.stringMatching(/^Seed \d+, and \d+ more like it: Counted as lost/),
  ]);
});

function configWith(text: string): string {
  const config = join(temporaryFolder(), 'own.cfg');
  writeFileSync(config, `SPECIFICATION Spec ${text}`);
  return config;
}

it('a map of tasks that is empty in the model gets the logged indices', async () => {
  const host = async (): Promise<void> => {
    const node = await openHost();
    const params = (): object => ({ work: rt.newIncrementalMap(() => node.task(() => true)) });
    const batches = await node.instances('batch', newABatch, { params } as never);
    await batches.start('1', { items: new Set(['tea', 'milk']) } as never);
    await batches.wait('1');
  };
  const options = {
    spec,
    config: configWith('CONSTANT Items = {}'),
    seeds: 1,
    faults: [],
    directory: temporaryFolder(),
  };
  const { notes } = await simulate(options, (world) => world.start('host', host).result());
  expect(notes.join()).toContain('elements of ABatch.work');
});

it.each(['consumer', 'receiver'])(
  'an invariant fails just if crashes have cost a slow %s an output',
  async (way) => {
    const runs: { readonly logs: Readonly<Record<string, string>>; readonly hasGap: boolean }[] = [];
    let got = 0;
    const host = async (): Promise<void> => {
      const node = await openHost();
      const consumer = (): Promise<void> => node.sleep(100 * (got += 1));
      const out = rt.newOutputChannel(way === 'consumer' ? { consumer } : {});
      const receive = (): Promise<void> =>
        out
          .receive()
          .then(consumer)
          .then(receive, () => undefined);
      await Promise.all([receive(), node.run(newAFeed, { durable: true, params: { out } })]);
    };
    const options = { spec, seeds: sized(6, 80), faults: ['crash'], directory: temporaryFolder() } as const;
    await simulate(
      { ...options, onRun: ({ logs }) => void runs.push({ logs, hasGap: got < 4 }) },
      (world) => {
        got = 0;
        return world.start('host', host).result();
      },
    );
    const config = configWith('INVARIANT NoGap');
    for (const { logs, hasGap } of runs) {
      const folder = temporaryFolder();
      for (const [name, text] of Object.entries(logs)) writeFileSync(join(folder, name), text);
      const { result } = await validateTrace({ spec, config, logs: folder, strict: true });
      expect(result !== 'conforms', Object.values(logs).join('')).toBe(hasGap);
    }
    expect(runs.some(({ logs, hasGap }) => hasGap && Object.values(logs).join().includes('queued'))).toBe(
      true,
    );
  },
);

describe('the recording of a durable archetype', () => {
  async function record(
    storage: rt.Storage,
    consume: (directory: string) => void = () => undefined,
  ): Promise<string> {
    const directory = temporaryFolder();
    const node = await testNode({ self: 'host', storage });
    const out = rt.newOutputChannel({ consumer: () => consume(directory) });
    await node.run(newAFeed, { durable: true, params: { out } }, rt.withTracing({ directory }));
    return directory;
  }

  it('says that an output has left before a consumer can end the process', async () => {
    let text: string | undefined;
    await record(rt.newMemoryStorage(), (directory) => {
      text ??= readFileSync(join(directory, readdirSync(directory).join()), 'utf8');
    });
    expect(text).toContain('{"released":');
  });

  it.each([3, 4])('says that the host has taken %d outputs, even after the end', async (taken) => {
    const storage = rt.newMemoryStorage();
    const directory = temporaryFolder();
    const out = rt.newOutputChannel();
    const node = await testNode({ self: 'host', storage });
    await Promise.all([
      out.receive(),
      node.run(newAFeed, { durable: true, params: { out } }, rt.withTracing({ directory })),
    ]);
    for (let got = 1; got < taken; got += 1) await out.receive();
    const conforms = async (...logs: string[]): Promise<boolean> =>
      (await validateTrace({ spec, config: configWith('INVARIANT NoGap'), logs, strict: true })).result ===
      'conforms';
    expect([await conforms(directory), await conforms(directory, await record(storage.crash()))]).toEqual([
      true,
      taken === 4,
    ]);
  });

  it('says that it had finished before', async () => {
    const storage = rt.newMemoryStorage();
    const first = await record(storage);
    const second = await record(storage.crash());
    const { result, notes } = await validateTrace({ spec, logs: second });
    expect([result, notes.join()]).toEqual([
      'nothing-checked',
      expect.stringContaining('AFeed("host") had finished in an earlier run'),
    ]);
    expect((await validateTrace({ spec, logs: [first, second] })).result).toBe('conforms');
  });
});
