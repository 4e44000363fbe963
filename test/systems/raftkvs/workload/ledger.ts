import assert from 'node:assert/strict';
import { RaftkvsError } from '../../../../systems/raftkvs/errors.ts';
import type {
  KeyRange,
  Operation,
  Operations,
  Result,
} from '../../../../systems/raftkvs/protocol/operations.ts';
import { revisionsAfter } from './reference-store.ts';
import type { KeyChange, Revision } from './reference-store.ts';
import { findOrder } from './revision-order.ts';
import type { Call, Loss, Sighting } from './revision-order.ts';

/** Holders write their fencing revision under this key, guarded by the lock. */
export const fencedKey = 'fenced';

/** A user has been given the lock, and the store had reached `revision` by then. The lock lasts as long as its key. */
interface Hold {
  readonly key: string;
  /** The fencing revision. */
  readonly fence: number;
  readonly revision: number;
}

/** The promise that a run has broken. */
export type Guarantee = 'Linearizability' | 'NoEarlyExpiry' | 'ExactWatches' | 'OneHolder';

/** An error of etcd's API has no revision. Such a call counts only as having no effect. */
export const unknownRevision = 0;

/** After these errors, a write never takes effect. */
const refusals = /FULL|NOT_UPGRADED/u;

/** Records all that the users of a cluster ask and learn, in true time, and judges it afterwards. */
export class Ledger {
  /** The latest revision that any call has seen. */
  revision = 1;
  private readonly holds: Hold[] = [];
  /** No lease may expire before this time: its time to live after its grant, or a confirmed renewal, was sent. */
  private readonly promises = new Map<string, number>();
  private readonly calls: Call[] = [];
  private readonly sightings: Sighting[] = [];
  private readonly losses: Loss[] = [];
  private readonly now: () => number;

  constructor(now: () => number) {
    this.now = now;
  }

  get answers(): number {
    return this.calls.filter(({ result }) => result).length;
  }

  /** Wraps the methods in place, so that it also sees the requests of a connection's locks, leases and watches. */
  observe(operations: Operations): void {
    const { execute, changes } = { ...operations };
    operations.execute = async (operation, once) => {
      const call = { operation, startMilliseconds: this.now(), endMilliseconds: Infinity };
      this.calls.push(call);
      if (operation.op === 'grant')
        this.promises.set(operation.id, call.startMilliseconds + 1_000 * operation.ttl);
      try {
        const result = await execute(operation, once);
        this.note(call, result);
        return result;
      } catch (error) {
        if (error instanceof RaftkvsError && refusals.test(error.code))
          this.calls.splice(this.calls.indexOf(call), 1);
        throw error;
      }
    };
    operations.changes = async (range, start, signal, isUrgent, isLean) => {
      const result = await changes(range, start, signal, isUrgent, isLean);
      if (result.kind === 'history')
        this.losses.push({ start, revision: result.revision, milliseconds: this.now() });
      else this.sight('a watch request', range, start, result.revision, result.changes, isLean);
      return result;
    };
  }

  /** A watcher has learnt that these are all changes of a range, from revision `first` to `last`. */
  sight(
    watcher: string,
    range: KeyRange,
    first: number,
    last: number,
    all: readonly KeyChange[],
    isLean = false,
  ): void {
    const revisions = all.map(({ pair }) => pair.modified);
    demand(
      'ExactWatches',
      revisions.every((revision, at) => revision >= (revisions[at - 1] ?? first) && revision <= last),
      `${watcher} got the revisions ${revisions.join()} when it expected those from ${first} to ${last}`,
    );
    for (let revision = first; revision <= last; revision += 1) {
      const changes = all.flatMap(({ before, pair }) =>
        pair.modified === revision ? [{ before, pair }] : [],
      );
      this.sightings.push({ watcher, range, revision, changes, isLean, milliseconds: this.now() });
    }
  }

  /** A user has just been given the lock. */
  hold(key: string, fence: number): void {
    this.holds.push({ key, fence, revision: this.revision });
  }

