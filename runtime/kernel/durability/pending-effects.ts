/**
 * Tracks the output of one context that has been committed, but has not yet left the process.
 *
 * A context's output must wait for its own store, but that is not enough. Suppose that a durable context A writes a
 * shared variable, and a context B without a store reads it and sends it on. B's message would reveal a change that a
 * crash can still undo. So a context also inherits the stores of the last writer of each resource that it touches.
 *
 * A dependency is never dropped. From then on, all effects of B pass through A's store, which also keeps them in order.
 */
import type { DurableStore } from './durable-store.ts';
import { errorOf } from '../errors.ts';
import type { Outlet } from '../contract/outlet.ts';

/**
 * The work that must finish before a context's `run()` resolves: syncs that its effects wait for, and outlets that are
 * still processing its output.
 */
export class PendingEffects {
  /** Sorted by `serial`, and without repetitions. It is replaced and never changed, because resources share it. */
  private dependencies: readonly DurableStore[] | undefined = undefined;
  private readonly outlets = new Set<Outlet>();
  /** The functions that unsubscribe from the failures of the stores and outlets. */
  private readonly listening: (() => void)[] = [];
  private readonly onFailure: (error: Error) => void;

  /** @param onFailure Called when a store, an outlet or an effect fails, possibly more than once. */
  constructor(onFailure: (error: Error) => void) {
    this.onFailure = onFailure;
  }

  /** The stores that effects wait for, or undefined if there are none. A single store always uses the same array. */
  get stores(): readonly DurableStore[] | undefined {
    return this.dependencies;
  }

  /** True if no output can still be pending. */
  get isEmpty(): boolean {
    return this.dependencies === undefined && this.outlets.size === 0;
  }

  dependOn(stores: readonly DurableStore[]): void {
    const known = this.dependencies ?? [];
    const added = stores.filter((store) => !known.includes(store));
    if (added.length === 0) return;
    // All contexts use the same order, so effects that wait for the same stores are not reordered.
    this.dependencies =
      known.length === 0 ? stores : [...known, ...added].sort((a, b) => a.serial - b.serial);
    for (const store of added) this.listening.push(store.onFailure(this.onFailure));
  }

  follow(outlet: Outlet): void {
    if (this.outlets.has(outlet)) return;
    this.outlets.add(outlet);
    this.listening.push(outlet.onFailure(this.onFailure));
  }

  /** Runs `effect` once every durable change registered so far is on disk, or `lost` if a store fails. */
  release(effect: () => void, lost?: (cause: Error) => void): void {
    const stores = this.dependencies;
    if (stores === undefined) this.perform(effect);
    else releaseThrough(stores, 0, () => this.perform(effect), lost);
  }

  /** Resolves when all effects so far have run, so that messages are queued for their links. Rejects if one never can. */
  released(): Promise<void> {
    return new Promise((resolve, reject) => this.release(resolve, reject));
  }

  /** Resolves when the outlets have processed everything written to them. */
  async settled(): Promise<void> {
    await Promise.all([...this.outlets].map((outlet) => outlet.whenIdle()));
  }

  /** Stops listening for failures. */
  end(): void {
    for (const stop of this.listening.splice(0)) stop();
  }

  /** Effects run host code. Its exceptions must reject `run()` instead of reaching the event loop. */
  private perform(effect: () => void): void {
    try {
      effect();
    } catch (error) {
      this.onFailure(errorOf(error));
    }
  }
}

/** Passes an effect through the queue of each store from `position` on, and runs it after the last. */
function releaseThrough(
  stores: readonly DurableStore[],
  position: number,
  effect: () => void,
  lost: ((cause: Error) => void) | undefined,
): void {
  const store = stores[position];
  if (store === undefined) effect();
  else if (position === stores.length - 1) store.release(effect, lost);
  else store.release(() => releaseThrough(stores, position + 1, effect, lost), lost);
}
