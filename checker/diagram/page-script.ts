/** The scripts in tools/web/pages as JavaScript. Only the sources compile them here: the build replaces this file by its results. */
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import type * as Esbuild from 'esbuild';

const scripts = new Map<string, string>();

function compiled(name: string): string {
  const { buildSync } = createRequire(import.meta.url)('esbuild') as typeof Esbuild;
  const entryPoints = [fileURLToPath(new URL(`../../tools/web/pages/${name}.ts`, import.meta.url))];
  const licence = '/*! Contains Preact. MIT License, copyright (c) 2015-present Jason Miller. */';
  const options = { entryPoints, bundle: true, minify: true, banner: { js: licence } };
  const script =
    scripts.get(name) ?? buildSync({ ...options, format: 'esm', write: false }).outputFiles[0]?.text ?? '';
  scripts.set(name, script);
  return script;
}

export function traceScript(): string {
  return compiled('trace');
}

export function explorerScript(): string {
  return compiled('explorer');
}
