/** The search needs more memory than the process can get. This is not a bug. */
export class OutOfMemory extends Error {
  constructor(what: string, options?: ErrorOptions) {
    super(`out of memory: ${what}`, options);
    this.name = 'OutOfMemory';
  }
}

/** True if an array could not be allocated. Only the message distinguishes this from other RangeErrors. */
export function isAllocationFailure(error: unknown): boolean {
  return error instanceof RangeError && error.message.includes('allocation failed');
}

/** Runs an action, and turns an allocation failure into an OutOfMemory error that names `what`. */
export async function tellingMemory<T>(what: () => string, action: () => T | Promise<T>): Promise<T> {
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
