/** Real resources are read by the initial values of ordinary archetypes, durable ones and instances, under faults. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { growOnlyCounter, newOutputChannel, openNode } from 'mpcal-ts/runtime';
import type { MPCalContext } from 'mpcal-ts/runtime';
import { simulate } from 'mpcal-ts/testing';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../../cli/harness.ts';
import { campaign } from '../../simulation/hosts.ts';
import { loadCompiled } from '../../specs/compiled-spec.ts';

type Factory = (bindings: { self: string; params: object }) => MPCalContext;

const spec = fileURLToPath(new URL('starts.tla', import.meta.url));
const compiled = await loadCompiled('starts', readFileSync(spec, 'utf8'));
const { newAWorker, newAGuest } = compiled as Record<'newAWorker' | 'newAGuest', Factory>;
const { seeds, limit } = campaign(4);
const workers = ['plain', 'durable'];
const newOutput = (): object => newOutputChannel({ consumer: () => undefined });

async function work(self: string): Promise<void> {
  const peers = Object.fromEntries(workers.map((id) => [id, `${id}:7400`]));
  const node = await openNode({ self, directory: 'data', listen: `${self}:7400`, peers });
  const params = {
    clock: node.clock,
    timer: node.timer(5),
    runs: await node.persistent('runs', 0),
    hits: await node.crdt('hits', growOnlyCounter(), { peers: workers, durable: true }),
    out: newOutput(),
  };
  await node.sleep(self === 'plain' ? 1 : 200);
  await node.run(newAWorker, { params, durable: self === 'durable' });
}

async function receiveGuests(count: number): Promise<void> {
  const node = await openNode({ self: 'hotel', directory: 'data' });
  const visits = await node.persistent('visits', 0);
  const guests = await node.instances('guest', newAGuest, {
    params: () => ({ clock: node.clock, visits, out: newOutput() }),
  });
  const ids = Array.from({ length: count }, (_, number) => `guest-${number}`);
  for (const id of ids) await guests.start(id, {});
  for (const id of ids) await guests.wait(id);
}

it('runs whose initial values read clocks, timers, replicas and stored data conform', limit, async () => {
  const summary = await simulate(
    { spec, seeds, faults: ['crash', 'slowDisk'], faultMilliseconds: 300, directory: temporaryFolder() },
    async (world) => {
      const nodes = workers.map((self) => world.start(self, () => work(self)));
      // More than eight instances are split into groups.
      nodes.push(world.start('hotel', () => receiveGuests(world.seed % 2 === 0 ? 2 : 9)));
      await Promise.all(nodes.map((node) => node.result()));
    },
  );
  expect(summary.faults['crash']).toBeGreaterThan(0);
  expect(summary.notes.join('\n')).toContain('an initial value may read AWorker.hits after others');
});
