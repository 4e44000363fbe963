import { getHeapStatistics } from 'node:v8';
import { parentPort } from 'node:worker_threads';
import { setHeapLimit, setOutputHook } from '../../runtime/tla/index.ts';
import type { Model } from '../model/index.ts';
import { Phase, during, listenToWarnings, reductionOf } from '../model/index.ts';
import { isAllocationFailure, watched } from '../search/index.ts';
import { Control } from './control.ts';
import { MemoryGuard } from './memory-guard.ts';
import type { TaskMessage, WorkerMessage, WorkerQuestion, WorkerTask } from './messages.ts';
import { modelOf } from './recipe-bytes.ts';
import type { SharePart } from './saving.ts';
import { Searcher } from './searcher.ts';
import { setSurroundings } from '../../runtime/tla/index.ts';
import { CheckerError } from '../errors.ts';
import { digestOf, processSurroundings } from './process-surroundings.ts';

/**
 * Entry point of a search thread. It waits for its task, builds its model and searches. Then it serves requests for its
 * ancestry and frontier until it is ended.
 */

function failureOf(error: unknown): WorkerMessage {
  const { name, message, stack } = error instanceof Error ? error : new Error(String(error));
  const otherwise = isAllocationFailure(error) ? 'OUT_OF_MEMORY' : 'WORKER_FAILED';
  const code = error instanceof CheckerError ? error.code : otherwise;
  return { kind: 'failed', name, message, stack: stack ?? message, code };
}

/** Garbage is collected between slices of this many successors. */
const SLICE_GENERATED = 1024;

const say = (message: WorkerMessage): void => parentPort?.postMessage(message);

setSurroundings(
  watched(processSurroundings(), digestOf, (input, digest) => say({ kind: 'read', input, digest })),
);
setHeapLimit(getHeapStatistics().heap_size_limit);

/** The iterators of the checkpoint parts requested so far. */
const given = new Map<SharePart, Iterator<Uint8Array<ArrayBuffer>>>();

function answer(searcher: Searcher, question: Extract<WorkerQuestion, { kind: 'origin' | 'piece' }>): void {
  if (question.kind === 'origin') {
    say({ kind: 'origin', ...searcher.ancestry.originOf(question.index) });
    return;
  }
  const { part, from } = question;
  const pieces = given.get(part) ?? searcher.part(part, from);
  given.set(part, pieces);
  const { done, value } = pieces.next();
  if (done === true) given.delete(part);
  say({ kind: 'piece', piece: done === true ? undefined : value });
}

/** Runs this worker's share of the search, then serves the main thread's requests. */
function work(model: Model, task: WorkerTask, control: Control): void {
  const searcher = new Searcher(model, task, task.spill && new MemoryGuard(task.spill, task.worker));
  if (task.profile !== undefined) model.profiler?.join(task.profile, task.worker);
  const search = (): void => {
    try {
      during(model.profiler, Phase.search, () => {
        while (!searcher.advance(Infinity, SLICE_GENERATED, Infinity));
      });
      // The launcher of the built thread caches the bytecode now.
      (process as NodeJS.EventEmitter).emit('searched');
      say(searcher.result());
    } catch (error) {
      control.stop();
      control.leave();
      say(failureOf(error));
    }
  };
  parentPort?.on('message', (question: WorkerQuestion) => {
    if (question.kind === 'origin' || question.kind === 'piece')
      try {
        answer(searcher, question);
      } catch (error) {
        say(failureOf(error));
      }
    else {
      given.clear();
      searcher.restart();
      search();
    }
  });
  control.join();
  search();
}

async function main({ task, recipe }: TaskMessage): Promise<void> {
  setOutputHook((line) => {
    say({ kind: 'printed', line });
  });
  listenToWarnings((message, at) => {
    say({ kind: 'warned', message, at });
  });
  try {
    const whole = await modelOf(recipe);
    const reduction = task.ledger && reductionOf(whole, task.ledger);
    if (typeof reduction === 'string') throw new Error(`a worker could not reduce the model: ${reduction}`);
    work(reduction?.model ?? whole, task, new Control(task.control, task.worker));
  } catch (error) {
    // No other worker waits for one that never joined, so the failure message is enough.
    say(failureOf(error));
  }
}

parentPort?.once('message', (message: TaskMessage) => void main(message));
