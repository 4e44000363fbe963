/** A rule of a TextMate grammar. Its patterns are in Oniguruma's syntax, and see one line at a time. */
export interface Rule {
  readonly include?: string;
  readonly name?: string;
  readonly contentName?: string;
  readonly match?: string;
  readonly begin?: string;
  readonly end?: string;
  readonly captures?: Readonly<Record<number, Rule>>;
  readonly beginCaptures?: Readonly<Record<number, Rule>>;
  readonly patterns?: readonly Rule[];
}

export interface Grammar {
  readonly scopeName: string;
  readonly injectionSelector?: string;
  readonly patterns: readonly Rule[];
  readonly repository: Readonly<Record<string, Rule>>;
}

export const { raw } = String;

/** Matches the longest of these texts. */
export function anyOf(texts: readonly string[]): string {
  const escaped = texts
    .toSorted((a, b) => b.length - a.length)
    .map((text) => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'));
  return `(?:${escaped.join('|')})`;
}

/** Matches one of these words. A later rule must consume other names whole, so that no match starts inside one. */
export function words(name: string, spellings: readonly string[]): Rule {
  return { name, match: raw`${anyOf(spellings)}(?!\w)` };
}

/** Refers to rules of the repository. */
export function include(...names: readonly string[]): readonly Rule[] {
  return names.map((name) => ({ include: `#${name}` }));
}

/** Names the groups of a pattern: the whole match first, then group 1 and so on. */
export function scopes(...names: readonly (string | undefined)[]): Readonly<Record<number, Rule>> {
  return Object.fromEntries(names.flatMap((name, group) => (name === undefined ? [] : [[group, { name }]])));
}

/** Comments nest, so a repository must list this rule as `blockComment`. */
export const blockComment: Rule = {
  name: 'comment.block',
  begin: raw`\(\*`,
  end: raw`\*\)`,
  patterns: include('blockComment'),
};

export const lineComment: Rule = { name: 'comment.line', match: raw`\\\*.*` };
