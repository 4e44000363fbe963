import { randomBytes } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import { FailureSignal } from '../kernel/failure-signal.ts';
import type { StorageOperation } from '../kernel/index.ts';
import type { IdentifiedStorage } from '../resources/durable/identified-storage.ts';
import { CommitQueue } from './committing/commit-queue.ts';
import type { Change } from './committing/commit-queue.ts';
import { assertion } from './committing/failure.ts';
import { Entries } from './tables/entries.ts';
import { Evictor } from './sharing/evictor.ts';
import { Locks } from './sharing/locks.ts';
import { FlightMerger } from './connection/flight-merger.ts';
import { LockHolder } from './connection/lock-holder.ts';
import { ignore } from './connection/session.ts';
import type { Changes, Session } from './connection/session.ts';
import type { HostWork } from './committing/statements.ts';
import { lockClassOf, numberOf } from './tables/tables.ts';

const pollMilliseconds = 200;

/**
 * True if the session holds the lock ($1, $2). The view pg_locks would tell, but it copies every lock of the server. So
 * we release the lock, which succeeds only if we have it, and take it again. The transaction holds it in between.
 */
const holdsLock = `case when not pg_try_advisory_xact_lock($1, $2) then false
  when pg_advisory_unlock($1, $2) then pg_try_advisory_lock($1, $2) else false end`;

interface Batch extends Change {
  readonly changes: Changes;
}

/** A node's own entries. Waits for the name's lock, and holds it on the session that writes. */
export async function openNamedStorage(
  session: Session,
  name: string,
  signal: AbortSignal | undefined,
): Promise<Required<IdentifiedStorage>> {
  const { database } = session;
  const number = await numberOf(session, 'node', name);
  const lockClass = await lockClassOf(session, `${database.schema}.entries`);
  const holder = new LockHolder(session);
  holder.lost.onFailure((error) => {
    if (session.lost.failure === undefined) session.lose(error);
  });
  const locks = new Locks(holder, number, lockClass);
  const evictor = new Evictor(new FlightMerger(session), `the name ${name}`, database.warn);
  for (;;) {
    signal?.throwIfAborted();
    const { taken, readyAt } = await locks.take([number]);
    const pause = taken.length === 0 ? pollMilliseconds : readyAt - performance.now();
    if (pause > 0) await setTimeout(Math.ceil(pause), undefined, { signal });
    if (taken.length > 0) break;
    await evictor.evictBlocked(lockClass, (_, key) =>
      key === number ? session.silenceMilliseconds : Infinity,
    );
  }
  const entries = new Entries(session, number);
  const failed = new FailureSignal();
  const stopListening = session.lost.onFailure((error) => failed.fail(error));
  let closing: Promise<void> | undefined;
  // Each batch builds on the last. So there is one at a time, and it needs no other session.
  let lastWrite: Promise<unknown> = Promise.resolve();
  // The host's statements run on the session that holds the name, so they could release it to a standby. A deferred
  // trigger can do that during the commit. The transaction still holds the name then, but no write may follow it.
  const fence = {
    text: `select ${assertion(holdsLock, 'the name was released')}`,
    values: database.parametersOf([lockClass, number]),
  };
  const queue = new CommitQueue<Batch>({
    holder,
    lanes: { take: () => Promise.resolve(session), giveBack: ignore, stalledMilliseconds: 0 },
    endingOf: ([batch]) => Promise.resolve({ changes: (batch as Batch).changes, fence, afterCommit: fence }),
  });

  const commit = (changes: Changes, works: readonly HostWork[]): Promise<void> =>
    new Promise((resolve, reject) => {
      const batch = { key: String(number), bytes: 0, changes, works, resolve, reject };
      if (failed.failure !== undefined) reject(failed.failure);
      else if (works.length > 0) queue.add(batch);
      else
        session
          .turn(() => session.fly(queue.directFlight(changes)))
          .then((result) => queue.settleDirect([batch], result), reject);
    });
  const write = (batch: readonly StorageOperation[], attached: readonly object[] = []): Promise<void> => {
    if (closing !== undefined)
      return Promise.reject(database.error('STORAGE_WRITE_FAILED', 'was closed by this process'));
    const changes = entries.changesOf(batch);
    const written = lastWrite
      .then(() => commit(changes, attached as HostWork[]))
      .catch((error: unknown) => {
        throw failed.fail(database.error('STORAGE_WRITE_FAILED', 'has refused a write', error));
      });
    lastWrite = written.catch(ignore);
    return written;
  };
  const close = async (): Promise<void> => {
    await lastWrite;
    // If this fails, the lock ends with the session.
    await locks.giveUp([number]).catch(ignore);
    stopListening();
    await session.close();
  };
  return {
    ...(await identify(session, number)),
    entries: (prefix) => entries.entries(prefix),
    keys: (prefix) => entries.keys(prefix),
    page: (prefix, after, limit) => entries.page(prefix, after, limit),
    get: (key) => entries.get(key),
    write,
    close: () => (closing ??= close()),
    isLeased: () => session.isLeased,
    onFailure: (listener) => failed.onFailure(listener),
  };
}

/** A restored dump has another cluster, database or table than its original, and gets a new incarnation. */
export async function identify(
  session: Session,
  number: number,
): Promise<Pick<IdentifiedStorage, 'incarnation' | 'origin'>> {
  const names = `${session.database.schema}.names`;
  await session.write(
    `moved as (
      update ${names} set incarnation = $2, location = here, origin = case when location is null then 'empty' else 'copy' end
      from pg_control_system(), pg_database, concat_ws(' ', system_identifier, pg_database.oid, $3::regclass::oid) here
      where datname = current_database() and number = $1 and location is distinct from here)`,
    [number, randomBytes(8).toString('hex'), names],
  );
  const [[incarnation, origin] = []] = await session.rows(
    `select incarnation, origin from ${names} where number = $1`,
    [number],
  );
  return { incarnation: String(incarnation), origin: origin as 'empty' | 'copy' };
}
