import { TimerResource } from 'mpcal-ts/runtime';
import type { Attempt, CommitScope, Environment, Value } from 'mpcal-ts/runtime';

/** Clients that time out together do not all ask again at the same moment: this part of the time-out is random. */
const timeoutJitter = 0.1;

/** The slowest line on which large requests are not sent twice: 2 Mbit/s. */
const slowestBytesPerMillisecond = 250;

/** The size of the requests that the clients of one process have under way. */
export interface Backlog {
  bytes: number;
}

/**
 * The time-out of a client's requests. It grows with the backlog: sending large values again would only clog a slow line. `AClient` resets it
 * whenever it sends something, so the resets count what was sent.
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
