import { CheckerError } from '../errors.ts';
import type { Verdict } from './outcome.ts';
import type { Spill } from './state-deque.ts';

/** The search needs more memory than the process can get. This is not a bug. */
export class OutOfMemory extends CheckerError {
  constructor(what: string, options?: ErrorOptions) {
    super('OUT_OF_MEMORY', `out of memory: ${what}`, options);
  }
}

/** True if an array could not be allocated. Only the message distinguishes this from other RangeErrors. */
export function isAllocationFailure(error: unknown): boolean {
  return error instanceof RangeError && error.message.includes('allocation failed');
}

/** Runs an action, and turns an allocation failure into an OutOfMemory error that names `what`. */
export async function describingOutOfMemory<T>(what: () => string, action: () => T | Promise<T>): Promise<T> {
  try {
    return await action();
  } catch (error) {
    if (isAllocationFailure(error)) throw new OutOfMemory(what(), { cause: error });
    throw error;
  }
}

/** The next capacity of a full array: double its length, up to `most`. Throws OutOfMemory at the limit. */
export function lengthAfter(length: number, most: number, what: string): number {
  if (length >= most) throw new OutOfMemory(`there are more than ${most} ${what}`);
  return Math.min(length * 2, most);
}

/** Asks the host whether a search must stop. The edges of its graph, if it keeps one, will be copied when they grow. */
export function shortageOf(
  spill: Spill | undefined,
  visited: Readonly<Record<'size' | 'bytes' | 'growthBytes', number>>,
  edgeBytes: number,
): string | undefined {
  // The ancestry takes eight bytes per state.
  return spill?.shortage?.(visited.bytes + 8 * visited.size, visited.growthBytes + edgeBytes);
}

/** True if the search stopped because memory or disk ran out. */
export function isShortage(verdict: Verdict): boolean {
  return verdict.kind === 'incomplete' && verdict.shortage !== undefined;
}
