/**
 * Finds where modules and algorithms begin, before anything is parsed.
 *
 * TLA+ ignores the text around a module, and an algorithm hides in a comment. Comments also hold prose, so the keyword
 * alone proves nothing:
 *
 *     (* --algorithm Lock { ... } *)          an algorithm
 *     (* The --algorithm below is fair. *)    prose
 *
 * A start is *certain* if a name follows, and then something that can begin an algorithm. Failing that, a start is
 * *possible* if a body seems to follow later. Parsing it then gives the user a syntax error instead of silence.
 */
import { errorAt, warningAt } from '../diagnostics/index.ts';
import type { Diagnostic } from '../diagnostics/index.ts';
import type { Source, Span } from '../source/index.ts';
import type { Comment } from './lexer.ts';

/** The offset of a file's first module. Earlier text is ignored. */
export function moduleStart(text: string): number | undefined {
  return /(?<!-)-{4,}[ \t]*MODULE\b/.exec(text)?.index;
}

/** The start of the named module, searching from an offset. */
export function laterModuleStart(text: string, name: string, offset: number): number | undefined {
  const heads = /^[ \t]*(-{4,}[ \t]*MODULE[ \t]+(\w+)[ \t]*-{4,})/gm;
  heads.lastIndex = offset;
  for (let match = heads.exec(text); match !== null; match = heads.exec(text)) {
    if (match[2] === name) return match.index + match[0].length - (match[1] ?? '').length;
  }
  return undefined;
}

/** The place of an algorithm that has not been parsed yet. */
export interface AlgorithmStart {
  readonly dialect: 'mpcal' | 'pluscal';
  readonly fair: boolean;
  /** The offset of `--`. */
  readonly start: number;
  /** The offset after the keyword `algorithm` or `mpcal`. */
  readonly bodyStart: number;
  /** The end of the comment's text. */
  readonly end: number;
  /** From `--` to the end of the keyword. */
  readonly head: Span;
}

/**
 * Finds the module's `--mpcal` block, or else its first `--algorithm`. A second algorithm is an error, because the
 * module's properties would be ambiguous.
 */
export function findAlgorithm(
  source: Source,
  text: string,
  comments: readonly Comment[],
  diagnostics: Diagnostic[],
): AlgorithmStart | undefined {
  const blocks = comments.filter((comment) => comment.block);
  const found = blocks.flatMap((comment) => algorithmStartsIn(source, text, comment, certainStart));
  // A comment may merely mention `--algorithm`. If there is no other candidate and a body seems to follow, it is a
  // malformed algorithm.
  if (found.length === 0)
    return blocks.flatMap((comment) => algorithmStartsIn(source, text, comment, possibleStart))[0];
  const chosen = found.find((start) => start.dialect === 'mpcal') ?? found[0];
  for (const other of found) {
    if (chosen === undefined || other === chosen) continue;
    diagnostics.push(
      errorAt('MP103', other.head, 'A module can contain only one algorithm.', {
        related: [{ span: chosen.head, message: 'this algorithm is used' }],
        hint: 'Remove one of them, or move it to a module of its own.',
      }),
    );
  }
  return chosen;
}

/**
 * Finds an algorithm above or below a module, where TLA+ ignores the text and no comment is needed. It counts only if
 * the module has translation markers.
 */
export function findAlgorithmAround(
  source: Source,
  module: { readonly start: number; readonly end: number },
  translation: Span | undefined,
  diagnostics: Diagnostic[],
): AlgorithmStart | undefined {
  const { text } = source;
  const starting = (start: number, end: number): AlgorithmStart | undefined =>
    algorithmStartsIn(source, text, { start, end, block: true, closed: false }, certainStart)[0];
  const above = starting(0, module.start);
  if (translation !== undefined) {
    const rest = text.slice(module.end);
    return above ?? starting(module.end, module.end + (moduleStart(rest) ?? rest.length));
  }
  if (above !== undefined)
    diagnostics.push(
      warningAt('MP908', above.head, 'The module has no markers for the translation of this algorithm.', {
        hint: 'Add the lines `\\* BEGIN TRANSLATION` and `\\* END TRANSLATION` to the module, or move the algorithm into a comment inside it.',
      }),
    );
  return undefined;
}

const words = '(?:variables?|define|macro|procedure|process|fair|begin)\\b';
const head = '--(?:(mpcal)|(fair[ \\t\\r\\n]+)?algorithm)(?=[ \\t\\r\\n]+[0-9]*[A-Za-z_]\\w*';
const certainStart = new RegExp(`${head}\\s*(?:\\{|\\(\\*|\\\\\\*|${words}))`);
const possibleStart = new RegExp(`${head})(?=[\\s\\S]*(?:\\{|\\bbegin\\b|\\bend\\s+algorithm\\b))`);

/** Returns at most one start, because the rest of a comment belongs to its first algorithm. */
function algorithmStartsIn(
  source: Source,
  text: string,
  comment: Comment,
  pattern: RegExp,
): readonly AlgorithmStart[] {
  const match = pattern.exec(text.slice(comment.start, comment.end));
  if (match === null) return [];
  const start = comment.start + match.index;
  const bodyStart = start + match[0].length;
  return [
    {
      dialect: match[1] === undefined ? 'pluscal' : 'mpcal',
      fair: match[2] !== undefined,
      start,
      bodyStart,
      end: comment.closed ? comment.end - 2 : comment.end,
      head: { source, start, end: bodyStart },
    },
  ];
}
