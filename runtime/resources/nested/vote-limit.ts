/**
 * Ends a vote that a lock of its own step may keep from being answered:
 *
 *     use: meter := 1; seen := total          between two requests, the archetype behind `meter` writes `total`
 *
 * If the commit of `use` locks `total` just then, that archetype never reads PRECOMMIT_REQ. So a vote gets a time limit as
 * soon as a nested archetype waits at one of those locks. It then vetoes, which unlocks, and the step runs again. The limit
 * doubles each time, because the vote may just be slow.
 */
import type { Clock, Timer } from '../../kernel/environment.ts';
import { setLongTimer } from '../../timers.ts';
import type { Section } from './section.ts';

interface OpenVote {
  readonly section: Section;
  readonly veto: () => void;
  timer: Timer | undefined;
}

/** The limit on the votes of one nested resource. At most one is open. */
export class VoteLimit {
  private readonly clock: Clock;
  private open: OpenVote | undefined = undefined;
  /** The duration of the last vote that agreed. Otherwise each step would have to learn that votes are slow. */
  private usualMilliseconds = 0;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** Call it for every vote. `veto` must settle the verdict. */
  follow(section: Section, verdict: Promise<boolean>, veto: () => void): void {
    const vote: OpenVote = { section, veto, timer: undefined };
    const sinceMilliseconds = this.clock.nowMilliseconds();
    this.open = vote;
    const end = (outcome: unknown): void => {
      this.open = undefined;
      vote.timer?.cancel();
      if (outcome === true) this.usualMilliseconds = this.clock.nowMilliseconds() - sinceMilliseconds;
    };
    verdict.then(end, end);
  }

  /** Gives the open vote its limit, unless it has one. */
  impose(): void {
    const vote = this.open;
    if (vote === undefined) return;
    vote.section.writesEarly = true;
    vote.timer ??= setLongTimer(this.clock, Math.max(vote.section.lease, 2 * this.usualMilliseconds), () => {
      vote.section.lengthenLease();
      vote.veto();
    });
  }
}
