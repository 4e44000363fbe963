import type { Worker } from 'node:worker_threads';
import { warn } from '../../runtime/tla/hooks.ts';
import { printLine } from '../../runtime/tla/index.ts';
import type { InputListener } from '../search/index.ts';
import type {
  DoneMessage,
  TaskMessage,
  WorkerAnswer,
  WorkerMessage,
  WorkerQuestion,
  WorkerTask,
} from './messages.ts';
import { CODE_MEGABYTES_PER_THREAD } from './address-space.ts';
import { WorkerFailure, newThread } from './thread.ts';

const YOUNG_GENERATION_MEGABYTES = 64;

function isHeapFull(error: Error): boolean {
  return 'code' in error && error.code === 'ERR_WORKER_OUT_OF_MEMORY';
}

interface Pending<T> {
  readonly resolve: (value: T) => void;
  readonly reject: (failure: WorkerFailure) => void;
}

/** The main thread's handle on a worker thread. */
export class WorkerHandle {
  readonly worker: number;
  /** The result of the worker's search, since its latest restart. */
  done: Promise<DoneMessage>;
  readonly thread: Worker;
  failure: WorkerFailure | undefined;
  #print = printLine;
  #onRead: InputListener | undefined;
  #searching: Pending<DoneMessage> | undefined;
  #asked: Pending<WorkerAnswer> | undefined;

  constructor(worker: number) {
    this.worker = worker;
    this.thread = newThread('worker', {
      resourceLimits: {
        maxYoungGenerationSizeMb: YOUNG_GENERATION_MEGABYTES,
        codeRangeSizeMb: CODE_MEGABYTES_PER_THREAD,
      },
    });
    const fail = (message: string, options?: ConstructorParameters<typeof WorkerFailure>[2]): void => {
      this.failure ??= new WorkerFailure(worker, message, options);
      this.#searching?.reject(this.failure);
      this.#asked?.reject(this.failure);
    };
    this.thread.on('message', (message: WorkerMessage) => {
      if (message.kind === 'done') this.#searching?.resolve(message);
      else if (message.kind === 'printed') this.#print(message.line);
      else if (message.kind === 'read') this.#onRead?.(message.input, message.digest);
      else if (message.kind === 'warned') warn(() => message.message, message.at);
      else if (message.kind === 'failed')
        fail(`${message.name}: ${message.message}`, { cause: message.stack, code: message.code });
      else this.#asked?.resolve(message);
    });
    this.thread.on('error', (error: Error) =>
      fail(error.message, { cause: error, isForeseen: isHeapFull(error) }),
    );
    this.thread.on('exit', (code) => fail(`it ended with code ${code}`));
    this.done = this.#nextResult();
  }

  #nextResult(): Promise<DoneMessage> {
    const result = new Promise<DoneMessage>((resolve, reject) => (this.#searching = { resolve, reject }));
    // Avoid an unhandled rejection. The search polls `failure` until it awaits `done`.
    result.catch(() => undefined);
    return result;
  }

  restart(): void {
    this.done = this.#nextResult();
    this.thread.postMessage({ kind: 'restart' } satisfies WorkerQuestion);
  }

  begin(task: WorkerTask, recipe: Uint8Array, print = printLine, onRead?: InputListener): void {
    this.#onRead = onRead;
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
