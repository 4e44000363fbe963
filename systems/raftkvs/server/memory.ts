import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import { flaggedHeapBytes } from '../../../runtime/heap-limit.ts';

const mebibyte = 1024 * 1024;

/** Limits, in bytes, that together fit a server's heap. */
export interface MemoryBudget {
  /** A follower that receives a snapshot holds the data twice. */
  readonly quotaBytes: number;
  /** A snapshot is due when the log reaches this size. The snapshot may hold as much in overwritten values. */
  readonly logBytes: number;
  /** Long values may fill the log up to this size. With less, each snapshot would store them all again in the history. */
  readonly bulkyLogBytes: number;
  /** The log may grow to this size for a follower that is catching up. */
  readonly heldLogBytes: number;
  /** Messages that were received and not yet handled. */
  readonly mailboxBytes: number;
}

export function memoryBudget(heapBytes: number = usableHeapBytes()): MemoryBudget {
  const share = (parts: number, mostMebibytes: number): number =>
    Math.min(Math.ceil(heapBytes / parts / mebibyte), mostMebibytes) * mebibyte;
  return {
    quotaBytes: share(5, Infinity),
    logBytes: share(32, 32),
    bulkyLogBytes: share(32, 128),
    heldLogBytes: share(16, 256),
    mailboxBytes: share(16, 160),
  };
}

/** The room for lasting objects. V8's own figure includes the young generation, which matters for a small heap. */
function usableHeapBytes(): number {
  const flagged = flaggedHeapBytes() ?? Infinity;
  const limits = [flagged, getHeapStatistics().heap_size_limit, process.constrainedMemory(), totalmem()];
  return Math.min(...limits.filter((bytes) => bytes > 0));
}
