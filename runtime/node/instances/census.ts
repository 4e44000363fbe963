/**
 * The metrics include the number of instances with each status, which takes a query. But a scrape matters most when the
 * storage is slow or away, so it must not hang on that query. A census waits for a second at most, and then gives the
 * last counts with their age. Concurrent scrapes share one query.
 */
import type { Clock, Timer } from '../../kernel/index.ts';
import type { InstanceStatus } from './table.ts';

type Counts = Readonly<Record<InstanceStatus, number>>;

/** The longest time that a scrape waits for the storage. */
const patienceMilliseconds = 1000;
/** A query without an answer for this long no longer keeps the next one from starting. */
const abandonedMilliseconds = 60_000;

/** Counts the instances of one name for the metrics. */
export class Census {
  private readonly count: () => Promise<Counts>;
  private readonly clock: Clock;
  /** The latest counts, and the time at which their query began. */
  private last: { readonly counts: Counts | undefined; readonly time: number };
  /** The latest query if it has no answer yet, with the scrapes that wait for it. */
  private pending: { readonly time: number; readonly waiters: Set<() => void> } | undefined = undefined;

  constructor(count: () => Promise<Counts>, clock: Clock) {
    this.count = count;
    this.clock = clock;
    this.last = { counts: undefined, time: clock.nowMilliseconds() };
  }

  /** Never rejects. `counts` is undefined until a query has succeeded. */
  async take(): Promise<{ readonly counts: Counts | undefined; readonly ageMilliseconds: number }> {
    const { clock, pending } = this;
    const now = clock.nowMilliseconds();
    const { waiters } =
      pending !== undefined && now - pending.time < abandonedMilliseconds ? pending : this.ask(now);
    await new Promise<void>((resolve) => {
      const end = (): void => {
        timer.cancel();
        waiters.delete(end);
        resolve();
      };
      const timer: Timer = clock.setTimer(patienceMilliseconds, end);
      waiters.add(end);
    });
    return { counts: this.last.counts, ageMilliseconds: clock.nowMilliseconds() - this.last.time };
  }

  private ask(time: number): NonNullable<Census['pending']> {
    const pending = { time, waiters: new Set<() => void>() };
    this.pending = pending;
    void Promise.allSettled([this.count()]).then(([outcome]) => {
      // An abandoned query may still answer, and must not replace newer counts.
      if (outcome.status === 'fulfilled' && time >= this.last.time)
        this.last = { counts: outcome.value, time };
      if (this.pending === pending) this.pending = undefined;
      for (const end of pending.waiters) end();
    });
    return pending;
  }
}
