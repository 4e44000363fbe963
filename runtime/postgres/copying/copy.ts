/**
 * Copies a data directory into a database, in one transaction and under the locks that the nodes would take.
 *
 * Each name first gets a row of the kind `copying KIND` in `names`, which keeps nodes from starting without their data.
 * The transaction turns that into the receipt `copied KIND`, whose `origin` is the digest of the directory. So a repetition
 * knows that it is one, whatever the nodes have changed or deleted since.
 */
import { setTimeout } from 'node:timers/promises';
import type { InstanceStatus } from '../../node/instances/table.ts';
import type { Identity } from '../../resources/durable/level-identity.ts';
import { lockDirectory } from '../../resources/durable/level-lock.ts';
import { openLevelReader } from '../../resources/durable/level-reader.ts';
import type { LevelReader } from '../../resources/durable/level-reader.ts';
import { ResourceError } from '../../resources/errors.ts';
import type { Database } from '../connection/database.ts';
import { heartbeatMilliseconds, Session } from '../connection/session.ts';
import { shardCount } from '../shards.ts';
import { createTables, instanceTableOf, lockClassOf, registered } from '../tables/tables.ts';
import type { NameKind } from '../tables/tables.ts';
import { survey } from './source.ts';
import { transferEntries, transferInstances } from './transfer.ts';
import type { Target } from './transfer.ts';

export interface CopyOptions {
  /** The `name` of the storage that gets the node's own state. */
  readonly name: string | undefined;
  /** Gets the number of instances and entries that are verified, and their total. */
  readonly onProgress: (done: number, total: number) => void;
  /** Another copy into the schema is under way. */
  readonly onWait: () => void;
}

/** The contents of the directory. */
export interface CopyReport {
  /** An earlier run has copied them, and this one has changed nothing. */
  readonly wasCopiedBefore: boolean;
  readonly instances: ReadonlyMap<string, Readonly<Record<InstanceStatus, number>>>;
  readonly entries: number;
  /** The directory is itself a copy, which may be outdated. */
  readonly isFromCopy: boolean;
}

interface Part {
  readonly kind: NameKind;
  readonly name: string;
  readonly transfer: (target: Target) => Promise<void>;
}

interface Plan {
  readonly parts: readonly Part[];
  readonly digest: string;
  readonly identity: Identity;
  readonly contents: Omit<CopyReport, 'wasCopiedBefore'>;
}

/** Rejects with a ResourceError. The database then has all of the copy or none. */
export async function copyDirectory(
  directory: string,
  database: Database,
  options: CopyOptions,
): Promise<CopyReport> {
  const lock = await lockDirectory(directory);
  let storage: LevelReader | undefined;
  let session: Session | undefined;
  try {
    storage = await openLevelReader(directory);
    const plan = await planOf(storage, directory, options.name);
    session = await Session.openToWrite(database);
    await createTables(session);
    await waitForOtherCopies(session, options.onWait);
    const wasCopiedBefore = await hasReceipts(session, plan);
    if (!wasCopiedBefore) await store(session, plan, options, () => lock.confirm());
    return { ...plan.contents, wasCopiedBefore };
  } catch (error) {
    throw database.error('STORAGE_WRITE_FAILED', 'has not confirmed the copy', error);
  } finally {
    await session?.close();
    await storage?.close();
    await lock.release();
  }
}

async function planOf(storage: LevelReader, directory: string, ownName: string | undefined): Promise<Plan> {
  const source = await survey(storage);
  const identity = storage.identity();
  const parts: Part[] = [];
  const instances = new Map<string, Record<InstanceStatus, number>>();
  for (const [name, reader] of source.instances) {
    parts.push({ kind: 'instances', name, transfer: (target) => transferInstances(reader, target) });
    instances.set(name, await reader.counts());
  }
  if (source.ownCount > 0) {
    if (ownName === undefined)
      throw new ResourceError(
        'RESOURCE_BAD_OPTION',
        `${directory} has state of the node itself, such as a durable archetype or a persistent variable. Add --name, with the name that the node will give to openPostgresStorage.`,
      );
    parts.push({
      kind: 'node',
      name: ownName,
      transfer: (target) => transferEntries(source, identity, target),
    });
  }
  if (parts.length === 0)
    throw new ResourceError('RESOURCE_BAD_OPTION', `${directory} has no data, so there is nothing to copy.`);
  const contents = { instances, entries: source.ownCount, isFromCopy: identity.origin === 'copy' };
  return { parts, digest: source.digest, identity, contents };
}

