/** Module hooks with which Node loads our TypeScript. This file is JavaScript, because nothing could load it otherwise. */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';

const require = createRequire(import.meta.url);
const root = new URL('../../', import.meta.url);
const tsconfig = require('../../tsconfig.json');
const options = {
  loader: 'ts',
  format: 'esm',
  target: 'es2025',
  sourcemap: 'inline',
  sourcesContent: false,
  tsconfigRaw: tsconfig,
};
const settings = JSON.stringify([options, require('esbuild/package.json').version]);
const cache = fileURLToPath(new URL('tmp/sources/', root));
mkdirSync(cache, { recursive: true });

/** Texts that replace source files, by absolute path. `make random-mutants` names a file of them. */
const { MPCAL_TEST_SOURCES: replacementsFile } = process.env;
const replacements = replacementsFile === undefined ? {} : require(replacementsFile);

const aliases = new Map([
  ...Object.entries(tsconfig.compilerOptions.paths).map(([name, [path]]) => [name, new URL(path, root)]),
  // Its many small files are slow to load, and it ships a bundle of them.
  ['chevrotain', new URL('../chevrotain.mjs', pathToFileURL(require.resolve('chevrotain')))],
]);

/** The manual's programs import `x.ts` as `x.js`. */
function sourceAt(specifier, parent) {
  if (specifier.endsWith('.ts')) return new URL(specifier, parent);
  if (!specifier.endsWith('.js') || !parent?.endsWith('.ts')) return undefined;
  const source = new URL(specifier.replace(/js$/u, 'ts'), parent);
  return existsSync(source) ? source : undefined;
}

export function resolve(specifier, context, next) {
  const url = specifier.startsWith('.') ? sourceAt(specifier, context.parentURL) : aliases.get(specifier);
  return url === undefined ? next(specifier, context) : { url: url.href, shortCircuit: true };
}

export function load(url, context, next) {
  if (!url.endsWith('.ts')) return next(url, context);
  const text = replacements[fileURLToPath(url)] ?? readFileSync(new URL(url), 'utf8');
  const name = url.slice(url.lastIndexOf('/') + 1);
  const cached = cache + createHash('sha256').update(`${settings}\0${name}\0${text}`).digest('hex');
  if (!existsSync(cached)) {
    const { code } = require('esbuild').transformSync(text, { ...options, sourcefile: name });
    // Another worker must never read half a file.
    writeFileSync(`${cached}.${process.pid}`, code);
    renameSync(`${cached}.${process.pid}`, cached);
  }
  return { format: 'module', source: readFileSync(cached, 'utf8'), shortCircuit: true };
}
