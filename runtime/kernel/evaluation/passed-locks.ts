/**
 * Lets a nested archetype read a shared variable that a waiting step has locked:
 *
 *     buy: await limit > 0; stock := 1          the archetype behind `stock` compares each request with `limit`
 *
 * The commit of `buy` locks `limit` until the archetype has answered, and so does a `Hold`. If that lock blocked the read,
 * no answer would ever come. So the read *passes* the lock, and gets the committed value.
 *
 * Two reads never conflict. But if the step writes the variable, only the archetype that is answering it may pass. Any other
 * could act on a value that the step is about to replace, or see the new one before the nested resource has committed. For
 * the same reason, a write never passes.
 *
 * The reader does not own the variable, so it neither commits nor aborts it. That matters if its own vote is slow:
 * - It inherits a commit's lock when that ends, so that no further step can change the variable.
 * - If the variable has changed all the same, the reader runs again.
 */
import type { Waiter } from '../contract/bookkeeping.ts';
import type { Resource } from '../resource.ts';
import { isHeld } from './hold.ts';

/** The locks that one attempt has passed. */
export class PassedLocks {
  private readonly tests = new Map<Resource, () => boolean>();
  private readonly heirs = new Map<Resource, Waiter>();

  /** @param isCurrent True as long as the variable has the value that was read. */
  add(variable: Resource, isCurrent: () => boolean): void {
    this.tests.set(variable, isCurrent);
  }

  get variables(): readonly Resource[] {
    return [...this.tests.keys()];
  }

  get areCurrent(): boolean {
    return [...this.tests.values()].every((isCurrent) => isCurrent());
  }

  /**
   * Calls `lock` for each variable as soon as its lock ends, before any other step can run. A hold ends because its own step
   * wants the variable, so only a step that cannot be undone takes it from there.
   */
  inherit(hasDecider: boolean, lock: (variable: Resource) => void): void {
    for (const variable of this.tests.keys()) {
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
