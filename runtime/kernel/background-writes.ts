import type { Environment, StorageOperation, Timer } from './environment.ts';

/** Each step takes little time, and may give an operation. */
export type Writing = Generator<StorageOperation | undefined, void>;

/** What a batch takes along. The sections' own changes wait for it. */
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

interface Owner {
  /** True while a batch is being collected. Jobs pause until it is written. */
  isCollecting(): boolean;
  /** The operations fill a batch. */
  flush(): void;
  fail(cause: unknown): void;
}

/**
 * The operations of a store that no effect waits for, because a recovery ignores them until a later batch refers to them.
 * They are computed in slices, and reach the disk in order, a few with each batch.
 */
export class BackgroundWrites {
  private readonly environment: Environment;
  private readonly owner: Owner;
  private readonly jobs: Writing[] = [];
  private operations: StorageOperation[] = [];
  private bytes = 0;
  private roomBytes = leastRoomBytes;
  private isDue = false;
  private isStopped = false;
  private pausedAtMilliseconds = 0;
  private changedAtMilliseconds = -Infinity;
  /** The size of the sections' changes since there was last no job. */
  private bytesBehind = 0;
  private rest: Timer | undefined = undefined;

  constructor(environment: Environment, owner: Owner) {
    this.environment = environment;
    this.owner = owner;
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

  private isPaced(): boolean {
    const quietMilliseconds = this.environment.clock.nowMilliseconds() - this.changedAtMilliseconds;
    return quietMilliseconds < busyMilliseconds && this.bytesBehind < mostBytesBehind;
  }

  private work(): void {
    this.isDue = false;
    if (this.owner.isCollecting()) return;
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
      return this.owner.fail(cause);
    }
    this.pausedAtMilliseconds = clock.nowMilliseconds();
    if (this.isFull) this.owner.flush();
    this.resume();
  }
}
