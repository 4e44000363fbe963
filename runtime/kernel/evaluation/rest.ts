import type { Environment } from '../environment.ts';

/**
 * A time in which a label does not wait for slow accesses, so that its other choices get their share of the time.
 *
 * A rest alone could starve a fair branch. If this loop runs once a second, its vain wait for the first file causes a rest,
 * and the last file always falls into that:
 *
 *     look: while (i <= Len(Paths)) either { await files[Paths[i]] = "ready"; goto Done } or { i := i + 1 }
 *
 * So each rest makes an exception for at most one attempt of a fair branch, which it draws at random. The caller lengthens
 * the rest for that wait, so the share stays the same.
 */
export class Rest {
  private readonly environment: Pick<Environment, 'random'>;
  private endMilliseconds = -Infinity;
  /** The fair attempts that this rest has met. Until it meets the first, those of the one before it. */
  private attempts = 1;
  /** The number of the attempt that may wait. Undefined until this rest meets one. */
  private exception: number | undefined = undefined;

  constructor(environment: Pick<Environment, 'random'>) {
    this.environment = environment;
  }

  get untilMilliseconds(): number {
    return this.endMilliseconds;
  }

  /** Called after a wait. One that has begun during the rest only lengthens it, and so earns no further exception. */
  extend(waitedSinceMilliseconds: number, untilMilliseconds: number): void {
    if (waitedSinceMilliseconds >= this.endMilliseconds) this.exception = undefined;
    this.endMilliseconds = Math.max(this.endMilliseconds, untilMilliseconds);
  }

  /** Called for each delayed attempt of a fair branch during the rest. */
  makesException(): boolean {
    if (this.exception === undefined) {
      // Half of the draws fall among as many attempts as the last rest has met. But each later one has a chance too.
      const draw = this.environment.random();
      this.exception = 1 + Math.floor((this.attempts * draw) / (1 - draw));
      this.attempts = 0;
    }
    this.attempts += 1;
    return this.attempts === this.exception;
  }
}
