/**
 * Leases that renew themselves. A leader ends a lease only after it has known the last renewal for the whole time to
 * live, and it cannot know a renewal before the client has sent it. So the client counts from the sending.
 */
import type { Clock, Environment, Timer } from 'mpcal-ts/runtime';
import { pause } from '../../shared/pause.ts';
import { codeOf, messageOf, showValue } from '../../shared/text.ts';
import { RaftkvsError } from '../errors.ts';
import { checkOperation } from '../protocol/operation-checks.ts';
import type { Operations, Result } from '../protocol/operations.ts';
import { badRequest, requireResult } from './pairs.ts';
import { onAbort, persistently } from './waiting.ts';

/** The cluster deletes the keys of a lease when it ends. */
export interface Lease {
  /** 16 hexadecimal digits, as etcdctl shows them. */
  readonly id: string;
  readonly ttlSeconds: number;
  /**
   * Aborts before the cluster can let the lease expire, also if no server answers. The lease is not renewed after that.
   * The reason is RAFTKVS_LEASE_ENDED, or the error that ended the connection.
   */
  readonly signal: AbortSignal;
  /** Aborts `signal`, ends the lease and deletes its keys. Idempotent. */
  revoke(): Promise<void>;
}

/** A lease of any client. */
export interface ListedLease {
  readonly id: string;
  readonly ttlSeconds: number;
  /** An estimate from the clocks of this client and of the holder. A lease may end later. */
  readonly remainingSeconds: number;
}

/** The parts of a connection that leases use. */
export interface LeaseHost {
  readonly operations: Operations;
  readonly environment: Environment;
  readonly ended: AbortSignal;
}

/** Shares of the time to live. The last tenth allows for late timers, and for clocks that run at different rates. */
const renewalShare = 1 / 4;
const validShare = 9 / 10;

/** A grant may have waited for the cluster so long that little of the lease is left. It is then replaced. */
const staleShare = 1 / 2;
const mostGrants = 3;

export async function grantLease(host: LeaseHost, ttlSeconds: number): Promise<RenewedLease> {
  const { operations, environment } = host;
  const { clock } = environment;
  if (typeof ttlSeconds !== 'number')
    throw badRequest(`the time to live must be a number of seconds, but got ${typeof ttlSeconds}`);
  // A lease that cannot be revoked expires.
  const discard = (id: string): void => void operations.execute({ op: 'revoke', id }).catch(() => undefined);
  for (let attempt = 1; ; attempt += 1) {
    const grant = { op: 'grant', id: newId(environment), ttl: ttlSeconds, at: timeOfDay(clock) } as const;
    checkOperation(grant);
    const sentMilliseconds = clock.nowMilliseconds();
    const result = await operations.execute(grant).catch((error: unknown) => {
      if (codeOf(error) === 'RAFTKVS_NO_ANSWER') discard(grant.id);
      throw error;
    });
    if (result.kind === 'error' && result.error === 'lease exists' && attempt < mostGrants) continue;
    requireResult(result, 'lease');
    const usedShare = (clock.nowMilliseconds() - sentMilliseconds) / (ttlSeconds * 1000);
    if (usedShare < (attempt < mostGrants ? staleShare : validShare))
      return new RenewedLease(host, grant.id, ttlSeconds, sentMilliseconds);
    discard(grant.id);
    if (attempt < mostGrants) continue;
    const message = `the cluster answers too slowly for a lease of ${ttlSeconds} s: choose a longer time to live`;
    throw new RaftkvsError('RAFTKVS_LEASE_ENDED', message);
  }
}

/** So many requests fill a few packs, and leave room for other calls. */
const leasesPerRound = 256;

/** Omits the leases that end while it reads. */
export async function listLeases({ operations, environment }: LeaseHost): Promise<ListedLease[]> {
  const { ids } = requireResult(await operations.execute({ op: 'leases' }), 'leases');
  const describe = async (id: string): Promise<ListedLease[]> => {
    const result = await operations.execute({ op: 'lease', id, withKeys: false });
    if (isGone(result)) return [];
    const { ttl, at } = requireResult(result, 'lease');
    const elapsedSeconds = Math.max(0, Math.ceil((timeOfDay(environment.clock) - at) / 1000));
    return [{ id, ttlSeconds: ttl, remainingSeconds: Math.max(0, ttl - elapsedSeconds) }];
  };
  const leases: ListedLease[] = [];
  for (let start = 0; start < ids.length; start += leasesPerRound)
    leases.push(...(await Promise.all(ids.slice(start, start + leasesPerRound).map(describe))).flat());
  return leases;
}

