/** A changed spec whose program has forgotten to raise `version`. */
import { expect, it } from 'vitest';
import type * as rt from '../../../runtime/index.ts';
import { archetypeOf } from '../../../runtime/kernel/setup/new-context.ts';
import { loadCompiled } from '../../specs/compiled-spec.ts';
import { settle, testNode } from './fixtures.ts';
import type { Factory } from './fixtures.ts';
import { lasting } from './instances/shop.ts';

async function orderOf(body: string, definitions = ''): Promise<Factory> {
  const text = `---- MODULE order ----
    EXTENDS Resources, TLC
    (* --mpcal order { archetype AOrder(ref api, ref work, ref clock) variables result; { ${body} } } *)
    ${definitions}
    ====`;
  return ((await loadCompiled('order', text)) as { newAOrder: Factory }).newAOrder;
}

/** The request "break" fails a step, and "work" keeps it running. */
const step = (label: string): string => `${label}: with (c = api) {
  assert c.request # "break"; api := [id |-> c.id, reply |-> "${label}"]; if (c.request = "work") { work := 1; }; };`;
const original = await orderOf(step('open') + step('pay') + step('ship'));
const swapped = await orderOf(step('open') + step('ship') + step('pay'));
const commented = await orderOf(
  `${step('open')} \\* first\n\n (* then *) ${step('pay')}   ${step('ship')}`,
  'Invariant == TRUE',
);

const ids = ['a', 'b', 'c'];
const warning = {
  code: 'STORED_STATE_DIFFERS',
  message: expect.stringMatching(/another spec, under the same version 1[^]*raise version/u),
};
const raised = { version: 2, migrate: (stored: rt.StoredState) => stored };

function paramsOf(node: rt.SystemNode) {
  const work = node.task((_, signal) => new Promise((_, fail) => signal.addEventListener('abort', fail)));
  return { api: node.endpoint(), work, clock: node.clock };
}

async function openOrders(storage: rt.Storage, factory: Factory, options: object = {}) {
  const node = await testNode({ storage });
  const params = () => paramsOf(node);
  return { node, orders: await node.instances('order', factory, { params, onFailure() {}, ...options }) };
}

/** The warnings of a program that resumes three orders, which the original has left with this status. */
async function warningsOf(status: string, factory: Factory, options?: object): Promise<Error[]> {
  const storage = lasting();
  const first = await openOrders(storage, original);
  for (const id of ids) {
    await first.orders.start(id);
    await first.orders.call(id, 'api', status === 'running' ? 'work' : 'go');
    if (status === 'failed') await first.orders.call(id, 'api', 'break').catch(() => {});
    if (status === 'stopped') await first.orders.stop(id);
  }
  await settle();
  expect(await first.orders.counts()).toMatchObject({ [status]: ids.length });
  const { node, orders } = await openOrders(storage.crash(), factory, options);
  for (const id of ids) await Promise.all([orders.stop(id), orders.retry(id)]);
  await first.node.close({ graceMilliseconds: 0 });
  return node.warnings;
}

it.each(['running', 'waiting', 'failed', 'stopped'])(
  'a node warns once of the %s instances of another spec',
  async (status) => {
    expect(await warningsOf(status, swapped)).toMatchObject([warning]);
  },
);

it('a node does not warn if the version was raised, or only comments and properties have changed', async () => {
  expect(await warningsOf('waiting', swapped, raised)).toEqual([]);
  expect(await warningsOf('waiting', commented)).toEqual([]);
});

/** The warnings of each life of a durable archetype that only waits, after a first one that has made a step. */
async function warningsOfLives(
  first: Factory,
  ...later: [Factory, rt.DurableOptions?][]
): Promise<Error[][]> {
  const storage = lasting();
  const warnings: Error[][] = [];
  for (const [factory, durable = {}] of [[first], ...later] satisfies typeof later) {
    const node = await testNode({ storage });
    const params = paramsOf(node);
    const running = node.run(factory, { durable, params });
    if (warnings.length === 0) await params.api.call('go');
    await settle();
    await Promise.all([node.close(), running]);
    warnings.push(node.warnings);
  }
  return warnings.slice(1);
}

it('a node warns of a durable archetype of another spec until the version is raised', async () => {
  const lives = await warningsOfLives(original, [commented], [swapped], [swapped, raised], [swapped, raised]);
  expect(lives).toMatchObject([[], [warning], [], []]);
});

it('a durable archetype warns once if it lowers the version of its state', async () => {
  const third = { ...raised, version: 3 };
  const lives = await warningsOfLives(original, [original, third], [original, raised], [original, raised]);
  const lowered = { message: expect.stringContaining('its version 3 is lowered to 2') };
  expect(lives).toMatchObject([[], [lowered], []]);
});

it('a durable archetype whose state names no spec gets that of the first program that resumes it', async () => {
  const undigested = await orderOf(step('open') + step('pay') + step('ship'), 'Older == TRUE');
  Reflect.deleteProperty(archetypeOf(undigested).module, 'digest');
  expect(await warningsOfLives(undigested, [original], [swapped])).toMatchObject([[], [warning]]);
});

it('a spec keeps the digest that it had in release 0.3.0, so an upgrade raises no alarm', async () => {
  const retrying = await orderOf('pay: call Retry(ref work, ref clock, 1, 3, 1000, ref result);');
  expect(archetypeOf(retrying).module.digest).toBe('0180537e');
});
