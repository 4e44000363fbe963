import { companionKeyOf } from './roster.ts';
import type { Peer } from './roster.ts';
import { sqlStateOf } from './session.ts';
import type { Session } from './session.ts';

const insufficientPrivilege = '42501';

/** Ends the sessions of members that must not keep their shards. To the protocol, that is a lost connection. */
export class Evictor {
  private readonly session: Session;
  private readonly silenceMilliseconds: number;
  private readonly refused: (error: unknown) => void;
  private isAllowed = true;
  /** Each backend that was blocked at the last test, with its last progress, and when we first saw that. */
  private blocked = new Map<unknown, number>();
  private testedAt = performance.now();

  /** @param refused Called once if this role may not end a session. */
  constructor(session: Session, silenceMilliseconds: number, refused: (error: unknown) => void) {
    this.session = session;
    this.silenceMilliseconds = silenceMilliseconds;
    this.refused = refused;
  }

  /** Resolves to true if it has signalled a backend. The lock shows that its process id has not been reused. */
  async evict({ pid, number }: Pick<Peer, 'pid' | 'number'>): Promise<boolean> {
    if (!this.isAllowed) return false;
    const text = `select pg_terminate_backend(pid) from pg_locks
      where pid = $1 and locktype = 'advisory' and objid = $2`;
    try {
      return (await this.session.rows(text, [pid, number])).length > 0;
    } catch (error) {
      if (sqlStateOf(error) !== insufficientPrivilege) throw error;
      this.isAllowed = false;
      this.refused(error);
      return false;
    }
  }

  /**
   * No timeout ends a backend that waits for its client in the middle of a request or an answer, on a Unix socket or
   * behind a proxy. It keeps its shards, or the rows of its transaction.
   */
  async evictBlocked(lockClass: number, roster: readonly Peer[], self: number): Promise<void> {
    const { session, silenceMilliseconds, blocked } = this;
    const now = performance.now();
    if (now < this.testedAt + silenceMilliseconds / 4) return;
    const rows = await session.rows(
      `select pid, pid || ' ' || state_change, min(objid::bigint) from pg_stat_activity join pg_locks using (pid)
        where (wait_event = 'ClientWrite' or wait_event = 'ClientRead' and state = 'active')
          and datname = current_database() and locktype = 'advisory' and classid = $1::integer::oid
        group by pid, state_change`,
      [lockClass],
    );
    this.testedAt = performance.now();
    this.blocked = new Map(rows.map(([, progress]) => [progress, blocked.get(progress) ?? this.testedAt]));
    for (const [backend, progress, key] of rows) {
      const [pid, number] = [Number(backend), Number(key)];
      const member = roster.find((peer) => peer.pid === pid || companionKeyOf(peer.number) === number);
      // A live process may be sending or reading much, until it gives up by itself.
      const isAlive = member?.pid !== pid || member.number === self;
      const limit = silenceMilliseconds + (isAlive ? session.database.timeoutMilliseconds : 0);
      if (now - (blocked.get(progress) ?? now) > (member === undefined ? 0 : limit))
        await this.evict({ pid, number });
    }
  }
}