/** The session of a killed copy lasts another moment, and may still commit. */
async function waitForOtherCopies(session: Session, onWait: () => void): Promise<void> {
  const key = [`mpcal-ts copy ${session.database.schema}`];
  for (let attempt = 0; ; attempt += 1) {
    const [[isAlone] = []] = await session.rows('select pg_try_advisory_lock(hashtextextended($1, 0))', key);
    if (isAlone === 't') return;
    if (attempt === 0) onWait();
    await setTimeout(heartbeatMilliseconds);
  }
}

/** True if all parts have been copied. Rejects if an earlier copy stands in the way. */
async function hasReceipts(session: Session, { parts, digest, identity }: Plan): Promise<boolean> {
  const names = `${session.database.schema}.names`;
  const missing: Part[] = [];
  for (const part of parts) {
    const text = `select origin from ${names} where kind = $1 and name = $2`;
    const [receipt] = await session.rows(text, [`copied ${part.kind}`, part.name]);
    if (receipt === undefined) missing.push(part);
    else if (receipt[0] !== digest)
      throw refusal(
        session,
        `has ${titleOf(part)} from another directory, or this one has changed since its copy`,
      );
  }
  if (missing.length === 0) return true;
  const text = `select from ${names} where kind = 'node' and incarnation = $1`;
  if (missing.length < parts.length || (await session.rows(text, [identity.incarnation])).length > 0)
    throw refusal(session, 'has this directory under another name', 'Give the --name of the first copy.');
  return false;
}

async function store(
  session: Session,
  { parts, digest, contents }: Plan,
  { onProgress }: CopyOptions,
  confirmSource: () => void,
): Promise<void> {
  const { schema } = session.database;
  const counts = [...contents.instances.values()].flatMap((byStatus) => Object.values(byStatus));
  const total = counts.reduce((sum, count) => sum + count, contents.entries);
  let done = 0;
  const advanced = (count: number): void => onProgress((done += count), total);
  const numbers = new Map<Part, number>();
  for (const part of parts) numbers.set(part, await claim(session, part));
  await session.write(
    `marks as (insert into ${schema}.names (kind, name) select * from unnest($1::text[], $2::text[]) on conflict do nothing)`,
    [parts.map(({ kind }) => `copying ${kind}`), parts.map(({ name }) => name)],
  );
  await session.transaction(async () => {
    for (const [{ kind, name }, number] of numbers) {
      const text = `update ${schema}.names set kind = $2, origin = $4 where kind = $1 and name = $3`;
      await session.rows(text, [`copying ${kind}`, `copied ${kind}`, name, digest]);
      // The name is empty, but its counts may not say so if somebody has deleted its rows with SQL.
      await session.rows(`update ${schema}.counts set count = 0 where number = $1`, [number]);
    }
    for (const [{ name, transfer }, number] of numbers) await transfer({ session, name, number, advanced });
    confirmSource();
  });
}

/** Takes all locks of an empty name, and returns its number. */
async function claim(session: Session, part: Part): Promise<number> {
  const { schema } = session.database;
  const number = await registered(session, part.kind, part.name);
  const [table, condition, first, last] =
    part.kind === 'node'
      ? [`${schema}.entries`, `number = ${number}`, number, number]
      : [instanceTableOf(schema, number), 'true', 0, shardCount - 1];
  const [[isFree] = []] = await session.rows(
    'select bool_and(pg_try_advisory_lock($1, shard)) from generate_series($2::integer, $3) shard',
    [await lockClassOf(session, table), first, last],
  );
  if ((await session.rows(`select from ${table} where ${condition} limit 1`)).length > 0)
    throw refusal(session, `already has ${titleOf(part)}`);
  if (isFree !== 't') throw refusal(session, `has a process that serves ${titleOf(part)}`, 'Stop it first.');
  return number;
}

function titleOf({ kind, name }: Part): string {
  return `${kind === 'node' ? 'state' : 'instances'} named ${name}`;
}

function refusal({ database }: Session, problem: string, remedy = 'Choose another --schema.'): Error {
  return database.error('STORAGE_UNUSABLE', `${problem}. Nothing was copied. ${remedy}`);
}
