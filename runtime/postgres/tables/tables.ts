/** Finds and creates the tables of a schema, and the names in them. docs/hosting/postgres.md describes them for users. */
import { format, instanceTable, preparationSql } from './definitions.ts';
import type { Preparation } from './definitions.ts';
import type { Session } from '../connection/session.ts';
import { ignore, sqlStateOf } from '../connection/session.ts';

export type NameKind = 'node' | 'instances';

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

export async function findName(
  session: Session,
  kind: NameKind | `copying ${NameKind}`,
  name: string,
): Promise<number | undefined> {
  const text = `select number from ${session.database.schema}.names where kind = $1 and name = $2`;
  const [found] = await session.rows(text, [kind, name]);
  return found && Number(found[0]);
}

/** Adds what the schema lacks. The role must own its tables, if there are any. */
export async function prepareTables(session: Session, preparation: Preparation): Promise<void> {
  await alone(session, () => session.rows(preparationSql(session.database.schema, preparation)));
}

/** Creates the tables that all names share, if they are missing. Rejects if the role may not write them. */
export function createTables(session: Session): Promise<void> {
  const { schema } = session.database;
  return explainingDenial(session, async () => {
    if (!(await hasTables(session)))
      await alone(
        session,
        async () => (await hasTables(session)) || session.rows(preparationSql(schema, {})),
      );
    await requireWritable(session, [`${schema}.holders`]);
  });
}

/** The number of a name that a node is about to use. */
export async function numberOf(session: Session, kind: NameKind, name: string): Promise<number> {
  const number = await registered(session, kind, name);
  const mark = await findName(session, `copying ${kind}`, name);
  if (mark === undefined) return number;
  const { database } = session;
  throw database.error(
    'STORAGE_UNUSABLE',
    `has an unfinished copy of ${name}. Wait for mpcal-ts postgres copy, or run it again. ` +
      `To go on without those data: delete from ${database.schema}.names where number = ${mark}`,
  );
}

/** The number of a name, which is registered if it is new. Rejects if the role may not write its tables. */
export function registered(session: Session, kind: NameKind, name: string): Promise<number> {
  const { schema } = session.database;
  const register = async (): Promise<number> => {
    const text = `insert into ${schema}.names (kind, name) values ($1, $2) returning number`;
    const number = Number((await session.rows(text, [kind, name]))[0]?.[0]);
    if (kind === 'instances') await createInstanceTable(session, name, number);
    return number;
  };
  return explainingDenial(session, async () => {
    const number =
      (await findName(session, kind, name)) ??
      (await alone(session, async () => (await findName(session, kind, name)) ?? register()));
    await requireWritable(
      session,
      kind === 'node' ? [`${schema}.entries`] : [instanceTableOf(schema, number), `${schema}.counts`],
    );
    return number;
  });
}

/** A schema that 0.2.0 has made lacks the function. */
async function createInstanceTable(session: Session, name: string, number: number): Promise<void> {
  const { database } = session;
  const { schema } = database;
  const [[mayCall, isOwner] = []] = await session.rows(
    `select has_function_privilege(to_regproc($1), 'execute') and has_schema_privilege(relowner, relnamespace, 'create')
      and has_table_privilege(oid, 'insert'), pg_has_role(relowner, 'usage') from pg_class where oid = $2::regclass`,
    [`${schema}.create_instances`, `${schema}.instances`],
  );
  const table = instanceTableOf(schema, number);
  await session.rows(
    mayCall === 't'
      ? `select ${schema}.create_instances(names) from ${schema}.names where number = ${number}`
      : instanceTable(schema, table, isOwner === 't'),
  );
  if (mayCall === 't' || isOwner === 't') return;
  const problem =
    `keeps the instances of ${name} in ${table}. They work, but your queries of ${schema}.instances miss them until ` +
    `an administrator runs: alter table ${table} inherit ${schema}.instances`;
  database.warn?.(database.error('STORAGE_UNUSABLE', problem));
}

async function requireWritable(session: Session, tables: readonly string[]): Promise<void> {
  const [lacking] = await session.rows(
    `select action, name from unnest($1::text[]) name, unnest('{select,insert,update}'::text[]) action
      where not has_table_privilege(name, action)`,
    [tables],
  );
  if (lacking !== undefined) throw await denial(session, `it lacks the right ${lacking.join(' on ')}`);
}

function explainingDenial<T>(session: Session, work: () => Promise<T>): Promise<T> {
  return work().catch(async (error: unknown) => {
    throw sqlStateOf(error) === '42501' ? await denial(session, (error as Error).message) : error;
  });
}

async function denial(session: Session, reason: string): Promise<Error> {
  const [[role] = []] = await session.rows('select current_user');
  const { database } = session;
  return database.error(
    'STORAGE_UNUSABLE',
    `does not let the role ${role} write in ${database.schema}: ${reason}. ` +
      `Connect as another role, or have the owner run mpcal-ts postgres create with --writer ${role}.`,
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
