import { MessageChannel } from 'node:worker_threads';
import type { MessagePort, Worker } from 'node:worker_threads';
import { warn } from '../../runtime/tla/hooks.ts';
import { printLine } from '../../runtime/tla/index.ts';
import type { FingerprintMemory } from '../search/index.ts';
import type { Control, ControlMemory } from './control.ts';
import type {
  DoneMessage,
  Origin,
  SpillPlan,
  TaskMessage,
  WorkerAnswer,
  WorkerMessage,
  WorkerQuestion,
  WorkerTask,
} from './messages.ts';
import type { ModelRecipe } from './recipe.ts';
import { encodeRecipe } from './recipe-bytes.ts';
import type { SharePart } from './saving.ts';
import { WorkerFailure, newThread } from './thread.ts';

const YOUNG_GENERATION_MEGABYTES = 64;

/** The parameters that all workers of a search share. */
export interface TeamPlan {
  readonly recipe: ModelRecipe;
  /** Receives the lines that workers print. */
  readonly print?: ((line: string) => void) | undefined;
  readonly control: ControlMemory;
  readonly visited: FingerprintMemory;
  readonly maximumDepth: number;
  readonly recordsGraph: boolean;
  readonly firstNumber: number;
  readonly spill: SpillPlan | undefined;
  readonly heapMegabytesPerWorker: number | undefined;
  /** Threads that are already running, if any. */
  readonly hands: readonly Hand[] | undefined;
}

function isHeapFull(error: Error): boolean {
  return 'code' in error && error.code === 'ERR_WORKER_OUT_OF_MEMORY';
}

/** The main thread's handle on a worker thread. */
export class Hand {
  readonly worker: number;
  readonly done: Promise<DoneMessage>;
  readonly thread: Worker;
  failure: WorkerFailure | undefined;
  #print = printLine;
  #asked:
    | { readonly resolve: (answer: WorkerAnswer) => void; readonly reject: (failure: WorkerFailure) => void }
    | undefined;

  constructor(worker: number, heapMegabytes?: number) {
    this.worker = worker;
    this.thread = newThread('worker', {
      resourceLimits: {
        maxYoungGenerationSizeMb: YOUNG_GENERATION_MEGABYTES,
        ...(heapMegabytes === undefined ? {} : { maxOldGenerationSizeMb: heapMegabytes }),
      },
    });
    this.done = new Promise((resolve, reject) => {
      const fail = (message: string, cause?: unknown, isForeseen = false): void => {
        this.failure ??= new WorkerFailure(worker, message, { cause, isForeseen });
        reject(this.failure);
        this.#asked?.reject(this.failure);
      };
      this.thread.on('message', (message: WorkerMessage) => {
        if (message.kind === 'done') resolve(message);
        else if (message.kind === 'printed') this.#print(message.line);
        else if (message.kind === 'warned') warn(() => message.message, message.at);
        else if (message.kind === 'failed')
          fail(`${message.name}: ${message.message}`, message.stack, message.isForeseen);
        else this.#asked?.resolve(message);
      });
      this.thread.on('error', (error: Error) => fail(error.message, error, isHeapFull(error)));
      this.thread.on('exit', (code) => fail(`it ended with code ${code}`));
    });
    // Avoid an unhandled rejection. The search polls `failure` until it awaits `done`.
    this.done.catch(() => undefined);
  }

  begin(task: WorkerTask, recipe: Uint8Array, print = printLine): void {
    this.#print = print;
    const ports = task.channels.filter((port) => port !== undefined);
    this.thread.postMessage({ kind: 'task', task, recipe } satisfies TaskMessage, ports);
  }

  /** Only one question may be pending at a time. Rejects with a WorkerFailure. */
  ask(question: WorkerQuestion): Promise<WorkerAnswer> {
    return new Promise((resolve, reject) => {
      this.#asked = { resolve, reject };
      if (this.failure !== undefined) reject(this.failure);
      else this.thread.postMessage(question);
    });
  }
}

/** All workers of a search except worker 0, which is the calling thread. Each has its own thread and model. */
export class Team {
  readonly #plan: TeamPlan;
  /** `#channels[a][b]` is worker a's port to worker b. */
  readonly #channels: readonly (readonly (MessagePort | undefined)[])[];
  #hands: readonly Hand[] = [];

  constructor(plan: TeamPlan) {
    this.#plan = plan;
    const { workers } = plan.control;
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
    return this.#hands.length > 0;
  }

  taskOf(worker: number): WorkerTask {
    const { control, visited, maximumDepth, recordsGraph, firstNumber, spill } = this.#plan;
    return {
      worker,
      control,
      visited,
      maximumDepth,
      recordsGraph,
      firstNumber,
      spill,
      channels: this.#channels[worker] ?? [],
    };
  }

  /** Sends out the tasks. Each thread joins the search as soon as its model is ready. */
  start(): void {
    const { recipe, heapMegabytesPerWorker, hands } = this.#plan;
    const others = Array.from({ length: this.#channels.length - 1 }, (_, before) => before + 1);
    this.#hands = hands ?? others.map((worker) => new Hand(worker, heapMegabytesPerWorker));
    const sent = encodeRecipe(recipe);
    for (const hand of this.#hands) hand.begin(this.taskOf(hand.worker), sent, this.#plan.print);
  }

  /** @throws WorkerFailure if a thread has reported a failure */
  throwIfFailed(): void {
    for (const { failure } of this.#hands) if (failure !== undefined) throw failure;
  }

  /**
   * The results of a finished search, starting with worker 1. A worker that never joined has the result undefined.
   * @throws WorkerFailure
   */
  results(control: Control): Promise<(DoneMessage | undefined)[]> {
    return Promise.all(this.#hands.map(({ worker, done }) => (control.hasJoined(worker) ? done : undefined)));
  }

  /**
   * Looks up an index in a worker's ancestry.
   * @throws WorkerFailure
   */
  async origin(worker: number, place: number): Promise<Origin> {
    const answer = await this.#hand(worker).ask({ kind: 'origin', place });
    if (answer.kind !== 'origin')
      throw new Error(`a worker was asked for an origin and gave a ${answer.kind}`);
    return answer;
  }

  /**
   * Fetches one part of a stopped worker's checkpoint data. Each part can be fetched only once.
   * @throws WorkerFailure
   */
  async *part(worker: number, part: SharePart): AsyncGenerator<Uint8Array> {
    for (;;) {
      const answer = await this.#hand(worker).ask({ kind: 'piece', part });
      if (answer.kind !== 'piece')
        throw new Error(`a worker was asked for a piece and gave an ${answer.kind}`);
      if (answer.piece === undefined) return;
      yield answer.piece;
    }
  }

  #hand(worker: number): Hand {
    return this.#hands[worker - 1] as Hand;
  }

  /** Terminates the threads, even if they are busy. */
  async end(): Promise<void> {
    const hands = this.isStarted ? this.#hands : (this.#plan.hands ?? []);
    await Promise.all(hands.map(({ thread }) => thread.terminate()));
    const unused = this.isStarted ? this.#channels.slice(0, 1) : this.#channels;
    for (const channels of unused) for (const channel of channels) channel?.close();
  }
}
