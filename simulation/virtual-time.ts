import type { Clock, Timer } from '../runtime/kernel/index.ts';

class Event implements Timer {
  readonly dueMilliseconds: number;
  readonly serial: number;
  action: (() => void) | undefined;

  constructor(dueMilliseconds: number, serial: number, action: () => void) {
    this.dueMilliseconds = dueMilliseconds;
    this.serial = serial;
    this.action = action;
  }

  cancel(): void {
    this.action = undefined;
  }

  precedes(other: Event): boolean {
    return (this.dueMilliseconds - other.dueMilliseconds || this.serial - other.serial) < 0;
  }
}

/** A clock that jumps from one event to the next. Events with the same time run in the order in which they were set. */
export class VirtualTime implements Clock {
  private serial = 0;
  private now = 0;
  /** A binary heap. A cancelled event stays until it reaches the top. */
  private readonly events: Event[] = [];

  nowMilliseconds(): number {
    return this.now;
  }

  setTimer(delayMilliseconds: number, action: () => void): Timer {
    return this.at(this.now + (delayMilliseconds > 0 ? delayMilliseconds : 0), action);
  }

  /** Sets an event for a time that is not in the past. One for `Infinity` never runs. */
  at(dueMilliseconds: number, action: () => void): Timer {
    const { events } = this;
    const event = new Event(dueMilliseconds, (this.serial += 1), action);
    if (dueMilliseconds === Infinity) return event;
    let slot = events.length;
    for (; slot > 0 && event.precedes(events[(slot - 1) >> 1] as Event); slot = (slot - 1) >> 1)
      events[slot] = events[(slot - 1) >> 1] as Event;
    events[slot] = event;
    return event;
  }

  /** Runs the next event. If none is due by `endMilliseconds`, moves the clock there and returns false. */
  step(endMilliseconds: number): boolean {
    for (let event = this.events[0]; event !== undefined; event = this.events[0]) {
      if (event.dueMilliseconds > endMilliseconds) break;
      this.removeFirst();
      if (event.action === undefined) continue;
      this.now = event.dueMilliseconds;
      event.action();
      return true;
    }
    if (endMilliseconds < Infinity) this.now = Math.max(this.now, endMilliseconds);
    return false;
  }

  private removeFirst(): void {
    const { events } = this;
    const last = events.pop() as Event;
    if (events.length === 0) return;
    let slot = 0;
    for (let child = 1; child < events.length; child = 2 * slot + 1) {
      if (events[child + 1]?.precedes(events[child] as Event) === true) child += 1;
      if (last.precedes(events[child] as Event)) break;
      events[slot] = events[child] as Event;
      slot = child;
    }
    events[slot] = last;
  }
}