  /** A user relies on a lease now, because its signal has not aborted. */
  rely(id: string): void {
    const excess = this.now() - (this.promises.get(id) ?? 0);
    demand(
      'OneHolder',
      excess <= 0,
      `a holder relies on lease ${id}, which may have expired ${excess} ms ago`,
    );
  }

  /**
   * Throws unless the run has kept every guarantee.
   * @param keptChanges The history must have at least this many of the latest changes.
   */
  judge(keptChanges: number): void {
    const search = (
      sightings: readonly Sighting[],
      expiries: readonly Call[],
      losses: readonly Loss[] = [],
    ): Revision | string =>
      findOrder({ calls: [...this.calls.filter(mayMatter), ...expiries], sightings, losses, keptChanges });
    // An expiry is a revocation that nobody answers.
    const expiries = [...this.promises].map(([id, startMilliseconds]): Call => ({
      operation: { op: 'revoke', id },
      startMilliseconds,
      endMilliseconds: Infinity,
    }));
    const last = search(this.sightings, expiries, this.losses);
    if (typeof last === 'string') {
      // Each further search asks for less. The first that succeeds shows which guarantee is broken.
      const lossless = search(this.sightings, expiries);
      if (typeof lossless !== 'string')
        assert.fail(verdict('ExactWatches', `a watch lost changes that the history must keep. ${last}`));
      const anyTime = expiries.map((expiry) => ({ ...expiry, startMilliseconds: -Infinity }));
      demand('NoEarlyExpiry', typeof search(this.sightings, anyTime) === 'string', lossless);
      const unwatched = search([], anyTime);
      assert.fail(
        typeof unwatched === 'string'
          ? verdict('Linearizability', unwatched)
          : verdict('ExactWatches', lossless),
      );
    }
    const revisions = revisionsAfter(last, 0).reverse();
    const at = (revision: number): Revision => revisions[revision - 1] ?? last;
    for (const hold of this.holds) this.judgeHold(hold, at);
    const fences = revisions.map(({ pairs }) => Number(pairs.get(fencedKey)?.value ?? 0));
    const isFenced = fences.every((fence, position) => fence >= (fences[position - 1] ?? 0));
    demand('OneHolder', isFenced, `the guarded writes have the fences ${[...new Set(fences)].join()}`);
  }

  /** All holders with a lower fence must be gone at the revision at which this one got its lock. */
  private judgeHold(hold: Hold, at: (revision: number) => Revision): void {
    const holdsAt = ({ key, fence }: Hold, revision: number): boolean =>
      at(revision).pairs.get(key)?.created === fence;
    demand('OneHolder', holdsAt(hold, hold.fence), `${hold.key} was not created at its fence ${hold.fence}`);
    for (const other of this.holds) {
      if (other === hold || other.fence > hold.fence) continue;
      const text = `${hold.key} got the lock at revision ${hold.revision}, while ${other.key} had it`;
      demand('OneHolder', other.fence < hold.fence && !holdsAt(other, hold.revision), text);
    }
  }

  private note(call: Call, result: Result): void {
    const { operation, startMilliseconds } = call;
    Object.assign(call, { result, endMilliseconds: this.now() });
    this.revision = Math.max(this.revision, result.revision);
    if (operation.op !== 'renew' || result.kind !== 'lease') return;
    const promised = this.promises.get(operation.id) ?? 0;
    this.promises.set(operation.id, Math.max(promised, startMilliseconds + 1_000 * result.ttl));
  }
}

const reads: readonly Operation['op'][] = ['get', 'range', 'history', 'lease', 'renew'];

/** A list of leases would show in which order empty ones end, which multiplies the search. */
function mayMatter({ operation: { op }, result }: Call): boolean {
  return (
    op !== 'leases' && (result === undefined ? !reads.includes(op) : result.revision !== unknownRevision)
  );
}

const verdict = (guarantee: Guarantee, text: string): string => `The run breaks ${guarantee}: ${text}`;

function demand(guarantee: Guarantee, holds: boolean, text: string): void {
  if (!holds) assert.fail(verdict(guarantee, text));
}
