/**
 * Keeps a process from revealing state that a crash could undo, without making its sections wait for the disk.
 *
 * A server that answers "stored" and then loses the value has left its spec. But a sync for each section would limit it
 * to the disk's rate of syncs. So sections commit in memory at once, and only their *effects*, such as messages, wait:
 *
 *     section A commits, and replies       batch 1 is open; reply A waits for it
 *     the slice ends                       batch 1 is written; batch 2 is open
 *     sections B and C commit, and reply   both join batch 2; their replies wait for it
 *     batch 1 is synced                    batch 2 is written; reply A leaves
 *     batch 2 is synced                    replies B and C leave
 *
 * This is group commit: the slower the disk, the more sections share a sync. Batches are cut between sections, and
 * written one at a time. So the disk always has the state after some whole section, and a crash loses only changes that
 * nobody outside has seen ("external synchrony", Nightingale et al., OSDI 2006).
 *
 * After a failed write, the state of the disk is unknown. The store then fails for good, and releases nothing more.
 */
import { nameNode } from '../../tracing/index.ts';
import { TlaCodecError } from '../../tla/index.ts';
import { Durations } from '../scheduling/activity.ts';
import { BackgroundWrites } from './background-writes.ts';
import type { Writing } from './background-writes.ts';
import { errorOf, reasonOf } from '../errors.ts';
import { FailureSignal } from '../failure-signal.ts';
import { invariant } from '../invariant.ts';
import type { DurableParticipant, WriteBatch } from './write-batch.ts';
import type { Scheduler } from '../scheduling/scheduler.ts';
import type { Storage, StorageOperation } from '../environment.ts';

/** The storage failed while the system was running. The state of the disk is unknown, so it is unsafe to continue. */
export class DurabilityError extends Error {
  readonly code = 'DURABILITY_LOST';

  constructor(message: string, cause: unknown) {
    super(message, { cause });
    this.name = 'DurabilityError';
  }
}

/** The longest time spent adding large values to a batch before yielding to the event loop. */
const collectingMilliseconds = 4;

let lastSerial = 0;

/** Forces a write that has no changes. */
const noChange: DurableParticipant = { collect() {} };

interface PendingEffect {
  /** The batch that must be synced first. */
  readonly batch: number;
  readonly effect: () => void;
  readonly lost: ((cause: Error) => void) | undefined;
}

class CollectedBatch implements WriteBatch {
  readonly operations: StorageOperation[] = [];
  attached: object[] | undefined = undefined;
  private readonly background: BackgroundWrites;

  constructor(background: BackgroundWrites) {
    this.background = background;
  }

  putAhead(key: string, value: Uint8Array): void {
    this.background.add({ kind: 'put', key, value });
  }

  attach(change: object): void {
    (this.attached ??= []).push(change);
  }

  put(key: string, value: Uint8Array): void {
    this.operations.push({ kind: 'put', key, value });
  }

  delete(key: string): void {
    this.operations.push({ kind: 'delete', key });
  }
}

/**
 * A durability domain. It holds the durable state of one process or simulated node, and delays output until the state
 * behind it is on disk.
 *
 * Steps commit in memory immediately, and their durable changes join the next atomic batch. Effects are released in
 * registration order, each after all changes that were registered before it are synced.
 */
export class DurableStore {
  readonly storage: Storage;
  /**
   * The store's creation order in the process. An effect that depends on several stores waits for them in this order.
   */
  readonly serial: number;
  /** A shared dependency list that holds only this store, so that lists can be compared by identity. */
  readonly alone: readonly DurableStore[] = [this];
  /** The time that each batch took to collect, write and sync. */
  readonly syncs = new Durations();
  private readonly scheduler: Scheduler;
  private readonly background: BackgroundWrites;
  /** The participants with changes for the open batch. */
  private readonly dirty = new Set<DurableParticipant>();
  private readonly signal = new FailureSignal<DurabilityError>((callback) => this.runCallback(callback));
  private readonly idleListeners: (() => void)[] = [];
  /** The effects from `firstEffect` on are waiting. Their batch numbers never decrease. */
  private effects: PendingEffect[] = [];
  private firstEffect = 0;
  /**
   * The number of the batch that collects changes now, from 1. Invariant: `syncedBatch < openBatch <= syncedBatch + 2`.
   */
  private openBatch = 1;
  /** The last batch that is on disk. Unless the store is `writing` or has failed, it is `openBatch - 1`. */
  private syncedBatch = 0;
  /** True from the start of a batch until its sync. No second batch starts meanwhile. */
  private writing = false;
  /** True during the first part of `writing`, until the participants have added all their operations. */
  private isCollecting = false;
  private writingSinceMilliseconds = 0;
  /** True while the scheduler is due to start a batch at the end of its slice. */
  private batchIsDue = false;
  private closing: Promise<void> | undefined = undefined;
  /** True once `close` has stopped waiting for writes. A later change fails the store. */
  private isClosed = false;

