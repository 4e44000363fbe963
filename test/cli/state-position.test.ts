/** What an operator learns about an instance that does not get on, from the program and from `mpcal-ts state`. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { MPCalContext } from '../../runtime/index.ts';
import { testNode } from '../runtime/node/fixtures.ts';
import { loadCompiled } from '../specs/compiled-spec.ts';
import { eventually } from '../waiting.ts';
import { runIn, temporaryFolder } from './harness.ts';

const text = `---- MODULE trip ----
EXTENDS Naturals, Resources
(* --mpcal trip {
  procedure Undo(ref outcome, ref work, ref clock) {
    undo: call Retry(ref work, ref clock, self, 0, 86400000, ref outcome);
    undone: return;
  }
  procedure Hold(ref count) { hold: await count > 0; return; }
  archetype ATrip(ref fly, ref stay, ref clock, plan) variables result, count = 0; {
    first: if (plan = "stay") { goto hotel } else if (plan = "undo") { goto back } else if (plan = "hold") { goto rest };
    flight: call Retry(ref fly, ref clock, self, 0, 86400000, ref result);
    hotel: call Retry(ref stay, ref clock, self, 0, 86400000, ref result);
    back: call Undo(ref result, ref fly, ref clock);
    rest: call Hold(ref count);
  }
} *)
====`;

const { newATrip } = (await loadCompiled('trip', text)) as {
  newATrip: (bindings: { self: string; params: { plan: string } }) => MPCalContext;
};

async function openTrips(folder: string, version: number) {
  const node = await testNode({ directory: join(folder, 'data') });
  const down = () => node.task((): Promise<number> => Promise.reject(new Error('down')));
  const params = () => ({ fly: down(), stay: down(), clock: node.clock });
  return { node, trips: await node.instances('trip', newATrip, { params, version }) };
}

it('names the call that an instance is in, its last failure, and no variable without a value', async () => {
  const folder = temporaryFolder();
  const { trips } = await openTrips(folder, 1);
  const state = async (...args: string[]) => (await runIn(folder, 'state', 'data', ...args)).out;
  for (const plan of ['fly', 'hold', 'stay', 'undo']) await trips.start(plan, { plan });
  await eventually(async () => (await trips.counts()).waiting === 4);
  const result = { ok: false, error: 'down' };
  expect((await trips.list()).map(({ label, place, variables }) => [label, place, variables])).toEqual([
    ['Retry(fly).retryPause', 'trip.tla:12', { plan: 'fly', count: 0, result }],
    ['Hold(count).hold', 'trip.tla:8', { plan: 'hold', count: 0 }],
    ['Retry(stay).retryPause', 'trip.tla:13', { plan: 'stay', count: 0, result }],
    ['Retry(fly).retryPause', 'trip.tla:6', { plan: 'undo', count: 0, result }],
  ]);
  await trips.stop('stay');
  expect(await trips.list({ label: 'Retry(stay).retryPause' })).toMatchObject([
    { id: 'stay', status: 'stopped', place: 'trip.tla:13' },
  ]);
  expect(await state('--label', 'Retry(stay).retryPause')).toContain('error |-> "down"');
  expect(await state('--label', 'Hold(count).hold')).toMatch(/ {2}count = 0, plan = "hold"$/mu);
});

it('names an instance whose state does not fit, and the differences', async () => {
  const folder = temporaryFolder();
  const old = await openTrips(folder, 1);
  await old.trips.start('a', { plan: 'hold' });
  await old.node.close();
  const { node } = await openTrips(folder, 2);
  await eventually(() => node.warnings.length > 0);
  expect(String(node.warnings[0])).toContain('the instance "a" of trip has failed: ATrip cannot resume');
  expect((await runIn(folder, 'state', 'data')).out).toContain(
    'cannot resume: it has version 1, but the program has version 2',
  );
});
