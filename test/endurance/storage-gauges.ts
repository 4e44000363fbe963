/** Measures what a subject has stored, in a directory or in PostgreSQL. */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import pg from 'pg';
import { openLevelReader } from '../../runtime/resources/durable/level-reader.ts';

/** The bytes of all files below a directory. A compaction may delete some of them meanwhile. */
export function bytesIn(directory: string): number {
  let bytes = 0;
  for (const entry of readdirSync(directory, { withFileTypes: true })) {
    const path = join(directory, entry.name);
    bytes += entry.isDirectory() ? bytesIn(path) : (statSync(path, { throwIfNoEntry: false })?.size ?? 0);
  }
  return bytes;
}

/** The live entries of a data directory that is in use. This reads all its files. */
export async function entriesIn(directory: string): Promise<number> {
  const reader = await openLevelReader(directory);
  try {
    return (await reader.keys('')).length;
  } finally {
    await reader.close();
  }
}

export interface DatabaseReading {
  /** The bytes of the database, with its indexes and catalogs, but without the write-ahead log. */
  readonly disk: number;
  /** The rows of each table, and those of the server's views of sessions and locks. */
  readonly rows: ReadonlyMap<string, number>;
}

export async function readDatabase(url: string): Promise<DatabaseReading> {
  const client = new pg.Client(url);
  await client.connect();
  const numberOf = async (query: string): Promise<number> =>
    Number((await client.query<[string]>({ text: query, rowMode: 'array' })).rows[0]?.[0]);
  try {
    // The server's own vacuum comes by the clock, so a faster machine would see more dead rows.
    await client.query('vacuum');
    const tables = await client.query<{ name: string }>(
      `select format('%I.%I', schemaname, relname) as name from pg_stat_user_tables order by name`,
    );
    const rows = new Map<string, number>();
    for (const name of [...tables.rows.map((table) => table.name), 'pg_stat_activity', 'pg_locks'])
      rows.set(name, await numberOf(`select count(*) from ${name}`));
    return { disk: await numberOf('select pg_database_size(current_database())'), rows };
  } finally {
    await client.end();
  }
}
