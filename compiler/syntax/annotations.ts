/**
 * Finds the comments that give types to a spec's names (docs/hosting/types.md):
 *
 *     \* @values ADesk.seats: Nat
 *        tag     owner name   set
 *
 * They are comments so that other TLA+ tools ignore them. But any text is a valid comment, so
 * `@reads net: the next message` may just be prose. This file therefore only collects candidates, and parses their
 * sets. The resolver knows the names, and decides which candidates are annotations.
 */
import type { PhaseResult } from '../diagnostics/index.ts';
import { spanText } from '../source/index.ts';
import type { Source, Span } from '../source/index.ts';
import type { Expression, Name } from './expressions.ts';
import type { Comment, TextRange } from './lexer.ts';

/** A line of a comment that starts with `@tag Name` or `@tag Archetype.name`. */
export interface AnnotationComment {
  /** The span of the module that contains it. */
  readonly module: Span;
  /** Without the `@`. */
  readonly tag: Name;
  readonly owner: Name | undefined;
  readonly name: Name;
  /** Undefined if no colon follows the name. */
  readonly set: PhaseResult<Expression> | undefined;
  /** True if the text after the name starts like a sentence. */
  readonly isProse: boolean;
}

/** Captures the tag, the owner, the name and the colon. */
export const annotationHead = /^@(\w+)[ \t]+(?:(\w+)\.)?(\w+)(?:\[_\])*[ \t]*(:)?[ \t]*/d;
/** Two words, of which the second begins in lower case. The first must not be a keyword that can start a set. */
export const sentenceStart = /^(?!SUBSET|UNION|DOMAIN|CHOOSE|CASE|LET|IF)[A-Za-z][\w'-]*,?[ \t]+[a-z]/;
/** An operator on sets at the start of a line. */
const continuation = /^\\(?:cup|union|cap|intersect|X|times)?[ \t]/;

/**
 * The candidates in a module, in source order. `comments` may include the one that holds the algorithm, of which only
 * the text outside `algorithm` counts.
 */
export function annotationsIn(
  module: Span,
  comments: readonly Comment[],
  algorithm: Span | undefined,
  parse: (range: TextRange) => PhaseResult<Expression>,
): readonly AnnotationComment[] {
  const { source } = module;
  if (!/@\w+[ \t]+\w/.test(source.text)) return [];
  const lines = commentLines(source, comments, algorithm);
  return lines.flatMap((line, position): readonly AnnotationComment[] => {
    const match = annotationHead.exec(spanText(line));
    if (match === null) return [];
    const nameAt = (group: number): Name => {
      const [start = 0, end = 0] = match.indices?.[group] ?? [];
      const span = { source, start: line.start + start, end: line.start + end };
      return { kind: 'name', text: spanText(span), span };
    };
    const rest = { ...line, start: line.start + match[0].length };
    return [
      {
        module,
        tag: nameAt(1),
        owner: match[2] === undefined ? undefined : nameAt(2),
        name: nameAt(3),
        set: match[4] === undefined ? undefined : parse(rangeOfSet(rest, lines, position + 1)),
        isProse: sentenceStart.test(spanText(rest)),
      },
    ];
  });
}

/** The text of each line of the comments, in source order. */
export function commentLines(
  source: Source,
  comments: readonly Comment[],
  algorithm: Span | undefined,
): readonly Span[] {
  return comments
    .flatMap((comment) => partsOf(comment, algorithm))
    .flatMap((part) => linesOf(source, part))
    .sort((a, b) => a.start - b.start);
}

type Range = Pick<Span, 'start' | 'end'>;

/** The text between a comment's delimiters, without the algorithm. */
function partsOf(comment: Comment, algorithm: Span | undefined): readonly Range[] {
  const start = comment.start + 2;
  const end = comment.end - (comment.block && comment.closed ? 2 : 0);
  if (algorithm === undefined || algorithm.start < start || algorithm.start >= end) return [{ start, end }];
  return [
    { start, end: algorithm.start },
    { start: algorithm.end, end },
  ];
}

/** The lines that are not blank, without the stars of a box and without a leading `\*`. */
function linesOf(source: Source, { start, end }: Range): readonly Span[] {
  return Array.from(source.text.slice(start, end).matchAll(/[^\r\n]+/g)).flatMap((line) => {
    const text = line[0].replace(/(?<![\s*])[\s*]+$/, '');
    const margin = (line.index === 0 ? /^[\s*]*/ : /^[\s*]*(?:\\\*[\s*]*)?/).exec(text)?.[0].length ?? 0;
    const at = start + line.index;
    return margin === text.length ? [] : [{ source, start: at + margin, end: at + text.length }];
  });
}

/**
 * The text of a set that begins with `first`, for the lexer. The set continues in `lines[position]` if it is
 * unfinished, or if that line starts with an operator on sets. Comment delimiters in between become spaces, so that all
 * offsets stay valid.
 */
function rangeOfSet(first: Span, lines: readonly Span[], position: number): TextRange {
  const { source, start } = first;
  let text = spanText(first);
  let end = first.end;
  for (let next = lines[position]; next !== undefined; next = lines[(position += 1)]) {
    const gap = source.text.slice(end, next.start);
    const isAdjacent = /^[ \t*)]*(?:\r\n|\n|\r)[ \t*(\\]*$/.test(gap) && !spanText(next).startsWith('@');
    if (!isAdjacent || !(isUnfinished(text) || continuation.test(spanText(next)))) break;
    text += gap.replace(/\S/g, ' ') + spanText(next);
    end = next.end;
  }
  return { text: ' '.repeat(start) + text, start, end };
}

/** True if the text is empty, has an open bracket, or ends with a backslash operator. */
function isUnfinished(text: string): boolean {
  const code = text.replace(/"(?:[^"\\\n]|\\.)*"/g, '""').replace(/\\\*.*/g, '');
  const depth = code.split(/[([{]/).length - code.split(/[)\]}]/).length;
  return depth > 0 || /(?:^|\\\w*)$/.test(code.trim());
}
