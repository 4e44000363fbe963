import { describe, expect, it } from 'vitest';
import * as rt from '../../../runtime/index.ts';
import { drain } from '../../../runtime/node/grace.ts';
import { ManualClock } from '../../../runtime/testing/index.ts';
import { loadCompiled } from '../../specs/compiled-spec.ts';
import { outputTo, settle, testNode } from './fixtures.ts';
import type { Factory } from './fixtures.ts';

const text = `---- MODULE grace ----
  EXTENDS Naturals
  (* --mpcal grace {
    archetype ALoop(ref work, ref out) variables n = 0; {
      start: while (TRUE) { n := n + 1; work := n; take: out := work; }
    }
    archetype AChain(ref work, ref out) {
      first: work := 1; second: out := work; work := 2; last: out := work; again: work := 3;
    }
    archetype ABoth(ref work[_], ref out) {
      first: work[1] := 1; second: work[2] := 2; take: out := <<work[1], work[2]>>; again: work[3] := 3;
    }
    archetype AOwn(ref work[_], ref out) { start: while (TRUE) { work[self] := self; take: out := work[self]; } }
    archetype AForget(ref work, ref out) { start: work := 1; }
    archetype AServe(ref api, ref work) {
      serve: while (TRUE) {
        with (c = api) { if (c.request = "work") { work := 0; }; api := [id |-> c.id, reply |-> 1]; }
      }
    }
  } *)
  ====`;
type Name = 'Loop' | 'Chain' | 'Both' | 'Own' | 'Forget' | 'Serve';
const spec = (await loadCompiled('grace', text)) as Record<`newA${Name}`, Factory>;
const ok = (value: rt.Plain): object => ({ ok: true, value });
const grace = { graceMilliseconds: 1_000 };

/** A node on a manual clock, and a function for its tasks that ends when the test says so. */
async function open(storage: rt.Storage = rt.newMemoryStorage()) {
  const clock = new ManualClock();
  const node = await testNode({ storage, environment: { ...rt.nodeEnvironment(), clock } });
  const calls: { input: rt.Plain; signal: AbortSignal; end: (output: rt.Plain) => void }[] = [];
  const work = (input: rt.Plain, signal: AbortSignal): Promise<rt.Plain> =>
    new Promise((end) => calls.push({ input, signal, end }));
  const results: rt.Plain[] = [];
  return {
    clock,
    node,
    calls,
    work,
    results,
    inputs: () => calls.map(({ input }) => input),
    async run(factory: Factory, task: rt.Resource = node.task(work)): Promise<void> {
      void node.run(factory, { durable: true, params: { work: task, out: outputTo(results) } });
      await settle();
    },
    async end(call: number, output: rt.Plain): Promise<void> {
      calls[call]?.end(output);
      await settle();
    },
  };
}

/** A storage that outlives its nodes. */
function lasting(): ReturnType<typeof rt.newMemoryStorage> {
  return Object.assign(rt.newMemoryStorage(), { close: () => Promise.resolve() });
}

describe('the time limit of a task', () => {
  it('aborts the signal, and gives a failure', async () => {
    const { clock, node, calls, work, results, run } = await open();
    await run(spec.newALoop, node.task(work, { timeoutMilliseconds: 50 }));
    clock.advance(49);
    expect(calls[0]?.signal.aborted).toBe(false);
    clock.advance(1);
    await settle();
    expect(calls[0]?.signal.reason).toMatchObject({ code: 'TASK_TIMED_OUT' });
    expect(results).toEqual([{ ok: false, error: 'timeout' }]);
  });

  it('drops a late result, and starts anew for each call', async () => {
    const { clock, node, calls, work, results, run, end } = await open();
    await run(spec.newALoop, node.task(work, { timeoutMilliseconds: 50 }));
    clock.advance(50);
    await settle();
    await end(0, 0.5);
    clock.advance(49);
    await end(1, 'in time');
    clock.advance(49);
    await settle();
    expect(results).toEqual([{ ok: false, error: 'timeout' }, ok('in time')]);
    expect([calls.map(({ signal }) => signal.aborted), node.warnings]).toEqual([[true, false, false], []]);
    await node.close();
    expect(clock.timersPending).toBe(0);
  });

  it('ends the run of an archetype that does not wait for its last call', async () => {
    const { clock, node, work } = await open();
    const params = { work: node.task(work, { timeoutMilliseconds: 50 }), out: outputTo([]) };
    const running = node.run(spec.newAForget, { params });
    await settle();
    clock.advance(50);
    await expect(running).resolves.toBeUndefined();
  });

  it('must be a positive number, under its right name', async () => {
    const { node, work } = await open();
    for (const timeoutMilliseconds of [0, -1, NaN, '5' as never, null as never])
      expect(() => node.task(work, { timeoutMilliseconds })).toThrow('must be a number of at least 1');
    node.task(work, { timeoutMiliseconds: 5 } as never); // cspell:disable-line
    expect(node.warnings[0]?.message).toContain('Did you mean timeoutMilliseconds?');
  });
});

