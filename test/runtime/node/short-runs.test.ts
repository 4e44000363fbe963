import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import * as rt from '../../../runtime/index.ts';
import { partsOf } from '../../../runtime/kernel/ending/owned-resources.ts';
import { ManualClock } from '../../../runtime/testing/index.ts';
import { collectGarbage } from '../../retained-memory.ts';
import { eventually, settle } from '../../waiting.ts';
import { project } from '../assumptions/specs.ts';
import { register } from '../resources/nested/hosts.ts';
import { testNode } from './fixtures.ts';

/** Processes with the parameters `r` and `out`. `r` has an index if the code uses one. */
function job(macro: string, initial: string, code: string) {
  const index = code.includes('r[') ? '[_]' : '';
  return project(
    `archetype A(ref r${index}, ref out) { l: ${code} }
    process (P \\in 1..9) == instance A(${initial}, <<>>) ${macro && `mapping @1${index} via ${macro}`} mapping @2 via OutputChannel;`,
  );
}

const out = (): void => undefined;
const hour = 3_600_000;

/** Follows objects without keeping them in memory. */
class Census {
  private readonly references: WeakRef<object>[] = [];

  /** Follows the resources of a context. */
  readonly config: rt.MPCalContextConfig = (settings) => {
    for (const part of [...settings.refParams.values()].flatMap(partsOf)) this.follow(part);
    if (settings.durableState !== undefined) this.follow(settings.durableState.variable);
  };

  follow<Thing extends object>(thing: Thing): Thing {
    this.references.push(new WeakRef(thing));
    return thing;
  }

  /** The classes of the objects that are still in memory. */
  async survivors(): Promise<string[]> {
    expect(this.references).not.toEqual([]);
    // On a busy machine, V8's compiler may still hold an object on its own thread.
    for (let round = 1; ; round += 1) {
      await settle();
      collectGarbage();
      const names = this.references.flatMap((reference) => reference.deref()?.constructor.name ?? []);
      if (names.length === 0 || round === 5) return names;
      await sleep(50);
    }
  }
}

describe.each(['run', 'start'] as const)('a finished node.%s leaves nothing in memory', (method) => {
  async function finish(node: rt.SystemNode, ...args: Parameters<rt.SystemNode['run']>): Promise<void> {
    await (method === 'run' ? node.run(...args) : (await node.start(...args)).running);
  }

  it.each<[string, string, string, unknown]>([
    ['Task', 'NewTask({Ok(1)})', 'r := 2; m: out := r.value', { work: () => 1, timeoutMilliseconds: hour }],
    ['Task', '[i \\in 1..2 |-> NewTask({Ok(1)})]', 'r[1] := 1; r[2] := 2', { work: () => 1, concurrency: 1 }],
    ['Timer', 'NewTimer', 'await r', 1],
    ['Channel', 'NewChannel(1)', 'r := 1', undefined],
    ['IntervalChannel', 'NewIntervalChannel(1, "tick")', 'out := r', 1],
    ['InputChannel', 'NewInputChannel({1}, 2)', 'out := r', { inputs: [1, 2, 3, 4, 5], capacity: 1 }],
    ['SingleOutputChannel', '<<>>', 'r := 1', out],
    ['', '0', 'r := r + 1', undefined],
    ['FileSystem', 'NewFiles({"a"})', 'r["a"] := "text"', 'folder'],
  ])('of "%s" from %s', async (macro, initial, code, given) => {
    const { newA, folder, recorded } = job(macro, initial, code);
    const node = await testNode({ storage: rt.newMemoryStorage() });
    const census = new Census();
    const params = { r: given === 'folder' ? folder : given, out };
    await finish(node, newA as never, { params } as never, census.config, recorded);
    await finish(node, newA as never, { self: 2, params, durable: { name: 'job' } } as never, census.config);
    // The stack trace of a warning refers to its context.
    node.warnings.length = 0;
    expect(await census.survivors()).toEqual([]);
  });

  it.each<[string, string, string, unknown]>([
    ['Timer', 'NewTimer', 'await r', hour],
    ['IntervalChannel', 'NewIntervalChannel(1, "tick")', 'await r = "tick"', hour],
    ['FailureDetector', 'NewFailureDetector({2})', 'await r[2]', 'monitor'],
  ])('and no alarm of a %s', async (macro, initial, wait, given) => {
    const index = wait.includes('r[') ? '[_]' : '';
    const { newA } = project(`archetype A(ref r${index}, ref go) { l: either { ${wait} } or { await go } }
      process (P = 1) == instance A(${initial}, NewInputChannel({TRUE}, 1))
        mapping @1${index} via ${macro} mapping @2 via InputChannel;`);
    const clock = new ManualClock();
    const node = await testNode({ environment: { ...rt.nodeEnvironment(), clock } });
    const monitor = await rt.newMonitor('127.0.0.1:0', await testNode());
    onTestFinished(() => monitor.close());
    const r = given === 'monitor' ? { monitors: { 2: monitor.address } } : given;
    const go = rt.newInputChannel();
    const census = new Census();
    const finished = finish(node, newA as never, { params: { r, go } } as never, census.config);
    await eventually(() => clock.timersPending > 0);
    go.push(true);
    await finished;
    expect(clock.timersPending).toBe(0);
    expect(new Set(await census.survivors())).toEqual(new Set(['InputChannel']));
    expect(go.length).toBe(0);
  });
});

