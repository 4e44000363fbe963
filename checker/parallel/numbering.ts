import { NO_PARENT } from '../search/index.ts';

/**
 * Assigns state ids to workers. Ids below `before` belong to the resumed checkpoint. Worker w uses before + w, before +
 * w + workers, and so on.
 */
export class Numbering {
  readonly before: number;
  readonly workers: number;

  constructor(before: number, workers: number) {
    this.before = before;
    this.workers = workers;
  }

  /** The numbering for a worker's Explorer. */
  of(worker: number): { readonly stride: number; readonly offset: number } {
    return { stride: this.workers, offset: this.before + worker };
  }

  isEarlier(id: number): boolean {
    return id < this.before;
  }

  /** The worker that assigned the id, which must not come from the checkpoint. */
  workerOf(id: number): number {
    return (id - this.before) % this.workers;
  }

  /** The index of the id in that worker's ancestry. */
  placeOf(id: number): number {
    return Math.floor((id - this.before) / this.workers);
  }

  /**
   * Maps ids to a contiguous range, given each worker's state count. Checkpoint ids come first, then each worker's in
   * turn. NO_PARENT and OUTSIDE, which are one number, stay.
   */
  withoutGaps(given: readonly number[]): (id: number) => number {
    const starts: number[] = [];
    let start = this.before;
    for (const count of given) {
      starts.push(start);
      start += count;
    }
    return (id) =>
      this.isEarlier(id) || id === NO_PARENT ? id : (starts[this.workerOf(id)] as number) + this.placeOf(id);
  }
}
