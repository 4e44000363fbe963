import { fileURLToPath } from 'node:url';
import { openNode } from 'mpcal-ts/runtime';
import { History, simulate } from 'mpcal-ts/testing';
import type { SimulatedNode, World } from 'mpcal-ts/testing';
import { expect, it } from 'vitest';
import type { Request } from '../../../generated/pbstore/pbstore.ts';
import { serve } from '../../../systems/pbstore/host.ts';
import { campaign, runDemo } from '../../simulation/hosts.ts';

const spec = fileURLToPath(new URL('../../../specs/pbstore/pbstore.tla', import.meta.url));
const options = { spec, config: spec.replace('pbstore.tla', 'models/MC.cfg') };
const ids = ['a', 'b', 'c'];
const { seeds, limit, sometimes } = campaign(8);

async function host(self: string) {
  const peers = (id: unknown): string => `${String(id)}:7700`;
  return (await serve(await openNode({ self, listen: '0.0.0.0:7700', peers, directory: 'data' }), ids)).api;
}

/** Starts the servers. `call` asks them in turn until one answers, and resolves to that one. */
function startStore(world: World) {
  const servers = ids.map((self) => world.start(self, () => host(self)));
  const history = new History<{ request: Request; isRefused: boolean }, string>();
  let puts = 0;
  async function call(op: Request['op'], turn = 0): Promise<SimulatedNode> {
    const server = servers[turn % ids.length] as (typeof servers)[number];
    const request: Request = op === 'get' ? { op, key: 'k' } : { op, key: 'k', value: `${(puts += 1)}` };
    const attempt = { request, isRefused: false };
    const answered = history.record(attempt, async () => {
      const reply = await server.call((api) => api.call(request));
      if (reply.outcome === 'ok') return reply.value;
      attempt.isRefused = reply.outcome === 'not primary';
      throw new Error(reply.outcome);
    });
    const pause = (): Promise<void> => world.sleep(100);
    const value = await Promise.race([answered.catch(pause), world.sleep(1500)]);
    return value === undefined ? call(op, turn + 1) : server;
  }
  const assertLinearizable = (): void =>
    history.assertLinearizable({
      initial: '',
      step: (value, { request, isRefused }) =>
        request.op === 'put' && !isRefused ? [request.value, request.value] : [value, value],
    });
  return { servers, call, assertLinearizable };
}

it('answers linearizably, whatever fails', limit, () =>
  simulate({ ...options, seeds, sometimes }, async (world) => {
    const { call, assertLinearizable } = startStore(world);
    const client = async (first: number): Promise<void> => {
      for (const op of ['put', 'get', 'put', 'get'] as const) await call(op, first);
    };
    await Promise.all([0, 1].map(client));
    assertLinearizable();
  }),
);

it('fails over three times, and takes each old primary back as a backup', () =>
  simulate({ ...options, seeds: 2, faults: ['delay'] }, async (world) => {
    const { call, assertLinearizable } = startStore(world);
    for (let round = 0; round < 3; round += 1) {
      const primary = await call('put');
      await primary.crash({ milliseconds: Infinity });
      expect(await call('get')).not.toBe(primary);
      await call('put');
      world.heal();
      await world.sleep(1500);
    }
    assertLinearizable();
  }));

it('lets no primary that was cut off answer with old data', () =>
  simulate({ ...options, seeds: 2, faults: ['delay'] }, async (world) => {
    const { servers, call, assertLinearizable } = startStore(world);
    const old = await call('put');
    const others = servers.filter((server) => server !== old);
    world.partition([old], others, { milliseconds: Infinity });
    await call('put');
    expect(await call('get', ids.indexOf(old.name))).not.toBe(old);
    assertLinearizable();
  }));

it('runs as a program', async () => {
  const [put, stop, get] = await runDemo('pbstore');
  const primary = /primary (\w)/u.exec(put ?? '')?.[1];
  expect(stop).toBe(`Server ${primary} stops without telling its backups.`);
  expect(get).toMatch(new RegExp(`^get colour: the primary [^${primary}] answers "blue"`, 'u'));
});
