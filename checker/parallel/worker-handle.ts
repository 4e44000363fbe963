import { Hand } from './worker-pool.ts';

/** Threads that start while the main thread builds the model. The owner must call `end`, even if a search took them. */
export class Crew {
  readonly #hands: Hand[];

  /** `workers` includes the calling thread. */
  constructor(workers: number) {
    this.#hands = Array.from({ length: workers - 1 }, (_, before) => new Hand(before + 1));
  }

  /** Hands the threads over. Returns undefined if their number does not match, or if they were already taken. */
  take(workers: number): readonly Hand[] | undefined {
    return workers > 1 && this.#hands.length === workers - 1 ? this.#hands.splice(0) : undefined;
  }

  /** Terminates the threads unless they were taken. */
  async end(): Promise<void> {
    await Promise.all(this.#hands.map(({ thread }) => thread.terminate()));
  }
}
