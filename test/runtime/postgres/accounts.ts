/** A spec for the tests of sharing, and a node that runs it on PostgreSQL. */
import { expect, onTestFinished } from 'vitest';
import * as rt from '../../../runtime/index.ts';
import type { PostgresOptions, Transaction } from '../../../runtime/postgres/index.ts';
import { loadCompiled } from '../../specs/compiled-spec.ts';
import type { TestDatabase } from './database.ts';
import { startRelay } from './relay.ts';

const text = `---- MODULE accounts ----
  EXTENDS Naturals, Sequences
  CONSTANT Patience
  (* --mpcal accounts {
    archetype AAccount(ref api, ref pay, ref sql, ref clock)
      variables since = 0, count = 0, result = FALSE;
    {
      arm: since := clock;
      wait: while (TRUE) {
        either {
          with (c = api) {
            if (c.request.op # "hold") { api := [id |-> c.id, reply |-> IF c.request.op = "echo" THEN c.request ELSE count]; };
            if (c.request.op = "book") { count := count + 1; sql := [id |-> self, count |-> count]; }
            else if (c.request.op = "pay") { pay := self; goto paying; }
            else if (c.request.op = "end") { goto Done; };
          };
        } or { await clock >= since + Patience; goto Done; };
      };
      paying: result := pay; goto wait;
    }
    archetype ASale(ref sql) { book: sql := self; }
  } *)
  ====`;

export const { newAAccount, newASale } = (await loadCompiled('accounts', text)) as Record<
  'newAAccount' | 'newASale',
  (bindings: { self: string; params: object; constants?: object }) => rt.MPCalContext
>;

export interface Booking {
  readonly id: string;
  readonly count: number;
}

export interface AccountsOptions extends PostgresOptions {
  readonly patience?: number;
  readonly latencyMilliseconds?: number;
  /** Default: an insert into `bookings`. */
  readonly book?: (transaction: Transaction, booking: Booking) => unknown;
  readonly pay?: (id: string, signal: AbortSignal) => unknown;
}

export const idsUpTo = (count: number): string[] => Array.from({ length: count }, (_, index) => `a${index}`);

/** A process with a relay of its own, so that it can be cut off. */
export async function openAccounts(database: TestDatabase, options: AccountsOptions = {}) {
  const insert = (transaction: Transaction, { id, count }: Booking): unknown =>
    transaction.query(`insert into ${database.at}.bookings values ($1, $2)`, [id, count]);
  const { patience = 86_400_000, book = insert, pay, latencyMilliseconds, ...storageOptions } = options;
  const relay = await startRelay(database.url, latencyMilliseconds);
  const storage = await database.open(storageOptions, relay.url);
  await database.sql(
    `create table if not exists ${database.at}.bookings (id text, count integer, unique (id, count))`,
  );
  const warnings: string[] = [];
  const environment = { ...rt.nodeEnvironment(), warn: ({ message }: Error) => void warnings.push(message) };
  const node = await rt.openNode({ self: 'bank', storage, environment });
  onTestFinished(async () => {
    relay.mend();
    await node.close().catch(() => {});
    await relay.close();
  });
  const sql = storage.statements(book);
  /** The ids for which this process has started a task. */
  const paid: string[] = [];
  const work = async (id: string, signal: AbortSignal): Promise<string> => {
    paid.push(id);
    await pay?.(id, signal);
    return 'paid';
  };
  const params = (self = '') => ({
    api: node.endpoint(),
    pay: node.task(work),
    // Some instances share the resource, and others have their own.
    sql: self.endsWith('0') ? storage.statements(book) : sql,
    clock: node.clock,
  });
  const accounts = await node.instances('account', newAAccount, {
    constants: { Patience: patience },
    params,
  });
  return {
    node,
    storage,
    relay,
    accounts,
    warnings,
    paid,
    params,
    startAll: (ids: readonly string[]) => Promise.all(ids.map((id) => accounts.start(id))),
    ask: (id: string, op: string, signal?: AbortSignal) => accounts.call(id, 'api', { op }, { signal }),
  };
}

export const eventually: typeof expect.poll = (read) => expect.poll(read, { timeout: 20_000 });

/** The number of shards that each process holds, in rising order. */
export async function sharesIn(database: TestDatabase): Promise<number[]> {
  const rows = await database.sql(
    `select count(*)::integer - 1 as shards from pg_locks join pg_class on classid = pg_class.oid
      where locktype = 'advisory' and relnamespace = $1::regnamespace and relname like 'instances%'
        and mode = 'ExclusiveLock' group by pid order by shards`,
    [database.at],
  );
  return rows.map(({ shards }) => shards as number);
}
