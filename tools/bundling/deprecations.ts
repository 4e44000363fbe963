/**
 * Gives each name in `@deprecated export { a, b } from ...` a tag of its own, in the declarations in dist/. Editors ignore
 * a tag on the statement. A tag on the original declaration would also strike out the name in the entry that replaces it.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';

const taggedExport =
  /(\/\*\*[\s*]*@deprecated (?:(?!\*\/)[^])*\*\/)\s*export (type )?\{([^}]*)\} from (\S+);/gu;

const paths = readdirSync('dist', { recursive: true, encoding: 'utf8' }).filter((path) =>
  path.endsWith('.d.ts'),
);
const texts = new Map(paths.map((path) => [`dist/${path}`, readFileSync(`dist/${path}`, 'utf8')]));
const classes = new Set([...texts.values()].join().match(/(?<=\bclass )\w+/gu));

/** Editors list a deprecated constant last, and show its advice where it is imported. They do neither for a re-export. */
function declaration(tag: string, specifier: string, from: string): string {
  const [name = '', renamed = name] = specifier.split(' as ');
  if (name.startsWith('type ') || classes.has(name)) return `export {\n${tag}\n${specifier} } from ${from};`;
  return `${tag}\nexport declare const ${renamed}: typeof import(${from}).${name};`;
}

for (const [path, text] of texts) {
  const tagged = text.replace(taggedExport, (_, tag: string, type = '', list: string, from: string) =>
    (list.match(/\w[\w ]*\w/gu) ?? []).map((name) => declaration(tag, `${type}${name}`, from)).join('\n'),
  );
  if (tagged !== text) writeFileSync(path, tagged);
}
