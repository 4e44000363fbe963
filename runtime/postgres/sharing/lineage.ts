/** Decides which version is the newest among the members of a name. */
import { versionOf } from '../../node/instances/versions.ts';
import { decodeValue } from '../../tla/index.ts';
import { fromHex } from '../tables/bytes.ts';
import { isElder } from './roster.ts';
import type { Peer } from './roster.ts';
import type { Session } from '../connection/session.ts';
import { instanceTableOf } from '../tables/tables.ts';

/** Two rows of `holders` have these as their shard. A role that does not own the schema could add no table. */
const highestRow = -1;
const eldersRow = -2;
const freshMilliseconds = 1000;

/**
 * The versions that have run the instances of one name. Elders announce none, so theirs is inferred: any other member
 * records its version before it takes a shard, and a stored state of a higher one must be an elder's work.
 */
export class Lineage {
  /** Undefined while nothing shows it. */
  eldersVersion: number | undefined = undefined;
  /** The highest version that was recorded, or -1. */
  private highest = -1;
  private readAt = -Infinity;
  private readonly reader: Session;
  private readonly number: number;
  private readonly own: number;

  constructor(reader: Session, number: number, own: number) {
    this.reader = reader;
    this.number = number;
    this.own = own;
  }

  /** The version of an elder's request. A lower one is no ground to convert it: only the package may have been rolled back. */
  get presumedVersion(): number | undefined {
    return this.eldersVersion === this.own ? this.own : undefined;
  }

  /**
   * The members of the newest version. An elder cannot be told to step back, and would
   * fail a newer state. So a newer version waits for the elders to leave, unless it has begun before they came.
   */
  newestAmong(willing: readonly Peer[]): Peer[] {
    const newest = Math.max(...willing.map(({ version = -1 }) => version));
    const isAhead = Math.min(newest, this.highest) > (this.eldersVersion ?? -1);
    if (isAhead || !willing.some(isElder)) return willing.filter(({ version }) => version === newest);
    return willing.filter((peer) => isElder(peer) || peer.version === this.eldersVersion);
  }

  /** Reads the record, one state of each cohort, and the state that has finished last, all in one snapshot. */
  async refresh(): Promise<void> {
    if (performance.now() < this.readAt + freshMilliseconds && this.eldersVersion !== undefined) return;
    const { schema } = this.reader.database;
    const table = instanceTableOf(schema, this.number);
    const first = (condition: string): string =>
      `(select cohort, state from ${table} where ${condition} order by cohort limit 1)`;
    const rows = await this.reader.read(
      `with recursive cohorts as (
        ${first('cohort is not null')} union all select next.* from cohorts, lateral ${first('cohort > cohorts.cohort')} next)
      select shard, takeovers::text from ${schema}.holders where number = $1 and shard in (${highestRow}, ${eldersRow})
      union all select 0, encode(state, 'hex') from cohorts
      union all (select 0, encode(state, 'hex') from ${table}
        where status = 'finished' and time is not null order by time desc limit 1)`,
      [this.number],
    );
    const recorded = (row: number): number => Number(rows.find(([key]) => Number(key) === row)?.[1] ?? -1);
    const stored = Math.max(...rows.map(([key, state]) => (key === '0' ? versionIn(fromHex(state)) : -1)));
    this.highest = recorded(highestRow);
    const shown = stored > this.highest ? stored : recorded(eldersRow);
    // A program that has never raised its version has no other.
    const isFirst = this.highest < 0 && this.own === 1;
    this.eldersVersion = shown >= 0 ? shown : isFirst ? 1 : undefined;
    this.readAt = performance.now();
  }

  /** Precedes the taking of a shard. */
  async record(session: Session): Promise<void> {
    if (this.highest < this.own) await this.refresh();
    if (this.highest >= this.own) return;
    const text = `recorded as (
      insert into ${session.database.schema}.holders values ($1, ${highestRow}, $2), ($1, ${eldersRow}, $3)
      on conflict (number, shard) do update set takeovers = greatest(holders.takeovers, excluded.takeovers))`;
    await session.turn(() => session.write(text, [this.number, this.own, this.eldersVersion ?? -1]));
    this.highest = this.own;
  }
}

/** A damaged state shows nothing. Its owner reports it. */
function versionIn(state: Uint8Array): number {
  try {
    return versionOf(decodeValue(state));
  } catch {
    return -1;
  }
}
