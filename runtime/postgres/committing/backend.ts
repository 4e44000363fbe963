/** A lane cannot answer while its statement runs, or once it is lost. So another session deals with its backend. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Session } from '../connection/session.ts';

const mostPolls = 50;
const pollMilliseconds = 20;

/** Cancels the lane's statement. Resolves with true if that was waiting for a lock. Never rejects. */
export async function cancelStatement(other: Session, lane: Session): Promise<boolean> {
  const text = 'select cardinality(pg_blocking_pids($1)) > 0, pg_cancel_backend($1)';
  const [[isBlocked] = []] = await other.read(text, [lane.pid]).catch(() => []);
  return isBlocked === 't';
}

/**
 * Cancels the lane's commit if that is running deferred triggers or checks, and says why those take long. A wait for the
 * disk or a standby is left alone. Never rejects.
 */
export async function cancelCommit(
  other: Session,
  lane: Session,
  when: 'if blocked' | 'in any case',
): Promise<'blocked' | 'slow' | undefined> {
  const text = `select is_blocked, pg_cancel_backend(pid)
    from pg_stat_activity, lateral (select cardinality(pg_blocking_pids(pid)) > 0 as is_blocked) locks
    where pid = $1 and state = 'active' and query = 'commit' and (is_blocked or $2)
      and coalesce(wait_event, '') !~* '^(WAL|SyncRep|CommitDelay|Client)'`;
  const [found] = await other.read(text, [lane.pid, when === 'in any case']).catch(() => []);
  if (found === undefined) return undefined;
  return found[0] === 't' ? 'blocked' : 'slow';
}

/** Ends the transaction of a lost lane, if that is still running. True only if it is known to have stored nothing. */
export async function isAborted(other: Session, transaction: string): Promise<boolean> {
  const text = `select pg_xact_status($1::xid8),
    (select count(pg_terminate_backend(pid)) from pg_stat_activity where backend_xid = $1::xid8::xid)`;
  for (let polls = 0; polls < mostPolls && other.lost.failure === undefined; polls += 1) {
    const [[status] = []] = await other.read(text, [transaction]).catch(() => []);
    if (status !== 'in progress') return status === 'aborted';
    await sleep(pollMilliseconds);
  }
  return false;
}
