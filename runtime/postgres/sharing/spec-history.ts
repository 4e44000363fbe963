/**
 * Under one version, nothing in two specs says which is the newer. Yet an instance that does not fit means different
 * things. To the newer spec it is a missing migration, and is parked. To the older one it is a healthy instance whose
 * program will be back. So `holders` has a row for each spec, with its place in the order in which they took their
 * first shard.
 */
import type { Row, Session } from '../connection/session.ts';
import type { Peer } from './roster.ts';

/** Higher ones are shards, or belong to version-history.ts. */
const firstRow = -3;

/** The specs that have run the instances of one name. Each is a number from `specKeyOf`. */
export class SpecHistory {
  private readonly own: number;
  private readonly schema: string;
  private readonly read: (text: string, values: readonly unknown[]) => Promise<Row[]>;
  /** Those that this process has seen running. */
  private readonly met = new Set<number>();
  private readonly isLater = new Map<number, boolean>();
  private isRecorded = false;

  constructor(own: number, schema: string, read: SpecHistory['read']) {
    this.own = own;
    this.schema = schema;
    this.read = read;
  }

  meet(peers: readonly Peer[]): void {
    for (const { spec } of peers) if (spec !== undefined) this.met.add(spec);
  }

  /** Precedes the taking of a shard. */
  async record(session: Session, number: number): Promise<void> {
    if (this.isRecorded) return;
    const text = `recorded as (
      insert into ${this.schema}.holders select $1, $2, count(*) from ${this.schema}.holders
      where number = $1 and shard <= ${firstRow} on conflict do nothing)`;
    await session.turn(() => session.write(text, [number, firstRow - this.own]));
    this.isRecorded = true;
  }

  /** False if a spec has run only before ours. */
  async mayReturn(spec: number, number: number): Promise<boolean> {
    if (this.met.has(spec)) return true;
    if (!this.isLater.has(spec)) {
      const placeOf = (row: string): string =>
        `(select takeovers from ${this.schema}.holders where number = $1 and shard = ${row})`;
      const text = `select 1 where ${placeOf('$2')} >= ${placeOf('$3')}`;
      const rows = await this.read(text, [number, firstRow - spec, firstRow - this.own]);
      this.isLater.set(spec, rows.length > 0);
    }
    return this.isLater.get(spec) === true;
  }
}
