/**
 * Computes a value on first use and caches it, for LET definitions and operator arguments. An exception is not cached,
 * so the next call runs the computation again.
 */
export function lazy<T>(compute: () => T): () => T {
  let pending: (() => T) | undefined = compute;
  let value: T | undefined;
  return () => {
    if (pending !== undefined) {
      value = pending();
      pending = undefined;
    }
    return value as T;
  };
}
