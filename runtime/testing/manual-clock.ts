import type { Clock, Timer } from '../kernel/index.ts';

/** A clock that moves only on `advance`. It counts timers, so that a test can show that nothing polls. */
export class ManualClock implements Clock {
  /** The total number of timers set. */
  timersSet = 0;
  private now = 0;
  private pending: { readonly due: number; readonly action: () => void }[] = [];

  nowMilliseconds(): number {
    return this.now;
  }

  setTimer(delayMilliseconds: number, action: () => void): Timer {
    this.timersSet += 1;
    const timer = { due: this.now + Math.max(0, delayMilliseconds), action };
    this.pending.push(timer);
    return {
      cancel: () => {
        this.pending = this.pending.filter((other) => other !== timer);
      },
    };
  }

  /** The number of timers that have neither fired nor been cancelled. */
  get timersPending(): number {
    return this.pending.length;
  }

  /** Advances time and fires due timers in order, including any that those timers set. */
  advance(milliseconds: number): void {
    const end = this.now + milliseconds;
    for (;;) {
      let next: { readonly due: number; readonly action: () => void } | undefined;
      for (const timer of this.pending) {
        if (timer.due <= end && (next === undefined || timer.due < next.due)) next = timer;
      }
      if (next === undefined) break;
      const fired = next;
      this.pending = this.pending.filter((other) => other !== fired);
      this.now = Math.max(this.now, fired.due);
      fired.action();
    }
    this.now = end;
  }
}
