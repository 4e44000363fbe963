import { EventEmitter, once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openNode } from 'mpcal-ts/runtime';
import { outliveReader } from '../shared/lost-output.ts';
import { openCart } from './host.ts';

outliveReader();
const folder = mkdtempSync(join(tmpdir(), 'cart-'));
const addresses = new Map<unknown, string | undefined>();
const screens = new EventEmitter();

/** An offline device neither listens nor knows an address. */
async function start(self: string, isOnline = true) {
  const network = isOnline && { listen: '127.0.0.1:0', peers: (id: unknown) => addresses.get(id) };
  const node = await openNode({ self, directory: join(folder, self), ...network });
  addresses.set(self, node.address);
  const api = await openCart(node, isOnline ? ['phone', 'laptop'] : [], (items) => {
    const text = [...items].join(', ');
    console.log(`  The ${self} shows: ${text || 'nothing'}`);
    screens.emit(`${self}: ${text}`);
  });
  return { node, api };
}

const shows = (...texts: string[]): Promise<unknown> => Promise.all(texts.map((text) => once(screens, text)));

console.log('The phone adds milk and tea.');
const phone = await start('phone');
let laptop = await start('laptop');
const adds = ['milk', 'tea'].map((item) => phone.api.call({ op: 'add', item }));
await Promise.all([...adds, shows('phone: milk, tea', 'laptop: milk, tea')]);

console.log('The laptop restarts offline, and removes both.');
await laptop.node.close();
laptop = await start('laptop', false);
for (const item of ['milk', 'tea']) await laptop.api.call({ op: 'remove', item });
await laptop.node.close();

console.log('Meanwhile, the phone adds milk again.');
await phone.api.call({ op: 'add', item: 'milk' });

console.log('The laptop is back. Its removes cancel only the adds that it has seen.');
[laptop] = await Promise.all([start('laptop'), shows('phone: milk', 'laptop: milk')]);

await Promise.all([phone.node.close(), laptop.node.close()]);
rmSync(folder, { recursive: true });
