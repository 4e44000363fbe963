/** The reasons why a transaction does not commit. commit-queue.ts decides what follows from each. */
import { reasonOf } from '../../kernel/errors.ts';
import { sqlStateOf } from '../connection/session.ts';

/**
 * - `conflict`: another transaction is in the way.
 * - `server`: the server would refuse any such write now.
 * - `fault`: the change itself is wrong, or its function has run out of time.
 * - `cut`: a statement was cancelled, or the session has ended.
 * - `guess`: a function has departed from its habits.
 * - `long`: the changes take too long to share a transaction.
 * - `gate`: another transaction has kept the gate for too long.
 * - `fenced`: a change no longer belongs to this process.
 */
export type TroubleKind = 'conflict' | 'server' | 'fault' | 'cut' | 'guess' | 'long' | 'gate' | 'fenced';

export class Trouble extends Error {
  readonly kind: TroubleKind;
  /** The position of the change that met it. Undefined if it came later, as that of a deferred constraint does. */
  readonly position: number | undefined;

  constructor(kind: TroubleKind, position: number | undefined, cause: unknown) {
    super(reasonOf(cause), { cause });
    this.kind = kind;
    this.position = position;
  }
}

export const readOnlyState = '25006';

/** The kind of an error by its code, as in the appendix "PostgreSQL Error Codes". */
export function kindOf(error: unknown): TroubleKind {
  const state = sqlStateOf(error) ?? '';
  // A serialization failure, a deadlock, a lock that is not available, and an object in use.
  if (['40001', '40P01', '55P03', '55006'].includes(state)) return 'conflict';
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
