/**
 * Remembers the deletes that leave the history. A pair shows its last put, but a deleted key leaves no trace. With both,
 * etcd's API can prove that a watch from before the history has missed nothing (etcd/watch-proofs.ts).
 *
 * Each server follows its own state machine. That has only committed entries, so no election makes a tombstone wrong.
 */
import { asFunction, compare, fieldOf } from 'mpcal-ts/runtime';
import type { Value } from 'mpcal-ts/runtime';
import { firstPosition } from '../protocol/key-order.ts';
import { keyBehind } from '../protocol/listing.ts';
import { revisionOf } from '../protocol/server-variables.ts';
import { deletedRange, mostDeletedRanges, withDeletes } from './deleted-ranges.ts';
import type { DeletedRange, DeletedRanges } from './deleted-ranges.ts';
import { sweptDeletes } from './swept-deletes.ts';
import type { Applied } from './swept-deletes.ts';

/** The ranges cover each key that was deleted in the revisions `from` to `through`. */
export interface Deletes {
  readonly from: number;
  readonly through: number;
  readonly ranges: DeletedRanges;
}

/**
 * The summary takes changes over shortly before the history drops them. So its note is on disk before a snapshot lacks
 * them, and a watch has time to continue after `through`. These are ages, as shares of the history's room.
 */
const dueAge = 7 / 8;
const leftAge = 3 / 4;

export class Tombstones {
  /** Undefined until the state machine has revisions. The history has all changes after `through`. */
  deletes: Deletes | undefined = undefined;
  private readonly listeners = new Set<() => void>();
  private remembered: Deletes | undefined;
  private last: Applied | undefined = undefined;
  /** No change after `through` has a lower offset in the history. */
  private offset = 0;

  /** @param remembered The deletes of an earlier run on the same data directory. */
  constructor(remembered: Deletes | undefined) {
    this.remembered = remembered;
  }

  /** The revision of this server's state machine. */
  get revision(): number {
    return this.last === undefined ? 0 : (revisionOf(this.last.stateMachine) as number);
  }

  /** No watch may start below this revision, because a user has compacted, or a recovery may have lost writes. */
  get floor(): number {
    if (this.last === undefined) return 0;
    const history = historyOf(this.last);
    const gap = asFunction(history).get('gap');
    return Math.max(numberIn(history, 'compacted'), gap === undefined ? 0 : numberIn(gap, 'to'));
  }

  /** Calls `listener` after each new state, until the caller calls the result. */
  follow(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  /** Takes the server's state machine and log, as they are between two sections. */
  observe(applied: Applied, log: Value): void {
    if (revisionOf(applied.stateMachine) === undefined) return;
    const history = historyOf(applied);
    const oldest = numberIn(history, 'oldest');
    let deletes = this.deletes ?? this.recall(oldest);
    if (deletes.through + 1 < oldest) deletes = afterLeap(deletes, this.last as Applied, applied, log);
    const size = numberIn(history, 'size');
    const room = numberIn(history, 'room');
    if (size - this.offset > dueAge * room) {
      const rows = new Rows(history);
      // The step that applies a very large delete is long already, so its changes wait for the next one.
      const latest = this.last === undefined ? Infinity : this.revision;
      deletes = rows.addDeletes(deletes, Math.min(rows.revisionBefore(size - leftAge * room), latest));
      this.offset = rows.offsetAfter(deletes.through);
    }
    this.deletes = deletes;
    this.last = applied;
    for (const listener of this.listeners) listener();
  }

  /** An earlier run counts only for the revisions before the history, since the directory may be older than its note. */
  private recall(oldest: number): Deletes {
    const { remembered } = this;
    this.remembered = undefined;
    if (remembered === undefined || remembered.through + 1 < oldest) return nothingBefore(oldest);
    const through = oldest - 1;
    const ranges = remembered.ranges.map((range) =>
      range.revision <= through ? range : { ...range, revision: through, isExact: false },
    );
    return { from: Math.min(remembered.from, oldest), through, ranges };
  }
}

function nothingBefore(revision: number): Deletes {
  return { from: revision, through: revision - 1, ranges: [] };
}

/** One step has dropped changes that the summary lacks. The earlier state has them, unless the step made them itself. */
function afterLeap(deletes: Deletes, before: Applied, after: Applied, log: Value): Deletes {
  const oldest = numberIn(historyOf(after), 'oldest');
  const reach = Math.min(oldest - 1, revisionOf(before.stateMachine) as number);
  const known = new Rows(historyOf(before)).addDeletes(deletes, reach);
  if (known.through + 1 >= oldest) return known;
  const swept = sweptDeletes(before, after, log);
  if (swept === undefined) return nothingBefore(oldest);
  const through = revisionOf(after.stateMachine) as number;
  const added = swept.map((range) => deletedRange(range, through, false));
  return { from: known.from, through, ranges: withDeletes(known.ranges, added) };
}

function historyOf({ stateMachine }: Applied): Value {
  return fieldOf(stateMachine, 'history');
}

function numberIn(record: Value, field: string): number {
  return fieldOf(record, field) as number;
}

/** The changes of a history (RaftRevisions.tla), from position 0 on. */
class Rows {
  private readonly history: Value;
  private readonly first: number;
  private readonly count: number;

