import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { Worker } from 'node:worker_threads';
import { build } from 'esbuild';
import { beforeAll, vi } from 'vitest';
import * as thread from '../../../checker/parallel/thread.ts';
import { toyRecipe } from '../toy-models.ts';

const at = (path: string): string => fileURLToPath(new URL(`../../../${path}`, import.meta.url));

/**
 * Lets the threads of one test file start from a bundle, because each needs seconds to load the sources. Returns a
 * `toyRecipe` for them.
 */
export function useBundledThreads(): typeof toyRecipe {
  let folder = '';
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'mpcal-ts-threads-'));
    symlinkSync(at('node_modules'), join(folder, 'node_modules'));
    await build({
      entryPoints: [
        'checker/parallel/worker',
        'checker/parallel/simulation-worker',
        'test/checker/toy-models',
      ].map((name) => at(`${name}.ts`)),
      outdir: folder,
      entryNames: '[name]',
      outExtension: { '.js': '.mjs' },
      bundle: true,
      splitting: true,
      format: 'esm',
      platform: 'node',
      target: 'node20',
      packages: 'external',
    });
    const spy = vi
      .spyOn(thread, 'newThread')
      .mockImplementation((name, options) => new Worker(join(folder, `${name}.mjs`), options));
    return () => {
      spy.mockRestore();
      rmSync(folder, { recursive: true });
    };
  });
  return (...toy) => ({ ...toyRecipe(...toy), module: pathToFileURL(join(folder, 'toy-models.mjs')).href });
}
