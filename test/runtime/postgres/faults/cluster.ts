import { rmSync } from 'node:fs';
import { onTestFinished } from 'vitest';
import { serverFolder, startPostgres } from '../../../postgres-server.ts';
import type { PostgresServer } from '../../../postgres-server.ts';
import { Shop } from '../../../systems/orders/shop.ts';
import type { Server } from '../../../systems/orders/shop.ts';
import { testDatabase } from '../database.ts';
import type { TestDatabase } from '../database.ts';
import { startPooler } from '../pooler.ts';
import type { Pooler } from '../pooler.ts';
import { startRelay } from '../relay.ts';
import type { Relay } from '../relay.ts';
import { ledgerTables } from './ledger.ts';
import { bundleVersion } from './programs.ts';

/** A process, and its way to the database. */
export interface Site {
  readonly name: 'socket' | 'network' | 'pooler';
  /** A relay would empty a Unix socket, which must be able to fill up. */
  readonly relay: Relay | undefined;
  server: Server & { readonly version: number };
  start(version: number): Promise<void>;
}

export interface Cluster {
  readonly postgres: PostgresServer;
  readonly pooler: Pooler;
  readonly sql: TestDatabase['sql'];
  readonly shop: Shop;
  /** In the order of the deployment. */
  readonly sites: readonly Site[];
}

export const oneOf = <T>(items: readonly T[], random: () => number): T =>
  items[Math.floor(items.length * random())] as T;

/** Starts a server of PostgreSQL, and three of version 1 of the shop. Any 36 seeds in a row have all settings. */
export async function startCluster(seed: number, patienceMilliseconds: number): Promise<Cluster> {
  const sockets = serverFolder();
  onTestFinished(() => rmSync(sockets, { recursive: true }));
  const postgres = await startPostgres({ unix_socket_directories: sockets });
  onTestFinished(() => postgres.close());
  const { sql } = testDatabase(postgres.url);
  await sql(ledgerTables);
  const poolerHost = seed % 2 === 1 ? sockets : '127.0.0.1';
  const latency = [20, 2, 6][seed % 3];
  const pooler = await startPooler(poolerHost, postgres.port);
  const shop = await Shop.create({ PATIENCE: String(patienceMilliseconds) });
  await Promise.all([1, 2].map((version) => bundleVersion(shop, version)));

  // Every other process of version 2 refuses the requests of version 1.
  let converts = seed % 4 < 2;
  const startSite = async (name: Site['name'], relay?: Relay): Promise<Site> => {
    onTestFinished(() => relay?.close());
    const url = relay?.url ?? `postgres://postgres@${encodeURIComponent(sockets)}:${postgres.port}/postgres`;
    const start = async (version: number): Promise<Site['server']> => {
      if (version === 2) converts = !converts;
      const env = {
        DATABASE_URL: `${url}?application_name=${name}`,
        VERSION: `${version}`,
        CONVERTS: `${converts}`,
      };
      return { ...(await shop.startServer(`server-${version}`, env)), version };
    };
    const site: Site = {
      name,
      relay,
      server: await start(1),
      start: async (version) => void (site.server = await start(version)),
    };
    return site;
  };
  const sites: Site[] = await Promise.all([
    startSite('socket'),
    startSite('network', await startRelay(postgres.url, latency)),
    startSite('pooler', await startRelay(pooler.url)),
  ]);
  sites.push(...sites.splice(0, (seed + Math.floor(seed / 3)) % 3));
  const version = String((await sql('show server_version'))[0]?.['server_version']);
  console.log(
    `PostgreSQL ${version}, ${latency} ms of latency, PgBouncer over ${poolerHost === sockets ? 'a socket' : 'TCP'}`,
  );
  return { postgres, pooler, sql, shop, sites };
}
