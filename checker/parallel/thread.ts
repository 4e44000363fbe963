import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { Worker } from 'node:worker_threads';
import type { WorkerOptions } from 'node:worker_threads';

/** A worker thread ended before its work was done. */
export class WorkerFailure extends Error {
  /** True if memory or disk space ran out. Any other failure is a bug. */
  readonly isForeseen: boolean;

  constructor(worker: number, message: string, options?: ErrorOptions & { readonly isForeseen?: boolean }) {
    super(`worker ${worker} failed: ${message}`, options);
    this.name = 'WorkerFailure';
    this.isForeseen = options?.isForeseen ?? false;
  }
}

/**
 * Starts a thread on one of this folder's entry points. The built package finds it through "imports" in package.json.
 * Tests and benchmarks run the sources through the tsx loader.
 */
export function newThread(name: 'worker' | 'simulation-worker', options: WorkerOptions): Worker {
  if (!import.meta.url.endsWith('.ts')) {
    const entry = createRequire(import.meta.url).resolve(`#checker/${name}`);
    return new Worker(entry, { ...nodeOptions(), ...options });
  }
  const entry = new URL(`./${name}.ts`, import.meta.url);
  const loader = createRequire(import.meta.url)
    .resolve('tsx/esm/api')
    .replace(/cjs$/, 'mjs');
  const script = `import(${JSON.stringify(pathToFileURL(loader).href)})
    .then(({ register }) => (register(), import(${JSON.stringify(entry.href)})));`;
  return new Worker(script, { ...options, eval: true });
}

/**
 * A thread inherits Node's options, but one that runs a file rejects `--input-type`. It then gets none, because Node
 * also rejects a list with options for the whole process, such as `--max-old-space-size`.
 */
function nodeOptions(): WorkerOptions {
  return process.execArgv.some((argument) => argument.startsWith('--input-type')) ? { execArgv: [] } : {};
}
