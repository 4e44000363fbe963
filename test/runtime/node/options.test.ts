/** A node passes its time, and the options of its methods, on to the resources that it creates. */
import { getEventListeners } from 'node:events';
import { expect, it, vi } from 'vitest';
import { schema } from '../../../runtime/generated.ts';
import * as rt from '../../../runtime/index.ts';
import { Harness, ManualClock } from '../../../runtime/testing/index.ts';
import { settle, spec, testNode } from './fixtures.ts';

async function manualNode() {
  const clock = new ManualClock();
  return {
    clock,
    node: await testNode({ environment: { ...rt.nodeEnvironment(), clock, random: () => 0.5 } }),
  };
}

it('sleep ends at its time or when its signal aborts, and leaves no timer or listener', async () => {
  const { node, clock } = await manualNode();
  const controller = new AbortController();
  const { signal } = controller;
  const timers = clock.timersPending;
  const short = node.sleep(100, { signal });
  const long = node.sleep(101, { signal });
  clock.advance(100);
  await short;
  expect(getEventListeners(signal, 'abort')).toHaveLength(1);
  controller.abort(new Error('enough'));
  await expect(Promise.race([long, settle()])).rejects.toThrow('enough');
  await expect(Promise.race([node.sleep(1, { signal }), settle()])).rejects.toThrow('enough');
  expect(clock.timersPending).toBe(timers);
});

it("a node's timer adds a random part of its offset", async () => {
  const { node, clock } = await manualNode();
  const timer = node.timer(100, 40);
  const readings = [0, 119, 1].map((milliseconds) => {
    clock.advance(milliseconds);
    const attempt = new Harness().attempt();
    const reading = timer.read(attempt);
    attempt.abort();
    return reading;
  });
  expect(readings).toEqual([false, false, true]);
});

it("a node's endpoint has its capacity, and checks its replies", async () => {
  const node = await testNode();
  const api = node.endpoint(undefined, schema.natural, { capacity: 1 });
  const first = Promise.allSettled([api.call('add')]);
  await expect(Promise.race([api.call('add'), settle()])).rejects.toMatchObject({ code: 'RESOURCE_FULL' });
  const run = Promise.allSettled([node.run(spec.newACounter, { params: { api, step: 1, left: 1 } })]);
  expect(await first).toMatchObject([{ status: 'rejected' }]);
  expect(await run).toMatchObject([{ reason: { cause: { code: 'RESOURCE_BAD_VALUE' } } }]);
});

it('an endpoint of a closed node rejects its calls', async () => {
  const node = await testNode();
  await node.close();
  await expect(Promise.race([node.endpoint().call(1), settle()])).rejects.toMatchObject({
    code: 'RESOURCE_CLOSED',
  });
});

it('a node refuses TCP mailboxes without an address, and TLS that its transport would ignore', async () => {
  const node = await testNode();
  expect(() => node.tcpMailboxes()).toThrow('give openNode the option listen');
  await expect(testNode({ tls: { ca: 'ca.pem' }, transport: node.transport })).rejects.toThrow('not both');
});

it.each([false, true])('run passes further configurations to the context (durable: %s)', async (durable) => {
  const node = await testNode({ storage: rt.newMemoryStorage() });
  const config = rt.withScheduler(node.scheduler);
  const factory = vi.fn(spec.newAFailing);
  await node.run(factory, { durable, params: { gate: rt.newDummy(false) } }, config);
  expect(factory.mock.calls[0]).toContain(config);
});
