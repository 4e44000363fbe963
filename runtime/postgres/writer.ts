import { InstanceFault } from '../node/instances/table.ts';
import type { InstanceRow } from '../node/instances/table.ts';
import { packed } from './bytes.ts';
import { sqlStateOf } from './session.ts';
import type { Session } from './session.ts';
import type { Tenure } from './shards.ts';
import { commit, Refusal } from './statements.ts';
import type { HostWork } from './statements.ts';
import { instanceTableOf } from './tables.ts';

/** The change of a row. A batch carries it as an attached change. */
export interface RowChange {
  readonly before: InstanceRow | undefined;
  readonly after: InstanceRow | undefined;
}

/** One batch of one stay. It is stored whole or not at all. */
export interface Write extends RowChange {
  readonly id: string;
  readonly tenure: Tenure;
  readonly works: readonly HostWork[];
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

/** These keep a transaction short, since heartbeats and reads wait for it. */
const [mostWrites, mostWorks, mostBytes] = [1000, 200, 4_000_000];

const diskFull = '53100';

/** Commits the writes of all stays together, in one round trip unless they have statements of the host. */
export class Writer {
  private readonly session: Session;
  private readonly name: string;
  /** Each part of a statement costs time to set up, even if it has no rows. */
  private readonly texts: Readonly<Record<'upsert' | 'counting' | 'deleting', string>>;
  private readonly queue: Write[] = [];
  private isDue = false;

  constructor(session: Session, name: string, number: number) {
    const { schema } = session.database;
    const table = instanceTableOf(schema, number);
    this.session = session;
    this.name = name;
    const upsert = `stored as (
      insert into ${table} (name, id, status, label, place, time, error, program, shard, state)
      select $1, id, status, label, place, time, error, program, shard, substr($10::bytea, start, length)
      from unnest(
        $2::text[], $3::text[], $4::text[], $5::text[], $6::float8[], $7::text[], $8::text[], $9::smallint[],
        $11::integer[], $12::integer[]
      ) as given (id, status, label, place, time, error, program, shard, start, length)
      on conflict (id) do update set (status, label, place, time, error, program, state) = (
        excluded.status, excluded.label, excluded.place, excluded.time, excluded.error, excluded.program, excluded.state))`;
    // Counts are kept as sums over the shards, so that each process updates only rows that it has locked.
    const counted = `counted as (
      insert into ${schema}.counts select ${number}, $13, * from unnest($14::text[], $15::integer[])
      on conflict (number, shard, status) do update set count = counts.count + excluded.count)`;
    const deleted = `deleted as (delete from ${table} where id = any($16))`;
    this.texts = {
      upsert,
      counting: `${counted}, ${upsert}`,
      deleting: `${counted}, ${deleted}, ${upsert}`,
    };
  }

  add(write: Write): void {
    this.queue.push(write);
    this.requestTurn();
  }

  private requestTurn(): void {
    if (this.isDue || this.queue.length === 0) return;
    this.isDue = true;
    void this.session.turn(() => {
      const writes = this.nextGroup();
      this.isDue = false;
      this.requestTurn();
      return this.store(writes);
    });
  }

  private nextGroup(): Write[] {
    const ids = new Set<string>();
    let [works, bytes] = [0, 0];
    for (const write of this.queue) {
      if (ids.has(write.id) || ids.size === mostWrites || works >= mostWorks || bytes >= mostBytes) break;
      ids.add(write.id);
      works += write.works.length;
      bytes += write.after?.state.length ?? 0;
    }
    const group = this.queue.splice(0, ids.size);
    for (const { tenure, reject } of group) if (tenure.end !== undefined) reject(tenure.end);
    return group.filter(({ tenure }) => tenure.end === undefined);
  }

  /** Settles each write, and never rejects. A refused group is split until the write at fault is alone. */
  private async store(writes: readonly Write[]): Promise<void> {
    if (writes.length === 0) return;
    const { session } = this;
    try {
      const works = writes.flatMap((write) => write.works);
      await commit(session, works, () => session.write(...this.statementOf(writes)));
      await session.whileLeased(() => writes.forEach(({ resolve }) => resolve()));
    } catch (error) {
      if (!(error instanceof Refusal) || !isFaultOf(writes, error)) {
        const failure = session.lose(error, 'has refused a write');
        for (const { reject } of writes) reject(failure);
      } else if (writes.length > 1) for (const part of split(writes, error)) await this.store(part);
      else
        writes[0]?.reject(
          new InstanceFault(`its transaction failed: ${error.message}`, { cause: error.cause }),
        );
    }
  }

  private statementOf(writes: readonly Write[]): [text: string, values: unknown[]] {
    const kept = writes.filter(({ after }) => after !== undefined);
    const rows = kept.map(({ after }) => after as InstanceRow);
    const counts = new Map<string, number>();
    for (const { before, after } of writes) {
      if (before?.status === after?.status) continue;
      if (before !== undefined) counts.set(before.status, (counts.get(before.status) ?? 0) - 1);
      if (after !== undefined) counts.set(after.status, (counts.get(after.status) ?? 0) + 1);
    }
    const fields = ['id', 'status', 'label', 'place', 'time', 'error', 'program'] as const;
    const values = [
      this.name,
      ...fields.map((field) => rows.map((row) => row[field])),
      kept.map(({ tenure }) => tenure.shard),
      ...packed(rows.map(({ state }) => state)),
    ];
    if (counts.size === 0) return [this.texts.upsert, values];
    const changes = [writes[0]?.tenure.shard, [...counts.keys()], [...counts.values()]];
    if (kept.length === writes.length) return [this.texts.counting, [...values, ...changes]];
    const deleted = writes.flatMap(({ id, before, after }) =>
      before !== undefined && after === undefined ? [id] : [],
    );
    return [this.texts.deleting, [...values, ...changes, deleted]];
  }
}

/** False if the database would refuse any write now. That must not park an instance. */
function isFaultOf(writes: readonly Write[], { position, cause }: Refusal): boolean {
  const state = sqlStateOf(cause) ?? '';
  if (position !== undefined) return state !== diskFull;
  // Classes 22 and 54 are bad data and exceeded limits. Classes 53, 57 and 58 are the server's own troubles.
  return /^(22|54)/u.test(state) || (writes.some(({ works }) => works.length > 0) && !/^5[378]/u.test(state));
}

function split(writes: readonly Write[], { position }: Refusal): (readonly Write[])[] {
  let left = position ?? NaN;
  const at =
    position === undefined ? writes.length >> 1 : writes.findIndex(({ works }) => (left -= works.length) < 0);
  return [writes.slice(0, at), writes.slice(at + 1), writes.slice(at, at + 1)];
}
