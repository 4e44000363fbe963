import { TlaEvaluationError } from './errors.ts';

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

/**
 * Computes a value now, because a later write would change it. Like `lazy`, it fails only if the value is used, so
 * `with (first = queue[1])` may stand before the test for an empty queue.
 */
export function evaluatedEarly<T>(compute: () => T): () => T {
  try {
    const value = compute();
    return () => value;
  } catch (error) {
    if (!(error instanceof TlaEvaluationError)) throw error;
    return () => {
      throw error;
    };
  }
}