it('a timer in a shared map still wakes one run after another has finished', async () => {
  const { newA } = project(`archetype A(ref r[_]) { l: if (self = 1) { await r[1] } else { r[1] := FALSE } }
    variables v = [i \\in {1} |-> NewTimer];
    process (P \\in 1..2) == instance A(ref v[_]) mapping v[_] via Timer;`);
  const clock = new ManualClock();
  const node = await testNode({ environment: { ...rt.nodeEnvironment(), clock } });
  const params = { r: { milliseconds: 1000, onOneNode: true } };
  const waiting = node.run(newA as never, { self: 1, params } as never);
  await eventually(() => clock.timersPending > 0);
  await node.run(newA as never, { self: 2, params } as never);
  expect(clock.timersPending).toBe(1);
  clock.advance(1000);
  await waiting;
});

describe('a node lets go', () => {
  it('of the endpoints that node.start has handed out, but for the last few that were called', async () => {
    const { newA } = job(
      'Endpoint',
      'NewEndpoint({1}, 1)',
      'with (c = r) { r := [id |-> c.id, reply |-> 1] }',
    );
    const node = await testNode();
    const census = new Census();
    const serve = async (): Promise<void> => {
      const { resources, running } = await node.start(newA, { self: 2, params: { out } });
      await census.follow((resources as { r: rt.Endpoint }).r).call(1);
      await running;
    };
    for (let count = 0; count < 100; count += 1) await serve();
    expect((await census.survivors()).length).toBeLessThan(12);
  });

  it('of the resources that the host has made for one run, and dropped', async () => {
    const { newA } = job('Task', '[i \\in 1..2 |-> NewTask({Ok(1)})]', 'r[1] := 1; m: out := r[1].value');
    const node = await testNode();
    const census = new Census();
    const params = () => ({
      r: rt.newIncrementalMap(() => census.follow(node.task(() => 1))),
      out: rt.newOutputChannel(),
    });
    await node.run(newA, { self: 2, params: params() }, census.config);
    expect(await census.survivors()).toEqual([]);
  });

  it.each<[string, (node: rt.SystemNode) => rt.Resource | Promise<rt.Resource>]>([
    ['stored variable', (node) => node.persistent('v', 0)],
    ['nested archetype', (node) => node.nested(register(rt.newLocalSharedVariable(0)))],
  ])('of a %s that the host has closed', async (_, create) => {
    const { newA } = job('', '0', 'r := r + 1');
    const node = await testNode({ storage: rt.newMemoryStorage() });
    const census = new Census();
    const useOnce = async (): Promise<void> => {
      const r = await create(node);
      await node.run(newA, { params: { r, out } }, census.config);
      await r.close();
    };
    await useOnce();
    expect([await census.survivors(), node.inspect()]).toEqual([[], []]);
  });

  it('of the resources of a refused start', async () => {
    const { newA } = job('Persistent', '0', 'r := 1');
    const node = await testNode({ storage: rt.newMemoryStorage() });
    const census = new Census();
    const outcome = await node
      .run(newA, { self: 2, params: { out }, waive: ['nothing'] }, census.config)
      .catch((error: Error) => error.name);
    expect([outcome, await census.survivors()]).toEqual(['ContextConfigError', []]);
  });

  it.each([
    ['Persistent', '0', 'r := r + 1; out := r', [1, 2]],
    [
      'PersistentLog',
      'NewLog(<<>>)',
      'r := [cmd |-> "log_concat", entries |-> <<1>>]; out := r',
      [[1], [1, 1]],
    ],
  ])(
    'of the %s of a process, and reads it again for the next run',
    async (macro, initial, code, expected) => {
      const { newA } = job(macro, initial, code);
      const node = await testNode({ storage: rt.newMemoryStorage() });
      const census = new Census();
      const outputs: unknown[] = [];
      const params = { out: (value: unknown) => outputs.push(value) };
      await node.run(newA, { self: 2, params }, census.config);
      await node.run(newA, { self: 2, params }, census.config);
      expect([outputs, await census.survivors()]).toEqual([expected, []]);
    },
  );

  it('of a stored variable with a name of its own, but gives the next run that name', async () => {
    const { newA } = job('Persistent', '0', 'r := r + 1; out := r');
    const node = await testNode({ storage: rt.newMemoryStorage() });
    const census = new Census();
    const outputs: unknown[] = [];
    const params = { out: (value: unknown) => outputs.push(value) };
    await node.run(newA, { self: 2, params: { ...params, r: { name: 'renamed' } } }, census.config);
    await node.run(newA, { self: 2, params }, census.config);
    expect([outputs, await census.survivors()]).toEqual([[1, 2], []]);
  });

  it('of a stored variable from node.start once the host has closed it, and not before', async () => {
    const { newA } = job('Persistent', '0', 'r := r + 1');
    const node = await testNode({ storage: rt.newMemoryStorage() });
    const census = new Census();
    const runTwice = async (): Promise<unknown> => {
      const { resources, running } = await node.start(newA, { self: 2, params: { out } }, census.config);
      await running;
      await node.run(newA, { self: 2, params: { out } });
      const { r } = resources as { r: rt.PersistentVariable };
      await r.close();
      return r.data;
    };
    expect([await runTwice(), await runTwice()]).toEqual([2, 4]);
    expect(await census.survivors()).toEqual([]);
  });

  it('of a resource that the host has made for one instance', async () => {
    const { newA } = job('Task', 'NewTask({Ok(1)})', 'out := 1');
    const node = await testNode({ storage: rt.newMemoryStorage() });
    const census = new Census();
    const channels = new Map([[2, census.follow(rt.newOutputChannel())]]);
    const params = (self: number) => ({ r: () => 1, out: channels.get(self) });
    const jobs = await node.instances('job', newA, { params } as never);
    await jobs.start(2);
    await jobs.wait(2);
    channels.clear();
    expect(await census.survivors()).toEqual([]);
  });
});

