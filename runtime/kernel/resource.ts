import type { Value } from '../tla/index.ts';
import type { DurableStore } from './durable-store.ts';
import type { Storage } from './environment.ts';
import type { Forecast } from './forecast.ts';
import type { Delay } from './patience.ts';

/** A blocked section, parked on resources. */
export interface Waiter {
  /** Makes the waiter ready to run and unparks it from every resource. */
  wake(): void;
  /** Kernel only. */
  readonly forecast?: Forecast | undefined;
}

/**
 * One run of a critical section's body, as resources see it. A resource must not keep it afterwards, except as `owner`
 * during an asynchronous commit.
 */
export interface Attempt {
  /** The context's `self`. */
  readonly self: Value;
  /** The context's label, or undefined once it has ended. */
  readonly currentLabel?: string | undefined;
  /** The line of that label, such as `cart.tla:12`. */
  readonly currentPlace?: string | undefined;
  /** The databases that the context's effects wait for so far. */
  readonly dependsOnStores?: readonly DurableStore[] | undefined;
  /** Kernel only. */
  readonly forecast?: Forecast | undefined;
  /** Node only: set for an instance. */
  readonly supervisor?: Supervisor | undefined;
  /** Kernel only: the same number for all attempts that share one time. */
  readonly evaluation?: number;
  /** Kernel only: a read has blocked the attempt, and not a condition. */
  readonly hasBlockedRead?: boolean;
  /** Set it when an access blocks only until its I/O ends. Other choices then cannot overtake this one for ever. */
  delay?: Delay | undefined;
  /** Registers `resource` as touched: it takes part in this attempt's commit or abort, and a blocked section parks on it. */
  touch(resource: Resource): void;
  /** Calls `listener` once, when the section has committed or the context has ended, whichever resources it used. */
  afterSection?(listener: () => void): void;
  /** Kernel only: the section reads, without a touch, a value that the next program may set differently. */
  noteSetting?(): void;
}

/** The services available to a resource while its section commits. */
export interface CommitScope {
  /** Registers durable changes. `participant.collect` is called when the next atomic batch is built. */
  durable(participant: DurableParticipant): void;
  /**
   * Registers an effect that is visible outside the process, such as a message. Effects run in registration order. Each
   * waits until all earlier durable changes in its durability domain are synced. If the storage fails or another
   * resource cannot commit, `lost` is called instead.
   */
  release(effect: () => void, lost?: (cause: Error) => void): void;
  /** Kernel only: the name of the archetype, if its label and variables survive a restart. */
  readonly durableArchetype?: string | undefined;
  /** Makes the context's `run()` wait for the outlet, and fail if it fails. */
  follow?(outlet: Outlet): void;
  /** The databases that the section's changes wait for. See `Resource.dependsOnStores`. */
  readonly dependsOnStores?: readonly DurableStore[] | undefined;
}

/**
 * Work that outlives the section that started it, such as the host's consumer of an output channel. The context's
 * `run()` waits for this work, and rejects if it fails.
 */
export interface Outlet {
  /**
   * Calls `listener` once on permanent failure, or immediately if it has already happened. Returns a function that
   * unsubscribes.
   */
  onFailure(listener: (error: Error) => void): () => void;
  /** Resolves when everything committed so far has been processed. Rejects on failure. */
  whenIdle(): Promise<void>;
}

/** Something that several resources may share, such as a hub or a store. */
export interface Carrier {
  close(): Promise<void>;
  /** Losses that `close` did not reject with, such as messages to an unreachable process. */
  readonly loss?: Error | undefined;
  /** True while `close` waits for peers under a time limit of its own. The limit of a closing node then does not count. */
  readonly isLingering?: boolean;
}

/** Something with durable state. */
export interface DurableParticipant {
  /**
   * Adds the operations that bring the disk up to the committed state. Called once for each batch in which the
   * participant is dirty.
   *
   * A participant with a lot to write can return an iterator that adds a part on each step. Sections run between the
   * steps, so the iterator must ignore changes made after the call.
   */
  collect(batch: WriteBatch): void | Iterator<void, void>;
}

export interface WriteBatch {
  put(key: string, value: Uint8Array): void;
  delete(key: string): void;
  /** Like `put`, for a record that means nothing without the batch. It may reach the disk earlier. */
  putAhead?(key: string, value: Uint8Array): void;
  /** Passes a change to the storage as it is. Only for a storage that knows it. */
  attach?(change: object): void;
}

/** The result of `preCommit`. False vetoes the commit, so the section is aborted and retried. */
export type Verdict = boolean | Promise<boolean>;

let created: Resource[] | undefined;

/** Calls a synchronous function, and lists the resources that it has constructed. */
export function createdBy<Result>(create: () => Result): { result: Result; created: readonly Resource[] } {
  const outer = created;
  try {
    const resources = (created = []);
    return { result: create(), created: resources };
  } finally {
    created = outer;
  }
}

/** True during `createdBy`, whose caller will close what is constructed. */
export function isCreating(): boolean {
  return created !== undefined;
}

