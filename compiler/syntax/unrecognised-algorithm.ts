/**
 * An algorithm with a faulty first word is just a comment, so its module would compile without a word about it. Editors
 * often turn the two hyphens into a long dash, as in `(* —algorithm A { ... } *)`. This file looks for such near
 * misses, and only warns, because the text may be prose.
 */
import { closest, warningAt } from '../diagnostics/index.ts';
import type { Diagnostic } from '../diagnostics/index.ts';
import type { Source } from '../source/index.ts';

/** Matches `algorithm Name` and a plausible continuation, after any kind of dash or at the start of a comment. */
const lookalike =
  /((?:[-‐‑‒–—―−]+|(?<=\(\*\s*|\\\*\s*))[ \t]*(?:fair[ \t]+)?\b(?:algorithm|algoritm|algorythm|pluscal|mpcal))[ \t]+\w+\s*(?:\{|variables?\b|define\b|macro\b|procedure\b|process\b|fair\b|begin\b|archetype\b|mapping\b)/iu;

/** Two hyphens and a word that may be a misspelt `algorithm` or `mpcal`. */
const misspelt =
  /(--(?:fair[ \t]+)?(\w+))[ \t]+\w+\s*(?:\{|variables?\b|define\b|macro\b|process\b|begin\b|archetype\b|mapping\b)/giu;

/** In a module without an algorithm, reports a comment that looks like one. Ignores the file's other modules. */
export function unrecognisedAlgorithm(source: Source, moduleStart: number): Diagnostic | undefined {
  // The first module's algorithm may stand before its header.
  const offset = source.text.lastIndexOf('\n====', moduleStart) < 0 ? 0 : moduleStart;
  const rest = source.text.slice(offset);
  const text = rest.slice(0, /^={4,}/m.exec(rest)?.index);
  // The plain search is ten times as fast, and rules out most modules.
  const found =
    (/algor|pluscal|mpcal/iu.test(text) ? lookalike.exec(text) : undefined) ??
    [...text.matchAll(misspelt)].find(
      ([, , word = '']) => closest(word.toLowerCase(), ['algorithm', 'mpcal']) !== undefined,
    );
  if (found === undefined) return undefined;
  const start = offset + found.index;
  const span = { source, start, end: start + (found[1] ?? '').length };
  return warningAt('MP103', span, 'This algorithm is not recognised.', {
    hint: 'Write it in a comment (* ... *), and begin it with `--algorithm` or `--mpcal`: two hyphens, no space.',
  });
}
