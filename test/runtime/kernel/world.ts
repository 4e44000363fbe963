import { Scheduler } from '../../../runtime/kernel/index.ts';
import type { Environment, StorageOperation } from '../../../runtime/kernel/index.ts';
import { MemoryStorage } from '../../../runtime/resources/durable/memory-storage.ts';
import { ManualClock } from '../../../runtime/testing/manual-clock.ts';
import { seededRandom } from '../../../runtime/testing/seeded-random.ts';

/** An environment driven by the test. Deferred work and timers run only in `runUntilIdle` and `advance`. */
export class ManualEnvironment implements Environment {
  readonly clock = new ManualClock();
  readonly random: () => number;
  private deferred: (() => void)[] = [];
  /** The number of deferred actions run. It stays constant while the system is idle. */
  turns = 0;
  readonly printed: string[] = [];
  private readonly standstillListeners = new Set<() => void>();

  constructor(seed = 1) {
    this.random = seededRandom(seed);
  }

  defer(action: () => void): void {
    this.deferred.push(action);
  }

  print(line: string): void {
    this.printed.push(line);
  }

  onStandstill(listener: () => void): () => void {
    this.standstillListeners.add(listener);
    return () => void this.standstillListeners.delete(listener);
  }

  /** Simulates a process that is about to exit with nothing left to do. */
  standStill(): void {
    for (const listener of [...this.standstillListeners]) listener();
  }

  /** Runs deferred work, but no promise callbacks. */
  runDeferred(): void {
    while (this.deferred.length > 0) for (const action of this.deferred.splice(0)) action();
  }

  /** Runs deferred work and promise callbacks until none are left. */
  async runUntilIdle(): Promise<void> {
    for (let quietRounds = 0; quietRounds < 3;) {
      const batch = this.deferred.splice(0);
      for (const action of batch) {
        this.turns += 1;
        action();
      }
      await new Promise((resolve) => setImmediate(resolve));
      quietRounds = batch.length === 0 ? quietRounds + 1 : 0;
    }
  }

  /** Advances time by single milliseconds, and runs the work that timers start on the way. */
  async advance(milliseconds: number): Promise<void> {
    for (let left = milliseconds; left > 0; left -= 1) {
      this.clock.advance(Math.min(left, 1));
      if (this.deferred.length > 0) await this.runUntilIdle();
    }
    await this.runUntilIdle();
  }
}

/** A disk that holds each batch until `releaseSyncs(1)`, and lists them. */
export class ManualStorage extends MemoryStorage {
  readonly batches: (readonly StorageOperation[])[] = [];
  /** Fails the batch that is held. */
  fail: (error: Error) => void = () => undefined;

  readonly contents: Map<string, Uint8Array>;

  constructor(contents = new Map<string, Uint8Array>()) {
    super(contents);
    this.contents = contents;
    this.holdSyncs();
  }

  override write(batch: readonly StorageOperation[]): Promise<void> {
    if (this.heldBatches > 0) throw new Error('two batches at once');
    this.batches.push(batch);
    return new Promise((resolve, reject) => {
      this.fail = reject;
      super.write(batch).then(resolve, reject);
    });
  }
}

export interface World {
  readonly environment: ManualEnvironment;
  readonly scheduler: Scheduler;
}

export function makeWorld(seed = 1, sliceMilliseconds = 4): World {
  const environment = new ManualEnvironment(seed);
  return { environment, scheduler: new Scheduler(environment, { sliceMilliseconds }) };
}
