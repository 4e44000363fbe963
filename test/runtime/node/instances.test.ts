/** A node that runs one instance of an archetype for each order. */
import { runInNewContext } from 'node:vm';
import { describe, expect, it } from 'vitest';
import { schema } from '../../../runtime/generated.ts';
import * as rt from '../../../runtime/index.ts';
import { Harness } from '../../../runtime/testing/index.ts';
import { outputTo, spec, testNode } from './fixtures.ts';

describe('a node with several instances', () => {
  it('keeps a bound resource open until it closes itself', async () => {
    const results: rt.Plain[] = [];
    const node = await testNode();
    const params = { work: rt.newTask(() => 1), out: outputTo(results) };
    for (const self of [1, 2]) await node.run(spec.newACaller, { self, params });
    expect(results).toHaveLength(2);
    await node.close();
    await expect((await testNode()).run(spec.newACaller, { params })).rejects.toThrow('closed');
  });

  it("stops the host's waits when the node's own archetype finishes, until the next one starts", async () => {
    const node = await testNode();
    const out = rt.newOutputChannel();
    const api = rt.newEndpoint();
    const single = rt.newSingleOutputChannel();
    const closed = { code: 'RESOURCE_CLOSED' };
    const work = rt.newHashMap([
      [1, api],
      [2, single],
    ]);
    const waits = [api.call(1), single.receive()].map((wait) => expect(wait).rejects.toMatchObject(closed));
    await node.run(spec.newAFailing, {
      params: { gate: Object.assign(rt.newDummy(false), { innerResources: () => [work] }) },
    });
    await Promise.all(waits);
    for (const channel of [out, out, single]) {
      const running = node.run(spec.newACaller, { params: { work: rt.newTask(() => 1), out: channel } });
      expect(rt.fromValue(await channel.receive())).toEqual({ ok: true, value: 1 });
      if (channel === out) await expect(out.receive()).rejects.toMatchObject(closed);
      await running;
    }
  });

  it("keeps the calls to the node's endpoint for the next archetype", async () => {
    const node = await testNode();
    const api = node.endpoint();
    const call = api.call('add');
    const gate = Object.assign(rt.newDummy(false), { innerResources: () => [api] });
    await node.run(spec.newAFailing, { params: { gate } });
    void node.run(spec.newACounter, { params: { api, left: 1, step: 1 } });
    expect(await call).toEqual({ count: 1, left: 0 });
  });

  it("gives a persistent variable's committed value as `data`", async () => {
    const kept = await (await testNode({ storage: rt.newMemoryStorage() })).persistent('kept', 0);
    kept.write(new Harness().attempt(), 1);
    expect(kept.data).toBe(0);
  });

  it('lets the host wait for the output of the next instance', async () => {
    const node = await testNode();
    const out = rt.newOutputChannel();
    const both = Promise.all([out.receive(), out.receive()]);
    for (const self of [1, 2])
      await node.run(spec.newACaller, { self, params: { work: rt.newTask(() => 1), out } });
    expect(await both).toHaveLength(2);
  });

  async function counters() {
    const node = await testNode({ storage: rt.newMemoryStorage() });
    return (name: string, api: rt.Endpoint, more: object = { step: 1 }): Promise<void> =>
      node.run(spec.newACounter, { durable: { name }, params: { api, left: 9, ...more } });
  }

  it('goes on after a refused start, which rejects its calls and may be tried again', async () => {
    const start = await counters();
    const api = rt.newEndpoint();
    const early = expect(api.call('add')).rejects.toThrow('step');
    await expect(start('a', api, {})).rejects.toThrow('step');
    await early;
    await expect(api.call('add')).rejects.toThrow(/no archetype answers the endpoint, because .*step/u);
    void start('a', api);
    expect(await api.call('add')).toEqual({ count: 1, left: 8 });
  });

  it.each(['the same', 'another'])(
    'refuses a second start of a running name with %s endpoint',
    async (which) => {
      const start = await counters();
      const api = rt.newEndpoint();
      void start('a', api);
      await expect(start('a', which === 'another' ? rt.newEndpoint() : api)).rejects.toThrow('its own name');
      expect(await api.call('add')).toEqual({ count: 1, left: 8 });
    },
  );

  it.each([
    ['has its own self', { self: 2 }, 0],
    ['has a name', { durable: { name: 'a' } }, 0],
    ['is not the first', {}, 1],
  ])('stays open after a refused start that %s', async (_, bindings, earlier) => {
    const node = await testNode({ storage: rt.newMemoryStorage() });
    const run = (): Promise<void> => node.run(spec.newAFailing, { params: { gate: rt.newDummy(false) } });
    if (earlier > 0) await run();
    await expect(node.run(spec.newACaller, { ...bindings, params: {} })).rejects.toThrow('work');
    await expect(run()).resolves.toBeUndefined();
  });

  it('rejects the calls to an endpoint in a map, if its start is refused', async () => {
    const node = await testNode();
    const api = rt.newEndpoint();
    const params = { net: rt.newHashMap([[1, api]]) };
    await expect(node.run(spec.newASender, { self: 2, params })).rejects.toThrow(rt.ContextConfigError);
    await expect(api.call('add')).rejects.toThrow('no archetype answers');
  });

  it('closes if its only start is refused', async () => {
    const node = await testNode();
    await expect(node.run(spec.newACaller, { params: {} })).rejects.toThrow('work');
    await expect(node.run(spec.newAFailing, { params: {} })).rejects.toThrow('the node is closed');
  });
});

