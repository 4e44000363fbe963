import { getEventListeners } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { schema } from '../../../../runtime/generated.ts';
import { fieldOf, fromValue, modelValue, newEndpoint, newTask, toValue } from '../../../../runtime/index.ts';
import type { Plain, Resource, Value } from '../../../../runtime/index.ts';
import { Harness, contractSuite } from '../../../../runtime/testing/index.ts';
import { until } from '../../../waiting.ts';

/** Runs one section, and returns what it read. Undefined stands for a blocked read or write. */
function section(
  harness: Harness,
  resource: Resource,
  ...steps: readonly ('read' | { write: Plain })[]
): unknown[] {
  const attempt = harness.attempt();
  const outcomes = steps.map((step) =>
    step === 'read' ? resource.read(attempt) : resource.write(attempt, toValue(step.write)) || undefined,
  );
  if (outcomes.includes(undefined)) attempt.abort();
  else attempt.commitNow();
  return outcomes.map((outcome) => (outcome === undefined ? undefined : fromValue(outcome)));
}

contractSuite(
  it,
  'an endpoint',
  { reads: 'takes', writes: 'sends', indexable: false, readsFromHost: true, afterClose: 'error' },
  () => {
    const harness = new Harness();
    const api = newEndpoint(undefined, undefined, {
      environment: { ...harness.environment, random: () => 0 },
    });
    const answers: Value[] = [];
    // The suite answers the first two calls, and reads the next two.
    for (const id of [1, 2])
      api.call('earlier').then((reply) => answers.push(toValue({ id, reply })), Boolean);
    section(harness, api, 'read', 'read');
    return {
      resource: api,
      harness,
      samples: [toValue({ id: 1, reply: 'a' }), toValue({ id: 2, reply: 'b' })],
      arrivals: [toValue({ id: 3, request: 'c' }), toValue({ id: 4, request: 'd' })],
      offer: (call) => void api.call(fieldOf(call, 'request')).catch(Boolean),
      delivered: () => answers,
    };
  },
);

contractSuite(
  it,
  'a task',
  { reads: 'results', writes: 'sends', indexable: false, bounded: true, afterClose: 'error' },
  () => {
    const harness = new Harness();
    const started: string[] = [];
    const ends: (() => void)[] = [];
    const task = newTask((input: string) => {
      started.push(input);
      return new Promise<void>((resolve) => ends.push(resolve));
    });
    const finish = (): void => ends.shift()?.();
    const drain = (): Promise<void> =>
      until(() => (finish(), section(harness, task, 'read')[0] !== undefined));
    return {
      resource: task,
      harness,
      samples: ['a', 'b'],
      delivered: () => started,
      finish,
      capacity: 1,
      drain,
    };
  },
);

