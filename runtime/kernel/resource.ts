/**
 * The contract between the kernel and a resource.
 *
 * A spec reads and writes a `ref` parameter as if it were a variable, and each section is atomic. The real thing may be
 * a socket, a timer or a disk, and the kernel may abandon an attempt at any point. So a resource takes part in a small
 * transaction. It buffers what the attempt does, and then hears `commit` or `abort`:
 *
 *     readValue, writeValue ... ──> preCommit ──> commit
 *            │ blocked                  └─ vetoed ──> abort, then retry
 *            └──> abort, then park until a touched resource calls wake()
 *
 * The first six members of `Resource` are all that most resources need. The others are optional, and are grouped by
 * ability. docs/resources/your-own.md has a worked example. The kernel's own bookkeeping is in contract/bookkeeping.ts.
 */
import type { Value } from '../tla/index.ts';
import { ResourceBookkeeping } from './contract/bookkeeping.ts';
import type { AttemptBookkeeping, CommitScopeBookkeeping } from './contract/bookkeeping.ts';
import type { Carrier } from './contract/carrier.ts';
import { noteCreated } from './contract/created-resources.ts';
import type { Outlet } from './contract/outlet.ts';
import type { DurableParticipant } from './durability/write-batch.ts';
import type { DurableStore } from './durability/durable-store.ts';
import type { Storage } from './environment.ts';
import type { Delay } from './evaluation/starvation-guard.ts';

/**
 * The base class of everything that an archetype's `ref` parameters can be bound to.
 *
 * Reads and writes are synchronous. To block, a read returns undefined and a write returns false. The resource calls
 * `wake()` when a retry could succeed, and the step then runs again from its start.
 *
 * An attempt makes any number of reads and writes, and must see its own earlier writes. Only one attempt uses a
 * resource at a time, so one buffer is enough. During an asynchronous commit the kernel locks the resource, and other
 * attempts block.
 */
export abstract class Resource extends ResourceBookkeeping {
  constructor() {
    super();
    noteCreated(this);
  }

  // --- what every resource needs ---

  /** Override to support reads. Returns the value as this step sees it, or undefined to block. */
  protected override readValue(_attempt: Attempt): Value | undefined {
    throw new UnsupportedOperation(this, 'read');
  }

  /** Override to support writes. Buffers the value and returns true, or returns false to block. */
  protected override writeValue(_value: Value, _attempt: Attempt): boolean {
    throw new UnsupportedOperation(this, 'write');
  }

  /** Makes the step's changes final. Called on every touched resource, even if it was only read. */
  abstract commit(scope: CommitScope): void | Promise<void>;

  /** Discards the step's changes. Called on every resource that an aborted attempt touched. */
  abstract abort(): void;

  /** Wakes every step that is parked on this resource. Call it after any change that could unblock one. */
  override wake(): void {
    super.wake();
  }

  /** Override to release timers, files and connections. May be called more than once. */
  close(): Promise<void> {
    return Promise.resolve();
  }

  // --- optional: indexing, as in `net[2]` ---

  /**
   * Returns the resource for an element, always the same one for the same index, or undefined to block. If the elements
   * are not resources themselves, as in a variable that holds a function, override `readAt` and `writeAt` instead.
   */
  override index(_index: Value, _attempt: Attempt): Resource | undefined {
    throw new UnsupportedOperation(this, 'index');
  }

  // --- optional: waiting ---

  /** Called when a blocked step parks on this resource. A timer arms itself here. */
  protected override onParked(): void {}

  /**
   * Set it if the resource keeps nothing between steps and never wakes one. An instance that has such a resource may
   * then leave memory.
   */
  declare readonly isStateless?: boolean;

  // --- optional: voting on a commit ---

  /** Returns false to veto the commit. A resource that returns true must be able to commit. */
  preCommit(_attempt: Attempt): Verdict {
    return true;
  }

  /**
   * True if `preCommit` may veto. The kernel then saves the variables of each attempt that touches the resource. A
   * resource that overrides `preCommit` but never vetoes can return false to spare that work. Must never change.
   */
  get mayVeto(): boolean {
    return this.preCommit !== defaultPreCommit;
  }

  /**
   * Called before `abort` if the attempt has failed. Return true if a read may have been stale, or a write may yet be
   * refused. `preCommit` then follows the abort, and its veto makes the step run again instead of failing.
   */
  doubtsReads(): boolean {
    return false;
  }

  /** Called when the context stops during an asynchronous commit. A slow `preCommit` should then veto. */
  onStopping(): void {}

  // --- optional: durability ---

  /**
   * The stores that must be synced before this resource's contents may become visible outside the process. If other
   * steps can read a write, `commit` must copy this field from its scope, even if the resource is not durable.
   */
  dependsOnStores: readonly DurableStore[] | undefined = undefined;

