import { TimerResource } from 'mpcal-ts/runtime';
import type { Attempt, Environment, Value } from 'mpcal-ts/runtime';
import type { RaftkvsConfig } from '../config/config.ts';

/** A reason to put off an election. The model allows a timer any delay. */
export interface ElectionHold {
  mayStand(): boolean;
  /** Calls `listener` whenever `mayStand` may have become true. */
  onChange(listener: () => void): void;
}

/**
 * The spec's `leaderTimeout`. A server has heard no leader while it loaded its data, so that time counts towards the first
 * timeout. Its PreVote cannot disturb a leader that lives.
 */
export function newLeaderTimeout(
  {
    leaderElection,
    appendEntriesSendInterval: heartbeat,
  }: Pick<RaftkvsConfig, 'leaderElection' | 'appendEntriesSendInterval'>,
  loadingMilliseconds: number,
  environment: Environment,
  hold: ElectionHold,
): TimerResource {
  let credit = loadingMilliseconds;
  // The base class draws in its constructor, before a field could hold the credit.
  class LeaderTimeout extends TimerResource {
    private isHeld = false;

    constructor() {
      super(leaderElection.timeout, leaderElection.timeoutOffset, environment);
      hold.onChange(() => {
        if (this.isHeld) this.wake();
      });
    }

    protected override readValue(attempt: Attempt): Value {
      const hasExpired = super.readValue(attempt) === true;
      this.isHeld = hasExpired && !hold.mayStand();
      return hasExpired && !this.isHeld;
    }

    protected override drawMilliseconds(): number {
      const drawn = super.drawMilliseconds();
      if (credit === 0) return drawn;
      // A heartbeat can still arrive, and servers that start together still differ.
      const rest = Math.max(drawn - credit, drawn * Math.min(1, heartbeat / leaderElection.timeout));
      credit = 0;
      return rest;
    }
  }
  return new LeaderTimeout();
}
