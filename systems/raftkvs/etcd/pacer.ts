import type { Clock, Timer } from 'mpcal-ts/runtime';

const beatMilliseconds = 10;
/** A connection that writes more often may be waiting for each answer, so a delay would lower its rate. */
const occasionalMilliseconds = 10 * beatMilliseconds;
/** The most that writes wait behind unanswered ones. */
const mostBeats = 5;
/** A client may open a connection for each write. So a first write waits only in a crowd of this size. */
const crowdOfNewcomers = 4;

/**
 * Starts the overlapping writes of many occasional writers together, so that the gateway packs them. They arrive one by
 * one, and a round of Raft for each would cost more than the writes themselves.
 */
export class Pacer {
  private readonly clock: Clock;
  private readonly lastWrites = new WeakMap<object, number>();
  private readonly held: (() => void)[] = [];
  /** The occasional writes that are held or unanswered. */
  private pending = 0;
  /** The beat goes on while it gathers several writes. */
  private timer: Timer | undefined = undefined;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** Calls `write` now or on a beat, and returns its result. */
  run<T>(connection: object, write: () => Promise<T>): Promise<T> {
    const now = this.clock.nowMilliseconds();
    const last = this.lastWrites.get(connection);
    this.lastWrites.set(connection, now);
    if (last === undefined) return this.runOccasional(write, this.pending >= crowdOfNewcomers);
    if (now - last >= occasionalMilliseconds)
      return this.runOccasional(write, this.pending > 0 || this.timer !== undefined);
    // There will be a round anyway.
    this.release();
    return write();
  }

  private async runOccasional<T>(write: () => Promise<T>, waits: boolean): Promise<T> {
    this.pending += 1;
    try {
      if (waits) {
        if (this.timer === undefined) this.awaitBeat(1);
        await new Promise<void>((resolve) => this.held.push(resolve));
      }
      return await write();
    } finally {
      this.pending -= 1;
    }
  }

  private awaitBeat(count: number): void {
    const { clock, held } = this;
    // By the time of day, servers tend to beat together. Their packs then share the leader's messages and syncs.
    const time = clock.unixMilliseconds?.() ?? clock.nowMilliseconds();
    // A timer may fire a millisecond early, and the same beat must not follow again.
    const delay = beatMilliseconds - ((time + 1) % beatMilliseconds) + 1;
    this.timer = clock.setTimer(delay, () => {
      this.timer = undefined;
      if (held.length > 0 && this.pending > held.length && count < mostBeats)
        return this.awaitBeat(count + 1);
      if (held.length > 1) this.awaitBeat(1);
      this.release();
    });
  }

  private release(): void {
    if (this.held.length > 0) for (const resume of this.held.splice(0)) resume();
  }
}
