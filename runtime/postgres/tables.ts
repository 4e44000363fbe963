/** The tables of a schema. docs/hosting/postgres.md describes them for users. */
import type { Session } from './session.ts';
import { ignore } from './session.ts';

/** A release that changes the tables raises this, and migrates the older ones. */
const format = 1;

export type NameKind = 'node' | 'instances';

const commonTables = (schema: string): string => `
  create table ${schema}.format as select ${format} as version;
  create table ${schema}.names (
    number integer generated always as identity primary key, kind text not null, name text collate "C" not null,
    secret uuid not null default gen_random_uuid(), incarnation text, origin text, location text, unique (kind, name));
  create table ${schema}.holders (number integer, shard integer, takeovers bigint not null, primary key (number, shard));
  create table ${schema}.entries (
    number integer, key bytea, digest bytea, rest bytea not null, value bytea not null,
    primary key (number, key, digest));
  create table ${schema}.counts (
    number integer, shard integer, status text, count bigint not null, primary key (number, shard, status));
  create table ${schema}.instances (
    name text not null, id text collate "C" not null, status text not null, label text not null, place text not null,
    time double precision, error text, program text, shard smallint not null, state bytea not null)`;

/**
 * Each name has a table of its own, and two of its indexes are partial. So a query has just one index to choose, however
 * stale the statistics are. The rows of a cohort agree in all that a list or a migration asks for. The label of a running
 * instance is left out, so its steps change no index.
 */
const instanceTable = (schema: string, table: string): string => `
  create table ${table} (
    cohort text collate "C" generated always as (
      status || ' ' || coalesce('+' || program, '') || ' ' || case status when 'running' then '' else label end) stored,
    primary key (id)
  ) inherits (${schema}.instances) with (fillfactor = 85);
  create index on ${table} (cohort, id) where cohort is not null;
  create index on ${table} (status, time, id) where time is not null`;

export function instanceTableOf(schema: string, number: number): string {
  return `${schema}.instances_${number}`;
}

/** False if the schema has no tables yet. Rejects if another release has made them. */
export async function hasTables(session: Session): Promise<boolean> {
  const { database } = session;
  const [[found] = []] = await session.rows('select to_regclass($1)', [`${database.schema}.format`]);
  if (found === null) return false;
  const [[version] = []] = await session.rows(`select version from ${database.schema}.format`);
  if (Number(version) === format) return true;
  const problem = `has tables of format ${version} in ${database.schema}, but this release knows ${format}. Upgrade mpcal-ts.`;
  throw database.error('STORAGE_UNUSABLE', problem);
}

export async function findName(session: Session, kind: NameKind, name: string): Promise<number | undefined> {
  const text = `select number from ${session.database.schema}.names where kind = $1 and name = $2`;
  const [found] = await session.rows(text, [kind, name]);
  return found && Number(found[0]);
}

/** Creates the tables that all names share. A role that only uses them needs no right to create anything. */
export async function createTables(session: Session): Promise<void> {
  if (await hasTables(session)) return;
  const { schema } = session.database;
  await alone(session, async () => {
    if (await hasTables(session)) return;
    const [[found] = []] = await session.rows('select to_regnamespace($1)', [schema]);
    await session.rows(`${found === null ? `create schema ${schema};` : ''} ${commonTables(schema)}`);
  });
}

/** The number of a name, which is registered if it is new. */
export async function numberOf(session: Session, kind: NameKind, name: string): Promise<number> {
  const { schema } = session.database;
  const register = async (): Promise<number> => {
    const text = `insert into ${schema}.names (kind, name) values ($1, $2) returning number`;
    const number = Number((await session.rows(text, [kind, name]))[0]?.[0]);
    if (kind === 'instances') await session.rows(instanceTable(schema, instanceTableOf(schema, number)));
    return number;
  };
  return (
    (await findName(session, kind, name)) ??
    alone(session, async () => (await findName(session, kind, name)) ?? register())
  );
}

/** The first key of a table's advisory locks. No other table of the database has it. */
export async function lockClassOf(session: Session, table: string): Promise<number> {
  return Number((await session.rows('select $1::regclass::oid::integer', [table]))[0]?.[0]);
}

/** Processes that start together must not create the same table. The transaction begins after the wait, to see theirs. */
async function alone<T>(session: Session, work: () => Promise<T>): Promise<T> {
  const key = [`mpcal-ts ${session.database.schema}`];
  await session.rows('select pg_advisory_lock(hashtextextended($1, 0))', key);
  try {
    return await session.transaction(work);
  } finally {
    await session.rows('select pg_advisory_unlock(hashtextextended($1, 0))', key).catch(ignore);
  }
}
