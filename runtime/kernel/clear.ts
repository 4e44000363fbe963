/**
 * Empties an array that will be refilled soon. Setting `length = 0` calls out of optimised code and frees the backing
 * store, which was a large part of the cost of a critical section.
 */
export function clear(array: unknown[]): void {
  while (array.length > 0) array.pop();
}
