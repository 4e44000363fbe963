/** Finds the pages of the site: the manual, and everything in the repository that it links to. */
import { readFileSync, readdirSync } from 'node:fs';
import { join, posix } from 'node:path';
import MarkdownIt from 'markdown-it';
import { isFolder, isImage, root, targetOf } from './addresses.ts';
import type { Block } from './specs.ts';

export interface Page {
  /** The file or folder that the page shows. */
  readonly path: string;
  readonly markdown: string;
  readonly blocks: readonly Block[];
}

const parser = new MarkdownIt({ html: true });

const read = (path: string): string => readFileSync(join(root, path), 'utf8');

function entriesOf(folder: string): readonly string[] {
  return readdirSync(join(root, folder))
    .filter((name) => !name.startsWith('.') && name !== 'node_modules')
    .sort();
}

function markdownBelow(path: string): readonly string[] {
  if (isFolder(path)) return entriesOf(path).flatMap((name) => markdownBelow(`${path}/${name}`));
  return path.endsWith('.md') ? [path] : [];
}

/** The Markdown files of the package, without those of the build. */
function manual(): readonly string[] {
  const { files } = JSON.parse(read('package.json')) as { readonly files: readonly string[] };
  return files.filter((entry) => entry !== 'dist' && !entry.startsWith('!')).flatMap(markdownBelow);
}

const languages: Readonly<Record<string, string>> = {
  '.tla': 'tla',
  '.cfg': 'cfg',
  '.ts': 'ts',
  '.tsx': 'tsx',
  '.js': 'js',
  '.json': 'json',
  '.yaml': 'yaml',
};

/** A source file is shown as one code block, and a folder as a list of links. */
function markdownOf(path: string): string {
  if (isFolder(path)) {
    const items = entriesOf(path).map((name) => `- [\`${name}\`](${encodeURIComponent(name)})`);
    return `# \`${path}/\`\n\n${items.join('\n')}\n`;
  }
  const text = read(path);
  if (path.endsWith('.md')) return text;
  const fence = '`'.repeat(Math.max(2, ...(text.match(/`+/gu) ?? []).map((run) => run.length)) + 1);
  const language = languages[posix.extname(path)] ?? 'text';
  return `# \`${posix.basename(path)}\`\n\n${fence}${language} ${path}\n${text.trimEnd()}\n${fence}\n`;
}

function parse(markdown: string): { readonly blocks: readonly Block[]; readonly links: readonly string[] } {
  const tokens = parser.parse(markdown, {});
  const blocks = tokens.flatMap(({ type, info, content }, index) => {
    if (type !== 'fence') return [];
    const [language = '', argument] = info.trim().split(/\s+/u);
    const saved = /^<!-- example: (\S+) -->/u.exec(tokens[index - 1]?.content ?? '')?.[1];
    // Other arguments, such as `fails` and `block`, speak to the tests.
    const file = saved ?? (/[./]/u.test(argument ?? '') ? argument : undefined);
    return [{ language, file, text: content }];
  });
  const links = tokens
    .flatMap(({ children }) => children ?? [])
    .flatMap((token) => token.attrGet('href') ?? token.attrGet('src') ?? [])
    .map(String);
  return { blocks, links };
}

export function collectPages(): { readonly pages: readonly Page[]; readonly images: readonly string[] } {
  const paths = new Set(manual());
  const pages: Page[] = [];
  // The loop also visits the paths that it adds.
  for (const path of paths) {
    if (isImage(path)) continue;
    const markdown = markdownOf(path);
    const { blocks, links } = parse(markdown);
    pages.push({ path, markdown, blocks });
    for (const link of links) {
      const target = targetOf(path, link);
      if (target !== undefined) paths.add(target);
    }
  }
  return { pages, images: [...paths].filter(isImage) };
}
