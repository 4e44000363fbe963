/**
 * Copies a `@deprecated` tag above `export { a, b } from ...` to each name, in the declarations in dist/. Editors ignore
 * a tag on the statement. A tag on the original declaration would also strike out the name in the entry that replaces it.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';

const taggedExport = /(\/\*\*[\s*]*@deprecated (?:(?!\*\/)[^])*\*\/)\s*(export (?:type )?\{)([^}]*)/gu;

for (const name of readdirSync('dist', { recursive: true, encoding: 'utf8' })) {
  if (!name.endsWith('.d.ts')) continue;
  const text = readFileSync(`dist/${name}`, 'utf8');
  const tagged = text.replace(
    taggedExport,
    (_, tag: string, start: string, names: string) =>
      start + names.replace(/\w[\w ]*/gu, (one) => `\n${tag}\n${one}`),
  );
  if (tagged !== text) writeFileSync(`dist/${name}`, tagged);
}
