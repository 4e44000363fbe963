/** Writes the data of one name, and reads them back with the runtime's readers. The caller has begun a transaction. */
import { instanceStatuses } from '../../node/instances/table.ts';
import type { InstanceReader, InstanceRow } from '../../node/instances/table.ts';
import { corrupt } from '../../resources/durable/durable-record.ts';
import type { Identity } from '../../resources/durable/level-identity.ts';
import { packed } from '../tables/bytes.ts';
import { Entries } from '../tables/entries.ts';
import { identify } from '../named-storage.ts';
import { RowReader } from '../tables/rows.ts';
import type { Session } from '../connection/session.ts';
import { shardOf } from '../shards.ts';
import { instanceTableOf } from '../tables/tables.ts';
import { rowsOf } from './source.ts';
import type { Survey } from './source.ts';

export interface Target {
  readonly session: Session;
  readonly name: string;
  readonly number: number;
  /** So many more instances or entries are verified. */
  readonly advanced: (count: number) => void;
}

const fields = ['id', 'status', 'label', 'place', 'time', 'error', 'program'] as const;

export async function transferInstances(source: InstanceReader, target: Target): Promise<void> {
  const { session, name, number } = target;
  const { schema } = session.database;
  const table = instanceTableOf(schema, number);
  const copy = new RowReader((text, values) => session.rows(text, values), schema, number);
  for await (const rows of rowsOf(source)) {
    await session.rows(
      `with stored as (
        insert into ${table} (name, ${fields.join()}, shard, state)
        select $1, ${fields.join()}, shard, substr($10::bytea, start, length) from unnest(
          $2::text[], $3::text[], $4::text[], $5::text[], $6::float8[], $7::text[], $8::text[], $9::smallint[],
          $11::integer[], $12::integer[]
        ) as given (${fields.join()}, shard, start, length) returning status
      ) insert into ${schema}.counts select ${number}, 0, status, count(*) from stored group by status
        on conflict (number, shard, status) do update set count = counts.count + excluded.count`,
      [
        name,
        ...fields.map((field) => rows.map((row) => row[field])),
        rows.map(({ id }) => shardOf(id)),
        ...packed(rows.map(({ state }) => state)),
      ],
    );
    const stored = await Promise.all(rows.map(({ id }) => copy.get(id)));
    const wrong = rows.find((row, position) => !isSameRow(row, stored[position]));
    if (wrong !== undefined) throw mismatch(target, `the instance ${JSON.stringify(wrong.id)}`);
    target.advanced(rows.length);
  }
  const expected = await source.counts();
  const found = await copy.counts();
  const status = instanceStatuses.find((one) => expected[one] !== found[one]);
  if (status !== undefined)
    throw corrupt(
      `the directory counts ${expected[status]} ${status} instances of ${name}, but has ${found[status]}`,
    );
}

export async function transferEntries(source: Survey, identity: Identity, target: Target): Promise<void> {
  const { session, number } = target;
  const copy = new Entries(session, number);
  for await (const entries of source.ownEntries()) {
    await session.write(...copy.changesOf(entries.map(([key, value]) => ({ kind: 'put', key, value }))));
    const stored = await copy.getAll(entries.map(([key]) => key));
    const wrong = entries.find(([, value], position) => !isSameBytes(value, stored[position]));
    if (wrong !== undefined) throw mismatch(target, `the entry ${JSON.stringify(wrong[0])}`);
    target.advanced(entries.length);
  }
  // This records the location, so that a restored dump will count as a copy.
  await identify(session, number);
  const text = `update ${session.database.schema}.names set incarnation = $2, origin = $3 where number = $1`;
  await session.rows(text, [number, identity.incarnation, identity.origin]);
}

function isSameRow(row: InstanceRow, other: InstanceRow | undefined): boolean {
  return fields.every((field) => row[field] === other?.[field]) && isSameBytes(row.state, other?.state);
}

function isSameBytes(bytes: Uint8Array, other: Uint8Array | undefined): boolean {
  return other !== undefined && Buffer.compare(bytes, other) === 0;
}

function mismatch({ session, name }: Target, what: string): Error {
  return session.database.error(
    'STORAGE_WRITE_FAILED',
    `does not return ${what} of ${name} as it was written, so nothing was copied. Look for a trigger or a policy on the tables.`,
  );
}