  constructor(storage: Storage, scheduler: Scheduler) {
    this.storage = storage;
    this.scheduler = scheduler;
    this.background = new BackgroundWrites(scheduler.environment, {
      isCollecting: () => this.isCollecting,
      flush: () => this.startBatch(),
      fail: (cause) => this.failWith(cause),
    });
    lastSerial += 1;
    this.serial = lastSerial;
    if ('incarnation' in storage) nameNode(scheduler, `disk ${String(storage.incarnation)}`);
    storage.onFailure?.((error) => this.failWith(error));
  }

  /** The error that made the store fail, if any. */
  get failure(): DurabilityError | undefined {
    return this.signal.failure;
  }

  /** Kernel only: true until `close` is called. */
  get isOpen(): boolean {
    return this.closing === undefined;
  }

  /** The time spent on the current batch so far, or 0 if none is being written. */
  get writingMilliseconds(): number {
    const { clock } = this.scheduler.environment;
    return this.writing ? clock.nowMilliseconds() - this.writingSinceMilliseconds : 0;
  }

  /** Calls `listener` once if the store fails. Returns a function that unsubscribes. */
  onFailure(listener: (error: DurabilityError) => void): () => void {
    return this.signal.onFailure(listener);
  }

  /** Registers a participant's changes for the open batch. */
  markDirty(participant: DurableParticipant): void {
    this.dirty.add(participant);
    // If a batch is being written, `finishBatch` starts the next one.
    if (this.writing || this.batchIsDue) return;
    this.batchIsDue = true;
    this.scheduler.onceAtSliceEnd(() => {
      this.batchIsDue = false;
      this.startBatch();
    });
  }

  /**
   * Runs `effect` once all changes registered so far are durable, which may be immediately. If the store fails, calls
   * `lost` instead.
   */
  release(effect: () => void, lost?: (cause: Error) => void): void {
    if (this.failure !== undefined) {
      lost?.(this.failure);
      return;
    }
    // Another process may have taken over the data. A write, even an empty one, finds out before the effect leaves.
    if (this.storage.isLeased?.() === false && !this.isClosed) this.markDirty(noChange);
    const batch = this.dirty.size > 0 ? this.openBatch : this.openBatch - 1;
    // Even if its batch is synced, an effect must not overtake those that are still queued.
    if (batch <= this.syncedBatch && this.firstEffect === this.effects.length) this.runCallback(effect);
    else this.effects.push({ batch, effect, lost });
  }

  /**
   * For the runtime's resources: writes records that count only once a later batch refers to them. Closing the store
   * abandons the job.
   */
  writeInBackground(job: Writing): void {
    this.release(() => this.background.start(job));
  }

  /** Resolves when everything registered so far is durable and released; rejects if durability is lost. */
  whenIdle(): Promise<void> {
    if (this.failure !== undefined) return Promise.reject(this.failure);
    if (this.dirty.size === 0 && !this.writing) return Promise.resolve();
    return new Promise((resolve, reject) => {
      const stopListening = this.onFailure(reject);
      this.idleListeners.push(() => {
        stopListening();
        resolve();
      });
    });
  }

  /**
   * Waits for pending writes and closes the storage. Rejects if a change did not reach the disk. Safe to call more than
   * once.
   */
  close(): Promise<void> {
    this.closing ??= this.shutDown();
    return this.closing;
  }

  private async shutDown(): Promise<void> {
    this.background.stop();
    try {
      await this.whenIdle();
    } finally {
      this.isClosed = true;
      await this.storage.close();
    }
  }

  /** Cuts the open batch, unless one is being written or there is nothing to write. */
  private startBatch(): void {
    if (this.writing || this.failure !== undefined) return;
    if (this.dirty.size === 0 && !this.background.isFull) return;
    if (this.isClosed) {
      this.end(new DurabilityError('a context writes to a store that is closed; stop it first', undefined));
      return;
    }
    invariant(
      this.syncedBatch === this.openBatch - 1,
      'a batch starts only when all earlier ones are synced',
    );
    const batch = new CollectedBatch(this.background);
    const participants = [...this.dirty];
    this.dirty.clear();
    // No effect waits for a batch that has only background writes.
    if (participants.length > 0) this.openBatch += 1;
    this.writing = true;
    this.isCollecting = true;
    this.writingSinceMilliseconds = this.scheduler.environment.clock.nowMilliseconds();
    const unfinished: Iterator<void, void>[] = [];
    try {
      for (const participant of participants) {
        const rest = participant.collect(batch);
        if (rest !== undefined) unfinished.push(rest);
      }
    } catch (cause) {
      // A value that cannot be encoded is as fatal as a failed disk.
      this.failWith(cause);
      return;
    }
    this.completeBatch(batch, unfinished);
  }

