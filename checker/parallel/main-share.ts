import type {
  FingerprintSet,
  GrowingVariable,
  SearchProgress,
  Supervised,
  Supervision,
} from '../search/index.ts';
import type { Control } from './control.ts';
import type { DoneMessage } from './messages.ts';
import type { Member } from './saving.ts';
import type { Searcher } from './searcher.ts';
import { startPolicy } from './starting.ts';
import type { WorkerPool } from './worker-pool.ts';

/** The longest that the main thread may block on other workers, since it must handle signals. */
const PATIENCE_MILLISECONDS = 20;

/** The workers of a search that has ended. An entry is undefined if the worker never joined. */
export type Members = readonly ((Member & DoneMessage) | undefined)[];

/** The main thread's share of a search. It also starts and stops the other workers. */
export class MainShare implements Supervised<Members> {
  readonly #searcher: Searcher;
  readonly #pool: WorkerPool;
  readonly #control: Control;
  readonly #visited: FingerprintSet;
  readonly #needsHelp: ReturnType<typeof startPolicy>;

  constructor(
    searcher: Searcher,
    pool: WorkerPool,
    control: Control,
    visited: FingerprintSet,
    aloneMilliseconds: number,
  ) {
    this.#searcher = searcher;
    this.#pool = pool;
    this.#control = control;
    this.#visited = visited;
    this.#needsHelp = startPolicy(aloneMilliseconds);
  }

  get progress(): SearchProgress {
    this.#searcher.publish();
    return { ...this.#control.published(), distinct: this.#visited.size, depth: this.#control.level };
  }

  growing(): readonly GrowingVariable[] {
    return this.#searcher.growth?.growing() ?? [];
  }

  advance(states: number, generated: number): boolean {
    return this.#searcher.advance(states, generated, PATIENCE_MILLISECONDS);
  }

  tend(elapsedMilliseconds: number): void {
    const pool = this.#pool;
    pool.throwIfFailed();
    if (!pool.isStarted && this.#needsHelp(elapsedMilliseconds, this.#control.published().queued))
      pool.start();
  }

  stop(): void {
    this.#control.stop();
  }

  async outcome(): Promise<Members> {
    const results = [this.#searcher.result(), ...(await this.#pool.results(this.#control))];
    this.#visited.refresh();
    return results.map(
      (result, worker) =>
        result && {
          ...result,
          part: (part, from) =>
            worker === 0 ? this.#searcher.part(part, from) : this.#pool.part(worker, part, from),
        },
    );
  }

  /**
   * Stops all workers, runs the action, and restarts them. If one has its own reason to stop, the search ends instead,
   * and the result is undefined.
   */
  async interrupt<Result>(
    supervision: Supervision,
    action: (members: Members) => Promise<Result>,
  ): Promise<Result | undefined> {
    this.stop();
    while (!this.advance(1, 1)) {
      await supervision.pause();
      this.#pool.throwIfFailed();
    }
    const members = await this.outcome();
    if (members.some((member) => (member?.findingAt ?? member?.shortage) !== undefined)) return undefined;
    const result = await action(members);
    await this.#pool.restart(this.#control);
    this.#searcher.restart();
    return result;
  }
}
