import { currentAsyncContext } from '../../async-context.ts';
import { FailureSignal } from '../../kernel/failure-signal.ts';
import type { Outlet } from '../../kernel/contract/outlet.ts';
import { reasonOf } from '../../kernel/errors.ts';
import { ResourceError } from '../errors.ts';
import { Deque } from '../../deque.ts';

/** The host's callback for each output value. If it returns a promise, the next value waits for it. */
export type Consumer<T> = (value: T) => unknown;

/** Hands values to a host program's consumer, in order and one at a time, until it fails. */
export class ConsumerFeed<T> implements Outlet {
  private readonly consumer: Consumer<T>;
  private readonly consumed: () => void;
  private readonly waiting = new Deque<T>();
  private readonly signal = new FailureSignal<ResourceError>();
  private readonly idleListeners = new Deque<{ readonly after: number; readonly resolve: () => void }>();
  private readonly inHostContext = currentAsyncContext();
  private readonly feedAll = (): void => this.feed();
  private isBusy = false;
  private pushedCount = 0;
  private consumedCount = 0;

  /** @param consumed Called each time the consumer finishes a value. */
  constructor(consumer: Consumer<T>, consumed: () => void) {
    this.consumer = consumer;
    this.consumed = consumed;
  }

  get failure(): ResourceError | undefined {
    return this.signal.failure;
  }

  onFailure(listener: (failure: ResourceError) => void): () => void {
    return this.signal.onFailure(listener);
  }

  whenIdle(): Promise<void> {
    if (this.pushedCount === this.consumedCount) return Promise.resolve();
    return new Promise((resolve, reject) => {
      const stopListening = this.signal.onFailure(reject);
      this.idleListeners.push({
        after: this.pushedCount,
        resolve: () => {
          stopListening();
          resolve();
        },
      });
    });
  }

  /** Hands over no value before `earlier` resolves. It has no effect once the feed is in use, or waits already. */
  startAfter(earlier: Promise<void>): void {
    if (this.pushedCount > 0 || this.isBusy) return;
    this.isBusy = true;
    void earlier.then(() => {
      this.isBusy = false;
      this.inHostContext(this.feedAll);
    });
  }

  push(value: T): void {
    this.pushedCount += 1;
    this.waiting.push(value);
    if (!this.isBusy) this.inHostContext(this.feedAll);
  }

  private feed(): void {
    while (!this.isBusy && this.signal.failure === undefined) {
      const value = this.waiting.shift();
      if (value === undefined) return;
      // The consumer may cause further output while it runs.
      this.isBusy = true;
      try {
        const answer = this.consumer(value);
        if (isThenable(answer)) {
          answer.then(
            () => {
              this.finishOne();
              this.feed();
            },
            (error: unknown) => this.fail(error),
          );
          return;
        }
      } catch (error) {
        this.fail(error);
        return;
      }
      this.finishOne();
    }
  }

  private finishOne(): void {
    this.isBusy = false;
    this.consumedCount += 1;
    this.consumed();
    for (let next = this.idleListeners.at(0); next !== undefined; next = this.idleListeners.at(0)) {
      if (next.after > this.consumedCount) return;
      this.idleListeners.drop(1);
      next.resolve();
    }
  }

  private fail(error: unknown): void {
    const message = `the consumer of an output channel failed: ${reasonOf(error)}`;
    this.signal.fail(new ResourceError('RESOURCE_CONSUMER_FAILED', message, { cause: error }));
  }
}

function isThenable(answer: unknown): answer is PromiseLike<unknown> {
  return (
    typeof answer === 'object' && answer !== null && 'then' in answer && typeof answer.then === 'function'
  );
}
