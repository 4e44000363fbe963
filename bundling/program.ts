import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, relative, resolve } from 'node:path';
import { build } from 'esbuild';
import type { Plugin } from 'esbuild';
import { includeChevrotain } from './chevrotain.ts';
import { withClassNames } from './class-names.ts';

/**
 * Imports statically what the sources import on demand. esbuild would wrap such modules in initialisers, and V8 could
 * then no longer fold their constants.
 */
const flatten: Plugin = {
  name: 'flatten',
  setup(bundler) {
    bundler.onLoad({ filter: /\.ts$/ }, ({ path }) => {
      const imports: string[] = [];
      const text = readFileSync(path, 'utf8').replace(/\bimport\(('\.[^']+')\)/gu, (_, from: string) => {
        const name = `imported${imports.length}`;
        imports.push(`import * as ${name} from ${from};`);
        return `Promise.resolve(${name})`;
      });
      return { contents: text.replace(/^#!.*/u, '') + imports.join('\n'), loader: 'ts' };
    });
  },
};

/** Loading a module of the compiler or the checker has no effect. Knowing this, esbuild leaves the parser out of workers. */
const dropUnused: Plugin = {
  name: 'drop-unused',
  setup(bundler) {
    bundler.onResolve({ filter: /^\..*\.ts$/ }, ({ resolveDir, path: name }) => {
      const path = resolve(resolveDir, name);
      return { path, sideEffects: !/^(?:compiler|checker)\b/u.test(relative('.', path)) };
    });
  },
};

/** yargs needs string-width only to lay out the help, and its Unicode tables take 30 ms to set up. */
const deferStringWidth: Plugin = {
  name: 'defer-string-width',
  setup(bundler) {
    const namespace = 'deferred';
    bundler.onResolve({ filter: /^string-width$/, namespace: 'file' }, ({ resolveDir }) => ({
      path: relative('.', resolveDir),
      namespace,
    }));
    bundler.onLoad({ filter: /./, namespace }, ({ path }) => ({
      contents: `export default (...args) => require('string-width').default(...args);`,
      resolveDir: resolve(path),
    }));
  },
};

/** Bytecode is valid only for the build of V8 that made it. */
const engine = '`${process.version}-${process.platform}-${process.arch}`';

/** Runs in a process of its own, since V8 rejects bytecode that was made with other flags. Every function is compiled. */
const precompiler = `
const filename = process.argv[1];
v8.setFlagsFromString('--no-lazy');
const script = new vm.Script(fs.readFileSync(filename, 'latin1'), { filename });
v8.setFlagsFromString('--lazy');
fs.writeFileSync([filename, ${engine}].join('.'), script.createCachedData());
`;

const launcher = (name: string): string => `#!/usr/bin/env node
import { createRequire } from 'node:module';

const require = createRequire(import.meta.url);
const { existsSync, readFileSync } = require('node:fs');
const { Script } = require('node:vm');
const filename = require.resolve('./${name}.cjs');
const bytecode = [filename, ${engine}].join('.');
const cachedData = existsSync(bytecode) ? readFileSync(bytecode) : undefined;
new Script(readFileSync(filename, 'latin1'), { filename, cachedData }).runInThisContext()(require, import.meta);
`;

/**
 * Writes a program that starts quickly: one script with its libraries, the script's bytecode, and a launcher. Another
 * version of Node ignores the bytecode and parses the script. `entry` has no extension.
 */
export async function bundleProgram(entry: string): Promise<void> {
  const filename = `dist/${entry}.cjs`;
  const { outputFiles, metafile } = await build({
    entryPoints: [`${entry}.ts`],
    bundle: true,
    format: 'cjs',
    platform: 'node',
    target: 'es2023',
    mainFields: ['module', 'main'],
    define: { 'import.meta': 'importMeta' },
    plugins: [includeChevrotain, flatten, dropUnused, deferStringWidth],
    logLevel: 'warning',
    metafile: true,
    write: false,
  });
  const source = `(function (require, importMeta) {'use strict';${withClassNames(outputFiles[0]?.text ?? '')}})`;
  mkdirSync(dirname(filename), { recursive: true });
  writeFileSync(filename, asAscii(source));
  execFileSync(process.execPath, ['--eval', precompiler, filename]);
  writeFileSync(
    `${filename}.LICENSES.txt`,
    licencesOf(Object.values(metafile.outputs).flatMap(({ inputs }) => Object.keys(inputs))),
  );
  writeFileSync(`dist/${entry}.js`, launcher(basename(entry)));
}

/** esbuild leaves other characters only in regular expressions. One of them would double the memory that the script takes. */
function asAscii(text: string): string {
  return text.replace(/[\u0080-\uffff]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/** The licence texts of the libraries among a bundle's inputs. */
export function licencesOf(inputs: readonly string[]): string {
  const folders = new Set(
    inputs.flatMap((input) => /^[^:]*node_modules\/(?:@[^/]+\/)?[^/]+/u.exec(input)?.[0] ?? []),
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
