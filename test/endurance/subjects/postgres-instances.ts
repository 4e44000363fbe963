/** Instances that two nodes share in PostgreSQL, with statements on a table of the host. */
import pg from 'pg';
import { openNode } from '../../../runtime/index.ts';
import { openPostgresStorage } from '../../../runtime/postgres/index.ts';
import { startPostgres } from '../../postgres-server.ts';
import { runOrders } from '../orders.ts';
import type { OrderHost } from '../orders.ts';
import type { Subject } from '../subject.ts';

/** So that no load on the machine makes a node lose its share. */
const patience = { timeoutMilliseconds: 600_000, silenceMilliseconds: 600_000 };

export const start: Subject = async (site) => {
  const server = await startPostgres();
  site.atEnd(() => server.close());
  const client = new pg.Client(server.url);
  await client.connect();
  await client.query('create table latest as select null::text as shipment');
  await client.end();

  const hosts: OrderHost[] = [];
  for (const self of [1, 2]) {
    const storage = await openPostgresStorage(server.url, patience);
    const node = await openNode({ self, storage });
    site.atEnd(() => node.close());
    const shipments = storage.statements((transaction, id) =>
      transaction.query('update latest set shipment = $1', [id]),
    );
    hosts.push({ node, shipments });
  }
  return { turnOver: await runOrders(site, hosts), database: server.url };
};