describe('a grace period', () => {
  it('lets a call end and starts no other, so that none is interrupted', async () => {
    const storage = lasting();
    const first = await open(storage);
    await first.run(spec.newALoop);
    const closing = first.node.close(grace);
    await settle();
    await first.end(0, 'one');
    await closing;
    expect([first.inputs(), first.results, first.clock.timersPending]).toEqual([[1], [ok('one')], 0]);
    const second = await open(storage);
    await second.run(spec.newALoop);
    expect([second.inputs(), second.results]).toEqual([[2], []]);
  });

  it('covers a call that waits for the disk', async () => {
    const storage = lasting();
    const { node, results, run, end } = await open(storage);
    storage.holdSyncs();
    await run(spec.newALoop);
    const closing = node.close(grace);
    await settle();
    storage.releaseSyncs();
    await settle();
    await end(0, 'one');
    await closing;
    expect(results).toEqual([ok('one')]);
  });

  it('admits a section that takes a result and starts the next call', async () => {
    const { node, inputs, results, run, end } = await open();
    await run(spec.newAChain);
    const closing = node.close(grace);
    await end(0, 'one');
    await end(1, 'two');
    await closing;
    expect([inputs(), results]).toEqual([
      [1, 2],
      [ok('one'), ok('two')],
    ]);
  });

  it('admits a call on the way to a result, in a map that grows', async () => {
    const { node, work, inputs, results, run, end } = await open();
    let closing: Promise<void> | undefined;
    const tasks = rt.newIncrementalMap((index) => {
      if (index === 2) closing = node.close(grace);
      return node.task(work);
    });
    await run(spec.newABoth, tasks);
    expect(inputs()).toEqual([1]);
    await end(0, 'one');
    await end(1, 'two');
    await closing;
    expect([inputs(), results]).toEqual([[1, 2], [[ok('one'), ok('two')]]]);
  });

  it('waits for the last call of an archetype that has finished', async () => {
    const { node, calls, run, end } = await open();
    await run(spec.newAForget);
    const closing = node.close(grace);
    await settle();
    await end(0, 'one');
    await closing;
    expect(calls[0]?.signal.aborted).toBe(false);
  });

  it.each(['its time is up', 'close is called without one'])('ends when %s', async (cause) => {
    const storage = lasting();
    const { clock, node, calls, run } = await open(storage);
    await run(spec.newALoop);
    const closing = node.close(grace);
    clock.advance(999);
    await settle();
    expect([node.close(grace) === closing, calls[0]?.signal.aborted]).toEqual([true, false]);
    if (cause === 'its time is up') clock.advance(1);
    else void node.close();
    await closing;
    expect([calls[0]?.signal.aborted, clock.timersPending]).toEqual([true, 0]);
    const second = await open(storage);
    await second.run(spec.newALoop);
    expect(second.results).toEqual([{ ok: false, error: 'interrupted' }]);
  });

  it('answers the calls that need no task, and starts no archetype', async () => {
    const { node, work, inputs, run, end } = await open();
    const api = node.endpoint();
    void node.run(spec.newAServe, { params: { api, work: node.task(work) } });
    await run(spec.newALoop);
    const closing = node.close(grace);
    expect(await api.call('status')).toBe(1);
    const refused = api.call('work').catch((error: unknown) => error);
    const late = node.run(spec.newAForget, { params: { work: node.task(work), out: outputTo([]) } });
    await settle();
    await end(0, 'one');
    await Promise.all([closing, late]);
    expect([inputs(), await refused]).toMatchObject([[1], { code: 'RESOURCE_CLOSED' }]);
  });

  it('holds back only the contexts that it is given', async () => {
    const { clock, node, work, inputs, end } = await open();
    const params = { work: rt.newIncrementalMap(() => node.task(work)), out: outputTo([]) };
    const [leaving, staying] = [1, 2].map((self) => spec.newAOwn({ self, params })) as [
      rt.MPCalContext,
      rt.MPCalContext,
    ];
    await drain([], clock, 1_000);
    for (const context of [leaving, staying]) void context.run();
    await settle();
    const drained = drain([leaving], clock, 1_000);
    await end(1, 'two');
    await end(0, 'one');
    await drained;
    expect(inputs()).toEqual([1, 2, 2]);
    await Promise.all([leaving.close(), staying.close()]);
  });

  it('is refused if it is no time, and the node stays open', async () => {
    const { node } = await open();
    await expect(node.close({ graceMilliseconds: -1 })).rejects.toThrow('graceMilliseconds is -1, but must');
    await expect(node.close(500 as never)).rejects.toThrow('Write { graceMilliseconds: 500 }');
    await node.persistent('open', true);
    await node.close({ grace: 5 } as never);
    expect(node.warnings[0]?.message).toContain('grace is not an option. Use graceMilliseconds.');
  });
});
