import { fileURLToPath } from 'node:url';
import { openNode } from 'mpcal-ts/runtime';
import { simulate } from 'mpcal-ts/testing';
import { expect, it } from 'vitest';
import { count } from '../../../systems/counter/host.ts';
import { campaign, runDemo } from '../../simulation/hosts.ts';

const spec = fileURLToPath(new URL('../../../specs/counter/counter.tla', import.meta.url));
const config = spec.replace('counter.tla', 'models/MC.cfg');
const ids = ['a', 'b', 'c'];
const { seeds, limit, sometimes } = campaign(20);

it('counts each addition once, whatever fails', limit, () =>
  simulate({ spec, config, constants: ['Times = 4'], seeds, sometimes }, async (world) => {
    const host = async (self: string): Promise<number> =>
      count(
        await openNode({
          self,
          listen: '0.0.0.0:7600',
          peers: (id) => `${String(id)}:7600`,
          directory: 'data',
        }),
        ids,
        4,
      );
    const nodes = ids.map((self) => world.start(self, () => host(self)));
    expect(await Promise.all(nodes.map((node) => node.result()))).toEqual([12, 12, 12]);
  }),
);

it('runs as a program', async () => {
  expect((await runDemo('counter')).sort()).toEqual(
    ids.map((id) => `Node ${id} has added 100, and sees a total of 300.`),
  );
});
