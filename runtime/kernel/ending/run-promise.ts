/**
 * The promise returned by `run()`. It tracks whether the host waits for completion (`await`, `then`) or only for errors
 * (`catch`). A program that exits with idle servers should not get a DeadlockError unless it awaits them.
 */
export class RunPromise<Result> extends Promise<Result> {
  /** Derived promises are ordinary ones. */
  static override get [Symbol.species](): PromiseConstructor {
    return Promise;
  }

  private endIsAwaited = false;
  /** True once any handler is attached. It is true whenever `endIsAwaited` is. */
  private hasHandler = false;

  /** True if a completion handler is attached. */
  get isAwaited(): boolean {
    return this.endIsAwaited;
  }

  /** True if any handler is attached. */
  get isHeard(): boolean {
    return this.hasHandler;
  }

  /** Prevents an unhandled rejection from ending the process. */
  tolerate(): void {
    void super.then(undefined, () => undefined);
  }

  override then<Fulfilled = Result, Rejected = never>(
    onFulfilled?: ((value: Result) => Fulfilled | PromiseLike<Fulfilled>) | null,
    onRejected?: ((reason: unknown) => Rejected | PromiseLike<Rejected>) | null,
  ): Promise<Fulfilled | Rejected> {
    this.hasHandler = true;
    if (typeof onFulfilled === 'function') this.endIsAwaited = true;
    return super.then(onFulfilled, onRejected);
  }
}
