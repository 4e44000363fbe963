/** Looks up the codes of the libraries' errors and warnings. Their one source is a page of the manual. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../own-package.ts';

export const errorsPage = 'docs/reference/errors.md';

/** One row of a table on that page. */
export interface ErrorRow {
  /** All codes that the row explains together. */
  readonly codes: readonly string[];
  /** The heading above the table, such as `Resources`. */
  readonly section: string;
  readonly cause: string;
  readonly remedy: string | undefined;
}

/** The rows that have this code, in any case. Several parts of the package may use one code. */
export function errorRowsOf(code: string): readonly ErrorRow[] {
  const rows: ErrorRow[] = [];
  let section = '';
  let columns: readonly string[] | undefined;
  for (const line of readFileSync(join(packageRoot(), errorsPage), 'utf8').split(/\r?\n/u)) {
    if (line.startsWith('## ')) section = line.slice('## '.length);
    if (!line.startsWith('|')) {
      columns = undefined;
      continue;
    }
    const cells = line.split('|').map((cell) => withoutMarkup(cell.trim()));
    const headings = (columns ??= cells);
    const cell = (heading: string): string | undefined => cells[headings.indexOf(heading)];
    if (cells === headings) continue;
    const codes = (cell('code') ?? cell('warning') ?? '').split(', ');
    rows.push({ codes, section, cause: cell('cause') ?? '', remedy: cell('remedy') });
  }
  return rows.filter(({ codes }) =>
    codes.some((one) => /^\w/u.test(one) && one.toUpperCase() === code.toUpperCase()),
  );
}

function withoutMarkup(text: string): string {
  return text.replace(/\[([^\]]+)\]\([^)]+\)/gu, '$1').replaceAll('`', '');
}
