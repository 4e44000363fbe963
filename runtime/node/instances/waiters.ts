/**
 * `instances.wait(id)` may wait for months, and must not keep the instance in memory meanwhile. So the waiting callers
 * are kept apart from the stays, by id. An id that nobody waits for takes no memory. Waiters are not stored, and end
 * with the process.
 */
import { onAbort } from '../../abort.ts';

/** Settles as `work` does, or rejects when `signal` aborts. The work goes on: it may be waiting for the storage. */
export function unlessAborted<Result>(work: Promise<Result>, signal: AbortSignal): Promise<Result> {
  return new Promise((resolve, reject) => {
    void work.then(resolve, reject).finally(onAbort(signal, () => reject(signal.reason as Error)));
  });
}

interface Waiter<Result> {
  readonly resolve: (result: Result) => void;
  readonly reject: (error: unknown) => void;
}

export class Waiters<Result> {
  private readonly waiting = new Map<string, Set<Waiter<Result>>>();

  get ids(): string[] {
    return [...this.waiting.keys()];
  }

  /** Waits until `resolve` or `reject` is called for `id`, or `signal` aborts. */
  add(id: string, signal: AbortSignal | undefined): Promise<Result> {
    signal?.throwIfAborted();
    const others = this.waiting.get(id) ?? new Set();
    let waiter: Waiter<Result>;
    const result = new Promise<Result>((resolve, reject) => {
      waiter = { resolve, reject };
      others.add(waiter);
    });
    this.waiting.set(id, others);
    if (signal === undefined) return result;
    const stopListening = onAbort(signal, () => {
      others.delete(waiter);
      if (others.size === 0 && this.waiting.get(id) === others) this.waiting.delete(id);
      waiter.reject(signal.reason);
    });
    return result.finally(stopListening);
  }

  resolve(id: string, result: Result): void {
    for (const waiter of this.take(id)) waiter.resolve(result);
  }

  reject(id: string, error: () => Error): void {
    for (const waiter of this.take(id)) waiter.reject(error());
  }

  private take(id: string): Iterable<Waiter<Result>> {
    const waiters = this.waiting.get(id) ?? [];
    this.waiting.delete(id);
    return waiters;
  }
}
