/** Lets Node load the sources. Vite turns each use of an import into a call, which costs a quarter of a test's time. */
import { registerHooks } from 'node:module';
import { isMainThread } from 'node:worker_threads';
import { load, resolve } from './hooks.js';

// Threads inherit `--import`, but start from bundles.
if (isMainThread) {
  process.setSourceMapsEnabled(true);
  registerHooks({ resolve, load });
}
