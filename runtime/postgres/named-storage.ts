import { randomBytes } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import { FailureSignal } from '../kernel/failure-signal.ts';
import type { StorageOperation } from '../kernel/index.ts';
import type { IdentifiedStorage } from '../resources/durable/identified-storage.ts';
import { Entries } from './entries.ts';
import { Locks } from './locks.ts';
import { ignore } from './session.ts';
import type { Session } from './session.ts';
import { commit } from './statements.ts';
import type { HostWork } from './statements.ts';
import { lockClassOf, numberOf } from './tables.ts';

const pollMilliseconds = 200;

/** A node's own entries. Waits for the name's lock, and holds it on the session that writes. */
export async function openNamedStorage(
  session: Session,
  name: string,
  signal: AbortSignal | undefined,
): Promise<Required<IdentifiedStorage>> {
  const { database } = session;
  const number = await numberOf(session, 'node', name);
  const locks = new Locks(session, number, await lockClassOf(session, `${database.schema}.entries`));
  for (;;) {
    signal?.throwIfAborted();
    const { taken, readyAt } = await locks.take([number]);
    const pause = taken.length === 0 ? pollMilliseconds : readyAt - performance.now();
    if (pause > 0) await setTimeout(Math.ceil(pause), undefined, { signal });
    if (taken.length > 0) break;
  }
  const entries = new Entries(session, number);
  const failed = new FailureSignal();
  const stopListening = session.lost.onFailure((error) => failed.fail(error));
  let closing: Promise<void> | undefined;

  const write = (batch: readonly StorageOperation[], attached: readonly object[] = []): Promise<void> => {
    if (closing !== undefined)
      return Promise.reject(database.error('STORAGE_WRITE_FAILED', 'was closed by this process'));
    const ours = entries.prepare(batch);
    return session.turn(async () => {
      try {
        if (failed.failure !== undefined) throw failed.failure;
        await commit(session, attached as HostWork[], ours);
        await session.whileLeased(ignore);
      } catch (error) {
        throw failed.fail(database.error('STORAGE_WRITE_FAILED', 'has refused a write', error));
      }
    });
  };
  const close = async (): Promise<void> => {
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
async function identify(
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
