import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { Worker } from 'node:worker_threads';
import type { WorkerOptions } from 'node:worker_threads';
import { CheckerError } from '../errors.ts';
import type { CheckerErrorCode } from '../errors.ts';

/** A worker thread ended before its work was done. `code` is that of the thread's own error, if it has one. */
export class WorkerFailure extends CheckerError {
  constructor(
    worker: number,
    message: string,
    options?: ErrorOptions & { readonly isForeseen?: boolean; readonly code?: CheckerErrorCode },
  ) {
    const code = options?.code ?? (options?.isForeseen === true ? 'OUT_OF_MEMORY' : 'WORKER_FAILED');
    super(code, `worker ${worker} failed: ${message}`, options);
  }
}

/**
 * Starts a thread on one of this folder's entry points. The built package finds it through "imports" in package.json.
 * The sources run through the tsx loader.
 */
export function newThread(name: 'worker' | 'simulation-worker', options: WorkerOptions): Worker {
  if (import.meta.url?.endsWith('.ts') !== true)
    return new Worker(builtEntry(name), { ...nodeOptions(), ...options });
  return sourceThreads.start(name, options);
}

/** Tests replace this, because the sources take seconds to load. */
export const sourceThreads = {
  start: (name: string, options: WorkerOptions): Worker =>
    threadOnSources(new URL(`./${name}.ts`, import.meta.url), options),
};

/** Starts a thread on a TypeScript file. */
export function threadOnSources(entry: URL, options: WorkerOptions): Worker {
  const loader = createRequire(import.meta.url)
    .resolve('tsx/esm/api')
    .replace(/cjs$/, 'mjs');
  // The sources need the settings of tsconfig.json, which Node ignores when it strips types itself.
  const script = `import(${JSON.stringify(pathToFileURL(loader).href)})
    .then(({ register }) => (register(), import(${JSON.stringify(entry.href)})));`;
  return new Worker(script, { ...options, eval: true });
}

function builtEntry(name: string): string {
  try {
    return createRequire(import.meta.url).resolve(`#checker/${name}`);
  } catch (cause) {
    const remedy = 'In a bundle, use one worker, or mark mpcal-ts as external.';
    throw new CheckerError('NEEDS_NODE', `Threads need the installed package. ${remedy}`, { cause });
  }
}

/**
 * A thread inherits Node's options, but one that runs a file rejects `--input-type`. It then gets none, because Node
 * also rejects a list with options for the whole process, such as `--max-old-space-size`.
 */
function nodeOptions(): WorkerOptions {
  return process.execArgv.some((argument) => argument.startsWith('--input-type')) ? { execArgv: [] } : {};
}
