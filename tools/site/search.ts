/**
 * The settings of MiniSearch, which indexes each section of a page. VitePress sends these functions to the browser as
 * text, so they can use nothing outside themselves.
 */
import type { DefaultTheme } from 'vitepress';

export const miniSearch: NonNullable<DefaultTheme.LocalSearchOptions['miniSearch']> = {
  options: {
    // A code such as INSTANCE_IN_DOUBT is one word. One such as not-in-domain counts both whole and by its parts.
    tokenize: (text) =>
      (text.replace(/&#?\w+;/gu, ' ').match(/[\p{L}\p{N}_]+(?:-[\p{L}\p{N}_]+)*/gu) ?? []).flatMap((word) =>
        word.includes('-') ? [word, ...word.split('-')] : word,
      ),
    // "restart", "restarts" and "restarting" are one term. Words that every question has are none.
    processTerm: (term) => {
      const word = term.toLowerCase();
      if (/^(?:a|an|and|are|can|do|does|how|i|in|is|it|my|of|or|the|to|what|why)$/u.test(word)) return null;
      return word
        .replace(/(?<=\w{3})ies$/u, 'y')
        .replace(/(?<=\w{4})(?:ing|ed|es|e|(?<!s)s)$|(?<=\w{2}[^s])s$/u, '');
    },
  },
  searchOptions: {
    prefix: true,
    // One letter may be wrong. With two, "constraint" would find "constant". MP202 is no misspelling of MP201.
    fuzzy: (term) => (term.length > 4 && !/\d/u.test(term) ? 1 : false),
    boost: { title: 5, text: 1.5, titles: 1 },
    boostDocument: (id: string, term, stored) => {
      const { title, titles } = stored as { readonly title: string; readonly titles: readonly string[] };
      const isInPageTitle = titles.length === 0 && title.toLowerCase().includes(term);
      const weights = [
        [/\/docs\/reference\/api\//u, 0.3],
        [/\/docs\/(?:reference\/|upgrading)/u, 0.6],
        [/\/docs\//u, 1],
      ] as const;
      // The other pages describe the example specs and the source.
      const weight = weights.find(([pattern]) => pattern.test(id))?.[1] ?? 0.4;
      return isInPageTitle ? 2 * weight : weight;
    },
  },
};