  /** Finishes collecting the batch and writes it. Yields to the event loop if collecting is slow. */
  private completeBatch(batch: CollectedBatch, unfinished: Iterator<void, void>[]): void {
    if (this.failure !== undefined) return;
    const { clock } = this.scheduler.environment;
    let written: Promise<void>;
    try {
      const end = unfinished.length === 0 ? 0 : clock.nowMilliseconds() + collectingMilliseconds;
      for (let rest = unfinished.at(-1); rest !== undefined; rest = unfinished.at(-1)) {
        if (rest.next().done === true) unfinished.pop();
        else if (this.background.isFull) return this.writeAhead(() => this.completeBatch(batch, unfinished));
        else if (clock.nowMilliseconds() >= end) {
          this.scheduler.environment.defer(() => this.completeBatch(batch, unfinished));
          return;
        }
      }
      this.isCollecting = false;
      written = this.storage.write(this.background.before(batch.operations), batch.attached);
    } catch (cause) {
      this.failWith(cause);
      return;
    }
    written.then(
      () => this.finishBatch(),
      (cause: unknown) => this.failWith(cause),
    );
  }

  /** Writes a part of a large batch, so that it is never in memory as a whole. */
  private writeAhead(proceed: () => void): void {
    this.storage.write(this.background.before([])).then(
      () => {
        this.writingSinceMilliseconds = this.scheduler.environment.clock.nowMilliseconds();
        this.scheduler.environment.defer(proceed);
      },
      (cause: unknown) => this.failWith(cause),
    );
  }

  private finishBatch(): void {
    if (this.failure !== undefined) return;
    invariant(this.writing && !this.isCollecting, 'only a batch that was collected and written is synced');
    this.syncs.add(this.writingMilliseconds);
    this.writing = false;
    this.syncedBatch = this.openBatch - 1;
    // Start the next batch first, so that its write overlaps with this batch's effects.
    this.startBatch();
    this.releaseEffects();
    if (this.dirty.size === 0 && !this.writing) {
      invariant(this.firstEffect === this.effects.length, 'an idle store holds back no effect');
      for (const listener of this.idleListeners.splice(0)) listener();
    }
  }

  /** Runs the effects whose batches are synced. An effect may register further ones. */
  private releaseEffects(): void {
    while (this.firstEffect < this.effects.length) {
      const pending = this.effects[this.firstEffect] as PendingEffect;
      if (pending.batch > this.syncedBatch) break;
      this.firstEffect += 1;
      this.runCallback(pending.effect);
    }
    if (this.firstEffect === this.effects.length) {
      this.effects = [];
      this.firstEffect = 0;
    } else if (this.firstEffect >= 4096) {
      // A busy store never empties its queue, so the released part must be dropped now and then.
      this.effects = this.effects.slice(this.firstEffect);
      this.firstEffect = 0;
    }
  }

  /** Fails the store, because a change cannot reach the disk. */
  private failWith(cause: unknown): void {
    this.writing = false;
    if (this.failure !== undefined) return;
    const message =
      cause instanceof TlaCodecError
        ? `a value cannot be stored (${reasonOf(cause)}); nothing further is sent or answered: correct the spec and restart`
        : `the storage failed (${reasonOf(cause)}); nothing further is sent or answered: check the disk and restart`;
    this.end(new DurabilityError(message, cause));
  }

  /** Ends all contexts of the store, and reports each waiting effect as lost. */
  private end(failure: DurabilityError): void {
    const effects = this.effects.slice(this.firstEffect);
    this.effects = [];
    this.firstEffect = 0;
    this.background.stop();
    this.signal.fail(failure);
    for (const effect of effects) this.runCallback(() => effect.lost?.(failure));
  }

  /** Runs a callback that may belong to the host. If it throws, the other callbacks must still run. */
  private runCallback(callback: () => void): void {
    try {
      callback();
    } catch (error) {
      const { environment } = this.scheduler;
      // Without `warn`, the error would be lost.
      if (environment.warn === undefined) throw error;
      environment.warn(errorOf(error));
    }
  }
}
