/**
 * `node.close()` must always end, but it waits for disks and for the host's own resources, and either can hang. So each
 * of its waits has a time limit, after which the node goes on to close its other parts. The stuck work is only
 * abandoned, since a promise cannot be cancelled.
 */
import type { Clock } from '../kernel/environment.ts';
import { ResourceError } from '../resources/errors.ts';
import { setLongTimer } from '../timers.ts';

/** The time is counted in steps, so that a process that was suspended does not give up as soon as it resumes. */
const steps = 10;

/** The option `closeTimeoutMilliseconds`. Each call of `within` gets the whole time. */
export class CloseLimit {
  private readonly clock: Clock;
  private readonly milliseconds: number;

  constructor(clock: Clock, milliseconds: number) {
    this.clock = clock;
    this.milliseconds = milliseconds;
  }

  /**
   * Settles as `work` does, or rejects with CLOSE_TIMED_OUT.
   * @param what Completes the sentence "the closing node stopped waiting for ...".
   * @param isExempt True while the work has a limit of its own. The count starts again when it becomes false.
   */
  within(work: Promise<unknown>, what: string, isExempt = (): boolean => false): Promise<void> {
    return new Promise((resolve, reject) => {
      let left = steps;
      const wait = () => setLongTimer(this.clock, this.milliseconds / steps, step);
      const step = (): void => {
        left = isExempt() ? steps : left - 1;
        if (left > 0) timer = wait();
        else reject(this.timeout(what));
      };
      let timer = wait();
      void work.finally(() => timer.cancel()).then(() => resolve(), reject);
    });
  }

  private timeout(what: string): ResourceError {
    return new ResourceError(
      'CLOSE_TIMED_OUT',
      `after ${this.milliseconds} ms, the closing node stopped waiting for ${what}. Its last changes may be lost. To wait longer, raise closeTimeoutMilliseconds.`,
    );
  }
}
