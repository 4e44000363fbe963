/** Waits that an AbortSignal ends, on the injected clock. */
import type { Clock } from 'mpcal-ts/runtime';
import { pause } from '../../shared/pause.ts';
import { codeOf } from '../../shared/text.ts';

const retryMilliseconds = 50;

/** Calls `listener` when the signal aborts, or at once if it has. Returns a function that unsubscribes. */
export function onAbort(signal: AbortSignal | undefined, listener: (reason: unknown) => void): () => void {
  const notify = (): void => listener(signal?.reason);
  if (signal?.aborted === true) notify();
  else signal?.addEventListener('abort', notify, { once: true });
  return () => signal?.removeEventListener('abort', notify);
}

/** Settles like `work`, unless the signal aborts first. The work itself continues. */
export function unlessAborted<Result>(
  signal: AbortSignal | undefined,
  work: Promise<Result>,
): Promise<Result> {
  return new Promise((resolve, reject) => {
    const unsubscribe = onAbort(signal, reject);
    void work.then(resolve, reject).finally(unsubscribe);
  });
}

/**
 * Repeats a request until it gets an answer or the signal aborts. The request must be safe to take effect twice.
 * @param patience Once it has aborted, a request that fails is not repeated.
 */
export async function persistently<Result>(
  clock: Clock,
  signal: AbortSignal,
  request: () => Promise<Result>,
  patience?: AbortSignal,
): Promise<Result> {
  for (;;) {
    signal.throwIfAborted();
    try {
      return await unlessAborted(signal, request());
    } catch (error) {
      const isPassing = codeOf(error) === 'RAFTKVS_NO_ANSWER' || codeOf(error) === 'RAFTKVS_BUSY';
      if (!isPassing || patience?.aborted === true) throw error;
    }
    await pause(clock, retryMilliseconds, signal);
  }
}
