import { roles } from '../config/roles.ts';
import type { Role } from '../config/roles.ts';
import { RaftkvsError } from '../errors.ts';
import { forbidden, permits } from '../protocol/roles.ts';
import type { Contact } from './cluster-choice.ts';

/** A minority's refusal counts if no server has admitted the client for this long. */
const patienceMilliseconds = 1_000;

/**
 * The servers' verdict on this client's credentials. Servers drop a request that they do not allow, so the client
 * reports the cause itself. It recovers when its certificate is replaced or its role is raised.
 */
export class Standing {
  private refusal: string | undefined = undefined;
  private role: Role = 'admin';
  private sinceMilliseconds = Infinity;

  /** The error for an operation that the cluster would not carry out, if any. */
  errorFor(operation: string): RaftkvsError | undefined {
    if (this.refusal !== undefined) return new RaftkvsError('RAFTKVS_UNAUTHENTICATED', this.refusal);
    if (this.role === 'admin' || permits(this.role, operation)) return undefined;
    return forbidden('this client', this.role, operation);
  }

  /** Returns true if the verdict has changed. One server with outdated settings does not decide it. */
  update(contacts: readonly Contact[], nowMilliseconds: number): boolean {
    const before = [this.refusal, this.role];
    const refusals = contacts.flatMap(({ refusal }) => refusal ?? []);
    const granted = contacts
      .filter(({ isCurrent }) => isCurrent)
      .map(({ description }) => description?.access ?? 'admin');
    const isShutOut = refusals.length > 0 && granted.length === 0;
    this.sinceMilliseconds = isShutOut ? Math.min(this.sinceMilliseconds, nowMilliseconds) : Infinity;
    const isRefused =
      2 * refusals.length > contacts.length ||
      nowMilliseconds >= this.sinceMilliseconds + patienceMilliseconds;
    this.refusal = isRefused ? refusals[0] : undefined;
    this.role = roles.findLast((role) => granted.includes(role)) ?? this.role;
    return this.refusal !== before[0] || this.role !== before[1];
  }
}
