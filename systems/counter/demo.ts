import { openNode } from 'mpcal-ts/runtime';
import { outliveReader } from '../shared/lost-output.ts';
import { count } from './host.ts';

outliveReader();
const ids = ['a', 'b', 'c'];
const addresses = new Map<unknown, string | undefined>();
const nodes = await Promise.all(
  ids.map((self) => openNode({ self, listen: '127.0.0.1:0', peers: (id) => addresses.get(id) })),
);
for (const { self, address } of nodes) addresses.set(self, address);

await Promise.all(
  nodes.map(async (node) => {
    const total = await count(node, ids, 100);
    console.log(`Node ${node.self} has added 100, and sees a total of ${total}.`);
    await node.close();
  }),
);
