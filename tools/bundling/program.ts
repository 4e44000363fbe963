import { mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import { build } from 'esbuild';
import type { Plugin } from 'esbuild';
import { inlinePageScript } from './page-script.ts';

/** Replaces two modules of yargs that are slow to start with the files of the same names in this folder. */
const standIns: Plugin = {
  name: 'stand-ins',
  setup(bundler) {
    bundler.onResolve({ filter: /^(?:assert|string-width)$/ }, ({ path: name, importer }) => {
      const path = resolve(`tools/bundling/${name}.ts`);
      return importer === path ? undefined : { path };
    });
  },
};

/** Writes an entry with all its libraries as a script for launcher.ts. Returns the input files. */
export async function bundleProgram(name: string, entry: string): Promise<readonly string[]> {
  const { outputFiles, metafile } = await build({
    entryPoints: [entry],
    bundle: true,
    format: 'cjs',
    platform: 'node',
    target: 'es2025',
    mainFields: ['module', 'main'],
    define: { 'import.meta.url': 'importMetaUrl' },
    minifyWhitespace: true,
    lineLimit: 200,
    legalComments: 'none',
    plugins: [standIns, inlinePageScript],
    logLevel: 'warning',
    metafile: true,
    write: false,
  });
  // ASCII is read without decoding, and stays outside the heap. esbuild escapes all but regular expressions.
  const code = (outputFiles[0]?.text ?? '')
    .replace(/^#!.*/u, '')
    .replace(/[\x80-\uffff]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
  mkdirSync('dist/programs', { recursive: true });
  writeFileSync(`dist/programs/${name}.cjs`, `(function (require, importMetaUrl) {'use strict';${code}})`);
  return Object.values(metafile.outputs).flatMap(({ inputs }) => Object.keys(inputs));
}

/** Writes an entry with all its libraries as a CommonJS module. Returns the input files. */
export async function bundleModule(entry: string, outfile: string): Promise<readonly string[]> {
  const { metafile } = await build({
    entryPoints: [entry],
    outfile,
    bundle: true,
    platform: 'node',
    target: 'es2025',
    mainFields: ['module', 'main'],
    // VS Code supplies this module to its extensions. `pg` is the user's own, if there is one. `level` has native code.
    external: ['vscode', 'pg', 'level'],
    banner: { js: `'use strict';const importMetaUrl = require('node:url').pathToFileURL(__filename).href;` },
    define: { 'import.meta.url': 'importMetaUrl' },
    minifyWhitespace: true,
    lineLimit: 200,
    legalComments: 'none',
    plugins: [inlinePageScript],
    logLevel: 'warning',
    metafile: true,
  });
  return Object.values(metafile.outputs).flatMap(({ inputs }) => Object.keys(inputs));
}

export async function bundleLauncher(outfile: string, isWorker: boolean): Promise<void> {
  await build({
    entryPoints: ['tools/bundling/launcher.ts'],
    outfile,
    bundle: true,
    platform: 'node',
    target: 'es2025',
    banner: { js: '#!/usr/bin/env node' },
    define: {
      PROGRAMS: JSON.stringify(relative(dirname(outfile), 'dist/programs')),
      IS_WORKER: String(isWorker),
    },
  });
}

/** The licence texts of the libraries among a bundle's inputs. */
export function licencesOf(inputs: readonly string[]): string {
  const folders = new Set(
    // Every bundle with the checker has the script of the trace view, which is inlined as a text.
    [...inputs, 'node_modules/preact'].flatMap(
      (input) => /^[^:]*node_modules\/(?:@[^/]+\/)?[^/]+/u.exec(input)?.[0] ?? [],
    ),
  );
  const texts = [...folders].flatMap((folder) =>
    readdirSync(folder)
      .filter((file) => /^(?:licence|license)/iu.test(file))
      .map(
        (file) =>
          `===== ${folder.replace(/^.*node_modules\//u, '')} =====\n\n${readFileSync(`${folder}/${file}`, 'utf8')}`,
      ),
  );
  return texts.join('\n');
}
