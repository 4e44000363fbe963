import { readFileSync, writeFileSync } from 'node:fs';

const page = new URL('../../docs/reference/performance.md', import.meta.url);

export const tableRow = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;

/** The first two lines of a table whose first column is text, and whose others are numbers. */
export function tableHead(heads: readonly string[]): readonly string[] {
  return [heads, heads.map((_, column) => (column === 0 ? '---' : '--:'))].map(tableRow);
}

/** Replaces the lines of docs/reference/performance.md that follow `<!-- section -->`, up to `<!-- end -->`. */
export function publish(section: string, lines: readonly string[]): void {
  const text = readFileSync(page, 'utf8');
  const [before, rest] = text.split(`<!-- ${section} -->\n`);
  if (rest === undefined) throw new Error(`docs/reference/performance.md has no section "${section}"`);
  const after = rest.slice(rest.indexOf('<!-- end -->'));
  writeFileSync(page, `${before}<!-- ${section} -->\n\n${lines.join('\n')}\n\n${after}`);
}
