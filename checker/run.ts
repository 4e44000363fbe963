/** Gives each check and simulation its own registers, files and output. */
import type { Surroundings } from '../runtime/tla/index.ts';
import { hostSurroundings } from './host.ts';
import type { BuiltModel } from './model/index.ts';

interface Runnable {
  readonly model: BuiltModel;
  readonly surroundings?: Surroundings | undefined;
}

interface RunOptions {
  readonly workers?: number | undefined;
  readonly onPrint?: ((line: string) => void) | undefined;
}

/** The end of each model's latest run. */
const latestRuns = new WeakMap<BuiltModel, Promise<unknown>>();

/**
 * Starts `run` once the model's earlier runs have ended, since a model holds the states of one run. `run` gets the
 * number of threads that can take part.
 */
export function inOwnRun<T>(
  { model, surroundings }: Runnable,
  { workers = 1, onPrint }: RunOptions,
  run: (threads: number) => Promise<T>,
): Promise<T> {
  const start = (): Promise<T> => {
    model.context.registers.clear();
    model.context.hooks = { surroundings: surroundingsOfRun(surroundings), output: onPrint };
    return run(surroundings === undefined ? workers : 1);
  };
  const result = (latestRuns.get(model) ?? Promise.resolve()).then(start);
  const forget = (): void => undefined;
  latestRuns.set(model, result.then(forget, forget));
  return result;
}

/** Always a new object, because the runtime caches parsed files for each one. */
export function surroundingsOfRun(given: Surroundings | undefined): Surroundings {
  if (given === undefined) return hostSurroundings();
  return {
    readText: (path) => given.readText(path),
    writeText: (path, text, mode) => given.writeText(path, text, mode),
    createFoldersFor: (path) => given.createFoldersFor?.(path),
    environment: () => given.environment(),
    milliseconds: () => given.milliseconds(),
  };
}