describe('an endpoint', () => {
  const Request = schema.record({ items: schema.sequence(schema.natural) });
  const setUp = (capacity = 100) => {
    const harness = new Harness();
    const environment = { ...harness.environment, random: () => 0 };
    return { harness, api: newEndpoint(Request, schema.string, { capacity, environment }) };
  };

  it('ignores an answer to a call that the spec has not read', async () => {
    const { harness, api } = setUp();
    const reply = api.call({ items: [] });
    section(harness, api, { write: { id: 1, reply: 'guessed' } });
    section(harness, api, 'read', { write: { id: 1, reply: 'read' } });
    expect(await reply).toBe('read');
  });

  it('does not pile up aborted calls behind one that waits', async () => {
    const { api } = setUp(2);
    const outcomes = [api.call({ items: [] }).catch(() => 'closed')];
    for (let count = 0; count < 4; count += 1) {
      const controller = new AbortController();
      outcomes.push(api.call({ items: [] }, controller).catch(({ code = 'aborted' }) => String(code)));
      controller.abort({});
    }
    await api.close();
    expect(await Promise.all(outcomes)).toEqual(['closed', 'aborted', 'aborted', 'aborted', 'RESOURCE_FULL']);
  });

  it('delivers calls in order, keeps them over an abort, and takes answers in any order, once', async () => {
    const { harness, api } = setUp();
    const replies = Promise.all([api.call({ items: [] }), api.call({ items: [7] })]);
    const calls = [
      { id: 1, request: { items: [] } },
      { id: 2, request: { items: [7] } },
    ];
    expect(section(harness, api, { write: { id: 1, reply: 'undone' } }, 'read', 'read', 'read')).toEqual([
      true,
      ...calls,
      undefined,
    ]);
    expect(section(harness, api, 'read', 'read')).toEqual(calls);
    const answers = [
      [2, 'b'],
      [2, 'again'],
      [9, 'nobody'],
      [1, 'a'],
    ] as const;
    section(harness, api, ...answers.map(([id, reply]) => ({ write: { id, reply } })));
    expect(await replies).toEqual(['a', 'b']);
    expect(api.pending).toBe(0);
  });

  it('ignores further fields of an answer, as its model does', async () => {
    const { harness, api } = setUp();
    const reply = api.call({ items: [1] });
    section(harness, api, 'read', { write: { id: 1, reply: 'a', ok: true } });
    expect(await reply).toBe('a');
  });

  it('drops an answer to a model value, as its model does', () => {
    const { harness, api } = setUp();
    expect(section(harness, api, { write: { id: modelValue('Nil'), reply: 'a' } })).toEqual([true]);
  });

  it('refuses a wrong request with its path and the expected type', async () => {
    const { harness, api } = setUp();
    await expect(api.call({ items: [1, -2] })).rejects.toMatchObject({
      path: '.items[1]',
      message: expect.stringMatching(/^the request: .*-2/),
    });
    expect(section(harness, api, 'read')).toEqual([undefined]);
  });

  it.each([['done'], [{ id: 1 }], [{ id: 1, reply: 5 }], [{ id: [1], reply: 'a' }]])(
    'fails a section that answers with %j',
    (write) => {
      const { harness, api } = setUp();
      expect(() => section(harness, api, { write })).toThrow(
        expect.objectContaining({ code: 'RESOURCE_BAD_VALUE' }),
      );
    },
  );

  it('rejects calls beyond its capacity, until one is answered', async () => {
    const { harness, api } = setUp(1);
    const first = api.call({ items: [] });
    section(harness, api, 'read');
    await expect(api.call({ items: [] })).rejects.toMatchObject({ code: 'RESOURCE_FULL' });
    section(harness, api, { write: { id: 1, reply: 'a' } });
    await first;
    void api.call({ items: [] });
    expect(api.pending).toBe(1);
  });

  it('rejects on closing the calls that the spec has read, and those that it has not', async () => {
    const { harness, api } = setUp();
    const codes: unknown[] = [];
    for (const items of [[1], [2]])
      api.call({ items }).catch((error: unknown) => codes.push(Object(error).code));
    section(harness, api, 'read');
    await api.close();
    await setImmediate();
    expect(codes).toEqual(['RESOURCE_CLOSED', 'RESOURCE_CLOSED']);
  });

  it('hides aborted calls from the spec, and leaves no listener on their signal', async () => {
    const { harness, api } = setUp();
    const controller = new AbortController();
    const { signal } = controller;
    void api.call({ items: [1] });
    const aborted = Array.from({ length: 20 }, () => api.call({ items: [2] }, { signal }).catch(String));
    void api.call({ items: [3] });
    expect(getEventListeners(signal, 'abort')).toHaveLength(1);
    controller.abort('too slow');
    expect(new Set(await Promise.all(aborted))).toEqual(new Set(['too slow']));
    expect(getEventListeners(signal, 'abort')).toHaveLength(0);
    await expect(api.call({ items: [] }, { signal })).rejects.toBe('too slow');
    expect(section(harness, api, 'read', 'read')).toMatchObject([
      { request: { items: [1] } },
      { request: { items: [3] } },
    ]);
  });
});

