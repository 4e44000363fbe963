/**
 * The kernel's side of the contract in resource.ts. The author of a resource need not read this file.
 *
 * For each resource, the kernel must know whether the current attempt has touched it, whether a commit has locked it,
 * and which sections are parked on it. A table beside the resources would cost a lookup at every access. So the answers
 * are fields of the resource itself, in a base class that keeps them out of the author's sight.
 *
 * These members were released with `Resource`, and subclasses may use or override them. So they keep their names and
 * visibility, and a new name here could collide with a member of a user's subclass.
 */
import type { Value } from '../../tla/index.ts';
import type { Forecast } from '../deadlines/forecast.ts';
import type { Attempt, Resource } from '../resource.ts';
import type { Supervisor } from './supervisor.ts';

/** A blocked section, parked on resources. */
export interface Waiter extends WaiterBookkeeping {
  /** Makes the waiter ready to run and unparks it from every resource. */
  wake(): void;
}

export interface WaiterBookkeeping {
  /** Tells a clock when to wake the section. Set only during `park`, and only for a section with `timed`. */
  readonly forecast?: Forecast | undefined;
}

/** The members of an `Attempt` that only the kernel, the node and built-in resources use. */
export interface AttemptBookkeeping {
  /** Set while a step that may wait for a deadline is evaluated. A clock reports its reads to it. */
  readonly forecast?: Forecast | undefined;
  /** Set if the context is one of a node's instances. */
  readonly supervisor?: Supervisor | undefined;
  /** The same number for all attempts that share one reading of the clock. */
  readonly evaluation?: number;
  /** True if a read has blocked the attempt, and not a condition. */
  readonly hasBlockedRead?: boolean;
  /** Kernel only: the number of resources that its commit has locked. */
  readonly lockCount?: number;
  /** Kernel only: asked by a locked variable after the touch. True lets the read go on. See `PassedLocks`. */
  passesLock?(variable: Resource, isCurrent: () => boolean): boolean;
  /** Notes that the step reads, without a touch, a value that the next program may set differently. */
  noteSetting?(): void;
  /** Kernel only: like `afterSection`, but also if false guards block the step, or its ways to `resource`. */
  afterEffort?(listener: () => void, resource?: Resource): void;
}

/** The members of a `CommitScope` that only built-in resources use. */
export interface CommitScopeBookkeeping {
  /** The name of the archetype, if its label and variables survive a restart. */
  readonly durableArchetype?: string | undefined;
  /**
   * Kernel only: like `release`, for the effect that replaces a file. It runs before the messages and outputs of its
   * section, since these may announce the file.
   */
  releaseFirst?(effect: () => void, lost?: (cause: Error) => void): void;
}

/** The base class of `Resource`, and of nothing else. So `this` is always a `Resource`. */
export abstract class ResourceBookkeeping {
  /** The mark of the last attempt that touched this resource, or 0. An attempt therefore lists it only once. */
  touchMark = 0;
  /**
   * The attempt that has locked this resource, during an asynchronous commit or a `Hold`. While it is
   * set, the accesses of other attempts block, and those attempts neither commit nor abort the resource. The one
   * exception is a read of a shared variable by a nested archetype. See `PassedLocks`.
   */
  owner: Attempt | undefined = undefined;
  /** The mark of the last evaluation that listed this resource to park on, or 0. */
  parkMark = 0;
  /** Most resources have at most one waiter, so this avoids allocating a set. It is older than all in `waiters`. */
  private firstWaiter: Waiter | undefined = undefined;
  /** The further waiters, in the order in which they parked. */
  private waiters: Set<Waiter> | undefined = undefined;

  // --- `Resource` documents these, and gives their defaults ---

  protected abstract readValue(attempt: Attempt): Value | undefined;
  protected abstract writeValue(value: Value, attempt: Attempt): boolean;
  abstract index(index: Value, attempt: Attempt): Resource | undefined;
  protected abstract onParked(): void;

  // --- entry points, which contexts and containers call ---

  /** Touches the resource, and reads it unless another attempt has locked it. Undefined means blocked. */
  read(attempt: Attempt): Value | undefined {
    attempt.touch(this as unknown as Resource);
    if (this.owner !== undefined && this.owner !== attempt) return undefined;
    return this.readValue(attempt);
  }