  constructor(history: Value) {
    this.history = history;
    this.first = numberIn(history, 'first');
    this.count = numberIn(history, 'next') - this.first;
  }

  /** Extends a summary up to the revision `through`. */
  addDeletes(deletes: Deletes, through: number): Deletes {
    if (through <= deletes.through) return deletes;
    const added: DeletedRange[] = [];
    for (let start = this.positionOf('revision', deletes.through + 1); start < this.count;) {
      const revision = numberIn(this.at(start), 'revision');
      if (revision > through) break;
      let end = start + 1;
      while (end < this.count && numberIn(this.at(end), 'revision') === revision) end++;
      added.push(...this.deletesOf(revision, start, end));
      start = end;
    }
    return { from: deletes.from, through, ranges: withDeletes(deletes.ranges, added) };
  }

  /** The deletes among the changes of one revision. More than the summary could hold become one range. */
  private deletesOf(revision: number, start: number, end: number): readonly DeletedRange[] {
    const found: { readonly key: string; readonly hidesPut: boolean }[] = [];
    for (let position = start; position < end; position++) {
      const row = this.at(position);
      // Nested transactions may put a key and then delete it, and no pair shows that put.
      const hidesPut = numberIn(row, 'oldRevision') === revision;
      if (hidesPut || numberIn(row, 'version') === 0)
        found.push({ key: fieldOf(row, 'key') as string, hidesPut });
    }
    if (found.length <= mostDeletedRanges)
      return found.map(({ key, hidesPut }) => deletedRange({ key, end: [] }, revision, !hidesPut));
    const keys = found.map(({ key }) => key);
    const least = keys.reduce((a, b) => (compare(a, b) <= 0 ? a : b));
    const greatest = keys.reduce((a, b) => (compare(a, b) >= 0 ? a : b));
    return [deletedRange({ key: least, end: [keyBehind(greatest)] }, revision, false)];
  }

  /** The revision of the last change that begins before an offset, or 0. */
  revisionBefore(offset: number): number {
    const position = this.positionOf('offset', offset);
    return position === 0 ? 0 : numberIn(this.at(position - 1), 'revision');
  }

  offsetAfter(revision: number): number {
    const position = this.positionOf('revision', revision + 1);
    return position === this.count ? numberIn(this.history, 'size') : numberIn(this.at(position), 'offset');
  }

  private positionOf(field: 'revision' | 'offset', least: number): number {
    return firstPosition(this.count, (position) => numberIn(this.at(position), field) >= least);
  }

  private at(position: number): Value {
    return asFunction(fieldOf(this.history, 'changes')).get(this.first + position) as Value;
  }
}
