import { resolve } from 'node:path';
import type { Plugin } from 'esbuild';

/** Puts chevrotain into the bundle. The sources load it with a top-level `await`, which scripts and `require` reject. */
export const includeChevrotain: Plugin = {
  name: 'include-chevrotain',
  setup(bundler) {
    bundler.onResolve({ filter: /\/chevrotain\.ts$/ }, ({ resolveDir }) => ({
      path: resolve(resolveDir, 'chevrotain.browser.ts'),
    }));
  },
};
