/** Keeps a search within the memory and the disk that the process can get. */
import { existsSync, statSync, statfsSync } from 'node:fs';
import { freemem, tmpdir, totalmem } from 'node:os';
import { getHeapSpaceStatistics, getHeapStatistics } from 'node:v8';
import { grouped } from '../../compiler/internals.ts';
import { flaggedHeapBytes } from '../../runtime/heap-limit.ts';
import { OutOfMemory } from '../search/index.ts';
import type { BlockStore, Spill } from '../search/index.ts';
import { addressSpaceLimit, mappedBytes } from './address-space.ts';
import { BlockStoreFailure, FileBlockStore } from './file-block-store.ts';
import type { SpillPlan } from './messages.ts';

const MEGABYTE = 2 ** 20;
/** Beyond this share of the heap, the garbage collector thrashes. At the second, V8 may abort the process. */
const HEAP_SHARE_TO_SPILL = 0.5;
const HEAP_SHARE_TO_STOP = 0.75;
/** The search for cycles may follow a search that has filled the heap. It keeps its own data outside. */
const HEAP_SHARE_TO_STOP_CYCLES = 0.8;
/** The visited set cannot spill, so it gets most of the memory. */
const MEMORY_SHARE_TO_SPILL = 0.25;
const SAMPLE_MILLISECONDS = 10;
/** In a sandbox, asking for the resident size takes half a millisecond. So a search that is far from all limits asks less often. */
const SAMPLES_PER_READING_OF_SMALL_SEARCH = 10;

/** The memory of the machine, or of the container if that is less. */
function capacityBytes(): number {
  return Math.min(totalmem(), process.constrainedMemory() || Infinity);
}

/** The limit of the old generation. V8 tells only its sum with the young one, which by default adds up to 5 %. */
function heapLimitBytes(): number {
  return flaggedHeapBytes() ?? getHeapStatistics().heap_size_limit * 0.95;
}

/** The used part of V8's old generation. Bun has no V8, so only the memory of the process limits its search. */
function oldHeapBytes(): number {
  if ('bun' in process.versions) return 0;
  const old = getHeapSpaceStatistics().filter(({ space_name: name }) => !name.startsWith('new_'));
  return old.reduce((sum, { space_used_size: used }) => sum + used, 0);
}

/**
 * Plans spilling to the temporary folder. `grantedBytes` replaces the default threshold. `checkpointFolder` must keep
 * room for a checkpoint.
 */
export function spillPlanFor(grantedBytes?: number, checkpointFolder?: string): SpillPlan {
  const directory = tmpdir();
  const sharesDisk =
    checkpointFolder !== undefined &&
    existsSync(directory) &&
    statSync(directory).dev === statSync(checkpointFolder).dev;
  return {
    directory,
    heapBytesPerWorker: heapLimitBytes() * HEAP_SHARE_TO_SPILL,
    processBytes: grantedBytes,
    // A checkpoint holds the spilled states again, and the visited set.
    leavesDiskBytes: sharesDisk ? (freeDiskBytes(directory) * 2) / 3 : 0,
  };
}

function freeDiskBytes(directory: string): number {
  const { bavail, bsize } = statfsSync(directory);
  return bavail * bsize;
}

const megabytes = (bytes: number): string => `${grouped(bytes / MEGABYTE)} MB`;

