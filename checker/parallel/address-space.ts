/** The limit of `ulimit -v`, which batch systems set. It counts memory that is only reserved, and V8 reserves much. */
import { existsSync, readFileSync } from 'node:fs';

/** V8 would reserve 512 MB in each thread for its machine code. */
export const CODE_MEGABYTES_PER_THREAD = 128;
/** A thread reserves about this much when it starts, including the room for its code. */
const BYTES_PER_THREAD = 700 * 2 ** 20;

/** Undefined if there is no limit, or the system is not Linux. */
export function addressSpaceLimit(): number | undefined {
  return processFigure('limits', /^Max address space +(\d+)/m);
}

export function mappedBytes(): number {
  return 1024 * (processFigure('status', /^VmSize:\s+(\d+)/m) ?? 0);
}

/** The most that the visited set may reserve. V8 aborts the process if a thread finds no room to start, or to grow its heap. */
export function reservableBytes(threads: number): number {
  const limit = addressSpaceLimit();
  return limit === undefined ? Infinity : (limit - mappedBytes() - threads * BYTES_PER_THREAD) / 2;
}

/** A number from one of Linux's files about this process. Undefined on other systems, and for "unlimited". */
function processFigure(file: 'limits' | 'status', pattern: RegExp): number | undefined {
  const path = `/proc/self/${file}`;
  const digits = existsSync(path) ? pattern.exec(readFileSync(path, 'utf8'))?.[1] : undefined;
  return digits === undefined ? undefined : Number(digits);
}
