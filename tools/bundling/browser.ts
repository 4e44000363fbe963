import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { build } from 'esbuild';
import type { Plugin } from 'esbuild';
import { inlinePageScript } from './page-script.ts';

/** Takes `name.browser.ts` for `name.ts` where there is one. */
const forBrowsers: Plugin = {
  name: 'for-browsers',
  setup(bundler) {
    bundler.onResolve({ filter: /^node:/ }, () => ({ external: true, sideEffects: false }));
    bundler.onResolve({ filter: /^\..*\.ts$/ }, ({ resolveDir, path }) => {
      const variant = resolve(resolveDir, path).replace(/\.ts$/, '.browser.ts');
      return existsSync(variant) ? { path: variant, sideEffects: false } : undefined;
    });
  },
};

/**
 * Writes an entry with all its libraries as one ES module for browsers, and returns its input files. Throws if it needs a
 * module of Node.
 */
export async function bundleForBrowsers(
  entry: string,
  outfile: string,
  { isCompact = false } = {},
): Promise<readonly string[]> {
  const { metafile } = await build({
    entryPoints: [entry],
    outfile,
    bundle: true,
    format: 'esm',
    target: 'es2025',
    mainFields: ['browser', 'module', 'main'],
    plugins: [forBrowsers, inlinePageScript],
    minifyWhitespace: isCompact,
    sourcemap: true,
    sourcesContent: false,
    metafile: true,
  });
  const needed = Object.values(metafile.outputs).flatMap(({ imports }) => imports.map(({ path }) => path));
  if (needed.length > 0) throw new Error(`${entry} needs ${needed.join(', ')}, which browsers do not have`);
  return Object.keys(metafile.inputs);
}
