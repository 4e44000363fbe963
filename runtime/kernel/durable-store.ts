import { nameNode } from '../tracing/index.ts';
import { TlaCodecError } from '../tla/index.ts';
import { Durations } from './activity.ts';
import { BackgroundWrites } from './background-writes.ts';
import type { Writing } from './background-writes.ts';
import { errorOf, reasonOf } from './errors.ts';
import { FailureSignal } from './failure-signal.ts';
import type { DurableParticipant, WriteBatch } from './resource.ts';
import type { Scheduler } from './scheduler.ts';
import type { Storage, StorageOperation } from './environment.ts';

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
 * Sections commit in memory immediately. Their durable changes join the next atomic batch (group commit). Batches are
 * cut between sections and written one at a time. Effects are released in registration order, each after the batches
 * that were open at its registration are synced. So a crash loses only changes that nobody outside has seen ("external
 * synchrony", Nightingale et al., OSDI 2006).
 */
export class DurableStore {
  readonly storage: Storage;
  /** The store's creation order in the process. An effect that depends on several stores waits for them in this order. */
  readonly serial: number;
  /** A shared dependency list that holds only this store, so that lists can be compared by identity. */
  readonly alone: readonly DurableStore[] = [this];
  /** The time that each batch took to collect, write and sync. */
  readonly syncs = new Durations();
  private readonly scheduler: Scheduler;
  private readonly background: BackgroundWrites;
  private readonly dirty = new Set<DurableParticipant>();
  private readonly signal = new FailureSignal<DurabilityError>((callback) => this.tell(callback));
  private readonly idleListeners: (() => void)[] = [];
  private effects: PendingEffect[] = [];
  private firstEffect = 0;
  /** Batches are numbered from 1; `openBatch` collects changes, `syncedBatch` is the last that is durable. */
  private openBatch = 1;
  private syncedBatch = 0;
  private writing = false;
  private isCollecting = false;
  private writingSinceMilliseconds = 0;
  private flushIsDue = false;
  private closing: Promise<void> | undefined = undefined;
  private isClosed = false;

  constructor(storage: Storage, scheduler: Scheduler) {
    this.storage = storage;
    this.scheduler = scheduler;
    this.background = new BackgroundWrites(scheduler.environment, {
      isCollecting: () => this.isCollecting,
      flush: () => this.startBatch(),
      fail: (cause) => this.lose(cause),
    });
    lastSerial += 1;
    this.serial = lastSerial;
    if ('incarnation' in storage) nameNode(scheduler, `disk ${String(storage.incarnation)}`);
    storage.onFailure?.((error) => this.lose(error));
  }

  /** The error that made the store fail, if any. */
  get failure(): DurabilityError | undefined {
    return this.signal.failure;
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
    if (this.writing || this.flushIsDue) return;
    this.flushIsDue = true;
    this.scheduler.onceAtSliceEnd(() => {
      this.flushIsDue = false;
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
    if (this.storage.isLeased?.() === false && !this.isClosed) this.markDirty(noChange);
    const batch = this.dirty.size > 0 ? this.openBatch : this.openBatch - 1;
    if (batch <= this.syncedBatch && this.firstEffect === this.effects.length) this.tell(effect);
    else this.effects.push({ batch, effect, lost });
  }

  /** For the runtime's resources: writes records that only a later batch makes count. Closing abandons the job. */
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

  private startBatch(): void {
    if (this.writing || this.failure !== undefined) return;
    if (this.dirty.size === 0 && !this.background.isFull) return;
    if (this.isClosed) {
      this.end(new DurabilityError('a context writes to a store that is closed; stop it first', undefined));
      return;
    }
    const batch = new CollectedBatch(this.background);
    const participants = [...this.dirty];
    this.dirty.clear();
    // No effect waits for a batch that has only background writes.
    if (participants.length > 0) this.openBatch += 1;
    this.writing = this.isCollecting = true;
    this.writingSinceMilliseconds = this.scheduler.environment.clock.nowMilliseconds();
    const unfinished: Iterator<void, void>[] = [];
    try {
      for (const participant of participants) {
        const rest = participant.collect(batch);
        if (rest !== undefined) unfinished.push(rest);
      }
    } catch (cause) {
      // A value that cannot be encoded is as fatal as a failed disk.
      this.lose(cause);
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
      this.lose(cause);
      return;
    }
    written.then(
      () => this.finishBatch(),
      (cause: unknown) => this.lose(cause),
    );
  }

  /** Writes a part of a large batch, so that it is never in memory as a whole. */
  private writeAhead(proceed: () => void): void {
    this.storage.write(this.background.before([])).then(
      () => {
        this.writingSinceMilliseconds = this.scheduler.environment.clock.nowMilliseconds();
        this.scheduler.environment.defer(proceed);
      },
      (cause: unknown) => this.lose(cause),
    );
  }

  private finishBatch(): void {
    if (this.failure !== undefined) return;
    this.syncs.add(this.writingMilliseconds);
    this.writing = false;
    this.syncedBatch = this.openBatch - 1;
    // Start the next batch first, so that its write overlaps with this batch's effects.
    this.startBatch();
    this.releaseEffects();
    if (this.dirty.size === 0 && !this.writing) {
      for (const listener of this.idleListeners.splice(0)) listener();
    }
  }

  private releaseEffects(): void {
    while (this.firstEffect < this.effects.length) {
      const pending = this.effects[this.firstEffect] as PendingEffect;
      if (pending.batch > this.syncedBatch) break;
      this.firstEffect += 1;
      this.tell(pending.effect);
    }
    if (this.firstEffect === this.effects.length) {
      this.effects = [];
      this.firstEffect = 0;
    } else if (this.firstEffect >= 4096) {
      this.effects = this.effects.slice(this.firstEffect);
      this.firstEffect = 0;
    }
  }

  private lose(cause: unknown): void {
    this.writing = false;
    if (this.failure !== undefined) return;
    const message =
      cause instanceof TlaCodecError
        ? `a value cannot be stored (${reasonOf(cause)}); nothing further is sent or answered: correct the spec and restart`
        : `the storage failed (${reasonOf(cause)}); nothing further is sent or answered: check the disk and restart`;
    this.end(new DurabilityError(message, cause));
  }

  private end(failure: DurabilityError): void {
    const effects = this.effects.slice(this.firstEffect);
    this.effects = [];
    this.firstEffect = 0;
    this.background.stop();
    this.signal.fail(failure);
    for (const effect of effects) this.tell(() => effect.lost?.(failure));
  }

  /** Runs a callback that may belong to the host. If it throws, the other callbacks must still run. */
  private tell(callback: () => void): void {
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
