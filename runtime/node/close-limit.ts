import type { Clock } from '../kernel/environment.ts';
import { ResourceError } from '../resources/errors.ts';
import { setLongTimer } from '../timers.ts';

/** The time is counted in steps, so that a process that was suspended does not give up as soon as it resumes. */
const steps = 10;

/** Limits each wait of a closing node, so that one stuck part cannot keep the others open. */
export class CloseLimit {
  private readonly clock: Clock;
  private readonly milliseconds: number;

  constructor(clock: Clock, milliseconds: number) {
    this.clock = clock;
    this.milliseconds = milliseconds;
  }

  /**
   * Settles as `work` does, or rejects with CLOSE_TIMED_OUT.
   * @param what Completes "the node stopped waiting for".
   * @param isExempt The time does not count while this holds, because the work has a limit of its own.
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
