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
 */
import type { StepObserver } from '../config.ts';
import type { Waiter } from '../contract/bookkeeping.ts';
import type { Attempt, Resource } from '../resource.ts';
import { isHeld } from './hold.ts';

/** A read of a variable that another context has locked. */
export interface LockedRead {
  readonly variable: Resource;
  /** The state of the owner's write. A committed one stays locked until the owner's other resources have committed too. */
  readonly write: 'none' | 'pending' | 'committed';
  /** True as long as the variable has the value that was read. */
  isCurrent(): boolean;
}

/** A slow commit that has locked a variable. */
export interface LockingCommit {
  readonly owner: Attempt;
  readonly locked: readonly Resource[];
  /** True from the moment at which other nodes may see its step. */
  readonly isDeciding: boolean;
}

/** True if the commit uses a nested resource in which the context runs. */
function takesPartIn({ locked }: LockingCommit, context: Attempt): boolean {
  return locked.some((resource) => resource.isRunBy?.(context) === true);
}

/**
 * True if the nested context may pass the commit's lock. Two reads never conflict. But a step that writes the variable must
 * still look atomic, so only the archetypes that take part in its commit get by.
 */
export function mayPass(
  commit: LockingCommit,
  { write }: LockedRead,
  context: Attempt,
  observer: StepObserver,
): boolean {
  switch (write) {
    case 'none':
      // Only a commit that waits for some nested archetype can be waiting, through other commits, for this one.
      return commit.locked.some((resource) => resource.isRunBy !== undefined);
    case 'pending':
      // The reader comes before the commit, which nobody must have seen then.
      return !commit.isDeciding && takesPartIn(commit, context);
    case 'committed':
      // The nested resource has not committed yet. Any other reader would see half of the step.
      return observer.hasTakenRequestOf?.(commit.owner, context) === true;
  }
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
      (read) => read.isCurrent() && !(hasDecider && read.write === 'pending'),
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
