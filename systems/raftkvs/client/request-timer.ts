import { TimerResource } from 'mpcal-ts/runtime';
import type { Environment } from 'mpcal-ts/runtime';

/** The random share of the timeout, which keeps clients from retrying in lockstep. */
const timeoutJitter = 0.1;

/** Large requests are not retransmitted on links of at least 2 Mbit/s. */
const slowestBytesPerMillisecond = 250;

/** The total size of this process's requests in flight. */
export interface Backlog {
  bytes: number;
}

/** A client's request timeout. It grows with the backlog, because retransmitting large values would clog a slow link. */
export class RequestTimer extends TimerResource {
  /** Undefined while the constructor of the base class runs. */
  private readonly bytesAhead: (() => number) | undefined;

  constructor(timeoutMilliseconds: number, bytesAhead: () => number, environment: Environment) {
    super(timeoutMilliseconds, timeoutMilliseconds * timeoutJitter, environment);
    this.bytesAhead = bytesAhead;
  }

  protected override drawMilliseconds(): number {
    const allowance = (this.bytesAhead?.() ?? 0) / slowestBytesPerMillisecond;
    return super.drawMilliseconds() + Math.min(allowance, longestAllowanceMilliseconds);
  }
}

const longestAllowanceMilliseconds = 20_000;
