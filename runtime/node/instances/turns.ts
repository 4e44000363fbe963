/** Ways to wait, by the id of an instance. An id that nobody waits for takes no memory. */
import { onAbort } from '../../abort.ts';

/** Runs the actions for one id one after the other, in the order of their arrival. */
export class Turns {
  private readonly last = new Map<string, Promise<void>>();

  take<Result>(id: string, action: () => Promise<Result>): Promise<Result> {
    const result = this.last.get(id)?.then(action) ?? action();
    const end = (): void => {
      if (this.last.get(id) === turn) this.last.delete(id);
    };
    const turn = result.then(end, end);
    this.last.set(id, turn);
    return result;
  }

  /** Resolves when the actions that have arrived for these ids have ended. */
  async taken(isMeant: (id: string) => boolean): Promise<void> {
    await Promise.all([...this.last].flatMap(([id, turn]) => (isMeant(id) ? [turn] : [])));
  }
}

/** A turn may wait long for the storage, but its caller need not. */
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

  add(id: string, signal: AbortSignal | undefined): Promise<Result> {
    signal?.throwIfAborted();
    const others = this.waiting.get(id) ?? new Set();
    let waiter: Waiter<Result>;
    const result = new Promise<Result>((resolve, reject) => others.add((waiter = { resolve, reject })));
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
