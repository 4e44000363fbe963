import type { WriteBatch } from '../../kernel/durability/write-batch.ts';
import { isTuple, makeTupleFrom, subSeq } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { spareInspection } from '../../tla/host/require-value.ts';
import { corrupt, openRecord, sealRecord } from './durable-record.ts';
import type { LogState } from './log-commands.ts';

/** Positions are padded to this width, so that keys sort numerically. */
const positionDigits = 16;
/** A larger record would be slow to rewrite when the log is truncated inside it. */
const maximumEntriesPerRecord = 4096;
/** The key suffix for the count of dropped entries, which is stored unless it is 0. It sorts after all positions. */
const droppedSuffix = 'dropped';

interface LogRecord {
  /** The position of its first entry, counting from 1 and including dropped entries. */
  readonly first: number;
  readonly count: number;
}

/**
 * The disk layout of a log: records of consecutive entries, each keyed by the position of its first entry. A batch
 * stores its new entries as one record, because its cost depends on the number of keys. A record is deleted only when
 * all its entries have been dropped.
 */
export class LogRecords {
  private readonly prefix: string;
  /**
   * The records on disk once the current batch is synced. They are consecutive, and the first has at least one live
   * entry.
   */
  private readonly records: LogRecord[];
  /** The disk matches the log up to this position. */
  private kept: number;
  /** The number of dropped entries on disk. */
  private dropped: number;

  constructor(prefix: string, records: LogRecord[], dropped: number) {
    this.prefix = prefix;
    this.records = records;
    const last = records.at(-1);
    this.kept = last === undefined ? dropped : lastPositionOf(last);
    this.dropped = dropped;
  }

  /** Notes that the log was truncated to `position`, even if it has grown again since. */
  keep(position: number): void {
    this.kept = Math.min(this.kept, position);
  }

  /** Adds the operations that bring the disk up to date with the log. */
  collect({ entries, dropped }: LogState, batch: WriteBatch): void {
    const stale = new Set<number>();
    let next = this.kept + 1;
    for (let last = this.records.at(-1); last !== undefined; last = this.records.at(-1)) {
      if (lastPositionOf(last) <= this.kept) break;
      this.records.pop();
      stale.add(last.first);
      // The log was truncated inside this record, so rewrite the remainder.
      next = Math.min(next, last.first);
    }
    const firstKept = this.records.findIndex((record) => lastPositionOf(record) > dropped);
    for (const record of this.records.splice(0, firstKept < 0 ? this.records.length : firstKept))
      stale.add(record.first);
    next = Math.max(next, dropped + 1);
    const end = dropped + entries.length;
    while (next <= end) {
      const last = Math.min(end, next + maximumEntriesPerRecord - 1);
      const key = this.keyOf(next);
      batch.put(key, sealRecord(key, subSeq(entries, next - dropped, last - dropped)));
      stale.delete(next);
      this.records.push({ first: next, count: last - next + 1 });
      next = last + 1;
    }
    for (const first of stale) batch.delete(this.keyOf(first));
    this.kept = end;
    this.collectDropped(dropped, batch);
  }

  private collectDropped(dropped: number, batch: WriteBatch): void {
    if (dropped === this.dropped) return;
    const key = this.prefix + droppedSuffix;
    if (dropped === 0) batch.delete(key);
    else batch.put(key, sealRecord(key, dropped));
    this.dropped = dropped;
  }

  private keyOf(first: number): string {
    return this.prefix + String(first).padStart(positionDigits, '0');
  }
}

function lastPositionOf(record: LogRecord): number {
  return record.first + record.count - 1;
}

/**
 * Rebuilds a log from the records under `prefix`. Throws STORAGE_CORRUPT unless they are intact and consecutive from
 * the first live entry.
 */
export function recoverLog(
  prefix: string,
  stored: readonly (readonly [key: string, value: Uint8Array])[],
): { readonly log: LogState; readonly records: LogRecords } {
  const marker = stored.at(-1);
  const hasDropped = marker?.[0] === prefix + droppedSuffix;
  const dropped = hasDropped ? openDropped(...marker) : 0;
  const items: Value[] = [];
  const records: LogRecord[] = [];
  let next = dropped + 1;
  for (const [key, bytes] of hasDropped ? stored.slice(0, -1) : stored) {
    const digits = key.slice(prefix.length);
    if (!key.startsWith(prefix) || !/^\d{16}$/.test(digits)) throw corrupt(`${key} is no key of a log`);
    const first = Number(digits);
    if (first > next) throw corrupt(`the log ${prefix} lacks the entries ${next} to ${first - 1}`);
    const holdsDropped = records.length === 0 && first >= 1;
    if (first < next && !holdsDropped) throw corrupt(`the log ${prefix} has the entry ${first} twice`);
    const record = openRecord(key, bytes);
    if (!isTuple(record) || record.length === 0) throw corrupt(`the record ${key} holds no log entries`);
    const end = first + record.length;
    if (end <= next) throw corrupt(`the record ${key} holds only entries that were dropped`);
    for (let position = next; position < end; position += 1) items.push(record.valueAt(position - first));
    records.push({ first, count: record.length });
    next = end;
  }
  const log = { entries: makeTupleFrom(items), dropped, unchanged: Infinity };
  spareInspection(log.entries);
  return { log, records: new LogRecords(prefix, records, dropped) };
}

function openDropped(key: string, bytes: Uint8Array): number {
  const dropped = openRecord(key, bytes);
  if (typeof dropped === 'number' && dropped >= 1) return dropped;
  throw corrupt(`the record ${key} holds no number of dropped entries`);
}
