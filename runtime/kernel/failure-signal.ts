/** Records a permanent failure and notifies listeners. */
export class FailureSignal<Failure extends Error = Error> {
  private readonly listeners = new Set<(failure: Failure) => void>();
  private readonly tell: (callback: () => void) => void;
  private reason: Failure | undefined = undefined;

  /** @param tell Invokes each waiting listener, and may catch its exceptions. */
  constructor(tell: (callback: () => void) => void = (callback) => callback()) {
    this.tell = tell;
  }

  get failure(): Failure | undefined {
    return this.reason;
  }

  /** Calls `listener` once on failure, or immediately if it has already happened. Returns a function that unsubscribes. */
  onFailure(listener: (failure: Failure) => void): () => void {
    if (this.reason !== undefined) listener(this.reason);
    else this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  /** Notifies the listeners of the first failure and ignores later ones. Always returns the first. */
  fail(failure: Failure): Failure {
    if (this.reason !== undefined) return this.reason;
    this.reason = failure;
    const listeners = [...this.listeners];
    this.listeners.clear();
    for (const listener of listeners) this.tell(() => listener(failure));
    return failure;
  }
}
