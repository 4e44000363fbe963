/**
 * Keeps a section from starving behind the locks of other commits. The spec has no locks, so it counts such a step as
 * enabled, and weak fairness promises that it is taken:
 *
 *     work: while (~stop) { total := total + 1 }        each commit locks `stop` and the replicated `total`
 *     end:  out := total; stop := TRUE
 *
 * Two workers could pass the locks to each other for ever. Or a step needs two resources that different workers lock, and
 * never finds both free. So there are two rules:
 *
 * - After a commit, the sections that locks have blocked run before all others, the oldest first.
 * - A section that waits for a lock holds the resources that it has had to wait for before. starvation-guard.ts limits
 *   that wait. If an older section holds the lock, the younger one lets go of its own, so they cannot deadlock.
 */
import type { Resource } from '../resource.ts';

let lastTicket = 0;

/** It lasts from the first lock that a section meets until that section commits. */
export class LockWait {
  /** A lower ticket has waited longer. */
  readonly ticket = ++lastTicket;
  private readonly contested = new Set<Resource>();

  isOlderThan(other: LockWait | undefined): boolean {
    return other !== undefined && this.ticket < other.ticket;
  }

  noteLocked(resource: Resource): void {
    this.contested.add(resource);
  }

  /** Those of the resources that have blocked the section before, and are free now. */
  wonAmong(touched: readonly Resource[]): readonly Resource[] {
    return touched.filter((resource) => resource.owner === undefined && this.contested.has(resource));
  }
}
