import type { Clock, Timer } from '../../kernel/environment.ts';
import { setLongTimer } from '../../timers.ts';

/**
 * A single timer that is set only while a section waits. Postponing the deadline is free: the timer fires at the old
 * time, and `action` sees that it is early and rearms the alarm.
 */
export class Alarm {
  private readonly clock: Clock;
  private readonly action: () => void;
  private timer: Timer | undefined = undefined;
  private dueMilliseconds = Infinity;

  constructor(clock: Clock, action: () => void) {
    this.clock = clock;
    this.action = action;
  }

  /** Ensures that the alarm fires no later than the clock time `dueMilliseconds`. */
  arm(dueMilliseconds: number): void {
    if (dueMilliseconds >= this.dueMilliseconds) return;
    this.timer?.cancel();
    this.dueMilliseconds = dueMilliseconds;
    const delay = Math.max(0, dueMilliseconds - this.clock.nowMilliseconds());
    this.timer = setLongTimer(this.clock, delay, () => {
      this.timer = undefined;
      this.dueMilliseconds = Infinity;
      this.action();
    });
  }

  disarm(): void {
    this.timer?.cancel();
    this.timer = undefined;
    this.dueMilliseconds = Infinity;
  }
}
