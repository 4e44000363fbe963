import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { openNode } from 'mpcal-ts/runtime';
import type { Request } from '../../generated/pbstore/pbstore.ts';
import { outliveReader } from '../shared/lost-output.ts';
import { serve } from './host.ts';

outliveReader();
const ids = ['a', 'b', 'c'];
const folder = mkdtempSync(join(tmpdir(), 'pbstore-'));
const addresses = new Map<unknown, string | undefined>();
const nodes = await Promise.all(
  ids.map((self) =>
    openNode({
      self,
      listen: '127.0.0.1:0',
      peers: (id) => addresses.get(id),
      directory: join(folder, self),
    }),
  ),
);
for (const { self, address } of nodes) addresses.set(self, address);
const servers = new Set(
  await Promise.all(nodes.map(async (node) => ({ node, ...(await serve(node, ids)) }))),
);

/** Tries the servers in turn, and returns the one that answers. */
async function call(request: Request) {
  for (;;) {
    for (const server of servers) {
      const reply = await server.api.call(request);
      if (reply.outcome !== 'ok') continue;
      console.log(`${request.op} ${request.key}: the primary ${server.node.self} answers "${reply.value}".`);
      return server;
    }
    await setTimeout(50);
  }
}

const primary = await call({ op: 'put', key: 'colour', value: 'blue' });
console.log(`Server ${primary.node.self} stops without telling its backups.`);
servers.delete(primary);
await primary.node.close();
await call({ op: 'get', key: 'colour' });
await call({ op: 'put', key: 'colour', value: 'green' });

await Promise.all(nodes.map((node) => node.close()));
rmSync(folder, { recursive: true });
