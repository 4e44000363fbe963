/**
 * Lets a nested archetype read a shared variable that a waiting step has locked:
 *
 *     buy: await limit > 0; stock := 1          the archetype behind `stock` compares each request with `limit`
 *
 * The commit of `buy` locks `limit` until the archetype has answered, and so does a `Hold`. If that lock blocked the read,
 * no answer would ever come. So the read *passes* the lock, and gets the committed value. A write never passes.
 *
 * The reader does not own the variable, so it neither commits nor aborts it. That matters if its own vote is slow:
 * - It inherits a commit's lock when that ends, so that no further step can change the variable.
 * - If the variable has changed all the same, the reader runs again.
 *
 * A nested archetype that cannot pass has to wait, perhaps for a commit that waits for it. See `Committer.makeWayAt`.
 */
import type { StepObserver } from '../config.ts';
import type { Waiter } from '../contract/bookkeeping.ts';
import type { Attempt, Resource } from '../resource.ts';
import { isHeld } from './hold.ts';

/** A read of a variable that another context has locked. */
export interface LockedRead {
  readonly variable: Resource;
  /** True if the owner of the lock has written it, and has not committed yet. */
  readonly hasPendingWrite: boolean;
  /** True as long as the variable has the value that was read. */
  isCurrent(): boolean;
}

/** A slow commit, as a nested archetype that meets one of its locks sees it. */
export interface LockingCommit {
  readonly owner: Attempt;
  readonly locked: readonly Resource[];
  /** True from the moment at which other nodes may see its step. */
  readonly isDeciding: boolean;
  /** The variables that it has only read. Undefined until its resources commit. */
  readonly onlyRead: readonly Resource[] | undefined;
}

/**
 * True if the nested context may pass the commit's lock. Two reads never conflict. But a step that writes the variable must
 * still look atomic, so only the archetypes that take part in its commit get by.
 */
export function mayPass(
  { owner, locked, isDeciding, onlyRead }: LockingCommit,
  { variable, hasPendingWrite }: LockedRead,
  context: Attempt,
  observer: StepObserver,
): boolean {
  // The reader comes before the commit, which nobody must have seen then.
  if (hasPendingWrite) return !isDeciding && locked.some((resource) => resource.isRunBy?.(context) === true);
  // The variable has committed before the nested resource. Any other reader would see half of the step.
  if (onlyRead?.includes(variable) === false) return observer.hasTakenRequestOf?.(owner, context) === true;
  // Only a commit that waits for some nested archetype can be waiting, through other commits, for this one.
  return locked.some((resource) => resource.isRunBy !== undefined);
}

/** The locks that one attempt has passed. */
export class PassedLocks {
  private readonly reads = new Map<Resource, LockedRead>();
  private readonly heirs = new Map<Resource, Waiter>();

  add(read: LockedRead): void {
    this.reads.set(read.variable, read);
  }

  get variables(): readonly Resource[] {
    return [...this.reads.keys()];
  }

  /**
   * Asked after a slow vote.
   * @param hasDecider The step takes effect only later, and cannot be undone then. So no write may still be to come.
   */
  allowCommit(hasDecider: boolean): boolean {
    return [...this.reads.values()].every(
      (read) => read.isCurrent() && !(hasDecider && read.hasPendingWrite),
    );
  }

  /**
   * Calls `lock` for each variable as soon as its lock ends, before any other step can run. A hold ends because its own step
   * wants the variable, so only a step that cannot be undone takes it from there.
   */
  inherit(hasDecider: boolean, lock: (variable: Resource) => void): void {
    for (const variable of this.reads.keys()) {
      // An attempt that fails is voted on a second time.
      if (this.heirs.has(variable)) continue;
      if (isHeld(variable) && !hasDecider) continue;
      const heir: Waiter = {
        wake: () => {
          if (variable.owner === undefined) lock(variable);
        },
      };
      this.heirs.set(variable, heir);
      variable.park(heir);
    }
  }

  stopInheriting(): void {
    for (const [variable, heir] of this.heirs) variable.unpark(heir);
  }
}
