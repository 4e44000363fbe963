import { unfit } from '../../node/instances/record.ts';
import { instanceStatuses } from '../../node/instances/table.ts';
import type {
  InstanceFilter,
  InstanceReader,
  InstanceRow,
  InstanceStatus,
  TimedId,
} from '../../node/instances/table.ts';
import { fromHex } from './bytes.ts';
import { inUnitOrder } from './id-order.ts';
import { ignore } from '../connection/session.ts';
import type { Row } from '../connection/session.ts';
import { instanceTableOf } from './tables.ts';

type Read = (text: string, values: readonly unknown[]) => Promise<Row[]>;

const columns = "id, status, label, place, time, error, program, encode(state, 'hex')";
/** Other reads wait for the connection, so a long list is read in parts. */
const mostRows = 1000;

/** The longest wait for the last query, which delays the start of a get's time limit. */
const gatherMilliseconds = 250;

function rowOf([id, status, label, place, time, error, program, state]: Row): InstanceRow {
  return {
    ...({ id, status, label, place } as InstanceRow),
    time: time === null ? undefined : Number(time),
    error: error ?? undefined,
    program: program ?? undefined,
    state: fromHex(state),
  };
}

/** Reads the instances of one name. Each query follows an index, so its cost does not grow with the table. */
export class RowReader implements InstanceReader {
  private readonly read: Read;
  private readonly schema: string;
  private readonly number: number;
  private readonly table: string;
  /** The ids that the next query will ask for. */
  private wanted: { readonly ids: string[]; readonly rows: Promise<Map<string, Row>> } | undefined =
    undefined;
  private lastGets: Promise<unknown> = Promise.resolve();

  constructor(read: Read, schema: string, number: number) {
    this.read = read;
    this.schema = schema;
    this.number = number;
    this.table = instanceTableOf(schema, number);
  }

  async get(id: string): Promise<InstanceRow | undefined> {
    if (this.wanted === undefined || this.wanted.ids.length === mostRows) {
      const ids: string[] = [];
      this.wanted = { ids, rows: this.readSoon(ids) };
      this.lastGets = this.wanted.rows.then(ignore, ignore);
    }
    this.wanted.ids.push(id);
    const row = (await this.wanted.rows).get(id);
    return row && rowOf(row);
  }

  async list({ status, label, after = '', limit }: InstanceFilter): Promise<InstanceRow[]> {
    const ids = this.idsInCohorts(
      "status = coalesce($3, status) and (label = coalesce($4, label) or status = 'running')",
      'label = coalesce($4, label)',
    );
    const text = `select ${columns} from ${this.table} where id = any(array(${ids})) order by id`;
    const read = async (from: string, size: number): Promise<InstanceRow[]> =>
      (await this.read(text, [from, size, status, label])).map(rowOf);
    const rows: InstanceRow[] = [];
    for (let isFull = true; isFull && rows.length < limit;) {
      const size = Math.min(limit - rows.length, mostRows);
      const page = await inUnitOrder(read, rows.at(-1)?.id ?? after, size);
      rows.push(...page);
      isFull = page.length === size;
    }
    return rows;
  }

  async counts(): Promise<Record<InstanceStatus, number>> {
    const text = `select status, sum(count) from ${this.schema}.counts where number = $1 group by status`;
    const sums = new Map((await this.read(text, [this.number])) as [string, string][]);
    const counts = instanceStatuses.map((status) => [status, Number(sums.get(status) ?? 0)]);
    return Object.fromEntries(counts) as Record<InstanceStatus, number>;
  }

  /** See `InstanceTable.timed`. */
  async timedIn(
    shards: readonly number[],
    status: InstanceStatus,
    after: TimedId | undefined,
    limit: number,
  ): Promise<TimedId[]> {
    if (shards.length === 0) return [];
    const rows = await this.read(
      `select time, id from ${this.table}
        where status = $1 and time is not null and (time, id) > ($2, $3) and shard = any($4) order by time, id limit $5`,
      [status, after?.time ?? -Infinity, after?.id ?? '', shards, limit],
    );
    // NaN sorts last, and no alarm can be set for it.
    return rows.map(([time, id]) => ({ time: time === 'NaN' ? Infinity : Number(time), id: id as string }));
  }

  /** See `InstanceTable.outdated`. */
  async outdatedIn(
    shards: readonly number[],
    program: string,
    after: string | undefined,
    limit: number,
  ): Promise<string[]> {
    if (shards.length === 0) return [];
    const rows = await this.read(this.idsInCohorts('program <> $3', 'shard = any($4)'), [
      after ?? '',
      limit,
      program,
      shards,
    ]);
    return rows.map(([id]) => id as string);
  }

  /**
   * The first ids after `after` that a program would resume by itself if it had all shards.
   * @param among The instances that their last owner could not resume, or the others.
   */
  async toResume(among: 'fit' | 'unfit', program: string, after: string, limit: number): Promise<string[]> {
    const cohortFits = `coalesce(program <> $3, status = 'running') and (coalesce(program, '') = $4) = $5`;
    const values = [after, limit, program, unfit, among === 'unfit'];
    return (await this.read(this.idsInCohorts(cohortFits, 'true'), values)).map(([id]) => id as string);
  }

  /** The gets that come during one query share the next. With a round trip for each, their queue could grow for ever. */
  private async readSoon(ids: string[]): Promise<Map<string, Row>> {
    let timer: NodeJS.Timeout | undefined;
    await Promise.race([
      this.lastGets,
      new Promise((resolve) => (timer = setTimeout(resolve, gatherMilliseconds))),
    ]);
    clearTimeout(timer);
    await new Promise(setImmediate);
    if (this.wanted?.ids === ids) this.wanted = undefined;
    const rows = await this.read(`select ${columns} from ${this.table} where id = any($1)`, [ids]);
    return new Map(rows.map((row) => [row[0] as string, row]));
  }

  /**
   * The first `$2` ids after `$1`. The query skips through the index from one cohort to the next, and merges the first ids
   * of those that fit. An equality on `cohort` would let the planner search the primary key for a rare one.
   */
  private idsInCohorts(cohortFits: string, rowFits: string): string {
    const first = (condition: string): string =>
      `(select cohort, status, label, program from ${this.table} where ${condition} order by cohort limit 1)`;
    return `
      with recursive cohorts as (
        ${first('cohort is not null')} union all select next.* from cohorts, lateral ${first('cohort > cohorts.cohort')} next
      )
      select id from (select cohort from cohorts where ${cohortFits}) fitting, lateral (
        select id from ${this.table} where (cohort, id) > (fitting.cohort, $1) and cohort <= fitting.cohort and ${rowFits}
        order by cohort, id limit $2
      ) members order by id limit $2`;
  }
}
