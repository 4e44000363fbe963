/**
 * Several names keep their locks on one session. If one of them can no longer trust its locks, ending the session would
 * interrupt all the others. So each name has a holder, which is lost with its session, but can also be lost alone.
 */
import { FailureSignal } from '../../kernel/failure-signal.ts';
import type { Database } from './database.ts';
import type { Session } from './session.ts';

/** The claim of one name to its locks. Whoever creates it must release those locks once it is lost. */
export class LockHolder {
  readonly session: Session;
  readonly database: Database;
  readonly lost = new FailureSignal();

  constructor(session: Session) {
    this.session = session;
    this.database = session.database;
    const stopListening = session.lost.onFailure((error) => this.lost.fail(error));
    this.lost.onFailure(stopListening);
  }

  /** See `Session.isLost`. */
  get isLost(): boolean {
    return this.lost.failure !== undefined || this.session.isLost;
  }

  /** True while no other process can have begun to use these locks. */
  get isLeased(): boolean {
    return this.lost.failure === undefined && this.session.isLeased;
  }

  /** A turn of the session. It rejects if the holder is lost before it begins, since the locks may be gone by then. */
  turn<T>(work: () => Promise<T>): Promise<T> {
    return this.session.turn(() => {
      if (this.lost.failure !== undefined) throw this.lost.failure;
      return work();
    });
  }

  /** Gives up the claim at once. A commit that is under way is then in doubt. Returns the first such error. */
  lose(cause: unknown, problem = 'has lost its connection'): Error {
    return this.lost.fail(this.database.error('STORAGE_UNUSABLE', problem, cause));
  }
}
