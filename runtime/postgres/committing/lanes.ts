import { setTimeout as sleep } from 'node:timers/promises';
import { reasonOf } from '../../kernel/errors.ts';
import type { Warn } from '../connection/database.ts';
import { Rounds } from '../rounds.ts';
import { ignore } from '../connection/session.ts';
import type { Session } from '../connection/session.ts';
import { gate } from './shared-transaction.ts';

export interface Lane {
  readonly session: Session;
  /** No two lanes of one owner have the same at a time. The owner's own session has 0. */
  readonly number: number;
}

/** The sessions on which a `CommitQueue` runs its transactions. */
export interface Lanes {
  /** The reason why the last lane could not be opened. */
  readonly failure?: unknown;
  /** A free lane, if there is one now. */
  take(): Lane | undefined;
  giveBack(lane: Lane): void;
}

const [mostLanes, mostPolls] = [6, 50];
const [spareMilliseconds, reopenMilliseconds, pollMilliseconds] = [10_000, 250, 20];

/** Opens sessions beside the one that holds the locks, as they are needed. They end with it, but it outlives them. */
export class LanePool implements Lanes {
  failure: unknown = undefined;
  private readonly owner: Session;
  private readonly lanes = new Map<number, Lane>();
  /** Each has the timer that closes it. The first lane stays open. */
  private readonly free = new Map<Lane, NodeJS.Timeout | undefined>();
  private opensFrom = 0;
  /** The time at which the current attempt to open one began. A full pooler lets it wait. */
  private openingSince = Infinity;
  private readonly lastResort: Lane;
  private isLastResortFree = true;
  private warnOnce: Warn | undefined;

  /** @param reader Serves as a lane while the server grants no other. */
  constructor(owner: Session, reader: Session, warn: Warn) {
    this.owner = owner;
    this.lastResort = { session: reader, number: mostLanes + 1 };
    this.warnOnce = warn;
    owner.lost.onFailure((error) => {
      for (const lane of this.lanes.values())
        if (this.free.has(lane)) this.drop(lane);
        else lane.session.lose(error);
    });
  }

  take(): Lane | undefined {
    let unused: number | undefined;
    for (let number = 1; number <= mostLanes; number += 1) {
      const lane = this.lanes.get(number);
      if (lane === undefined) unused ??= number;
      else if (this.free.has(lane) && lane.session.isLost) this.drop(lane);
      else if (this.reserve(lane)) return lane;
    }
    if (unused !== undefined && performance.now() >= this.opensFrom) void this.open(unused);
    return this.lanes.size === 0 && this.isLastResortFree ? this.takeLastResort() : undefined;
  }

  giveBack(lane: Lane): void {
    if (lane === this.lastResort) return void (this.isLastResortFree = true);
    if (lane.session.isLost || this.owner.lost.failure !== undefined) return this.drop(lane);
    const timer = lane.number === 1 ? undefined : setTimeout(() => this.drop(lane), spareMilliseconds);
    this.free.set(lane, timer?.unref());
  }

  private takeLastResort(): Lane | undefined {
    const { database } = this.owner;
    const isLate = performance.now() > this.openingSince + database.timeoutMilliseconds / 2;
    if (this.failure === undefined && !isLate) return undefined;
    const problem = `grants no further connection, so reads and statements share one for now. Raise its limit (${reasonOf(this.failure ?? 'no answer')})`;
    this.warnOnce?.(database.error('STORAGE_UNUSABLE', problem));
    [this.warnOnce, this.isLastResortFree] = [undefined, false];
    return this.lastResort;
  }

  private reserve(lane: Lane): boolean {
    clearTimeout(this.free.get(lane));
    return this.free.delete(lane);
  }

  private drop(lane: Lane): void {
    this.reserve(lane);
    this.lanes.delete(lane.number);
    void lane.session.close();
  }

  private async open(number: number): Promise<void> {
    [this.opensFrom, this.openingSince] = [Infinity, performance.now()];
    try {
      const lane = { number, session: await this.owner.openApart() };
      this.lanes.set(number, lane);
      this.giveBack(lane);
      [this.failure, this.opensFrom, this.openingSince] = [undefined, 0, Infinity];
    } catch (error) {
      [this.failure, this.opensFrom] = [error, performance.now() + reopenMilliseconds];
    }
  }
}

/** Ends the transaction of a lost lane, if that is still running. True only if it is known to have stored nothing. */
export async function isAborted(owner: Session, transaction: string): Promise<boolean> {
  const text = `select pg_xact_status($1::xid8),
    (select count(pg_terminate_backend(pid)) from pg_stat_activity where backend_xid = $1::xid8::xid)`;
  for (let polls = 0; polls < mostPolls && owner.lost.failure === undefined; polls += 1) {
    const [[status] = []] = await owner.read(text, [transaction]).catch(() => []);
    if (status !== 'in progress') return status === 'aborted';
    await sleep(pollMilliseconds);
  }
  return false;
}

/**
 * Cancels the host's slow work on a lane where no timeout does: in a deferred trigger, or after the host has set a limit of
 * its own. A wait for the disk, a standby or the gate is left alone. Returns the function that ends the watch.
 */
export function hurry(
  owner: Session,
  { session }: Lane,
  milliseconds: number,
  isCommitting: () => boolean,
): () => void {
  const text = `select pg_cancel_backend(pid) from pg_stat_activity
    where pid = $1 and state = 'active' and query_start < now() - $2 * interval '1 ms' and (query = 'commit' or not $3)
      and query <> $4 and coalesce(wait_event, '') !~* '^(WAL|SyncRep|CommitDelay|Client)'`;
  let isOver = false;
  const look = async (): Promise<unknown> =>
    isOver || owner.rows(text, [session.pid, milliseconds, isCommitting(), gate]).catch(ignore);
  const looks = new Rounds(() => owner.turn(look));
  const timer = setInterval(() => void looks.next(), 1.2 * milliseconds);
  return () => {
    isOver = true;
    clearInterval(timer);
  };
}
