import { errorAt, warningAt } from '../diagnostics/index.ts';
import type { Diagnostic } from '../diagnostics/index.ts';
import type { Source, Span } from '../source/index.ts';
import type { Comment } from './lexer.ts';

/** The parts of a file that pcal.trans and the MPCal compiler generated. */
export interface TranslationRegions {
  readonly translation: Span | undefined;
  readonly pluscalTranslation: Span | undefined;
  /** The definitions that stand in for `EXTENDS Resources`. */
  readonly resources: Span | undefined;
  /** The source's text with the regions blanked out; offsets are the same. */
  readonly text: string;
  readonly diagnostics: readonly Diagnostic[];
}

interface Marker {
  readonly span: Span;
  readonly begin: boolean;
  /** The offset of the next line. */
  readonly lineEnd: number;
  readonly lineStart: number;
}

/**
 * Finds the lines `\* BEGIN TRANSLATION` and `\* END TRANSLATION`, and their PLUSCAL and RESOURCES forms, from `start` on. The search
 * is by line and ignores comments, because the text between the markers may be anything. With `keep`, the TLA+
 * translation is not blanked out.
 */
export function translationRegions(source: Source, start: number, keep = false): TranslationRegions {
  const diagnostics: Diagnostic[] = [];
  const translation = region(source, start, '', diagnostics);
  const pluscalTranslation = region(source, start, 'PLUSCAL ', diagnostics);
  const resources = region(source, start, 'RESOURCES ', diagnostics);
  let text = source.text;
  for (const span of [keep ? undefined : translation, pluscalTranslation, resources])
    if (span !== undefined) text = blanked(text, span);
  return { translation, pluscalTranslation, resources, text, diagnostics };
}

function region(source: Source, from: number, kind: string, diagnostics: Diagnostic[]): Span | undefined {
  const pattern = new RegExp(
    `^[ \\t]*(\\\\\\*+[ \\t]*(BEGIN|END) ${kind}TRANSLATION\\b)[^\\r\\n]*(?:\\r\\n|\\n|\\r|$)`,
    'gm',
  );
  const markers: Marker[] = [];
  for (const match of source.text.matchAll(pattern)) {
    if (match.index < from) continue;
    const start = match.index + match[0].indexOf('\\');
    const span = { source, start, end: start + (match[1] ?? '').length };
    markers.push({
      span,
      begin: match[2] === 'BEGIN',
      lineStart: match.index,
      lineEnd: match.index + match[0].length,
    });
  }
  const [begin, end, extra] = markers;
  if (begin === undefined) return undefined;
  if (!begin.begin) {
    const message = `END ${kind}TRANSLATION has no BEGIN ${kind}TRANSLATION before it.`;
    diagnostics.push(
      errorAt('MP107', begin.span, message, { hint: 'Put the markers in order, or remove both.' }),
    );
    return undefined;
  }
  if (end === undefined || end.begin) {
    const message = `BEGIN ${kind}TRANSLATION has no matching END ${kind}TRANSLATION.`;
    const related = end === undefined ? [] : [{ span: end.span, message: 'the next one begins here' }];
    const hint = `Add a line \`\\* END ${kind}TRANSLATION\`.`;
    diagnostics.push(errorAt('MP107', begin.span, message, { related, hint }));
    return undefined;
  }
  if (extra !== undefined) {
    const message = `There is a second pair of markers for the ${{ '': 'TLA+', 'PLUSCAL ': 'PlusCal' }[kind] ?? 'Resources'} translation.`;
    const related = [{ span: begin.span, message: 'the first one is here' }];
    diagnostics.push(errorAt('MP107', extra.span, message, { related, hint: 'Keep only one pair.' }));
  }
  return { source, start: begin.lineEnd, end: Math.max(begin.lineEnd, end.lineStart) };
}

function blanked(text: string, span: Span): string {
  return text.slice(0, span.start) + ' '.repeat(span.end - span.start) + text.slice(span.end);
}

/** The offset of a file's first module. Earlier text is ignored. */
export function moduleStart(text: string): number | undefined {
  return /(?<!-)-{4,}[ \t]*MODULE\b/.exec(text)?.index;
}

/** The start of the named module, searching from an offset. */
export function furtherModuleStart(text: string, name: string, offset: number): number | undefined {
  const heads = /^[ \t]*(-{4,}[ \t]*MODULE[ \t]+(\w+)[ \t]*-{4,})/gm;
  heads.lastIndex = offset;
  for (let match = heads.exec(text); match !== null; match = heads.exec(text)) {
    if (match[2] === name) return match.index + match[0].length - (match[1] ?? '').length;
  }
  return undefined;
}

export interface AlgorithmStart {
  readonly dialect: 'mpcal' | 'pluscal';
  readonly fair: boolean;
  /** The offset of `--`. */
  readonly start: number;
  /** The offset after the keyword `algorithm` or `mpcal`. */
  readonly bodyStart: number;
  /** The end of the comment's text. */
  readonly end: number;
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
  const found = blocks.flatMap((comment) => startsIn(source, text, comment, certainStart));
  // A comment may merely mention `--algorithm`. If there is no other candidate and a body seems to follow, it is a
  // malformed algorithm.
  if (found.length === 0)
    return blocks.flatMap((comment) => startsIn(source, text, comment, possibleStart))[0];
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
    startsIn(source, text, { start, end, block: true, closed: false }, certainStart)[0];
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
function startsIn(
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