describe('after a run has ended', () => {
  it('its slow consumer has got all outputs', async () => {
    const { newA } = job('', '0', 'while (r < 5) { r := r + 1; out := r }');
    const outputs: unknown[] = [];
    const slowly = async (value: unknown): Promise<void> => {
      await settle();
      outputs.push(value);
    };
    await (await testNode()).run(newA, { params: { out: slowly } });
    expect(outputs).toEqual([1, 2, 3, 4, 5]);
  });

  it('the resources from node.start keep their values, and serve the next run', async () => {
    const { newA } = job('Timer', 'NewTimer', 'r := TRUE; m: await r; out := self');
    const node = await testNode();
    const { resources, running } = await node.start(newA, { self: 2, params: { r: 1 } });
    await running;
    await settle();
    collectGarbage();
    await node.run(newA, { self: 3, params: resources });
    const channel = (resources as { out: rt.OutputChannel }).out;
    expect([await channel.receive(), await channel.receive()]).toEqual([2, 3]);
  });

  it('a failure detector from node.start monitors again for the next run', async () => {
    const { newA } = job('FailureDetector', 'NewFailureDetector({2})', 'await r[2]');
    const node = await testNode();
    const monitor = await rt.newMonitor('127.0.0.1:0', node);
    const r = { monitors: { 2: monitor.address }, pullIntervalMilliseconds: 1 };
    const { resources, running } = await node.start(newA, { params: { r, out } });
    await running;
    await expect(node.run(newA, { params: resources })).resolves.toBeUndefined();
    await monitor.close();
  });

  it('the elements of a shared map serve the next run', async () => {
    const { newA } =
      project(`archetype A(ref r[_], ref out) { l: if (self = 1) { r[3] := 7 } else { out := r[3] } }
      variables v = [i \\in 1..3 |-> NewChannel(1)];
      process (P \\in 1..2) == instance A(ref v[_], <<>>) mapping v[_] via Channel mapping @2 via OutputChannel;`);
    const node = await testNode();
    const params = { r: { onOneNode: true }, out: vi.fn() };
    await node.run(newA, { self: 1, params });
    await expect(node.run(newA, { self: 2, params })).resolves.toBeUndefined();
    expect(params.out.mock.calls).toEqual([[7]]);
  });

  it('a closing node closes a resource of your own class, even if you have dropped it', async () => {
    const closed = vi.fn();
    class Spool extends rt.LocalSharedVariable {
      override async close(): Promise<void> {
        closed();
        await super.close();
      }
    }
    const { newA } = job('', '[i \\in 1..2 |-> 0]', 'r[1] := 1');
    const node = await testNode();
    await node.run(newA, { params: { r: rt.newIncrementalMap(() => new Spool(0)), out } });
    await settle();
    collectGarbage();
    expect(closed).not.toHaveBeenCalled();
    await node.close();
    expect(closed).toHaveBeenCalled();
  });

  it.each<[string, () => [rt.Resource, () => Promise<unknown>]]>([
    ['call', (end = rt.newEndpoint()) => [end, () => end.call(1)]],
    ['receive', (end = rt.newOutputChannel()) => [end, () => end.receive()]],
    ['single receive', (end = rt.newSingleOutputChannel()) => [end, () => end.receive()]],
    ['send', (end = rt.newInputChannel({ capacity: 1 })) => [end, () => end.send(1).then(() => end.send(2))]],
  ])(
    'a closing node rejects a waiting %s, although nothing else refers to the resource',
    async (_, create) => {
      const { newA } = job('', '0', 'out := 1');
      const node = await testNode();
      const codes: unknown[] = [];
      const beginToWait = async (): Promise<void> => {
        const [r, wait] = create();
        await node.run(newA, { self: 2, params: { r, out } });
        wait().catch(({ code }: rt.ResourceError) => codes.push(code));
      };
      await beginToWait();
      await settle();
      collectGarbage();
      await node.close();
      await settle();
      expect(codes).toEqual(['RESOURCE_CLOSED']);
    },
  );
});
