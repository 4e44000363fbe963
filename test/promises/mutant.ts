import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { edited } from '../specs/compiled-spec.ts';

export const root = fileURLToPath(new URL('../../', import.meta.url));

/** A file under test/, and the title of an `it` or a `describe` as that file spells it, with any `%s` or `$name`. */
export type NamedTest = readonly [file: string, title: string];

/** A one-line defect of the code. */
export interface CodeMutant {
  readonly name: string;
  /** The promise of the manual that the defect breaks. */
  readonly promise: string;
  /** Relative to the repository. */
  readonly file: string;
  /** `find` must occur exactly once. */
  readonly edit: readonly [find: string, replace: string];
  /** One of these must fail. */
  readonly caughtBy: readonly NamedTest[];
}

/** The text of the mutant's file with the defect. Throws if the edit is stale. */
export function mutatedText({ file, edit }: Pick<CodeMutant, 'file' | 'edit'>): string {
  return edited(readFileSync(root + file, 'utf8'), ...edit);
}

/** Matches the full names of the tests that have one of the titles. */
export function patternOf(titles: readonly string[]): RegExp {
  const literal = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
  const patterns = titles.map((title) =>
    title
      .split(/%[sdijo#]|\$\w+/)
      .map(literal)
      .join('.*'),
  );
  return new RegExp(`(^| )(${patterns.join('|')})( |$)`, 's');
}
