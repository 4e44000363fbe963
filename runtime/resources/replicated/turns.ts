/**
 * Chooses the length of a replica's turn. A vetoed section runs again while the other replicas wait one timeout. A section
 * that needs longer, for a file or for a computation, would be stale each time. So it asks for a longer turn.
 */
import type { Clock } from '../../kernel/environment.ts';
import { fieldOf, inDomain } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';

/**
 * The round of a ballot tells the other replicas how long to wait for its proposal. Replicas of earlier versions accept
 * such a round, whereas they would drop a message with a further field. Ordinary takeovers add too little to matter.
 */
const roundsPerMillisecond = 1_000;

/** The time that a replica in this state of the spec waits in addition to its timeout. */
export function extraMillisecondsIn(state: Value): number {
  if (inDomain('entry', fieldOf(state, 'vote'))) return 0;
  return Math.floor((fieldOf(fieldOf(state, 'promised'), 'round') as number) / roundsPerMillisecond);
}

/** Times the runs of one vetoed section, each from a veto to the next request. */
export class Reruns {
  /** The number of runs that have ended. */
  count = 0;
  private readonly clock: Clock;
  private sinceMilliseconds = NaN;
  private latestMilliseconds = 0;
  private previousMilliseconds = 0;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** The round of a turn that is long enough for the next run. One slow run may be an accident, so it takes two. */
  get round(): number {
    const usualMilliseconds = Math.min(this.latestMilliseconds, this.previousMilliseconds);
    return Math.ceil(2 * usualMilliseconds * roundsPerMillisecond);
  }

  begin(): void {
    this.sinceMilliseconds = this.clock.nowMilliseconds();
  }

  end(): void {
    this.count += 1;
    this.previousMilliseconds = this.latestMilliseconds;
    this.latestMilliseconds = this.clock.nowMilliseconds() - this.sinceMilliseconds;
  }
}
