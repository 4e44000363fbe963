/**
 * A deferred trigger runs at the commit, and should see the settings of the instance that caused it, such as a tenant. In a
 * shared transaction, only the last instance's settings are left by then. So each instance has its triggers fired at the end
 * of its own statements. They must be named, because nothing restores the modes after `set constraints all`.
 *
 * The names are learnt from the tables that a transaction has written. If one was not known yet, that transaction is
 * rolled back. Deferred keys read no settings, and stay until the commit.
 */
import type { Row } from '../connection/flight.ts';

/** Lists the deferrable triggers of the tables that the current transaction has written. */
export const triggersQuery = `
  select pg_catalog.format('%s.%I', connamespace::regnamespace, conname), condeferred from pg_catalog.pg_constraint
  where contype = 't' and condeferrable and (conrelid in (
    select relation from pg_catalog.pg_locks where pid = pg_backend_pid() and mode = 'RowExclusiveLock')) is true`;

export class DeferredTriggers {
  /** By its quoted name, whether a trigger is deferred at the start of a transaction. */
  private readonly known = new Map<string, boolean>();

  /** The statements that run the pending triggers, and defer their next events again. */
  get firing(): string[] {
    const all = [...this.known.keys()];
    const deferred = all.filter((name) => this.known.get(name));
    const statements: string[] = [];
    if (all.length > 0) statements.push(`set constraints ${all.join()} immediate`);
    if (deferred.length > 0) statements.push(`set constraints ${deferred.join()} deferred`);
    return statements;
  }

  /** Takes the rows of `triggersQuery`. Returns false if `firing` has missed one of them. */
  learn(rows: readonly Row[]): boolean {
    // Triggers of several tables can have one name, and `set constraints` then treats them alike.
    const found = new Map<string, boolean>();
    for (const [name, isDeferred] of rows)
      found.set(String(name), isDeferred === 't' || found.get(String(name)) === true);
    let wereKnown = true;
    for (const [name, isDeferred] of found) {
      const known = this.known.get(name);
      if (known === true || known === isDeferred) continue;
      this.known.set(name, isDeferred);
      wereKnown = false;
    }
    return wereKnown;
  }

  /** `firing` has failed, perhaps because a trigger was dropped. */
  forget(): void {
    this.known.clear();
  }
}
