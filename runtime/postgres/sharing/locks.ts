import { leaseMilliseconds } from '../connection/session.ts';
import type { LockHolder } from '../connection/lock-holder.ts';

/** The margin allows for clocks that run at different rates. */
const takeoverMilliseconds = 1.1 * leaseMilliseconds;

/**
 * The session locks of one name, as specs/handover models them. A shard's rows are written by the session that holds its
 * lock, or by a lane behind a `Fence`. So a replaced process cannot commit.
 *
 * A row in `holders` stays behind if a session ends without giving up its lock. That process may still trust its lease,
 * so the next one waits.
 */
export class Locks {
  private readonly holder: LockHolder;
  private readonly number: number;
  private readonly lockClass: number;

  constructor(holder: LockHolder, number: number, lockClass: number) {
    this.holder = holder;
    this.number = number;
    this.lockClass = lockClass;
  }

  /** Takes those of the locks that are free. They may be used from `readyAt`, on the monotonic clock. */
  take(shards: readonly number[]): Promise<{ readonly taken: number[]; readonly readyAt: number }> {
    const { session } = this.holder;
    return this.holder.turn(async () => {
      const text = 'select shard from unnest($2::integer[]) shard where pg_try_advisory_lock($1, shard)';
      const taken = (await session.rows(text, [this.lockClass, shards])).map(([shard]) => Number(shard));
      if (taken.length === 0) return { taken, readyAt: 0 };
      const takenAt = performance.now();
      // The last holder may have ended between a commit and its replication. A write of ours waits for both.
      const takeovers = await session.write(
        `marks as (insert into ${session.database.schema}.holders select $1, unnest($2::integer[]), 0
          on conflict (number, shard) do update set takeovers = holders.takeovers + 1 returning takeovers)`,
        [this.number, taken],
        '(select max(takeovers) from marks)',
      );
      return { taken, readyAt: takeovers === '0' ? 0 : takenAt + takeoverMilliseconds };
    });
  }

  /** The caller must have reached `readyAt`, and must acknowledge nothing further for these shards. */
  giveUp(shards: readonly number[]): Promise<void> {
    const { session } = this.holder;
    return this.holder.turn(async () => {
      const text = `gone as (delete from ${session.database.schema}.holders where number = $1 and shard = any($2))`;
      await session.write(text, [this.number, shards]);
      const unlock = 'select pg_advisory_unlock($1, shard) from unnest($2::integer[]) shard';
      await session.rows(unlock, [this.lockClass, shards]);
    });
  }
}
