/** One caller must not affect another. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { expect, it, onTestFinished } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import { load, spec } from '../../../compiler/emit/harness.ts';
import { settle, testNode } from '../fixtures.ts';
import type { Factory } from '../fixtures.ts';
import { lasting } from './shop.ts';

const { newAJob, newAPair } = load(
  spec(`
    archetype AJob(ref work, ref more[_], ref out) {
      ask: work := 1; more[1] := 1; out := 1;
      take: await work.ok; await more[1].ok; assert self # "bad";
    }
    archetype APair(ref api) {
      take: with (a = api, b = api) { await a.request /\\ b.request; api := [id |-> b.id, reply |-> 1]; }
    }`),
) as Record<'newAJob' | 'newAPair', Factory>;

async function withTenants() {
  const tenant = new AsyncLocalStorage<string>();
  onTestFinished(() => tenant.disable());
  const node = await testNode({ storage: lasting() });
  const seen = new Set<string>();
  const note = (id: unknown): void => void seen.add(`${String(id)} as ${tenant.getStore()}`);
  const params = (id: unknown): object => ({
    work: node.task(() => note(id)),
    more: rt.newIncrementalMap(() => node.task(() => note(id))),
    out: rt.newOutputChannel({ consumer: () => note(id) }),
  });
  return { tenant, node, seen, note, params };
}

it('the functions of an archetype see the async context of their creation', async () => {
  const { tenant, node, seen, params } = await withTenants();
  const run = (self: string): Promise<void> => node.run(newAJob, { self, params: params(self) });
  await Promise.all(['a', 'b'].map((id) => tenant.run(id, run, id)));
  expect(seen).toEqual(new Set(['a as a', 'b as b']));
});

it('the functions of instances see the async context of no request', async () => {
  const { tenant, node, seen, note, params } = await withTenants();
  const jobs = await tenant.run('main', () => node.instances('job', newAJob, { params, onFailure: note }));
  await Promise.all(['a', 'bad'].map((id) => tenant.run(id, () => jobs.start(id).then(() => jobs.wait(id)))));
  await settle();
  expect(seen).toEqual(new Set(['a as main', 'bad as main']));
});

it.each([0, 1])('a call is answered once the refused one at place %i has given up', async (refused) => {
  const node = await testNode();
  const api = node.endpoint();
  const caller = new AbortController();
  const answered: number[] = [];
  void node.run(newAPair, { params: { api } });
  for (const at of [0, 1, 2])
    api.call(at !== refused, at === refused ? { signal: caller.signal } : {}).then(
      () => answered.push(at),
      () => {},
    );
  await settle();
  caller.abort();
  await settle();
  expect(answered).toEqual([2]);
});
