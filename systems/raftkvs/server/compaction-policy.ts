import { asFunction, asTuple, fieldOf } from 'mpcal-ts/runtime';
import type { Clock, Value } from 'mpcal-ts/runtime';
import { Gauge } from '../../shared/gauge.ts';
import { maxSessions } from '../protocol/constants.ts';
import { sizeOfEntry, weightOfEntry } from '../protocol/portions.ts';
import type { MemoryBudget } from './memory.ts';

/** The share of the maximum log kept for followers that lag slightly. */
const keptShare = 0.25;
/** The log is no longer held for a follower that makes no progress for this long. */
const patienceMilliseconds = 5_000;
/**
 * A restart applies the entries after the snapshot again, which is far slower than loading it. So a snapshot comes early,
 * and keeps the log, after so many new keys or this share of the longest log. Waiting saves only the writing of
 * overwritten values.
 */
const mostNewKeys = 10_000;
const replayedShare = 0.1;
const leastReplayedEntries = 2_000;
/** With more keys, few writes between two snapshots hit the same one. Then that share of the log's bytes is enough too. */
const manyKeys = 100_000;

/** Deleted data stay on disk until the next snapshot. So one comes early if the data lose this share, and enough to matter. */
const lostShare = 1 / 3;
const leastLostBytes = 8 * 2 ** 20;

/** Multiplies those limits. A small store loads at once, so its restart has time to spare. In a huge one, loading outweighs the rest. */
function toleranceFor(keys: number): number {
  return keys < manyKeys ? 3 : Math.max(1, keys / (3 * manyKeys));
}

interface Limits extends MemoryBudget {
  /** Multiplies the counts of keys and entries that bring a snapshot forward. */
  readonly share?: number;
}

/** A large snapshot takes up to half of a server's time. With different limits, a majority is seldom slow at once. */
export function staggered(budget: MemoryBudget, server: number): Limits {
  const share = 1 - ((server - 1) % 5) / 16;
  return { ...budget, share, logBytes: share * budget.logBytes, bulkyLogBytes: share * budget.bulkyLogBytes };
}

interface Progress {
  /** The follower needs the entries after this index. */
  readonly index: number;
  readonly atMilliseconds: number;
}

/**
 * The spec's `compaction[srvId]`. Reads block until a snapshot is worthwhile, then return the last index to discard.
 * The log is held for followers that are catching up. Under load, they would otherwise need one snapshot after another.
 */
export class CompactionPolicy extends Gauge {
  private readonly longestLogEntries: number;
  private readonly budget: Limits;
  private readonly clock: Clock;
  private readonly followers = new Map<Value, Progress>();
  private start = 0;
  /** Prefix sums of entry sizes from index `start`, with an arbitrary origin. */
  private sums = [0];
  /** The same for `weightOfEntry`. */
  private weights = [0];
  /** The length of the log after the last snapshot. */
  private keptEntries = 0;
  private sessions = 0;
  private keys = 0;
  /** The least number of keys since the last snapshot. */
  private fewestKeys = Infinity;
  /** The largest size of the data since they last shrank. */
  private mostUsedBytes = 0;
  /** True from then until the next snapshot. */
  private hasShrunk = false;

  constructor(longestLogEntries: number, budget: Limits, clock: Clock) {
    super();
    this.longestLogEntries = longestLogEntries;
    this.budget = budget;
    this.clock = clock;
  }

  /** Call with every committed log. A replacement entry is assumed to be the same size as the original. */
  observeLog(log: Value): void {
    const start = fieldOf(log, 'index') as number;
    const entries = asTuple(fieldOf(log, 'entries'));
    if (start !== this.start || entries.length < this.sums.length - 1) {
      const cut = (sums: readonly number[]): number[] => {
        const kept = sums.slice(start - this.start, start - this.start + entries.length + 1);
        return kept.length === 0 ? [0] : kept;
      };
      this.sums = cut(this.sums);
      this.weights = cut(this.weights);
      if (start !== this.start) {
        this.fewestKeys = Infinity;
        this.keptEntries = entries.length;
        this.hasShrunk = false;
      }
      this.start = start;
      this.show(undefined);
    }
    const { sums, weights } = this;
    while (sums.length <= entries.length) {
      const entry = entries.at(sums.length - 1) as Value;
      sums.push((sums.at(-1) as number) + sizeOfEntry(entry));
      weights.push((weights.at(-1) as number) + weightOfEntry(entry));
    }
    // The log grows while a snapshot is written.
    this.decide();
  }

