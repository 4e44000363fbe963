import { asFunction, asSet, TimerResource } from 'mpcal-ts/runtime';
import type { Environment, Value } from 'mpcal-ts/runtime';

/** The maximum extra delay of a commit or a read when a follower that it needs stalls. */
export const spareMilliseconds = 10;

/** A follower stores this much in a few milliseconds, so it can still take over at once. */
const heldBytes = 64 * 1024;

/**
 * The spec's `bulkTimeout`. Each batch costs a follower a message and a sync, so the timer does not expire while commits
 * succeed without the spare followers and they lack little. Heartbeats bring them the entries in any case.
 */
export class BulkTimer extends TimerResource {
  private readonly bytesAfter: (index: number) => number;

  /** @param bytesAfter The size of the leader's entries after an index. */
  constructor(bytesAfter: (index: number) => number, environment: Environment) {
    super(spareMilliseconds, 0, environment);
    this.bytesAfter = bytesAfter;
  }

  /** Call at each commit with the leader's `spare` and `matchIndex`. */
  observeCommit(spare: Value, matches: Value): void {
    const matched = asFunction(matches);
    for (const server of asSet(spare))
      if (this.bytesAfter(matched.get(server) as number) >= heldBytes) return;
    this.postpone();
  }
}