  /**
   * The storage of a durable resource, otherwise undefined. All durable resources of a context must use the same
   * storage.
   */
  get durableStorage(): Storage | undefined {
    return undefined;
  }

  /**
   * Called when a context with a store starts, even one that has finished before. Complete here any work that a crash
   * cut off.
   */
  onStarting(scope: CommitScope): void {
    for (const inner of this.innerResources()) inner.onStarting(scope);
  }

  // --- optional: containers and shared connections ---

  /** The resources that this one is made of, such as the elements of a map. */
  innerResources(): Iterable<Resource> {
    return [];
  }

  /**
   * The hubs and stores that other resources may share, and that `close` therefore leaves open. `MPCalContext.close`
   * closes each with the last context that uses it.
   */
  sharedCarriers(): Iterable<Carrier> {
    return [];
  }

  /** Set it while `close` waits for peers under a time limit of its own, so that a closing node does not give up. */
  declare readonly isLingering?: boolean;

  // --- optional: what validation asks ---

  /**
   * The mapping macros that allow all that this resource does, also in a crash. Binding it for another macro is
   * reported. Without an answer, verdicts name the binding as unchecked.
   */
  satisfiedModels?(): readonly string[] | undefined;

  /** True if a restart certainly loses what was written. Log validation compares that with its assumptions. */
  get isVolatile(): boolean {
    const parts = [...this.innerResources()];
    return this.durableStorage === undefined && parts.length > 0 && parts.every((part) => part.isVolatile);
  }

  /**
   * Set it if reads give data from outside, although the spec also writes the resource. A recording then keeps long
   * values in full, because validation cannot compute them.
   */
  declare readonly readsFromHost?: boolean;

  /** Set it if a durable resource was opened with stored state. Validation then says that the run began earlier. */
  declare readonly wasOnDisk?: boolean;

  /**
   * The committed state of a resource that `wasOnDisk`, as the spec's variable has it. A recording logs it no later
   * than the first access, so that validation can start there.
   */
  storedValue?(): Value;
}

/**
 * One run of a step's body, as resources see it. A resource must not keep it afterwards, except as `owner`
 * during an asynchronous commit.
 */
export interface Attempt extends AttemptBookkeeping {
  /** The context's `self`. */
  readonly self: Value;
  /** The same object in all attempts of one context. A resource may keep it, to tell contexts apart. */
  readonly identity?: object | undefined;
  /** The context's label, or undefined once it has ended. */
  readonly currentLabel?: string | undefined;
  /** The line of that label, such as `cart.tla:12`. */
  readonly currentPlace?: string | undefined;
  /** The stores that the context's effects wait for so far. */
  readonly dependsOnStores?: readonly DurableStore[] | undefined;
  /** Set it when an access blocks only until its I/O ends. Other choices then cannot overtake this one for ever. */
  delay?: Delay | undefined;
  /**
   * Registers `resource` as touched: it takes part in this attempt's commit or abort, and a blocked step parks on
   * it. Every read and write does this already.
   */
  touch(resource: Resource): void;
  /** Calls `listener` once, when the step has committed or the context has ended, whichever resources it used. */
  afterSection?(listener: () => void): void;
}

/** The services available to a resource while its step commits. */
export interface CommitScope extends CommitScopeBookkeeping {
  /**
   * Registers an effect that is visible outside the process, such as a message. Effects run in registration order. Each
   * waits until all earlier durable changes that the step depends on are synced. If the storage fails or another
   * resource cannot commit, `lost` is called instead.
   */
  release(effect: () => void, lost?: (cause: Error) => void): void;
  /** Registers durable changes. `participant.collect` is called when the next atomic batch is built. */
  durable(participant: DurableParticipant): void;
  /** Makes the context's `run()` wait for the outlet, and fail if it fails. */
  follow?(outlet: Outlet): void;
  /** The stores that the step's changes wait for. See `Resource.dependsOnStores`. */
  readonly dependsOnStores?: readonly DurableStore[] | undefined;
}

/** The result of `preCommit`. False vetoes the commit, so the step is aborted and retried. */
export type Verdict = boolean | Promise<boolean>;

/** The spec used a resource in a way it does not support, such as writing to an input channel. */
export class UnsupportedOperation extends Error {
  readonly code = 'RESOURCE_UNSUPPORTED_OPERATION';

  constructor(resource: Resource, operation: 'read' | 'write' | 'index', message?: string) {
    super(
      message ??
        `${resource.constructor.name} does not support ${operation}; bind the parameter to another resource`,
    );
    this.name = 'UnsupportedOperation';
  }
}

const defaultPreCommit = Resource.prototype.preCommit;

/** True if the resource overrides `doubtsReads`, so that an attempt may fail only because of an outdated value. */
export function mayReadStale(resource: Resource): boolean {
  return resource.doubtsReads !== Resource.prototype.doubtsReads;
}