  /** Call with the numbers of keys and sessions in every committed state machine. */
  observeKeys(count: number, sessions = 0): void {
    this.sessions = sessions;
    this.keys = count;
    this.fewestKeys = Math.min(this.fewestKeys, count);
  }

  /** Call regularly with the size of the data. A server that gets no more writes has no other reason to decide again. */
  observeUsage(bytes: number): void {
    this.mostUsedBytes = Math.max(this.mostUsedBytes, bytes);
    if (this.mostUsedBytes - bytes >= Math.max(leastLostBytes, lostShare * this.mostUsedBytes)) {
      this.mostUsedBytes = bytes;
      this.hasShrunk = true;
    }
    if (this.hasShrunk) this.decide();
  }

  /** Call with the new and previous values of the leader's `matchIndex`. */
  observeMatches(matches: Value, before: Value): void {
    this.noteProgress(matches, before, (index) => index as number);
  }

  /** Call with the new and previous values of the leader's `transfers`. */
  observeTransfers(transfers: Value, before: Value): void {
    this.noteProgress(
      transfers,
      before,
      (transfer) => fieldOf(fieldOf(transfer, 'snapshot'), 'index') as number,
    );
  }

  /** The size of the entries after an index. Infinity if some of them are compacted. */
  bytesAfter(index: number): number {
    return index < this.start
      ? Infinity
      : this.bytesBehind(Math.min(index - this.start, this.sums.length - 1));
  }

  private noteProgress(byServer: Value, before: Value, indexOf: (value: Value) => number): void {
    const now = asFunction(byServer);
    const earlier = asFunction(before);
    for (let position = 0; position < now.size; position += 1) {
      const server = now.keyAt(position);
      const value = now.valueAt(position);
      if (value === earlier.get(server)) continue;
      this.followers.set(server, { index: indexOf(value), atMilliseconds: this.clock.nowMilliseconds() });
    }
  }

  private bytesBehind(count: number): number {
    return (this.sums.at(-1) as number) - (this.sums[count] as number);
  }

  private decide(): void {
    const length = this.sums.length - 1;
    const bytes = this.bytesBehind(0);
    const tolerance = toleranceFor(this.keys);
    const share = (this.budget.share ?? 1) * tolerance;
    const hasGrown = this.keys - this.fewestKeys >= share * mostNewKeys && length > 0;
    const isStale =
      length - this.keptEntries >=
      share * Math.max(leastReplayedEntries, replayedShare * this.longestLogEntries);
    const isHeavy =
      this.keys >= manyKeys &&
      this.bytesBehind(Math.min(this.keptEntries, length)) >=
        tolerance * replayedShare * this.budget.logBytes;
    const isOversized = this.hasShrunk && length > 0;
    // Surplus sessions end if they are idle between two snapshots.
    const isEarly = (hasGrown || isStale || isHeavy || isOversized) && this.sessions <= maxSessions;
    const weight = (this.weights.at(-1) as number) - (this.weights[0] as number);
    const hasRoom = weight < this.budget.logBytes && bytes < this.budget.bulkyLogBytes;
    if (length < this.longestLogEntries && hasRoom && !isEarly) return;
    const free = bytes < this.budget.heldLogBytes ? this.firstNeeded() - this.start : length;
    // A snapshot that frees little would soon be followed by the next.
    if (free < length / 2) return;
    const offered = this.reading === undefined ? 1 : (this.reading as number) - this.start;
    let dropped = Math.max(offered, length - Math.floor(keptShare * this.longestLogEntries));
    while (this.bytesBehind(dropped) > keptShare * this.budget.logBytes) dropped += 1;
    this.show(this.start + Math.min(dropped, free));
  }

  /** Returns the lowest index after which an active follower needs entries that are still in the log. */
  private firstNeeded(): number {
    const since = this.clock.nowMilliseconds() - patienceMilliseconds;
    const active = [...this.followers.values()].filter(
      ({ index, atMilliseconds }) => atMilliseconds > since && index >= this.start,
    );
    return Math.min(...active.map(({ index }) => index));
  }
}