it('a migrated persistent variable is stored although no section changes it', async () => {
  let disk = rt.newMemoryStorage();
  const life = async <T extends rt.Plain>(
    initial: T,
    options: rt.PersistentVariableOptions<T>,
  ): Promise<T> => {
    const node = await testNode({ storage: disk });
    const variable = await node.persistent('x', initial, options);
    if (!variable.wasOnDisk)
      await node.run(spec.newACaller, { params: { work: node.task(() => 1), out: variable } });
    await node.close();
    disk = disk.crash();
    return variable.data;
  };
  await life<rt.Plain>(0, {});
  expect(await life('', { schema: schema.string, migrate: () => 'new' })).toBe('new');
  expect(await life('', { schema: schema.string })).toBe('new');
});

describe('a task', () => {
  async function outcomeOf(work: () => unknown): Promise<{ result: unknown; warnings: Error[] }> {
    const results: rt.Plain[] = [];
    const node = await testNode();
    await node.run(spec.newACaller, { params: { work: node.task(work), out: outputTo(results) } });
    return { result: results[0], warnings: node.warnings };
  }
  const cyclic = new Error('again');
  cyclic.cause = cyclic;
  const both = new AggregateError([new Error('v6'), new Error('v4')]);

  it.each<[string, unknown]>([
    ['TypeError', new TypeError()],
    ['fetch failed: v6; v4', new Error('fetch failed', { cause: both })],
    ['no answer: timeout', new Error('no answer: timeout', { cause: new Error('timeout') })],
    ['again', cyclic],
    ['{"status":402}', { status: 402 }],
    ['declined: {"status":402}', { message: 'declined', cause: { status: 402 } }],
    ['elsewhere: why', runInNewContext('new Error("elsewhere", { cause: "why" })')],
    ['an object that cannot be shown', Object.create(null)],
  ])('keeps the cause of its error: %s', async (error, thrown) => {
    const outcome = await outcomeOf(() => Promise.reject(thrown));
    expect(outcome).toEqual({ result: { ok: false, error }, warnings: [] });
  });

  it('warns if it has succeeded with a result that is no value', async () => {
    expect(await outcomeOf(() => ({ fee: 0.3 }))).toMatchObject({
      result: { ok: false },
      warnings: [{ code: 'RESOURCE_BAD_VALUE', message: expect.stringContaining('.fee') as string }],
    });
  });
});

describe('a mistake in the option durable', () => {
  it.each([{ title: 'order 1' }, 'order 1'])('gives a warning: %j', async (durable) => {
    const node = await testNode({ storage: rt.newMemoryStorage() });
    const params = {
      a: rt.newLocalSharedVariable(0),
      b: rt.newLocalSharedVariable(0),
      gate: rt.newImmutableResource(true),
    };
    await node.run(spec.newAPay, { durable: durable as rt.DurableOptions, params });
    expect(node.warnings.join()).toContain('the state is stored as "main"');
  });

  it('is refused by a factory, which would store nothing', () => {
    const bindings = { self: 1, durable: true, params: {} };
    expect(() => spec.newAPay(bindings)).toThrow('only node.run takes durable');
  });
});
