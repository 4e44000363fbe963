import type { Statement } from '../connection/flight.ts';
import type { LockHolder } from '../connection/lock-holder.ts';
import type { Tenure } from '../shards.ts';
import { assertion } from './failure.ts';

/**
 * Lets a session commit for shards whose locks another one holds. Each owner writes a shard's row in `holders` before it
 * reads any instance, and deletes it when it leaves. A commit locks that row, and requires the version of its own tenure.
 * So it ends before the next owner reads, or fails.
 */
export class Fence {
  private readonly holder: LockHolder;
  private readonly number: number;
  /** The shard, and the transaction that has written its row. */
  private readonly marks = new WeakMap<Tenure, string>();

  constructor(holder: LockHolder, number: number) {
    this.holder = holder;
    this.number = number;
  }

  async around(all: readonly Tenure[]): Promise<Statement> {
    const { holder, number, marks } = this;
    const tenures = [...new Set(all)];
    const shards = tenures.map(({ shard }) => shard);
    const mark = "shard || ' ' || xmin";
    const rows = `${holder.database.schema}.holders where number = $1 and shard = any($2)`;
    if (!tenures.every((tenure) => marks.has(tenure))) {
      // The holder gets an answer only while it has its locks, so these are the versions of tenures that still last.
      const text = `select shard, ${mark} from ${rows}`;
      const found = await holder.turn(() => holder.session.rows(text, [number, shards]));
      const byShard = new Map(found as [string, string][]);
      for (const tenure of tenures) marks.set(tenure, byShard.get(String(tenure.shard)) ?? '');
    }
    const ours = tenures.map((tenure) => (tenure.end === undefined ? marks.get(tenure) : ''));
    return {
      text: `select ${assertion('count(*) = cardinality($3::text[])', 'this process has been replaced')}
        from (select from ${rows} and ${mark} = any($3::text[]) for share) held`,
      values: holder.database.parametersOf([number, shards, ours]),
    };
  }
}
