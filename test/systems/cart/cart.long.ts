import { fileURLToPath } from 'node:url';
import { openNode } from 'mpcal-ts/runtime';
import { simulate } from 'mpcal-ts/testing';
import { expect, it } from 'vitest';
import { openCart } from '../../../systems/cart/host.ts';
import { campaign, runDemo } from '../../simulation/hosts.ts';

const pathOf = (path: string): string => fileURLToPath(new URL(`../../../${path}`, import.meta.url));
const devices = ['phone', 'laptop', 'tablet'];
const { seeds, sometimes } = campaign(8);
const model = { spec: pathOf('specs/cart/cart.tla'), config: pathOf('specs/cart/models/MC.cfg') };

it('all devices show the same cart in the end, with every item that nobody removed', () =>
  simulate({ ...model, ids: ['Devices'], seeds, sometimes }, async (world) => {
    const screens = new Map<string, string>();
    const shopping = devices.map(async (self) => {
      const device = world.start(self, async () => {
        const node = await openNode({
          self,
          listen: `${self}:1`,
          peers: (id) => `${String(id)}:1`,
          directory: 'data',
        });
        return openCart(node, devices, (items) => screens.set(self, [...items].join()));
      });
      const own = { op: 'add', item: `${self} case` } as const;
      const milk = (): { op: 'add' | 'remove'; item: string } => ({
        op: world.random() < 0.5 ? 'add' : 'remove',
        item: 'milk',
      });
      for (const request of [milk(), own, milk()]) {
        await world.sleep(100 * world.random());
        await device.retry((api) => api.call(request));
      }
    });
    await Promise.all(shopping);
    const shown = (): Set<string | undefined> => new Set(devices.map((self) => screens.get(self)));
    await world.until(
      () => shown().size === 1 && /^laptop case,(milk,)?phone case,tablet case$/u.test([...shown()].join()),
    );
  }));

it('the demo ends with milk on both devices', async () => {
  expect((await runDemo('cart')).slice(-2).sort()).toEqual([
    '  The laptop shows: milk',
    '  The phone shows: milk',
  ]);
});
