/**
 * Comments are not in the syntax tree, but some tools need them. The formatter must put them back, `mpcal-ts-allow`
 * acknowledges a warning, and the comment above a definition documents it. This file serves those three uses.
 * annotations.ts and fair-marks.ts read the comments that affect a spec's meaning.
 */
import { firstWhere } from '../source/index.ts';
import type { Source, Span } from '../source/index.ts';
import { readTokens } from './lexer.ts';
import type { Comment, TokenText } from './lexer.ts';
import type { Module } from './modules.ts';

/** The tokens and comments of an algorithm, in order. */
export interface AlgorithmText {
  readonly tokens: readonly { readonly start: number; readonly end: number; readonly text: string }[];
  readonly comments: readonly Comment[];
}

/**
 * Lexes an algorithm for printing. `start` and `end` must be outside any comment except the one that holds the
 * algorithm.
 */
export function algorithmText(source: Source, start: number, end: number): AlgorithmText {
  const { tokens, comments } = readTokens(source, { text: source.text, start, end }, 'mpcal');
  return {
    tokens: tokens.map((token) => ({ start: token.startOffset, end: token.endOffset, text: token.image })),
    comments,
  };
}

/** A comment `\* mpcal-ts-allow MP901, MP902: reason`, which acknowledges warnings. */
export interface Allowance {
  readonly span: Span;
  /** The words before the colon, as written. */
  readonly codes: readonly string[];
  readonly module: Module;
}

const allowancePattern = /^[\\(]\*+\s*mpcal-ts-allow\b([^:*]*)/;

export function allowancesIn(module: Module, comments: readonly Comment[]): readonly Allowance[] {
  const { source } = module.span;
  return comments.flatMap(({ start, end }) => {
    const words = allowancePattern.exec(source.text.slice(start, end))?.[1];
    if (words === undefined) return [];
    return [{ span: { source, start, end }, codes: words.match(/[^\s,]+/g) ?? [], module }];
  });
}

/**
 * The comment directly above an offset, without its delimiters. It must be on lines of its own, with no blank line
 * after it. Comments on consecutive lines are joined.
 */
export function commentBefore(
  text: Pick<TokenText, 'source' | 'comments'>,
  offset: number,
): string | undefined {
  const source = text.source.text;
  const parts: Comment[] = [];
  let next = offset;
  for (let index = lastBefore(text.comments, offset); index >= 0; index--) {
    const comment = text.comments[index];
    if (comment === undefined || !isOneLineEnd(source.slice(comment.end, next))) break;
    const lineStart = source.lastIndexOf('\n', comment.start - 1) + 1;
    if (source.slice(lineStart, comment.start).trim() !== '') break;
    if (isAlgorithmOrMarker(source.slice(comment.start, comment.end))) break;
    if (!allowancePattern.test(source.slice(comment.start, comment.end))) parts.push(comment);
    next = comment.start;
  }
  // The parts were collected backwards, because prepending each would take quadratic time.
  const lines = parts
    .reverse()
    .flatMap((comment) => linesWithoutDelimiters(source.slice(comment.start, comment.end), comment.block))
    .filter((line) => !/^@(?:values|reads|writes|indices) [\w.]+:/.test(line));
  const joined = lines.join('\n').trim();
  return joined === '' ? undefined : joined;
}

/** True if the text is blank, and has at most one line break. */
function isOneLineEnd(between: string): boolean {
  return /^[ \t]*(?:\r\n|\n|\r)?[ \t]*$/.test(between);
}

/** True for algorithms and translation markers, which are comments only to TLA+. */
function isAlgorithmOrMarker(comment: string): boolean {
  return (
    /^\\\*+[ \t]*(?:BEGIN|END) (?:PLUSCAL |RESOURCES )?TRANSLATION/.test(comment) ||
    /--(?:mpcal|algorithm|fair)\b/.test(comment)
  );
}

function linesWithoutDelimiters(comment: string, block: boolean): readonly string[] {
  if (!block) return [comment.replace(/^\\\*+[ \t]?/, '').trimEnd()];
  const inner = comment.slice(2).replace(/\*\)$/, '').replace(/^\*+/, '').replace(/\*+$/, '');
  return inner.split(/\r\n|\n|\r/).map((line) => line.trim());
}

/** The index of the last comment that starts before the offset, or -1. */
function lastBefore(comments: readonly Comment[], offset: number): number {
  return firstWhere(0, comments.length, (index) => (comments[index]?.start ?? Infinity) >= offset) - 1;
}
