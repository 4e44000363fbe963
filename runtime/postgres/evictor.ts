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
  /** Each backend that was blocked at the last test, with the time of its last progress. */
  private blocked = new Set<unknown>();
  private testedAt = performance.now();

  /** @param refused Called once if this role may not end a session. */
  constructor(session: Session, silenceMilliseconds: number, refused: (error: unknown) => void) {
    this.session = session;
    this.silenceMilliseconds = silenceMilliseconds;
    this.refused = refused;
  }

  /** Resolves to true if it has signalled a backend. The lock shows that its process id has not been reused. */
  async evict({ pid, number }: Peer): Promise<boolean> {
    if (!this.isAllowed) return false;
    const text = `select pg_terminate_backend(pid) from pg_locks
      where pid = $1 and locktype = 'advisory' and objid = $2 and mode = 'ExclusiveLock'`;
    try {
      return (await this.session.rows(text, [pid, number])).length > 0;
    } catch (error) {
      if (sqlStateOf(error) !== insufficientPrivilege) throw error;
      this.isAllowed = false;
      this.refused(error);
      return false;
    }
  }

  /** No timeout ends a backend that waits for a paused process on a Unix socket, in the middle of a message. */
  async evictBlocked(peers: readonly Peer[]): Promise<void> {
    if (peers.length === 0 || performance.now() < this.testedAt + this.silenceMilliseconds) return;
    const rows = await this.session.rows(
      `select pid, pid || ' ' || state_change from pg_stat_activity where pid = any($1) and client_port = -1
        and (wait_event = 'ClientWrite' or wait_event = 'ClientRead' and state = 'active')`,
      [peers.map(({ pid }) => pid)],
    );
    const stuck = rows.flatMap(([pid, progress]) => (this.blocked.has(progress) ? [Number(pid)] : []));
    this.blocked = new Set(rows.map(([, progress]) => progress));
    this.testedAt = performance.now();
    for (const peer of peers) if (stuck.includes(peer.pid)) await this.evict(peer);
  }
}
