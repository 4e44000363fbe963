import { describe, expect, it, vi } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import { ManualClock } from '../../../../runtime/testing/index.ts';
import { load, spec } from '../../../compiler/emit/harness.ts';
import { eventually } from '../../../waiting.ts';
import { settle, testNode } from '../fixtures.ts';
import type { Factory } from '../fixtures.ts';
import { lasting } from './shop.ts';

const newATeller = load(spec('archetype ATeller(ref out) { tell: out := 1; rest: await FALSE; }'))[
  'newATeller'
] as Factory;

it('an instance leaves memory once its consumer has taken the outputs', async () => {
  const clock = new ManualClock();
  const node = await testNode({ storage: lasting(), environment: { ...rt.nodeEnvironment(), clock } });
  const close = vi.fn(() => Promise.resolve());
  let finish: (() => void) | undefined;
  const consumer = (): Promise<void> => new Promise((resolve) => (finish = resolve));
  const params = (): object => ({ out: Object.assign(rt.newOutputChannel({ consumer }), { close }) });
  const tellers = await node.instances('teller', newATeller, { params });
  await tellers.start('a');
  await eventually(() => finish);
  clock.advance(2000);
  await settle();
  expect(close).not.toHaveBeenCalled();
  finish?.();
  await settle();
  clock.advance(2000);
  await eventually(() => close.mock.calls.length > 0);
  expect([(await tellers.get('a'))?.status, node.warnings]).toEqual(['waiting', []]);
});

it('one warning names a resource that keeps idle instances in memory', async () => {
  const node = await testNode({ storage: lasting() });
  const tellers = await node.instances('teller', newATeller, {
    params: () => ({ out: rt.newOutputChannel() }),
  });
  for (const id of ['a', 'b']) await tellers.start(id);
  await settle();
  expect(node.warnings).toMatchObject([
    { code: 'INSTANCE_STAYS', message: expect.stringContaining('resource out') },
  ]);
});

describe('a consumer that is behind', () => {
  const newACounter = load(
    spec(`archetype ACounter(ref api, ref out) variables n = 0; {
      count: while (TRUE) with (c = api) { n := n + 1; out := n; api := [id |-> c.id, reply |-> n]; }
    }`),
  )['newACounter'] as Factory;

  /** The instance has output 1 and 2. The consumer is busy with 1 until the test ends that. */
  async function behind() {
    const node = await testNode({ storage: lasting() });
    const taken: unknown[] = [];
    let first = { resolve: (): void => undefined, reject: (_error: Error): void => undefined };
    const consumer = (value: unknown): unknown =>
      taken.push(value) === 1 && new Promise<void>((resolve, reject) => (first = { resolve, reject }));
    const counters = await node.instances('counter', newACounter, {
      params: () => ({ api: node.endpoint(), out: rt.newOutputChannel({ consumer }) }),
    });
    await counters.start('a');
    for (let call = 0; call < 2; call += 1) await counters.call('a', 'api', 0);
    await settle();
    return { node, counters, taken, first };
  }

  it('gets the outputs in order across stop and retry', async () => {
    const { counters, taken, first } = await behind();
    await counters.stop('a');
    await counters.retry('a');
    expect(await counters.call('a', 'api', 0)).toBe(3);
    await settle();
    first.resolve();
    await settle();
    expect(taken).toEqual([1, 2, 3]);
  });

  it('causes a warning if it fails after its instance has left, and holds up no later output', async () => {
    const { node, counters, taken, first } = await behind();
    await counters.stop('a');
    first.reject(new Error('no connection'));
    await counters.retry('a');
    await counters.call('a', 'api', 0);
    await settle();
    expect(taken).toEqual([1, 3]);
    expect(node.warnings).toMatchObject([{ cause: { code: 'RESOURCE_CONSUMER_FAILED' } }]);
  });

  it('holds up no new instance with the same id', async () => {
    const { counters, taken } = await behind();
    await counters.stop('a');
    await counters.delete('a');
    await counters.start('a');
    await counters.call('a', 'api', 0);
    await settle();
    expect(taken).toEqual([1, 1]);
  });

  it('holds up only its own parameter, also if that is a map', async () => {
    const newAReporter = load(
      spec(`archetype AReporter(ref api, ref alerts[_], ref audit) {
        report: while (TRUE) with (c = api) { alerts[1] := c.request; audit := c.request; api := [id |-> c.id, reply |-> 0]; }
      }`),
    )['newAReporter'] as Factory;
    const node = await testNode({ storage: lasting() });
    const alerted: unknown[] = [];
    const audited: unknown[] = [];
    const hanging = (value: unknown): Promise<void> => new Promise(() => alerted.push(value));
    const reporters = await node.instances('reporter', newAReporter, {
      params: () => ({
        api: node.endpoint(),
        alerts: rt.newIncrementalMap(() => rt.newOutputChannel({ consumer: hanging })),
        audit: rt.newOutputChannel({ consumer: (value) => audited.push(value) }),
      }),
    });
    await reporters.start('a');
    await reporters.call('a', 'api', 1);
    await reporters.stop('a');
    await reporters.retry('a');
    await reporters.call('a', 'api', 2);
    await settle();
    expect([alerted, audited]).toEqual([[1], [1, 2]]);
  });

  it('holds up close no longer than the grace period', async () => {
    const { node, taken } = await behind();
    await node.close({ graceMilliseconds: 1 });
    expect(taken).toEqual([1]);
  });

  it('holds up close no longer once a second close has ended the grace period', async () => {
    const { node, taken } = await behind();
    const graceful = node.close({ graceMilliseconds: 3_600_000 });
    await settle();
    await Promise.all([node.close(), graceful]);
    expect(taken).toEqual([1]);
  });

  it.each<[('stop' | 'delete' | 'start')[]]>([[[]], [['stop']], [['stop', 'delete', 'start']]])(
    'may catch up in the grace period of close, after %j',
    async (requests) => {
      const { node, counters, taken, first } = await behind();
      for (const request of requests) await counters[request]('a');
      const atClose = node.close({ graceMilliseconds: 60_000 }).then(() => [...taken]);
      await settle();
      first.resolve();
      expect(await atClose).toEqual([1, 2]);
    },
  );
});
