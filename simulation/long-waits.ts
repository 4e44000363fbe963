import { Agenda } from '../runtime/agenda.ts';
import type { Timer } from '../runtime/kernel/index.ts';
import type { VirtualTime } from './virtual-time.ts';

/** Shorter waits are taken for timeouts and heartbeats, which go on in a system that is stuck. */
const shortestMilliseconds = 10_000;
const pollMilliseconds = 20;
/** During a long wait, a poll pauses for this share of the time that it has spent in it. */
const pollShare = 0.1;

/** The waits that a run has on purpose, such as a deadline in 30 days. They are no sign that it is stuck. */
export class LongWaits {
  private readonly time: VirtualTime;
  /** By their negated ends, so the first is the one that ends last. */
  private readonly pending = new Agenda();
  private readonly slowPolls = new Map<() => void, Timer>();
  private endedMilliseconds = 0;
  /** A section that wakes for another reason cancels its wait, and may begin it again a moment later. */
  private cancelledMilliseconds = 0;

  constructor(time: VirtualTime) {
    this.time = time;
  }

  /** The time at which the last wait has ended or will end. */
  get endMilliseconds(): number {
    return Math.max(
      this.endedMilliseconds,
      this.cancelledMilliseconds,
      -(this.pending.first?.dueMilliseconds ?? 0),
    );
  }

  begin(milliseconds: number): Timer | undefined {
    if (milliseconds < shortestMilliseconds || milliseconds === Infinity) return undefined;
    const due = this.time.nowMilliseconds() + milliseconds;
    const entry = this.pending.add(-due, () => this.ended());
    const timer = this.time.at(due, () => {
      entry.cancel();
      entry.action();
    });
    return {
      cancel: () => {
        // The clock counts whole milliseconds, so it may end the wait a moment earlier.
        if (this.time.nowMilliseconds() > due - 1) return;
        this.cancelledMilliseconds = this.time.nowMilliseconds();
        entry.cancel();
        timer.cancel();
      },
    };
  }

  /** Calls `poll` when it is time to test a condition again. */
  pause(startMilliseconds: number, poll: () => void): void {
    const now = this.time.nowMilliseconds();
    const spent = now - Math.max(startMilliseconds, this.endedMilliseconds);
    const delay = Math.min(pollShare * spent, this.endMilliseconds - now);
    const timer = this.time.setTimer(Math.max(delay, pollMilliseconds), () => {
      this.slowPolls.delete(poll);
      poll();
    });
    if (delay > pollMilliseconds) this.slowPolls.set(poll, timer);
  }

  /** Conditions may change soon. */
  private ended(): void {
    this.endedMilliseconds = this.time.nowMilliseconds();
    for (const [poll, timer] of this.slowPolls) {
      timer.cancel();
      this.time.setTimer(pollMilliseconds, poll);
    }
    this.slowPolls.clear();
  }
}
