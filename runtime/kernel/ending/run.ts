/**
 * Decides when the promise of `run()` settles.
 *
 * The end of the archetype is too early: its last changes may not be on disk, and its last output may not have been
 * consumed. A host that exited then would lose them. So the promise resolves in three stages: the archetype ends, its
 * effects are released, and its outlets become idle. A failure at any stage rejects it.
 *
 * If the process runs out of work while the host still awaits the promise, Node would exit in silence. The run rejects
 * with a DeadlockError instead.
 */
import { errorOf } from '../errors.ts';
import type { PendingEffects } from '../durability/pending-effects.ts';
import { RunPromise } from './run-promise.ts';
import type { Environment } from '../environment.ts';

export interface RunOptions {
  readonly environment: Environment;
  readonly pending: PendingEffects;
  /** True if an unhandled error should be a warning instead of ending the process. */
  readonly isTolerant: () => boolean;
  /** Creates the error to report when the host is waiting but nothing more can happen. */
  readonly deadlock: () => Error;
}

/** One run of a context. Its promise settles once, and later calls of `finish` and `fail` change nothing. */
export class Run {
  readonly promise: RunPromise<void>;
  /** Resolves when the archetype has ended and its output has been released, or when it has failed. */
  readonly left: Promise<void>;
  private readonly options: RunOptions;
  private readonly stopListening: (() => void) | undefined;
  private resolve: () => void = () => {};
  private reject: (error: unknown) => void = () => {};
  private leave: () => void = () => {};
  private isSettled = false;

  constructor(options: RunOptions) {
    this.options = options;
    this.promise = new RunPromise<void>((resolve, reject) => {
      this.resolve = resolve;
      this.reject = reject;
    });
    this.left = new Promise((resolve) => (this.leave = resolve));
    this.stopListening = options.environment.onStandstill?.(() => {
      if (this.promise.isAwaited) this.fail(options.deadlock());
    });
  }

  /** Called when the archetype ends. The promise resolves once its output has been released and consumed. */
  finish(): void {
    const { pending } = this.options;
    if (pending.isEmpty) this.settle(this.resolve);
    else {
      pending
        .released()
        .then(() => {
          this.leave();
          return pending.settled();
        })
        .then(
          () => this.settle(this.resolve),
          (error: unknown) => this.fail(error),
        );
    }
  }

  fail(error: unknown): void {
    this.settle(() => {
      this.reject(error);
      if (this.options.isTolerant()) this.tolerate(error);
    });
  }

  /** Turns a rejection that the host does not handle into a warning. */
  private tolerate(error: unknown): void {
    const { environment } = this.options;
    this.promise.tolerate();
    // Give the caller of `run` time to attach a handler.
    environment.defer(() => {
      if (!this.promise.isHeard) environment.warn?.(errorOf(error));
    });
  }

  private settle(outcome: () => void): void {
    if (this.isSettled) return;
    this.isSettled = true;
    this.stopListening?.();
    this.options.pending.end();
    this.leave();
    outcome();
  }
}
