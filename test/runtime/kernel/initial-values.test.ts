import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import * as rt from '../../../runtime/index.ts';
import { Harness } from '../../../runtime/testing/index.ts';
import { temporaryFolder } from '../../cli/harness.ts';
import { archetypeOf, load, spec } from '../../compiler/emit/harness.ts';
import { loadCompiled } from '../../specs/compiled-spec.ts';
import { eventually, settle } from '../../waiting.ts';
import { project } from '../assumptions/specs.ts';
import { outputTo, testNode } from '../node/fixtures.ts';
import type { Factory } from '../node/fixtures.ts';

it('the initial values of each process read the time of its own start', () => {
  const text = spec(`archetype A(ref clock) variables first = clock, second = clock; { a: await FALSE }
    variables time = 0;
    process (P = 1) == instance A(ref time);`);
  const archetype = archetypeOf(load(text), 'A');
  const { environment, clock: time } = new Harness();
  const clock = rt.newClock({ environment });
  const variablesAtStart = (self: number): unknown => {
    const context = rt.newMPCalContext(self, archetype, rt.ensureArchetypeRefParam('clock', clock));
    onTestFinished(() => context.close());
    void context.run();
    return context.inspect().variables;
  };
  const start = clock.now();
  expect(variablesAtStart(1)).toEqual({ first: start, second: start });
  time.advance(50);
  expect(variablesAtStart(2)).toEqual({ first: start + 50, second: start + 50 });
});

const takers = `---- MODULE takers ----
(* --mpcal takers {
  archetype ATaker(ref source, ref out) variables first = source; {
    show: out := <<first, source, source>>;
  }
  archetype AReceiver(ref net[_], ref out) variables first = net[self]; {
    show: out := <<first, net[self], net[self]>>;
  }
  archetype AWaiter(ref source) variables first = source; { wait: await FALSE }
  archetype AGreedy(ref source) variables first = source, second = source; { rest: skip }
  archetype AWriter(ref target) { one: target := 1; two: target := 2 }
  archetype ASender(ref net[_]) { one: net[self] := 1; two: net[self] := 2 }
} *)
====`;
type Name = 'Taker' | 'Receiver' | 'Waiter' | 'Greedy' | 'Writer' | 'Sender';
const factories = (await loadCompiled('takers', takers)) as Record<`newA${Name}`, Factory>;
const { newATaker, newAReceiver, newAWaiter, newAGreedy, newAWriter, newASender } = factories;

function inputOf(...values: number[]): rt.InputChannel {
  const input = rt.newInputChannel();
  for (const value of values) input.push(value);
  return input;
}

/** An archetype that takes from a resource, and a way to add the values 1 and 2 to that resource. */
interface Supply {
  readonly taker: Factory;
  readonly params: object;
  readonly feed: () => unknown;
}

const supplies: Record<string, (node: rt.SystemNode) => Supply> = {
  'an input channel': () => {
    const source = rt.newInputChannel();
    return { taker: newATaker, params: { source }, feed: () => source.push(1) && source.push(2) };
  },
  'a channel': (node) => {
    const source = rt.newChannel(4);
    const feed = (): unknown => node.run(newAWriter, { params: { target: source } });
    return { taker: newATaker, params: { source }, feed };
  },
  'a mailbox': (node) => {
    const params = { net: node.relaxedMailboxes() };
    return { taker: newAReceiver, params, feed: () => node.run(newASender, { params }) };
  },
};