describe('a task', () => {
  const environment = { ...new Harness().environment, warn: () => undefined };
  const options = { input: schema.natural, output: schema.natural, environment };

  it.each<[string, (n: number) => Promise<number>, object]>([
    ['its result', (n) => Promise.resolve(n + 1), { ok: true, value: 3 }],
    ['its failure', () => Promise.reject(new Error('no luck')), { ok: false, error: 'no luck' }],
    [
      'a text for an error that has none',
      () => Promise.reject(Object.assign(new Error(), { name: '' })),
      { ok: false, error: 'Error' },
    ],
    [
      'a result of the wrong type as a failure',
      () => Promise.resolve(0.5),
      { ok: false, error: expect.stringContaining('0.5') },
    ],
  ])('gives the spec %s, once', async (_, work, result) => {
    const harness = new Harness();
    const task = newTask(work, options);
    section(harness, task, { write: 2 });
    expect(section(harness, task, 'read')).toEqual([undefined]);
    await setImmediate();
    expect(section(harness, task, 'read', 'read')).toEqual([result, undefined]);
    expect(section(harness, task, 'read')).toEqual([result]);
    expect(section(harness, task, 'read')).toEqual([undefined]);
  });

  it('is under way again if one section takes a result and starts the next call', async () => {
    const harness = new Harness();
    const task = newTask(() => 1);
    section(harness, task, { write: 1 });
    await setImmediate();
    section(harness, task, 'read', { write: 2 });
    expect([task.isUnderWay, ...section(harness, task, { write: 3 })]).toEqual([true, undefined]);
  });

  it('starts only on commit, and only when the last result is taken', async () => {
    const inputs: Plain[] = [];
    const harness = new Harness();
    const task = newTask((input) => void inputs.push(input));
    const attempt = harness.attempt();
    task.write(attempt, 'undone');
    attempt.abort();
    section(harness, task, { write: 'first' });
    await setImmediate();
    expect(section(harness, task, { write: 'early' })).toEqual([undefined]);
    expect(section(harness, task, 'read', { write: 'second' })).toEqual([{ ok: true, value: true }, true]);
    await setImmediate();
    expect(inputs).toEqual(['first', 'second']);
  });

  it('fails a section that could never commit, or that writes the wrong type', () => {
    const run =
      (...steps: readonly ('read' | { write: Plain })[]) =>
      () =>
        section(
          new Harness(),
          newTask((n) => n, options),
          ...steps,
        );
    expect(run({ write: 1 }, 'read')).toThrow('put a label in between');
    expect(run({ write: 1 }, { write: 2 })).toThrow('starts a task twice');
    expect(run({ write: 'one' })).toThrow('the input of a task');
  });

  it('aborts a running call when it closes', async () => {
    const signals: AbortSignal[] = [];
    const task = newTask((_, signal) => new Promise<never>(() => signals.push(signal)));
    section(new Harness(), task, { write: 1 });
    await setImmediate();
    await task.close();
    expect(signals.map(({ aborted }) => aborted)).toEqual([true]);
  });
});

it('a task that runs in this process is not interrupted by an archetype that resumes', async () => {
  const harness = new Harness();
  const task = newTask(() => 'done');
  section(harness, task, { write: 1 });
  await setImmediate();
  task.interrupt();
  expect(section(harness, task, 'read')).toEqual([{ ok: true, value: 'done' }]);
});

it('a task that closes before its section is on disk does not call its function', async () => {
  const started: Plain[] = [];
  const task = newTask((input) => started.push(input));
  const effects: (() => void)[] = [];
  task.write(new Harness().attempt(), 1);
  task.commit({ release: (effect) => void effects.push(effect), durable: () => undefined });
  await task.close();
  for (const effect of effects) effect();
  await setImmediate();
  expect([effects.length, started]).toEqual([1, []]);
});
