/**
 * The newest version of a program should own the shards. Members announce their versions, except legacy members
 * (release 0.2.0), so theirs must be inferred. Every other member records its version before it takes a shard. If a
 * stored state has a higher version than any recorded one, a legacy member must have written it.
 */
import { versionOf } from '../../node/instances/versions.ts';
import { decodeValue } from '../../tla/index.ts';
import { fromHex } from '../tables/bytes.ts';
import { isLegacy } from './roster.ts';
import type { Peer } from './roster.ts';
import type { Session } from '../connection/session.ts';
import { instanceTableOf } from '../tables/tables.ts';

/** Two rows of `holders` have these as their shard. A role that does not own the schema could add no table. */
const highestRow = -1;
const legacyRow = -2;
const freshMilliseconds = 1000;

/** The versions that have run the instances of one name. */
export class VersionHistory {
  /** The version of the legacy members' program. Undefined while nothing shows it. */
  legacyVersion: number | undefined = undefined;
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

  /**
   * The version that we assume for a legacy member's request: ours, or unknown. A lower inferred version is no ground
   * to convert the request, because the user may have rolled back only the package and not the program.
   */
  get presumedVersion(): number | undefined {
    return this.legacyVersion === this.own ? this.own : undefined;
  }

  /**
   * The members of the newest version. A legacy member cannot be told to step back, and would fail an instance with a
   * newer state. So a newer version waits for the legacy members to leave, unless it had begun before they came.
   */
  newestAmong(willing: readonly Peer[]): Peer[] {
    const newest = Math.max(...willing.map(({ version = -1 }) => version));
    const isAhead = Math.min(newest, this.highest) > (this.legacyVersion ?? -1);
    if (isAhead || !willing.some(isLegacy)) return willing.filter(({ version }) => version === newest);
    return willing.filter((peer) => isLegacy(peer) || peer.version === this.legacyVersion);
  }

  /** Reads the record, one state of each cohort, and the state that has finished last, all in one snapshot. */
  async refresh(): Promise<void> {
    if (performance.now() < this.readAt + freshMilliseconds && this.legacyVersion !== undefined) return;
    const { schema } = this.reader.database;
    const table = instanceTableOf(schema, this.number);
    const first = (condition: string): string =>
      `(select cohort, state from ${table} where ${condition} order by cohort limit 1)`;
    const rows = await this.reader.read(
      `with recursive cohorts as (
        ${first('cohort is not null')} union all select next.* from cohorts, lateral ${first('cohort > cohorts.cohort')} next)
      select shard, takeovers::text from ${schema}.holders where number = $1 and shard in (${highestRow}, ${legacyRow})
      union all select 0, encode(state, 'hex') from cohorts
      union all (select 0, encode(state, 'hex') from ${table}
        where status = 'finished' and time is not null order by time desc limit 1)`,
      [this.number],
    );
    const recorded = (row: number): number => Number(rows.find(([key]) => Number(key) === row)?.[1] ?? -1);
    const stored = Math.max(...rows.map(([key, state]) => (key === '0' ? versionIn(fromHex(state)) : -1)));
    this.highest = recorded(highestRow);
    const shown = stored > this.highest ? stored : recorded(legacyRow);
    // A program that has never raised its version has no other.
    const isFirst = this.highest < 0 && this.own === 1;
    this.legacyVersion = shown >= 0 ? shown : isFirst ? 1 : undefined;
    this.readAt = performance.now();
  }

  /** Records our version. A member must call it before it takes a shard. */
  async record(session: Session): Promise<void> {
    if (this.highest < this.own) await this.refresh();
    if (this.highest >= this.own) return;
    const text = `recorded as (
      insert into ${session.database.schema}.holders values ($1, ${highestRow}, $2), ($1, ${legacyRow}, $3)
      on conflict (number, shard) do update set takeovers = greatest(holders.takeovers, excluded.takeovers))`;
    await session.turn(() => session.write(text, [this.number, this.own, this.legacyVersion ?? -1]));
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
