import type { Warn } from '../connection/database.ts';
import type { Peer } from './roster.ts';
import { sqlStateOf } from '../connection/session.ts';
import type { FlightMerger } from '../connection/flight-merger.ts';

const insufficientPrivilege = '42501';

/** Ends the sessions of processes that must not keep their locks. To the protocol, that is a lost connection. */
export class Evictor {
  private readonly queries: FlightMerger;
  private readonly held: string;
  private readonly warn: Warn | undefined;
  private isAllowed = true;
  /** Each backend that was blocked at the last test, with its last progress, and when we first saw that. */
  private blocked = new Map<unknown, number>();
  private testedAt = performance.now();

  /** @param held Names what the locks stand for. */
  constructor(queries: FlightMerger, held: string, warn: Warn | undefined) {
    this.queries = queries;
    this.held = held;
    this.warn = warn;
  }

  /** Resolves to true if it has signalled a backend. The lock shows that its process id has not been reused. */
  async evict({ pid, number }: Pick<Peer, 'pid' | 'number'>): Promise<boolean> {
    if (!this.isAllowed) return false;
    const text = `select pg_terminate_backend(pid) from pg_locks
      where pid = $1 and locktype = 'advisory' and objid = $2`;
    try {
      return (await this.queries.rows(text, [pid, number])).length > 0;
    } catch (error) {
      if (sqlStateOf(error) !== insufficientPrivilege) throw error;
      this.isAllowed = false;
      const problem = `has a paused or outdated process that holds ${this.held}. Stop it, since this role cannot end its session`;
      this.warn?.(this.queries.session.database.error('STORAGE_UNUSABLE', problem, error));
      return false;
    }
  }

  /**
   * No timeout ends a backend that waits for its client in the middle of a request or an answer, on a Unix socket or
   * behind a proxy. It keeps its shards, or the rows of its transaction.
   */
  async evictBlocked(lockClass: number, patienceWith: (pid: number, key: number) => number): Promise<void> {
    const { queries, blocked } = this;
    const now = performance.now();
    if (now < this.testedAt + queries.session.silenceMilliseconds / 4) return;
    const rows = await queries.rows(
      `select pid, pid || ' ' || state_change, min(objid::bigint) from pg_stat_activity join pg_locks using (pid)
        where (wait_event = 'ClientWrite' or wait_event = 'ClientRead' and state = 'active')
          and datname = current_database() and locktype = 'advisory' and classid = $1::integer::oid
        group by pid, state_change`,
      [lockClass],
    );
    this.testedAt = performance.now();
    this.blocked = new Map(rows.map(([, progress]) => [progress, blocked.get(progress) ?? this.testedAt]));
    for (const [backend, progress, key] of rows) {
      const pid = Number(backend);
      const number = Number(key);
      if (now - (blocked.get(progress) ?? now) > patienceWith(pid, number)) await this.evict({ pid, number });
    }
  }
}
