/** Loads the runtime and compiled specs from a build, as users do. tsx would rewrite the sources. */
import { readFileSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import typescript from 'typescript';
import type * as Compiler from '../../compiler/index.ts';
import type * as Runtime from '../../runtime/index.ts';

/** The URL of a built module. */
export function built(dist: string, folder: string, file = 'index'): string {
  return pathToFileURL(resolve(dist, folder, `${file}.js`)).href;
}

export async function builtRuntime(dist: string): Promise<typeof Runtime> {
  return (await import(built(dist, 'runtime'))) as typeof Runtime;
}

export function javaScriptOf(source: string): string {
  return typescript.transpile(source, { target: typescript.ScriptTarget.ES2022, removeComments: true });
}

/** Compiles a spec under tools/bench/ to JavaScript. */
export async function specCode(dist: string, path: string): Promise<string> {
  const { compile, Source } = (await import(built(dist, 'compiler'))) as typeof Compiler;
  const spec = new Source(basename(path), readFileSync(new URL(path, import.meta.url), 'utf8'));
  const { value } = compile(spec, { fileName: 'spec.ts', findModule: () => undefined });
  if (value === undefined) throw new Error(`tools/bench/${path} does not compile`);
  const linked = value.typescript.replace(/mpcal-ts\/runtime(?:\/(\w+))?/gu, (_, file?: string) =>
    built(dist, 'runtime', file),
  );
  return javaScriptOf(linked);
}

/** Compiles a spec under tools/bench/ and imports its module. */
export async function compiledSpec(dist: string, path: string): Promise<unknown> {
  return import(`data:text/javascript,${encodeURIComponent(await specCode(dist, path))}`);
}
