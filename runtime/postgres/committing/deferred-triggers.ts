/**
 * A deferred trigger runs at the commit, and should see the settings of the instance that caused it, such as a tenant. In a
 * shared transaction, only the last instance's settings are left by then. Firing the triggers early is no remedy, since
 * that changes their order. So a shared transaction that has written a table with such a trigger is rolled back, and for
 * a while each instance gets its own. Deferred keys read no settings, and do not count.
 */

/** True if the current transaction has written a table that has a deferrable trigger. */
export const hasDeferredTriggers = `exists (
  select from pg_catalog.pg_constraint where contype = 't' and condeferrable and (conrelid in (
    select relation from pg_catalog.pg_locks where pid = pg_backend_pid() and mode = 'RowExclusiveLock')) is true)`;

const apartMilliseconds = 60_000;

export class DeferredTriggers {
  private seenAt = -Infinity;

  /** True if a recent transaction has had them, so that changes should not share the next one. */
  get areExpected(): boolean {
    return performance.now() < this.seenAt + apartMilliseconds;
  }

  noteSeen(): void {
    this.seenAt = performance.now();
  }
}