describe('the read of an initial value', () => {
  it.each(Object.entries(supplies))('from %s is not repeated after a step has blocked', async (_, supply) => {
    const node = await testNode();
    const { taker, params, feed } = supply(node);
    const shown: rt.Plain[] = [];
    await feed();
    await node.start(taker, { params: { ...params, out: outputTo(shown) } });
    await settle();
    await feed();
    await eventually(() => shown.length === 1);
    expect(shown).toEqual([[1, 2, 1]]);
  });

  it('is undone if a later initial value fails', async () => {
    const node = await testNode();
    const source = inputOf(1);
    await expect(node.run(newAGreedy, { params: { source } })).rejects.toThrow('only a step can wait');
    expect([source.length, source.hasTaken]).toEqual([1, false]);
  });

  it('can be tried again if the abort of its resource has thrown', async () => {
    const source = rt.newLocalSharedVariable(7);
    const shown: rt.Plain[] = [];
    const context = newATaker({ self: 1, params: { source, out: outputTo(shown) } });
    vi.spyOn(source, 'read').mockImplementationOnce((attempt) => {
      attempt.touch(source);
      attempt.delay = { resource: source, work: 1 };
      return undefined;
    });
    vi.spyOn(source, 'abort').mockImplementationOnce(() => {
      throw new Error('the abort failed');
    });
    expect(() => context.run()).toThrow('the abort failed');
    await context.run();
    expect(shown).toEqual([[7, 7, 7]]);
  });

  it('waits for a file to load, also on a node that must first redo its logged writes', async () => {
    const folder = temporaryFolder();
    writeFileSync(join(folder, 'me'), 'text');
    const node = await rt.openNode({ self: 'me', storage: rt.newMemoryStorage() });
    onTestFinished(() => node.close());
    const shown: rt.Plain[] = [];
    await node.run(newAReceiver, { params: { net: rt.newFileSystem(folder), out: outputTo(shown) } });
    expect(shown).toEqual([['text', 'text', 'text']]);
  });

  it('waits while the commit of another process holds its variable', async () => {
    const node = await testNode();
    const shown: rt.Plain[] = [];
    const source = rt.newLocalSharedVariable(7);
    let vote: ((verdict: boolean) => void) | undefined;
    const slowOutput = Object.assign(outputTo([]), {
      preCommit: () => new Promise<boolean>((resolve) => (vote = resolve)),
    });
    const holder = node.run(newATaker, { self: 2, params: { source, out: slowOutput } });
    await eventually(() => vote !== undefined);
    const late = node.run(newATaker, { params: { source, out: outputTo(shown) } });
    await settle();
    vote?.(true);
    await Promise.all([holder, late]);
    expect(shown).toEqual([[7, 7, 7]]);
  });

  /** An input of 1, 2 and 3 that votes late, and vetoes twice. */
  function hesitantInput(): rt.InputChannel {
    const verdicts = [false, false];
    return Object.assign(inputOf(1, 2, 3), { preCommit: async () => verdicts.shift() ?? true });
  }

  it('is repeated after a veto, and logged once', async () => {
    const directory = temporaryFolder();
    const shown: rt.Plain[] = [];
    const params = { source: hesitantInput(), out: outputTo(shown) };
    const context = newATaker({ self: 1, params }, rt.withTracing({ directory }));
    void context.run();
    await eventually(() => shown.length === 1);
    await context.close();
    expect(shown).toEqual([[1, 2, 3]]);
    const log = readFileSync(join(directory, readdirSync(directory)[0] as string), 'utf8');
    const [, start, firstEvent] = log.split('\n', 3).map((line) => JSON.parse(line) as object);
    expect(start).toMatchObject({ initial: { accesses: [expect.anything()] } });
    expect(firstEvent).toMatchObject({ label: 'ATaker.show' });
  });

  it('is stored with an instance, also if the vote takes time', async () => {
    const node = await testNode({ storage: rt.newMemoryStorage() });
    const source = hesitantInput();
    const waiters = await node.instances('waiter', newAWaiter, { params: () => ({ source }) });
    await waiters.start('a', {});
    expect((await waiters.get('a'))?.variables).toEqual({ first: 1 });
    expect(source.length).toBe(2);
  });

  it('is not acknowledged for an instance whose node closes while it waits', async () => {
    const node = await testNode({ storage: rt.newMemoryStorage() });
    const source = inputOf(1);
    let vote: (isYes: boolean) => void = () => undefined;
    source.preCommit = () => new Promise<boolean>((resolve) => (vote = resolve));
    const waiters = await node.instances('waiter', newAWaiter, { params: () => ({ source }) });
    const outcome = waiters.start('a', {}).catch((error: unknown) => error);
    await settle();
    const closing = node.close();
    await settle();
    vote(false);
    await closing;
    expect(await outcome).toBeInstanceOf(Error);
  });

  it('is stored with a durable archetype if it has changed the disk', async () => {
    let storage = rt.newMemoryStorage();
    const firsts: unknown[] = [];
    for (const value of [1, 2]) {
      const node = await testNode({ storage });
      const source = inputOf(value);
      source.commit = (scope) =>
        scope.durable({ collect: (batch) => batch.put('taken', Uint8Array.of(value)) });
      await node.start(newAWaiter, { params: { source }, durable: true });
      firsts.push(node.inspect()[0]?.variables['first']);
      await node.close();
      storage = storage.crash();
    }
    expect(firsts).toEqual([1, 1]);
  });

  it('needs no majority for a replicated variable', async () => {
    const silent = await testNode({ self: 2, listen: '127.0.0.1:0' });
    const node = await testNode({ self: 1, listen: '127.0.0.1:0', peers: () => silent.address });
    const source = await node.replicated('source', 7, { replicas: [1, 2], lingerMilliseconds: 0 });
    const { running } = await node.start(newAGreedy, { params: { source } });
    await expect(running).resolves.toBeUndefined();
  });
});

it.each([false, true])(
  'validation reports a failure in the initial values (durable: %s)',
  async (durable) => {
    const { newA, recorded, validate } =
      project(`archetype A(ref parts) variables share = 6 \\div parts; { a: share := 0 }
    process (P \\in 1..2) == instance A(1) mapping @1 via Persistent;`);
    const node = await testNode({ storage: rt.newMemoryStorage() });
    await node.run(newA, { self: 1 }, recorded);
    const params = { parts: await node.persistent('none', 0) };
    await expect(node.run(newA, { self: 2, params, ...(durable && { durable }) }, recorded)).rejects.toThrow(
      'div',
    );
    await node.close();
    const report = await validate();
    expect(report.message).toContain('stopped at an error in an expression');
  },
);

it('a durable archetype keeps the time of its start while it waits for its first step', async () => {
  const { newA } =
    project(`archetype A(ref clock) variables began = clock; { a: await clock >= began + 3600000 }
    process (P = 1) == instance A(NewClock(1)) mapping @1 via Clock;`);
  let storage = rt.newMemoryStorage();
  const starts: unknown[] = [];
  for (let life = 0; life < 2; life += 1) {
    const node = await testNode({ storage });
    await node.start(newA, { self: 1, durable: true });
    const began = node.inspect()[0]?.variables['began'] as number;
    starts.push(began);
    await eventually(() => Date.now() > began + 5);
    await node.close();
    storage = storage.crash();
  }
  expect(starts).toEqual([expect.any(Number), starts[0]]);
});
