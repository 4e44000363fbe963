/** Repeats a job on demand, one round at a time. All demands during a round share the next one. */
export class Rounds {
  private readonly job: () => Promise<unknown>;
  private last: Promise<unknown> = Promise.resolve();
  private isDue = false;

  /** @param job Must not reject. */
  constructor(job: () => Promise<unknown>) {
    this.job = job;
  }

  /** Resolves at the end of a round that begins after this call. */
  next(): Promise<unknown> {
    if (this.isDue) return this.last;
    this.isDue = true;
    return (this.last = this.last.then(() => {
      this.isDue = false;
      return this.job();
    }));
  }
}
