/**
 * A client resumes a watch after the last revision that it has heard of. etcd keeps that revision until someone compacts,
 * but our history drops old changes by itself. A watch may skip the dropped revisions if its keys did not change in them.
 *
 * For example, a watch resumes at revision 10, and the server's tombstones reach up to 5000. If no pair of its range at
 * 5000 was modified after 10, and no key of it was deleted after 10, it continues at 5001. Any doubt ends it as compacted.
 *
 * The changes of revision 10 itself are rebuilt from those pairs and tombstones. etcd's Go client needs that. Until its
 * first event, it resumes at the revision in which the watch was created, which is often the last put of its key.
 */
import { isRefusal, readPages } from '../client/pager.ts';
import type { Change, KeyRange, OperationOf, Result, StoredPair } from '../protocol/operations.ts';
import { deletesSince } from '../server/deleted-ranges.ts';
import type { Deletes, Tombstones } from '../server/tombstones.ts';

/** The reads for these proofs bypass the admission of calls, so only a few run at once. */
const mostReads = 16;

const noPair: StoredPair = { key: '', value: '', created: 0, modified: 0, version: 0, lease: '' };

/** The changes that a watch reports. */
export interface Subject {
  readonly range: KeyRange;
  readonly hasPuts: boolean;
  readonly hasPrevious: boolean;
}

/** All events of a watch before the revision `next`. They belong to its first revision, and lack previous pairs. */
export interface Proof {
  readonly changes: readonly Change[];
  readonly next: number;
}

type Execute = (page: OperationOf<'range'>) => Promise<Result>;

/** Decides whether watches may skip revisions. */
export class QuietProofs {
  private readonly tombstones: Tombstones;
  private readonly execute: Execute;
  private readonly catchUpMilliseconds: number;
  private readonly waiting = new Set<() => void>();
  private reads = 0;

  constructor(tombstones: Tombstones, execute: Execute, catchUpMilliseconds: number) {
    this.tombstones = tombstones;
    this.execute = execute;
    this.catchUpMilliseconds = catchUpMilliseconds;
  }

  /** False if this server knows already that no watch may start at this revision. */
  allows(start: number): boolean {
    return start >= this.tombstones.floor;
  }

  /**
   * Brings a watch from `start` to the revision `first`, or beyond. Returns undefined if it might miss an event.
   * Rejects if the cluster does not answer, or this server does not catch up with it.
   */
  async prove(
    subject: Subject,
    start: number,
    first: number,
    signal: AbortSignal,
  ): Promise<Proof | undefined> {
    for (let least = first; ;) {
      await this.caughtUp(start, least, signal);
      await this.takeTurn(signal);
      try {
        if (!this.allows(start)) return undefined;
        const deletes = this.tombstones.deletes as Deletes;
        const verdict = await this.judge(subject, start, deletes, signal);
        if (verdict !== 'outdated') return verdict;
        least = deletes.through + 2;
      } finally {
        this.passTurn();
      }
    }
  }

  /** A verdict is outdated if the leader's history has left the tombstones behind. */
  private async judge(
    { range, hasPuts }: Subject,
    start: number,
    { from, through, ranges }: Deletes,
    signal: AbortSignal,
  ): Promise<Proof | 'outdated' | undefined> {
    const next = through + 1;
    const deletes = deletesSince(ranges, range, start);
    const knowsDeletes =
      start >= from && deletes.every(({ revision, isExact }) => isExact && revision === start);
    const changes = knowsDeletes
      ? deletes.map(({ key }) => changeOf({ ...noPair, key, modified: start }))
      : [];
    if (knowsDeletes && !hasPuts) return { changes, next };
    if (!knowsDeletes && range.end.length > 0) return undefined;

    const recent: StoredPair[] = [];
    let isTouchedLater = false;
    const result = await this.read(range, through, 'keys', signal, (pair) => {
      if ((hasPuts ? pair.modified : pair.created) > start) isTouchedLater = true;
      else if ((hasPuts ? pair.modified : pair.created) === start) recent.push(pair);
    });
    if (isRefusal(result, 'compacted')) return 'outdated';
    if (result.kind !== 'pairs' || (isTouchedLater as boolean)) return undefined;
    // One key that has existed since before the start needs no tombstones. A newer one may hide a delete in that revision.
    const hasAlwaysExisted = result.count === 1 && recent.every(({ created }) => created < start);
    if (!knowsDeletes && !hasAlwaysExisted) return undefined;

    for (const { key } of recent) {
      const found = await this.read({ key, end: [] }, through, 'pairs', signal, (pair) =>
        changes.push(changeOf(pair)),
      );
      if (found.kind !== 'pairs') return isRefusal(found, 'compacted') ? 'outdated' : undefined;
    }
    return { changes, next };
  }

  private read(
    range: KeyRange,
    revision: number,
    shows: 'keys' | 'pairs',
    signal: AbortSignal,
    take: (pair: StoredPair) => void,
  ): Promise<Result> {
    const execute: Execute = (page) => {
      signal.throwIfAborted();
      return this.execute(page);
    };
    return readPages(
      execute,
      { op: 'range', ...range, revision, limit: 0, shows, order: 'key', isDescending: false, filters: [] },
      (pairs) => pairs.forEach(take),
    );
  }

  /** Waits until the tombstones reach the revision before `least`, or the start is forbidden. */
  private caughtUp(start: number, least: number, signal: AbortSignal): Promise<void> {
    const { tombstones } = this;
    const isReady = (): boolean => !this.allows(start) || (tombstones.deletes?.through ?? -1) + 1 >= least;
    if (isReady()) return Promise.resolve();
    return new Promise((resolve, reject) => {
      const finish = (): void => {
        stopFollowing();
        clearTimeout(timer);
        signal.removeEventListener('abort', finish);
        if (isReady()) resolve();
        else reject(new Error('its own data lag behind'));
      };
      const stopFollowing = tombstones.follow(() => isReady() && finish());
      const timer = setTimeout(finish, this.catchUpMilliseconds);
      signal.addEventListener('abort', finish);
    });
  }

  private async takeTurn(signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    if (this.reads < mostReads) return void (this.reads += 1);
    await new Promise<void>((resolve, reject) => {
      this.waiting.add(resolve);
      signal.addEventListener('abort', () => this.waiting.delete(resolve) && reject(signal.reason as Error));
    });
  }

  private passTurn(): void {
    const [next] = this.waiting;
    if (next === undefined) return void (this.reads -= 1);
    this.waiting.delete(next);
    next();
  }
}

function changeOf(pair: StoredPair): Change {
  return { offset: 0, revision: pair.modified, before: noPair, pair };
}
