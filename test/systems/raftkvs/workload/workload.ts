import type { Pair } from '../../../../systems/raftkvs/client/pairs.ts';
import type { RaftkvsStore } from '../../../../systems/raftkvs/client/store.ts';
import type { WatchEvent } from '../../../../systems/raftkvs/client/watch.ts';
import { RaftkvsError } from '../../../../systems/raftkvs/errors.ts';
import { wholeRange } from '../../../../systems/raftkvs/protocol/operations.ts';
import type {
  KeyRange,
  Operation,
  Operations,
  Result,
  StoredPair,
} from '../../../../systems/raftkvs/protocol/operations.ts';
import { fencedKey, Ledger } from './ledger.ts';
import { allKeys, RandomOperations } from './random-operations.ts';
import { absent } from './reference-store.ts';
import type { KeyChange } from './reference-store.ts';

const excusable = /NO_ANSWER|NOT_UPGRADED|COMPACTED|LEASE_ENDED|LOCK_LOST/u;

/** A simulated world, or the real one. */
export interface Stage {
  /** The history must have at least this many of the latest changes. */
  readonly keptChanges: number;
  /** The longest pause between a caller's transactions. */
  readonly restMilliseconds: number;
  readonly shortestTtlSeconds: number;
  /** The true time. */
  nowMilliseconds(): number;
  random(): number;
  sleep(milliseconds: number): Promise<void>;
  /** Hears of the cases that occur, so that a campaign can demand the rare ones. */
  note(name: string): void;
}

/** The parts of a connection that the workload uses. */
export interface Access {
  readonly operations: Operations;
  readonly store: Pick<RaftkvsStore, 'watch' | 'lock' | 'transaction' | 'close'>;
}

/** Runs a user on a client's connection. */
export type Client = <T>(user: (connection: Access) => Promise<T>) => Promise<T>;

/** The users of transactions, leases, watches and locks. */
export class Workload {
  readonly ledger: Ledger;
  private readonly stage: Stage;
  private readonly choose: RandomOperations;
  private isOver = false;
  private leases = 0;

  constructor(stage: Stage) {
    this.stage = stage;
    this.ledger = new Ledger(() => stage.nowMilliseconds());
    this.choose = new RandomOperations(
      () => stage.random(),
      () => this.ledger.revision,
    );
  }

  /** Works until `disturb` has ended. Then all leases must end, and all watchers must see a last write. */
  async run(
    [first, second, third]: readonly [Client, Client, Client],
    disturb: () => Promise<void>,
  ): Promise<void> {
    const { stage, choose } = this;
    const watchers = Promise.all([
      first((connection) => this.watch(connection, 0)),
      first((connection) => this.watch(connection, 2_000)),
      third((connection) => this.watch(connection, 300)),
    ]);
    const users = Promise.all([
      disturb().finally(() => (this.isOver = true)),
      ...[first, second, third].map((client) => client((connection) => this.transact(connection))),
      ...[first, third].map((client) => client((connection) => this.lease(connection))),
      ...[second, third].map((client) => client((connection) => this.lock(connection))),
    ]);
    await Promise.race([users, watchers]);
    const ask = (operation: Operation) => second((connection) => this.attempt(connection, operation));
    const hasNoLeases = (result?: Result): boolean => result?.kind === 'leases' && result.ids.length === 0;
    while (!hasNoLeases(await ask({ op: 'leases' }))) await stage.sleep(300);
    const success = ['a', 'b', 'c', 'd'].map((name) => ({ ...choose.put('', `k/${name}`), value: 'last' }));
    do await ask({ op: 'txn', compare: [], success, failure: [] });
    while ((await Promise.race([watchers, stage.sleep(500)])) === undefined);
    while ((await ask(wholeRange({ key: '', end: [''] }))) === undefined);
    this.ledger.judge(stage.keptChanges);
  }

  /** Makes several calls at once, so that they share a batch. */
  private async transact(connection: Access): Promise<void> {
    const { choose, stage } = this;
    while (!this.isOver) {
      const burst = Array.from({ length: choose.pick([1, 1, 2, 3, 6]) }, () => choose.next());
      await Promise.all(burst.map((operation) => this.attempt(connection, operation)));
      await stage.sleep(stage.restMilliseconds * stage.random() ** 2);
    }
  }

