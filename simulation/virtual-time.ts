import { Agenda } from '../runtime/agenda.ts';
import type { Clock, Timer } from '../runtime/kernel/index.ts';

/** A clock that jumps from one event to the next. Events with the same time run in the order in which they were set. */
export class VirtualTime implements Clock {
  private now = 0;
  private readonly events = new Agenda();

  nowMilliseconds(): number {
    return this.now;
  }

  setTimer(delayMilliseconds: number, action: () => void): Timer {
    return this.at(this.now + (delayMilliseconds > 0 ? delayMilliseconds : 0), action);
  }

  /** Sets an event for a time that is not in the past. One for `Infinity` never runs. */
  at(dueMilliseconds: number, action: () => void): Timer {
    return this.events.add(dueMilliseconds, action);
  }

  /** Runs the next event. If none is due by `endMilliseconds`, moves the clock there and returns false. */
  step(endMilliseconds: number): boolean {
    const event = this.events.first;
    if (event === undefined || event.dueMilliseconds > endMilliseconds) {
      if (endMilliseconds < Infinity) this.now = Math.max(this.now, endMilliseconds);
      return false;
    }
    this.events.remove(event);
    this.now = event.dueMilliseconds;
    event.action();
    return true;
  }
}