  /** Touches the resource, and writes it unless another attempt has locked it. False means blocked. */
  write(attempt: Attempt, value: Value): boolean {
    attempt.touch(this as unknown as Resource);
    if (this.owner !== undefined && this.owner !== attempt) return false;
    return this.writeValue(value, attempt);
  }

  /**
   * Reads at one index. Only the element is touched, so that sections on other elements do not conflict. If `index`
   * blocks, the container is touched instead, so that the section parks on it.
   *
   * Override it if the elements are not resources themselves, as in a variable that holds a function.
   */
  readAt(attempt: Attempt, index: Value): Value | undefined {
    const child = this.index(index, attempt);
    if (child === undefined) {
      attempt.touch(this as unknown as Resource);
      return undefined;
    }
    return child.read(attempt);
  }

  /** Writes at one index. See `readAt`. */
  writeAt(attempt: Attempt, index: Value, value: Value): boolean {
    const child = this.index(index, attempt);
    if (child === undefined) {
      attempt.touch(this as unknown as Resource);
      return false;
    }
    return child.write(attempt, value);
  }

  /** Reads at several indices, the outermost first. `indices` has at least two. */
  readPath(attempt: Attempt, indices: readonly Value[]): Value | undefined {
    const parent = this.descend(attempt, indices);
    return parent?.readAt(attempt, indices[indices.length - 1] as Value);
  }

  /** Writes at several indices. See `readPath`. */
  writePath(attempt: Attempt, indices: readonly Value[], value: Value): boolean {
    const parent = this.descend(attempt, indices);
    if (parent === undefined) return false;
    return parent.writeAt(attempt, indices[indices.length - 1] as Value, value);
  }

  /** Follows all indices but the last. Returns undefined if a container blocks. */
  private descend(attempt: Attempt, indices: readonly Value[]): Resource | undefined {
    let resource = this as unknown as Resource | undefined;
    for (let position = 0; position < indices.length - 1 && resource !== undefined; position += 1) {
      const parent: Resource = resource;
      resource = parent.index(indices[position] as Value, attempt);
      if (resource === undefined) attempt.touch(parent);
    }
    return resource;
  }

  // --- parking ---

  /** Adds a waiter. It stays until `unpark`, which a woken waiter calls itself. */
  park(waiter: Waiter): void {
    if (!this.hasParked) this.firstWaiter = waiter;
    else if (this.firstWaiter !== waiter) (this.waiters ??= new Set()).add(waiter);
    this.onParked();
  }

  /** Removes a waiter, if it is parked here. */
  unpark(waiter: Waiter): void {
    if (this.firstWaiter === waiter) this.firstWaiter = undefined;
    else this.waiters?.delete(waiter);
  }

  /** Wakes every section that is parked on this resource. */
  wake(): void {
    // Each waiter unparks as it wakes, so the loop needs a copy.
    const others = this.waiters === undefined || this.waiters.size === 0 ? undefined : [...this.waiters];
    this.firstWaiter?.wake();
    if (others !== undefined) for (const waiter of others) waiter.wake();
  }

  /** True while some section is parked here. */
  protected get hasParked(): boolean {
    return this.firstWaiter !== undefined || (this.waiters !== undefined && this.waiters.size > 0);
  }

  // --- locking ---

  /**
   * Returns the resource that a section locks, and later commits or aborts, if it has to wait. A resource that must
   * stay readable, such as a clock or a timer, gives up the section's state here. It returns a stand-in that has the
   * section's changes, or undefined if there are none.
   */
  toLock(): Resource | undefined {
    return this as unknown as Resource;
  }

  // --- only clocks have these, except that a replicated variable keeps its value in the same way ---

  /** Returns a function that gives the section its present time again, if that is still sound. See `Hold`. */
  keepTime?(attempt: Attempt): () => void;

  /** The Unix time at which the clock will wake `waiter`, or undefined if the waiter polls. */
  deadlineOf?(waiter: Waiter): number | undefined;

  // --- only shared variables have this ---

  /** True if the current step has left it as it was. */
  isOnlyRead?(): boolean;

  // --- only nested resources have this ---

  declare readonly hasNestedArchetypes?: boolean;

  // --- only maps have this ---

  /** Passes each element to `visit`, also later ones. A second call with the same key replaces the first. */
  followElements?(key: string, visit: (element: Resource) => void): void;
}
