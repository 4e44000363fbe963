/** Lets Node load the sources. Vite turns each use of an import into a call, which costs a quarter of a test's time. */
import { register } from 'node:module';
import { isMainThread } from 'node:worker_threads';

// Threads inherit `--import`, but start from bundles.
if (isMainThread) {
  process.setSourceMapsEnabled(true);
  register('./hooks.js', import.meta.url);
}
