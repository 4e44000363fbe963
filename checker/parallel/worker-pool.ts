import { MessageChannel } from 'node:worker_threads';
import type { MessagePort } from 'node:worker_threads';
import type { InputListener } from '../search/index.ts';
import type { Control } from './control.ts';
import type { DoneMessage, Origin, WorkerTask } from './messages.ts';
import type { ModelRecipe } from './recipe.ts';
import { encodeRecipe } from './recipe-bytes.ts';
import type { SharePart } from './saving.ts';
import { WorkerHandle } from './worker-handle.ts';

/** The parameters that all workers of a search share. */
export interface PoolPlan extends Omit<WorkerTask, 'worker' | 'channels'> {
  readonly recipe: ModelRecipe;
  /** Receives the files and environment variables that workers read. */
  readonly onRead?: InputListener | undefined;
  /** Receives the lines that workers print. */
  readonly print?: ((line: string) => void) | undefined;
}

/** All workers of a search except worker 0, which is the calling thread. Each has its own thread and model. */
export class WorkerPool {
  readonly #workers: number;
  #plan: PoolPlan | undefined;
  /** `#channels[a][b]` is worker a's port to worker b. */
  #channels: readonly (readonly (MessagePort | undefined)[])[] = [];
  readonly #handles: WorkerHandle[] = [];
  #isStarted = false;

  /** `workers` includes the calling thread. */
  constructor(workers: number) {
    this.#workers = workers;
  }

  /** Creates the threads, which can load their code while the calling thread builds the model. */
  spawn(): this {
    for (let worker = this.#handles.length + 1; worker < this.#workers; worker += 1)
      this.#handles.push(new WorkerHandle(worker));
    return this;
  }

  /** A pool serves one search. */
  isFreeFor(workers: number): boolean {
    return this.#plan === undefined && workers === this.#workers;
  }

  assign(plan: PoolPlan): void {
    this.#plan = plan;
    const workers = this.#workers;
    const channels: (MessagePort | undefined)[][] = Array.from({ length: workers }, () =>
      Array.from({ length: workers }, () => undefined),
    );
    for (let a = 0; a < workers; a++)
      for (let b = a + 1; b < workers; b++) {
        const { port1, port2 } = new MessageChannel();
        (channels[a] as (MessagePort | undefined)[])[b] = port1;
        (channels[b] as (MessagePort | undefined)[])[a] = port2;
      }
    this.#channels = channels;
  }

  get isStarted(): boolean {
    return this.#isStarted;
  }

  taskOf(worker: number): WorkerTask {
    const { recipe: _recipe, onRead: _onRead, print: _print, ...shared } = this.#plan as PoolPlan;
    return { ...shared, worker, channels: this.#channels[worker] ?? [] };
  }

  /** Sends out the tasks. Each thread joins the search as soon as its model is ready. */
  start(): void {
    const { recipe, print, onRead } = this.#plan as PoolPlan;
    const sent = encodeRecipe(recipe);
    this.spawn();
    this.#isStarted = true;
    for (const handle of this.#handles) handle.begin(this.taskOf(handle.worker), sent, print, onRead);
  }

  /** @throws WorkerFailure if a thread has reported a failure */
  throwIfFailed(): void {
    for (const { failure } of this.#handles) if (failure !== undefined) throw failure;
  }

  /**
   * The results of a finished search, starting with worker 1. A worker that never joined has the result undefined.
   * @throws WorkerFailure
   */
  results(control: Control): Promise<(DoneMessage | undefined)[]> {
    return Promise.all(
      this.#handles.map(({ worker, done }) => (control.hasJoined(worker) ? done : undefined)),
    );
  }

  /**
   * Continues a stopped search. The calling thread must have ended its share.
   * @throws WorkerFailure
   */
  async restart(control: Control): Promise<void> {
    let ended: readonly WorkerHandle[];
    // A worker that joins a stopped search ends at once, and needs a restart too.
    do {
      const results = await this.results(control);
      ended = this.#handles.filter((_, index) => results[index] !== undefined);
      this.throwIfFailed();
    } while (!control.restart(ended.length + 1));
    for (const handle of ended) handle.restart();
  }

  /**
   * Looks up an index in a worker's ancestry.
   * @throws WorkerFailure
   */
  async origin(worker: number, index: number): Promise<Origin> {
    const answer = await this.#handle(worker).ask({ kind: 'origin', index });
    if (answer.kind !== 'origin')
      throw new Error(`a worker was asked for an origin and gave a ${answer.kind}`);
    return answer;
  }

  /**
   * Fetches one part of a stopped worker's checkpoint data. A part that is fetched to its end can be fetched again.
   * @throws WorkerFailure
   */
  async *part(worker: number, part: SharePart, from = 0): AsyncGenerator<Uint8Array> {
    for (;;) {
      const answer = await this.#handle(worker).ask({ kind: 'piece', part, from });
      if (answer.kind !== 'piece')
        throw new Error(`a worker was asked for a piece and gave an ${answer.kind}`);
      if (answer.piece === undefined) return;
      yield answer.piece;
    }
  }

  #handle(worker: number): WorkerHandle {
    return this.#handles[worker - 1] as WorkerHandle;
  }

  /** Terminates the threads, even if they are busy. */
  async end(): Promise<void> {
    await Promise.all(this.#handles.map(({ thread }) => thread.terminate()));
    const unused = this.isStarted ? this.#channels.slice(0, 1) : this.#channels;
    for (const channels of unused) for (const channel of channels) channel?.close();
  }
}
