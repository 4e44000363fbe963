/**
 * Writes large amounts of data, such as the pages of a snapshot, without delaying replies.
 *
 * Every effect waits for its batch, so a batch with a whole snapshot would stall the process's output. But a recovery
 * ignores such records until a later batch refers to them, so they need not be atomic, and no effect need wait for
 * them. A *job* computes them in short slices, and each ordinary batch takes a few along.
 *
 * The pace is a compromise. A burst of background work makes requests queue, so jobs rest while sections write. But a
 * job must also finish, so it gets more room, and stops resting, as the sections get ahead.
 */
import type { Environment, StorageOperation, Timer } from '../environment.ts';

/** A job. Each step takes little time, and may yield an operation. */
export type Writing = Generator<StorageOperation | undefined, void>;

/** The bounds on the background bytes in one batch. The sections' own changes wait while those are written. */
const leastRoomBytes = 1 << 18;
const mostRoomBytes = 1 << 24;
/** The background must outrun the sections, whose changes it may have to write several times. */
const roomPerChangedByte = 8;
/** An operation costs about as much as this many bytes of its value. */
const operationBytes = 512;
/** Within these bounds, a slice lasts as long as the process has done other things since the last one. */
const shortestSliceMilliseconds = 1;
const longestSliceMilliseconds = 12;

/**
 * A job that used all idle time would take the cores from the process's peers, and from the threads that sync. So while
 * sections write, it rests for this long after each of its shortest slices.
 */
const restMilliseconds = 6;
/** Sections count as writing for this long after a batch with their changes. */
const busyMilliseconds = 50;
/** Once the sections have changed this much since the jobs began, those must catch up, and rest no more. */
const mostBytesBehind = 1 << 22;

function bytesOf(operation: StorageOperation): number {
  return operationBytes + (operation.kind === 'put' ? operation.value.length : 0);
}

interface StoreHooks {
  /** True while a batch is being collected. Jobs pause until it is written. */
  isCollecting(): boolean;
  /** Called when the waiting operations fill a batch. */
  flush(): void;
  fail(cause: unknown): void;
}

/** The background jobs of one store. Their operations reach the disk in order, a few with each batch. */
export class BackgroundWrites {
  private readonly environment: Environment;
  private readonly store: StoreHooks;
  /** The unfinished jobs. Only the first one runs. */
  private readonly jobs: Writing[] = [];
  /** The operations that wait for a batch. */
  private operations: StorageOperation[] = [];
  /** The sum of `bytesOf` over `operations`. */
  private bytes = 0;
  /** Jobs pause once `bytes` reaches this. It lies between `leastRoomBytes` and `mostRoomBytes`. */
  private roomBytes = leastRoomBytes;
  /** True while a call of `work` is scheduled. */
  private isDue = false;
  private isStopped = false;
  /** The end of the last slice, or the start of the last job. */
  private pausedAtMilliseconds = 0;
  /** The time of the last batch with changes of sections. */
  private changedAtMilliseconds = -Infinity;
  /** The size of the sections' changes since there was last no job. */
  private bytesBehind = 0;
  private rest: Timer | undefined = undefined;

  constructor(environment: Environment, store: StoreHooks) {
    this.environment = environment;
    this.store = store;
  }

  get isEmpty(): boolean {
    return this.bytes === 0;
  }

  get isFull(): boolean {
    return this.bytes >= this.roomBytes;
  }

  start(job: Writing): void {
    if (this.isStopped) return;
    if (this.jobs.length === 0) this.bytesBehind = 0;
    this.jobs.push(job);
    this.pausedAtMilliseconds = this.environment.clock.nowMilliseconds();
    this.resume();
  }

  add(operation: StorageOperation): void {
    this.operations.push(operation);
    this.bytes += bytesOf(operation);
  }

  /** Takes the waiting operations, and returns them with `changes` after them. */
  before(changes: readonly StorageOperation[]): readonly StorageOperation[] {
    if (this.isEmpty && this.jobs.length === 0) return changes;
    const all = this.operations.concat(changes);
    const changedBytes = changes.reduce((sum, change) => sum + bytesOf(change), 0);
    this.roomBytes = Math.min(leastRoomBytes + roomPerChangedByte * changedBytes, mostRoomBytes);
    this.bytesBehind += changedBytes;
    if (changedBytes > 0) this.changedAtMilliseconds = this.environment.clock.nowMilliseconds();
    this.operations = [];
    this.bytes = 0;
    this.resume();
    return all;
  }

  /** Abandons the jobs. A participant that needs one finishes it when it is collected. */
  stop(): void {
    this.isStopped = true;
    this.jobs.length = 0;
    this.rest?.cancel();
  }

  private resume(): void {
    if (this.isDue || this.isFull || this.jobs.length === 0) return;
    this.isDue = true;
    if (this.isPaced()) this.rest = this.environment.clock.setTimer(restMilliseconds, () => this.work());
    else this.environment.defer(() => this.work());
  }

  /** True if jobs should rest between slices: sections are writing, and the jobs are not far behind. */
  private isPaced(): boolean {
    const quietMilliseconds = this.environment.clock.nowMilliseconds() - this.changedAtMilliseconds;
    return quietMilliseconds < busyMilliseconds && this.bytesBehind < mostBytesBehind;
  }

  /** Runs one slice of the jobs. */
  private work(): void {
    this.isDue = false;
    if (this.store.isCollecting()) return;
    const { clock } = this.environment;
    const start = clock.nowMilliseconds();
    const share = this.isPaced() ? 0 : Math.min(start - this.pausedAtMilliseconds, longestSliceMilliseconds);
    const end = start + Math.max(share, shortestSliceMilliseconds);
    try {
      for (let job = this.jobs[0]; job !== undefined && !this.isFull; job = this.jobs[0]) {
        const step = job.next();
        if (step.done === true) this.jobs.shift();
        else if (step.value !== undefined) this.add(step.value);
        if (clock.nowMilliseconds() >= end) break;
      }
    } catch (cause) {
      return this.store.fail(cause);
    }
    this.pausedAtMilliseconds = clock.nowMilliseconds();
    if (this.isFull) this.store.flush();
    this.resume();
  }
}
