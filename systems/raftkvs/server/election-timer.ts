import { TimerResource } from 'mpcal-ts/runtime';
import type { Environment } from 'mpcal-ts/runtime';
import type { RaftkvsConfig } from '../config/config.ts';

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
): TimerResource {
  let credit = loadingMilliseconds;
  // The base class draws in its constructor, before a field could hold the credit.
  class LeaderTimeout extends TimerResource {
    protected override drawMilliseconds(): number {
      const drawn = super.drawMilliseconds();
      if (credit === 0) return drawn;
      // A heartbeat can still arrive, and servers that start together still differ.
      const rest = Math.max(drawn - credit, drawn * Math.min(1, heartbeat / leaderElection.timeout));
      credit = 0;
      return rest;
    }
  }
  return new LeaderTimeout(leaderElection.timeout, leaderElection.timeoutOffset, environment);
}