  /** Gives keys to leases, and renews these for a while. Then it revokes them, or looks on until they expire. */
  private async lease(connection: Access): Promise<void> {
    const { choose, stage } = this;
    while (!this.isOver) {
      const id = (this.leases += 1).toString(16).padStart(16, '0');
      const ttl = this.ttlSeconds();
      if ((await this.attempt(connection, { op: 'grant', id, ttl, at: Date.now() })) === undefined) continue;
      await this.attempt(connection, choose.bulk(stage.random() < 0.1 ? 17 : 2, id));
      await this.attempt(connection, choose.put(id));
      for (let renewals = choose.pick([0, 1, 3]); renewals > 0 && !this.isOver; renewals -= 1) {
        // Some renewals race with the expiry.
        await stage.sleep(1_000 * ttl * choose.pick([stage.random(), 0.99 + 0.02 * stage.random()]));
        await this.attempt(connection, { op: 'renew', id, at: Date.now() });
      }
      if (stage.random() < 0.3) await this.attempt(connection, { op: 'revoke', id });
      while (
        !this.isOver &&
        (await this.attempt(connection, { op: 'lease', id, withKeys: true }))?.kind !== 'error'
      )
        await stage.sleep(900 * stage.random());
    }
  }

  /** Follows a range from the past, the present or the future. Now and then it takes another, until it sees the last write. */
  private async watch({ store }: Access, slowMilliseconds: number): Promise<void> {
    const { choose, stage, ledger } = this;
    const follow = async (range: KeyRange, start: number | undefined): Promise<boolean> => {
      const keys = range.end[0] === undefined ? range.key : { from: range.key, before: range.end[0] };
      const watch = await store.watch(keys, { start, previous: true });
      let next = start ?? watch.revision + 1;
      for await (const { revision, events } of watch) {
        const last = Math.max(revision, watch.revision);
        ledger.sight('a watcher', range, next, last, events.map(changeOf));
        next = last + 1;
        if (events.some(({ pair }) => pair.value === 'last')) return true;
        if (stage.random() < 0.03) break;
        if (slowMilliseconds > 0 && !this.isOver) await stage.sleep(slowMilliseconds * stage.random() ** 3);
      }
      return false;
    };
    for (let isDone = false; !isDone;) {
      const start = stage.random() < 0.3 ? undefined : choose.recentRevision();
      isDone = (await this.tolerant(follow(choose.pick([allKeys, choose.range()]), start))) ?? false;
    }
  }

  /** Takes the lock and writes under its guard. Like a careless program, it also writes after it has lost the lock. */
  private async lock({ store }: Access): Promise<void> {
    const { choose, stage, ledger } = this;
    for (; !this.isOver; await stage.sleep(300 * stage.random())) {
      const lock = await this.tolerant(store.lock('lock', { ttlSeconds: this.ttlSeconds() }));
      if (lock === undefined) continue;
      ledger.hold(lock.key, lock.revision);
      for (let writes = choose.pick([1, 2, 4]); writes > 0; writes -= 1) {
        await stage.sleep(700 * stage.random());
        if (!lock.signal.aborted) ledger.rely(lock.lease.id);
        const then = [{ put: fencedKey, value: String(lock.revision) }];
        const result = await this.tolerant(store.transaction({ if: [lock.guard], then }));
        if (result !== undefined) stage.note(result.ok ? 'a guarded write' : 'a write of a former holder');
      }
      await this.tolerant(lock.release());
    }
  }

  private ttlSeconds(): number {
    return this.stage.shortestTtlSeconds + this.choose.pick([0, 0, 1]);
  }

  private async attempt({ operations }: Access, operation: Operation): Promise<Result | undefined> {
    const result = await this.tolerant(operations.execute(operation));
    if (result?.kind === 'error') this.stage.note(`${operation.op}: ${result.error}`);
    return result;
  }

  /** Returns undefined if the call fails in a way that faults explain. */
  private async tolerant<T>(call: Promise<T>): Promise<T | undefined> {
    try {
      return await call;
    } catch (error) {
      if (!(error instanceof RaftkvsError) || !excusable.test(error.code)) throw error;
      this.stage.note(error.code);
      await this.stage.sleep(100);
      return undefined;
    }
  }
}

function changeOf({ pair, previous }: WatchEvent): KeyChange {
  const stored = ({ key, value, created, modified, version, lease = '' }: Pair): StoredPair => ({
    key,
    value,
    lease,
    created,
    modified,
    version,
  });
  return { before: previous === undefined ? absent : stored(previous), pair: stored(pair) };
}