/** Says what is wrong with a user's id of a lease, if anything. */
export function faultOfLeaseId(id: unknown): string | undefined {
  if (typeof id === 'string' && /^[\da-f]{16}$/u.test(id)) return undefined;
  return `expected the id of a lease, 16 lower-case hexadecimal digits, but got ${showValue(id)}`;
}

/** Returns false if there is no such lease. */
export async function revokeLease(operations: Operations, id: string): Promise<boolean> {
  const fault = faultOfLeaseId(id);
  if (fault !== undefined) throw badRequest(fault);
  // No lease has the id 0, and servers may drop a request that names it.
  if (/^0+$/u.test(id)) return false;
  const result = await operations.execute({ op: 'revoke', id });
  if (!isGone(result)) requireResult(result, 'done');
  return !isGone(result);
}

/** A positive 64-bit number without leading zeros, so that etcd's clients spell it alike. */
function newId(environment: Environment): string {
  const digits = (least: number, bound: number): string =>
    (least + Math.floor(environment.random() * (bound - least))).toString(16).padStart(8, '0');
  return digits(2 ** 28, 2 ** 31) + digits(0, 2 ** 32);
}

function timeOfDay(clock: Clock): number {
  return Math.max(0, Math.floor(clock.unixMilliseconds?.() ?? clock.nowMilliseconds()));
}

function isGone(result: Result): boolean {
  return result.kind === 'error' && result.error === 'no lease';
}

export class RenewedLease implements Lease {
  readonly id: string;
  readonly ttlSeconds: number;
  readonly #operations: Operations;
  readonly #clock: Clock;
  readonly #ending = new AbortController();
  /** When the last confirmed grant or renewal was sent. */
  #sentMilliseconds = 0;
  #expiry: Timer | undefined;

  constructor(
    { operations, environment, ended }: LeaseHost,
    id: string,
    ttlSeconds: number,
    sentMilliseconds: number,
  ) {
    this.id = id;
    this.ttlSeconds = ttlSeconds;
    this.#operations = operations;
    this.#clock = environment.clock;
    this.#countFrom(sentMilliseconds);
    const unsubscribe = onAbort(ended, (reason) => this.#ending.abort(reason));
    onAbort(this.#ending.signal, () => {
      unsubscribe();
      this.#expiry?.cancel();
    });
    this.#keepRenewing().catch((cause: unknown) =>
      this.#end(`cannot be renewed: ${messageOf(cause)}`, { cause }),
    );
  }

  get signal(): AbortSignal {
    this.checkClock();
    return this.#ending.signal;
  }

  /** Aborts the signal if its time has come. After a pause of the process, other code may run before the timer. */
  checkClock(): void {
    if (this.#millisecondsUntil(validShare) <= 0) this.#expire();
  }

  /** Stops renewing, and lets the lease expire. */
  abandon(): void {
    this.#end('is no longer renewed');
  }

  async revoke(): Promise<void> {
    this.#end('was revoked');
    await revokeLease(this.#operations, this.id);
  }

  async #keepRenewing(): Promise<void> {
    const clock = this.#clock;
    for (;;) {
      await pause(clock, Math.max(0, this.#millisecondsUntil(renewalShare)), this.signal);
      const [sentMilliseconds, result] = await persistently(clock, this.signal, async () => {
        const now = clock.nowMilliseconds();
        return [
          now,
          await this.#operations.execute({ op: 'renew', id: this.id, at: timeOfDay(clock) }),
        ] as const;
      });
      if (isGone(result))
        this.#end('has expired, or another client has revoked it, or the cluster was recovered');
      if (this.signal.aborted) return;
      requireResult(result, 'lease');
      this.#countFrom(sentMilliseconds);
    }
  }

  #countFrom(sentMilliseconds: number): void {
    this.#sentMilliseconds = sentMilliseconds;
    this.#expiry?.cancel();
    this.#expiry = this.#clock.setTimer(Math.max(0, this.#millisecondsUntil(validShare)), () =>
      this.#expire(),
    );
  }

  #millisecondsUntil(share: number): number {
    return this.#sentMilliseconds + share * this.ttlSeconds * 1000 - this.#clock.nowMilliseconds();
  }

  #expire(): void {
    this.#end(`may expire, because no renewal was confirmed within its ${this.ttlSeconds} s`);
  }

  #end(event: string, options?: ErrorOptions): void {
    if (this.#ending.signal.aborted) return;
    this.#ending.abort(new RaftkvsError('RAFTKVS_LEASE_ENDED', `lease ${this.id} ${event}`, options));
  }
}