/** One thread's spill file, which is created on first use, and its watch on the memory. */
export class MemoryGuard implements Spill {
  readonly store: BlockStore = { write: (bytes) => this.#write(bytes), take: (handle) => this.#take(handle) };
  readonly #plan: SpillPlan;
  readonly #worker: number;
  readonly #capacity = capacityBytes();
  /** Left free for stopping and saving, whose garbage takes about 100 MB. */
  readonly #reserve = Math.min(this.#capacity / 3, 100 * MEGABYTE + this.#capacity / 50);
  readonly #heapLimit = heapLimitBytes();
  readonly #addressSpace = addressSpaceLimit();
  #file: FileBlockStore | undefined;
  #diskFailure: string | undefined;
  /** The blocks that the disk did not take, under negative handles. */
  readonly #kept = new Map<number, Uint8Array>();
  #lastKept = 0;
  #visitedBytes = 0;
  #sampledAt = -Infinity;
  #samples = 0;
  #sample = { resident: 0, free: Infinity, heap: 0 };

  constructor(plan: SpillPlan, worker = 0) {
    this.#plan = plan;
    this.#worker = worker;
  }

  /** Throws OutOfMemory if half of the reserve is gone. That happens only where a search cannot stop, as in Init. */
  memoryIsShort(): boolean {
    const { resident, free, heap } = this.#measure();
    if (free < -this.#reserve / 2) throw new OutOfMemory(`the process uses ${megabytes(resident)}`);
    const { heapBytesPerWorker, processBytes } = this.#plan;
    // Spilling halves the speed, so it waits until the frontier is large. Its arrays may double at any time.
    const mayMove = resident - this.#visitedBytes;
    const isOver =
      processBytes === undefined ? mayMove > this.#capacity * MEMORY_SHARE_TO_SPILL : resident > processBytes;
    return this.#diskFailure === undefined && (isOver || mayMove > free || heap > heapBytesPerWorker);
  }

  shortage(visitedBytes: number | undefined, growthBytes: number): string | undefined {
    const isOfSearch = visitedBytes !== undefined;
    this.#visitedBytes = visitedBytes ?? this.#visitedBytes;
    const { resident, free, heap } = this.#measure();
    const disk =
      this.#diskFailure === undefined || !isOfSearch
        ? undefined
        : `Queued states cannot spill to ${this.#plan.directory}: ${this.#diskFailure}.\nSet TMPDIR to a folder with more room.`;
    if (heap > this.#heapLimit * (isOfSearch ? HEAP_SHARE_TO_STOP : HEAP_SHARE_TO_STOP_CYCLES))
      return `Node's heap is full.\nRaise its limit with NODE_OPTIONS=--max-old-space-size=MEGABYTES.`;
    if (free + (isOfSearch ? 0 : this.#reserve / 3) >= growthBytes)
      return this.#plan.processBytes === undefined ? undefined : disk;
    const remedy = disk ?? 'Use a smaller model or a larger machine. TLC can keep visited states on disk.';
    return `The memory is nearly full: the process uses ${megabytes(resident)}.\n${remedy}`;
  }

  close(): void {
    this.#file?.close();
  }

  #measure(): { resident: number; free: number; heap: number } {
    const now = performance.now();
    if (now - this.#sampledAt < SAMPLE_MILLISECONDS) return this.#sample;
    this.#sampledAt = now;
    const isDue = this.#samples % SAMPLES_PER_READING_OF_SMALL_SEARCH === 0 || !this.#isFarFromLimits();
    const resident = isDue ? process.memoryUsage.rss() : this.#sample.resident;
    this.#samples += 1;
    this.#sample = { resident, free: this.#freeBytes(resident) - this.#reserve, heap: oldHeapBytes() };
    return this.#sample;
  }

  #isFarFromLimits(): boolean {
    return this.#sample.resident < Math.min(this.#capacity, this.#plan.processBytes ?? Infinity) / 10;
  }

  #freeBytes(resident: number): number {
    // Only Linux counts its caches as free. A small search is not to blame for a full machine.
    const isLarge = process.platform === 'linux' && resident > this.#capacity / 10;
    const mapped = this.#addressSpace && mappedBytes();
    // The reserve grows with the machine, but this limit does not.
    const unmapped = (this.#addressSpace ?? Infinity) - (mapped ?? 0) + this.#capacity / 50;
    return Math.min(this.#capacity - resident, isLarge ? freemem() : Infinity, unmapped);
  }

  /** Never fails, so that the search stays consistent and can be saved. */
  #write(bytes: Uint8Array): number {
    const { directory, leavesDiskBytes = 0 } = this.#plan;
    try {
      this.#file ??= new FileBlockStore(directory, `worker-${this.#worker}`);
      const isAllowed = this.#file.canReuse(bytes.byteLength) || freeDiskBytes(directory) >= leavesDiskBytes;
      if (isAllowed) return this.#file.write(bytes);
      this.#diskFailure ??= 'the checkpoint needs the rest';
    } catch (error) {
      if (!(error instanceof BlockStoreFailure)) throw error;
      // The system's message looks like "ENOSPC: no space left on device, write".
      this.#diskFailure ??= /\bE[A-Z]+: ([^,]+)/.exec(error.message)?.[1] ?? error.message;
    }
    this.#kept.set(--this.#lastKept, bytes);
    return this.#lastKept;
  }

  #take(handle: number): Uint8Array {
    const bytes = this.#kept.get(handle) ?? (this.#file as FileBlockStore).take(handle);
    this.#kept.delete(handle);
    return bytes;
  }
}
