import type { Clock } from 'mpcal-ts/runtime';

/**
 * Resolves after a time, or rejects with the reason of `signal`.
 * @param begin Runs at once, and gets a function that ends the pause early.
 */
export function pause(
  clock: Clock,
  milliseconds: number,
  signal?: AbortSignal,
  begin?: (finish: () => void) => void,
): Promise<void> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const finish = (): void => {
      timer.cancel();
      signal?.removeEventListener('abort', finish);
      if (signal?.aborted === true) reject(signal.reason);
      else resolve();
    };
    const timer = clock.setTimer(milliseconds, finish);
    signal?.addEventListener('abort', finish);
    begin?.(finish);
  });
}
