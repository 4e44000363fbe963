/** Reads a database for `mpcal-ts state`. It takes no lock and creates nothing, so it may run beside the nodes. */
import type { Storage } from '../../kernel/index.ts';
import type { InstanceReader } from '../../node/instances/table.ts';
import type { PostgresConfig, PostgresOptions } from '../api.ts';
import { Database } from '../connection/database.ts';
import { Entries } from './entries.ts';
import { RowReader } from './rows.ts';
import { Session } from '../connection/session.ts';
import { hasTables } from './tables.ts';

export interface PostgresReader {
  /** Names the database without its password. */
  readonly description: string;
  /** False if no node has used the schema. */
  readonly exists: boolean;
  /** By the name given to `node.instances`, in order. */
  readonly instances: ReadonlyMap<string, InstanceReader>;
  /** By the name given to `openPostgresStorage`, in order. */
  readonly storages: ReadonlyMap<string, Required<Pick<Storage, 'entries' | 'keys' | 'page' | 'get'>>>;
  close(): Promise<void>;
}

/** Rejects with a ResourceError that names the database. */
export async function openPostgresReader(
  target: string | PostgresConfig,
  options: Pick<PostgresOptions, 'schema' | 'timeoutMilliseconds'> = {},
): Promise<PostgresReader> {
  const database = await Database.at(target, options);
  const { description, schema } = database;
  const session = await Session.open(database);
  try {
    const exists = await hasTables(session);
    const names = exists
      ? await session.rows(`select kind, name, number from ${schema}.names order by name`)
      : [];
    const byName = <T>(wanted: string, open: (number: number) => T): Map<string, T> =>
      new Map(
        names.flatMap(([kind, name, number]) =>
          kind === wanted ? [[String(name), open(Number(number))]] : [],
        ),
      );
    return {
      description,
      exists,
      instances: byName('instances', (number) => new RowReader(session.read.bind(session), schema, number)),
      storages: byName('node', (number) => new Entries(session, number)),
      close: () => session.close(),
    };
  } catch (error) {
    await session.close();
    throw database.error('STORAGE_UNUSABLE', 'cannot be read', error);
  }
}
