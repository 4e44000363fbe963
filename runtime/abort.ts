/** One listener serves all that wait for the same signal. Node warns about a signal with more than ten. */
const listeners = new WeakMap<AbortSignal, Set<() => void>>();

function announce({ target }: Event): void {
  for (const listener of listeners.get(target as AbortSignal) ?? []) listener();
}

/** Calls `listener` when the signal aborts. Returns a function that unsubscribes. */
export function onAbort(signal: AbortSignal, listener: () => void): () => void {
  const sharing = listeners.get(signal) ?? new Set();
  if (sharing.size === 0) signal.addEventListener('abort', announce);
  listeners.set(signal, sharing.add(listener));
  return () => {
    if (sharing.delete(listener) && sharing.size === 0) signal.removeEventListener('abort', announce);
  };
}
