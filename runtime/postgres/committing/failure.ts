/** The reasons why a transaction does not commit. commit-queue.ts decides what follows from each. */
import { reasonOf } from '../../kernel/errors.ts';
import { sqlStateOf } from '../connection/session.ts';
import { lockNotAvailable } from '../connection/settings.ts';

/**
 * - `overlap`: the server has rolled it back in favour of a concurrent transaction.
 * - `locked`: a statement has refused to wait any longer for a lock.
 * - `server`: the server would refuse any such write now.
 * - `fault`: the change itself is wrong.
 * - `slow`: its function has run out of time.
 * - `blocked`: its function has run out of time while it waited for a lock.
 * - `cut`: someone else has cancelled a statement, or the session has ended.
 * - `guess`: a function has not done what the profile of its statement predicted. See host-call.ts.
 * - `unshareable`: the changes need transactions of their own, for the sake of their deferred triggers.
 * - `gate`: another transaction has kept the gate for too long.
 * - `fenced`: a change no longer belongs to this process.
 */
export type FailureKind =
  | 'overlap'
  | 'locked'
  | 'server'
  | 'fault'
  | 'slow'
  | 'blocked'
  | 'cut'
  | 'guess'
  | 'unshareable'
  | 'gate'
  | 'fenced';

export class TransactionFailure extends Error {
  readonly kind: FailureKind;
  /**
   * The position in the group of the change that has failed. Undefined if the failure came later, as that of a deferred
   * constraint does.
   */
  readonly position: number | undefined;

  constructor(kind: FailureKind, position: number | undefined, cause: unknown) {
    super(reasonOf(cause), { cause });
    this.kind = kind;
    this.position = position;
  }
}

export const readOnlyState = '25006';

/** The kind of an error by its code, as in the appendix "PostgreSQL Error Codes". */
export function kindOf(error: unknown): FailureKind {
  const state = sqlStateOf(error) ?? '';
  // A serialization failure and a deadlock.
  if (state === '40001' || state === '40P01') return 'overlap';
  // A lock that is not available, and an object in use.
  if (state === lockNotAvailable || state === '55006') return 'locked';
  // A lack of disk, memory or connections, an I/O error, and a foreign server that is away.
  if (state === readOnlyState || /^(53[0-3]|580|080)/u.test(state)) return 'server';
  return state === '57014' ? 'cut' : 'fault';
}

/** An expression that fails unless `condition` holds. Plain SQL has no `raise`, so it reads the message as a number. */
export function assertion(condition: string, message: string): string {
  return `(case when ${condition} then '0' else 'mpcal-ts: ${message}' end)::integer`;
}

export function isAssertion(error: unknown): boolean {
  return sqlStateOf(error) === '22P02';
}
