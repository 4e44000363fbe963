/** Defers costly work to its first use. The returned function calls `make` until that has given a result, and keeps it. */
export function once<T extends object>(make: () => T): () => T {
  let made: T | undefined;
  return () => (made ??= make());
}
