import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { blocksOf } from '../package/tutorial.ts';

export const root = fileURLToPath(new URL('../..', import.meta.url));

export const read = (path: string): string => readFileSync(join(root, path), 'utf8');

/** Hidden entries, installed packages and the output of builds and runs. */
const notOurs =
  /(?:^|\/)(?:\.|node_modules$|dist$)|^(?:site|tmp|data|coverage|tools\/bench\/results|specs\/[^/]+\/mutants)$/u;

function filesIn(folder: string): readonly string[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (notOurs.test(path)) return [];
    return entry.isDirectory() ? filesIn(path) : [path];
  });
}

/** The text files of the repository, relative to the root. */
export const sourceFiles = filesIn('').filter((path) =>
  /(?:^Makefile|\.(?:md|tsx?|js|json|tla|cfg|yaml|service|html))$/u.test(path),
);

/** The manual and the READMEs of the folders. */
export const pages = sourceFiles.filter((path) => path.endsWith('.md'));

/** Returns the text of a page's first code block in a language. */
export function firstBlock(page: string, language: string): string {
  const block = blocksOf(read(page)).find((each) => each.language === language);
  if (block === undefined) throw new Error(`${page} has no ${language} block`);
  return block.text;
}

/** Returns the files that a page asks the reader to save. Each follows a comment `<!-- example: NAME -->`. */
export function savedFiles(page: string): Readonly<Record<string, string>> {
  const found = read(page).matchAll(/<!-- example: (\S+) -->\n```\w*\n([^]*?)```/gu);
  return Object.fromEntries([...found].map(([, name = '', text = '']) => [name, text]));
}

/** The spec and the host program that many pages share. */
export const countdown: Readonly<Record<string, string>> = {
  ...savedFiles('docs/checking/checking.md'),
  ...savedFiles('docs/testing/recording.md'),
};

/** Returns the first capture group of every match. */
export function captures(text: string, pattern: RegExp): readonly string[] {
  return [...text.matchAll(pattern)].map(([, captured = '']) => captured);
}

/** Splits a command into words. Single quotes group words, as in a shell. */
export function wordsOf(command: string): readonly string[] {
  return [...command.matchAll(/'([^']*)'|\S+/gu)].map(([word, quoted]) => quoted ?? word);
}
