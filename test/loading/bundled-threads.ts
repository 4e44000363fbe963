/** Runs before each test file that may start threads. They start from a bundle, because the sources take seconds to load. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { Worker } from 'node:worker_threads';
import { buildSync } from 'esbuild';
import { beforeEach, vi } from 'vitest';
import { sourceThreads } from '../../checker/parallel/thread.ts';

const entries = ['checker/parallel/worker', 'checker/parallel/simulation-worker', 'test/checker/toy-models'];

/** The address of one of the entries in the bundle. Each of vitest's workers builds its own, on first use. */
export function bundled(name: string): URL {
  const outdir = join(process.env['MPCAL_TEST_FOLDER'] as string, `threads-${process.env['VITEST_POOL_ID']}`);
  if (!existsSync(outdir))
    buildSync({
      entryPoints: entries.map((entry) => fileURLToPath(new URL(`../../${entry}.ts`, import.meta.url))),
      outdir,
      entryNames: '[name]',
      outExtension: { '.js': '.mjs' },
      bundle: true,
      splitting: true,
      format: 'esm',
      platform: 'node',
      banner: { js: 'const require = process.getBuiltinModule;' },
    });
  return pathToFileURL(join(outdir, `${name}.mjs`));
}

beforeEach(() => {
  vi.spyOn(sourceThreads, 'start').mockImplementation((name, options) => new Worker(bundled(name), options));
});
