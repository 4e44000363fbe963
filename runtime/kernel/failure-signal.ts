/**
 * Records a permanent failure and notifies listeners. Unlike a rejected promise it does so synchronously, and a
 * listener can unsubscribe, so a long-lived store does not keep every context that has used it.
 */
export class FailureSignal<Failure extends Error = Error> {
  /** Empty once `reason` is set. */
  private readonly listeners = new Set<(failure: Failure) => void>();
  private readonly runListener: (callback: () => void) => void;
  /** The first failure. It never changes afterwards. */
  private reason: Failure | undefined = undefined;

  /** @param runListener Invokes each waiting listener, and may catch its exceptions. */
  constructor(runListener: (callback: () => void) => void = (callback) => callback()) {
    this.runListener = runListener;
  }

  get failure(): Failure | undefined {
    return this.reason;
  }

  /**
   * Calls `listener` once on failure, or immediately if it has already happened. Returns a function that unsubscribes.
   */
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
    for (const listener of listeners) this.runListener(() => listener(failure));
    return failure;
  }
}
