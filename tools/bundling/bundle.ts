import { chmodSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { build } from 'esbuild';
import { bundleForBrowsers } from './browser.ts';
import { withClassNames } from './class-names.ts';
import { withConstantBindings } from './constants.ts';
import { inlinePageScript } from './page-script.ts';
import { bundleLauncher, bundleModule, bundleProgram, licencesOf } from './program.ts';
import { writeTutorialPrograms } from './tutorials.ts';

/**
 * Rebuilds the JavaScript in dist/ as a few dozen files, because hundreds of small ones are slow to load. The entry
 * points come from `bin`, `exports` and `imports` in package.json. Shared modules go into chunks, so each loads only
 * once. Dynamic imports stay separate. Dependencies are external. immutable and chevrotain are not among them,
 * because they load faster in a chunk: Node scans the first for export names, and the second has hundreds of files.
 */

/** Collects the dist/ files named in a part of package.json, without `dist/` and `.js`. */
function builtFiles(part: unknown): readonly string[] {
  if (typeof part === 'object' && part !== null) return Object.values(part).flatMap(builtFiles);
  const name = /^(?:\.\/)?dist\/(.*)\.js$/u.exec(String(part))?.[1];
  return name === undefined ? [] : [name];
}

const { bin, exports, imports, dependencies, peerDependencies } = JSON.parse(
  readFileSync('package.json', 'utf8'),
) as Record<string, unknown>;
const entries = new Set(builtFiles([bin, exports, imports]));
const browserEntry = 'checker/browser';
for (const name of [browserEntry, 'cli/main']) entries.delete(name);

/** These export nothing, so they can have their own copy of every module. */
const programs = {
  main: 'cli/main.ts',
  check: 'cli/main-check.ts',
  compile: 'cli/main-compile.ts',
  worker: 'checker/parallel/worker.ts',
};

rmSync('dist', { recursive: true, force: true });
const { outputFiles, metafile } = await build({
  // dist/cli is CommonJS, so the modules of cli/launching go beside it.
  entryPoints: [...entries].map((out) => ({ in: `${out.replace(/^launching\//u, 'cli/$&')}.ts`, out })),
  outdir: 'dist',
  outbase: '.',
  chunkNames: 'chunks/[name]-[hash]',
  bundle: true,
  splitting: true,
  format: 'esm',
  platform: 'node',
  target: 'es2025',
  external: Object.keys({ ...(dependencies as object), ...(peerDependencies as object) }),
  mainFields: ['module', 'main'],
  plugins: [inlinePageScript],
  metafile: true,
  charset: 'utf8',
  sourcemap: true,
  sourcesContent: false,
  logLevel: 'warning',
  write: false,
});
for (const { path, text } of outputFiles) {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, path.endsWith('.js') ? withConstantBindings(path, withClassNames(text)) : text);
}
writeFileSync('dist/chunks/LICENSES.txt', licencesOf(Object.keys(metafile.inputs)));
const inputs = await Promise.all(Object.entries(programs).map(([name, entry]) => bundleProgram(name, entry)));
inputs.push(await bundleModule('cli/commands/lsp/serve.ts', 'dist/programs/lsp.cjs'));
inputs.push(await bundleModule('cli/storage/index.ts', 'dist/programs/state.cjs'));
inputs.push(await bundleModule('cli/commands/explore/thread.ts', 'dist/programs/explore.cjs'));
writeFileSync('dist/programs/LICENSES.txt', licencesOf(inputs.flat()));
await bundleLauncher('dist/checker/parallel/worker.cjs', true);
await bundleLauncher('dist/cli/main.js', false);
// Node starts CommonJS 10 ms sooner than an ES module.
writeFileSync('dist/cli/package.json', '{ "type": "commonjs" }\n');
for (const name of builtFiles(bin)) chmodSync(`dist/${name}.js`, 0o755);
await bundleForBrowsers(`${browserEntry}.ts`, `dist/${browserEntry}.js`);
writeTutorialPrograms();
