import { TimerResource } from 'mpcal-ts/runtime';
import type { Attempt, CommitScope, Environment, Value } from 'mpcal-ts/runtime';

/** The random share of the timeout, which keeps clients from retrying in lockstep. */
const timeoutJitter = 0.1;

/** Large requests are not retransmitted on links of at least 2 Mbit/s. */
const slowestBytesPerMillisecond = 250;

/** The total size of this process's requests in flight. */
export interface Backlog {
  bytes: number;
}

/**
 * A client's request timeout. It grows with the backlog, because retransmitting large values would clog a slow link.
 * `AClient` resets it on every send, so resets count transmissions.
 */
export class RequestTimer extends TimerResource {
  resets = 0;
  /** Undefined while the constructor of the base class runs. */
  private readonly backlog: Backlog | undefined;
  private isWritten = false;

  constructor(timeoutMilliseconds: number, backlog: Backlog, environment: Environment) {
    super(timeoutMilliseconds, timeoutMilliseconds * timeoutJitter, environment);
    this.backlog = backlog;
  }

  override commit(scope: CommitScope): void {
    super.commit(scope);
    if (this.isWritten) this.resets += 1;
    this.isWritten = false;
  }

  override abort(): void {
    super.abort();
    this.isWritten = false;
  }

  protected override writeValue(value: Value, attempt: Attempt): boolean {
    this.isWritten = true;
    return super.writeValue(value, attempt);
  }

  protected override drawMilliseconds(): number {
    const allowance = (this.backlog?.bytes ?? 0) / slowestBytesPerMillisecond;
    return super.drawMilliseconds() + Math.min(allowance, longestAllowanceMilliseconds);
  }
}

const longestAllowanceMilliseconds = 20_000;