/**
 * The base class of everything that an archetype's reference parameters can be bound to. docs/resources/your-own.md has
 * a worked example.
 *
 * `readValue`, `writeValue` and `index` are synchronous. To block, reads and `index` return undefined and writes return
 * false. The resource calls `wake()` when a retry could succeed, and the section runs again from its start.
 *
 * A section makes any number of reads and writes, and must see its own earlier writes. It ends with `abort`, which
 * undoes them all, or with `preCommit` followed by `commit` unless a resource vetoes. Only one attempt uses a resource
 * at a time. During an asynchronous commit the resource is locked, and other attempts block.
 */
export abstract class Resource {
  /** Kernel only: the serial number of the last attempt that touched this resource. */
  touchMark = 0;
  /** Kernel only: the attempt whose asynchronous commit has locked this resource. */
  owner: Attempt | undefined = undefined;
  /**
   * The databases that must be synced before this resource's contents may become visible outside the process. If other
   * sections can read a write, `commit` must copy this field from its scope.
   */
  dependsOnStores: readonly DurableStore[] | undefined = undefined;
  /**
   * Set it if reads give data from outside, although the spec also writes the resource. A recording then keeps long
   * values in full, because validation cannot compute them.
   */
  declare readonly readsFromHost?: boolean;
  /** Set it if a durable resource was opened with stored state. Validation then says that the run began earlier. */
  declare readonly wasOnDisk?: boolean;
  /** Set it if the resource keeps nothing between sections and never wakes one. An instance that has it may then leave memory. */
  declare readonly isStateless?: boolean;
  /**
   * The committed state of a resource that `wasOnDisk`, as the spec's variable has it. A recording logs it by the first
   * access, so that validation can start there.
   */
  storedValue?(): Value;
  /**
   * The mapping macros that allow all that this resource does, also in a crash. Binding it for another macro is reported.
   * Without an answer, verdicts name the binding as unchecked.
   */
  satisfiedModels?(): readonly string[] | undefined;
  /** Kernel only: a map passes each element to `visit`, also later ones. A second call with the same key replaces the first. */
  followElements?(key: string, visit: (element: Resource) => void): void;
  /** See `Carrier.isLingering`. */
  declare readonly isLingering?: boolean;
  /** Kernel only: the last evaluation that listed this resource to park on. */
  parkMark = 0;
  /** Most resources have at most one waiter, so this avoids allocating a set. */
  private firstWaiter: Waiter | undefined = undefined;
  private waiters: Set<Waiter> | undefined = undefined;

  constructor() {
    created?.push(this);
  }

  /**
   * True if `preCommit` may veto. The kernel then saves the variables of each attempt that touches the resource. A
   * resource that overrides `preCommit` but never vetoes can spare it that work. Must never change.
   */
  get mayVeto(): boolean {
    return this.preCommit !== agrees;
  }

  /**
   * The storage of a durable resource, otherwise undefined. All durable resources of a context must use the same
   * storage.
   */
  get durableStorage(): Storage | undefined {
    return undefined;
  }

  /** True if a restart certainly loses what was written. Log validation compares that with its assumptions. */
  get isVolatile(): boolean {
    const parts = [...this.innerResources()];
    return this.durableStorage === undefined && parts.length > 0 && parts.every((part) => part.isVolatile);
  }

  /** The resources that this one is made of, such as the elements of a map. */
  innerResources(): Iterable<Resource> {
    return [];
  }

  /** Carriers that others may share, which `close` leaves open. `MPCalContext.close` closes them with the last context that uses them. */
  sharedCarriers(): Iterable<Carrier> {
    return [];
  }

  /** Reads the resource; undefined means blocked. */
  read(attempt: Attempt): Value | undefined {
    attempt.touch(this);
    if (this.owner !== undefined && this.owner !== attempt) return undefined;
    return this.readValue(attempt);
  }

  /** Writes the resource; false means blocked. */
  write(attempt: Attempt, value: Value): boolean {
    attempt.touch(this);
    if (this.owner !== undefined && this.owner !== attempt) return false;
    return this.writeValue(value, attempt);
  }

  /**
   * Reads at one index. Override it if the elements are not resources themselves, as in a variable that holds a
   * function.
   */
  readAt(attempt: Attempt, index: Value): Value | undefined {
    const child = this.index(index, attempt);
    if (child === undefined) {
      attempt.touch(this);
      return undefined;
    }
    return child.read(attempt);
  }

  /** Writes the resource at one index; see `readAt`. */
  writeAt(attempt: Attempt, index: Value, value: Value): boolean {
    const child = this.index(index, attempt);
    if (child === undefined) {
      attempt.touch(this);
      return false;
    }
    return child.write(attempt, value);
  }

  /** Reads at several indices, the outermost first; `indices` has at least two. */
  readPath(attempt: Attempt, indices: readonly Value[]): Value | undefined {
    const parent = this.descend(attempt, indices);
    return parent?.readAt(attempt, indices[indices.length - 1] as Value);
  }

  writePath(attempt: Attempt, indices: readonly Value[], value: Value): boolean {
    const parent = this.descend(attempt, indices);
    return parent === undefined
      ? false
      : parent.writeAt(attempt, indices[indices.length - 1] as Value, value);
  }

  /** Override to support reads. Returns the value as this section sees it, or undefined to block. */
  protected readValue(_attempt: Attempt): Value | undefined {
    throw new UnsupportedOperation(this, 'read');
  }

  /** Override to support writes. Returns false to block. */
  protected writeValue(_value: Value, _attempt: Attempt): boolean {
    throw new UnsupportedOperation(this, 'write');
  }

  /** Override to support indexing. Returns the same resource for the same index, or undefined to block. */
  index(_index: Value, _attempt: Attempt): Resource | undefined {
    throw new UnsupportedOperation(this, 'index');
  }

  /** Override to vote on a commit. A resource that returns true must be able to commit. */
  preCommit(_attempt: Attempt): Verdict {
    return true;
  }

  /**
   * Called before `abort` if the attempt has failed. Return true if a read may have been stale, or a write may yet be
   * refused. `preCommit` then follows the abort, and its veto makes the section run again instead of failing.
   */
  doubtsReads(): boolean {
    return false;
  }

  /** Called when a context with a store starts, even one that has finished before. Complete here what a crash cut off. */
  onStarting(scope: CommitScope): void {
    for (const inner of this.innerResources()) inner.onStarting(scope);
  }

  /**
   * Kernel only: what a section locks, and later commits or aborts, if it has to wait. A resource that must stay readable
   * gives up the section's state here. It returns a stand-in that has the section's changes, or nothing.
   */
  toLock(): Resource | undefined {
    return this;
  }

  /** Kernel only: a clock returns a function that gives the section its present time again, if that is still sound. */
  keepTime?(attempt: Attempt): () => void;

  /** Called when the context stops during an asynchronous commit. A slow `preCommit` should then veto. */
  onStopping(): void {}

  /** Makes the section's changes final. Called on every touched resource, even if it was only read. */
  abstract commit(scope: CommitScope): void | Promise<void>;

  /** Discards the section's changes. Called on every resource that an aborted attempt touched. */
  abstract abort(): void;

  /** Releases timers, files and connections. May be called more than once. */
  close(): Promise<void> {
    return Promise.resolve();
  }

  /** Called when a blocked section parks on this resource. A timer arms itself here. */
  protected onParked(): void {}

  /** Wakes every section parked on this resource. Call it after any change that could unblock one. */
  wake(): void {
    const others = this.waiters === undefined || this.waiters.size === 0 ? undefined : [...this.waiters];
    this.firstWaiter?.wake();
    if (others !== undefined) for (const waiter of others) waiter.wake();
  }

  /** Kernel only. */
  park(waiter: Waiter): void {
    if (!this.hasParked) this.firstWaiter = waiter;
    else if (this.firstWaiter !== waiter) (this.waiters ??= new Set()).add(waiter);
    this.onParked();
  }

  /** Kernel only. */
  unpark(waiter: Waiter): void {
    if (this.firstWaiter === waiter) this.firstWaiter = undefined;
    else this.waiters?.delete(waiter);
  }

  /** Kernel only: a clock has this. */
  deadlineOf?(waiter: Waiter): number | undefined;

  /** True while some section is parked here. */
  protected get hasParked(): boolean {
    return this.firstWaiter !== undefined || (this.waiters !== undefined && this.waiters.size > 0);
  }

  private descend(attempt: Attempt, indices: readonly Value[]): Resource | undefined {
    let resource: Resource | undefined = this;
    for (let position = 0; position < indices.length - 1 && resource !== undefined; position += 1) {
      const parent: Resource = resource;
      resource = parent.index(indices[position] as Value, attempt);
      if (resource === undefined) attempt.touch(parent);
    }
    return resource;
  }
}

const agrees = Resource.prototype.preCommit;

/** The spec used a resource in a way it does not support, such as writing to an input channel. */
export class UnsupportedOperation extends Error {
  readonly code = 'RESOURCE_UNSUPPORTED_OPERATION';

  constructor(resource: Resource, operation: 'read' | 'write' | 'index') {
    super(
      `${resource.constructor.name} does not support ${operation}; bind the parameter to another resource`,
    );
    this.name = 'UnsupportedOperation';
  }
}

/** Node only: has a say in the tasks of an instance. */
export interface Supervisor {
  /** As given to `node.instances`. */
  readonly name: string;
  /** Set once no further call should start. */
  readonly leaving: Promise<void> | undefined;
  /** True blocks the section that would join a full queue of calls. The instance then waits for room on disk. */
  waitsFor(whenRoom: (bringBack: () => Promise<void>) => void): boolean;
  /** Calls the function of a task. */
  perform<Result>(
    work: () => Result | PromiseLike<Result>,
    signal: AbortSignal,
  ): Result | PromiseLike<Result>;
}

/** True if an attempt may fail only because the resource has given it an outdated value. */
export function mayReadStale(resource: Resource): boolean {
  return resource.doubtsReads !== Resource.prototype.doubtsReads;
}
