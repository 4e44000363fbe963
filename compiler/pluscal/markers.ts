/**
 * Puts the PlusCal form into the text of a spec: between the translation markers, or in place of the MPCal. It edits
 * the text instead of printing the module, so the rest of the file stays as it is. The form must end up inside a
 * comment.
 */
import type { Source } from '../source/index.ts';
import type { Algorithm, Module } from '../syntax/index.ts';

const begin = '\\* BEGIN PLUSCAL TRANSLATION';
const end = '\\* END PLUSCAL TRANSLATION';

/** The offset of the `*)` that closes the comment around an offset, or undefined outside comments. */
function commentEnd(text: string, offset: number): number | undefined {
  let depth = 0;
  const token = /\(\*|\*\)|\\\*[^\r\n]*|"(?:[^"\\\r\n]|\\.)*"/g;
  for (let match = token.exec(text); match !== null; match = token.exec(text)) {
    const { index } = match;
    // Strings and line comments hide delimiters only outside block comments.
    if (depth > 0 && match[0] !== '(*' && match[0] !== '*)') {
      token.lastIndex = index + 1;
      continue;
    }
    if (index >= offset && (depth === 0 || match[0] !== '(*')) {
      if (depth === 0) return undefined;
      depth -= 1;
      if (depth === 0) return index;
      continue;
    }
    if (match[0] === '(*') depth += 1;
    if (match[0] === '*)') depth -= 1;
  }
  return undefined;
}

export function lineEndOf({ text }: Source): string {
  return /\r\n|\n|\r/.exec(text)?.[0] ?? '\n';
}

/**
 * Writes the PlusCal form between a file's markers. Missing markers are added after the Modular PlusCal, in the same
 * comment.
 */
export function withTranslation(
  source: Source,
  module: Module,
  algorithm: Algorithm,
  pluscal: string,
): string {
  const { text } = source;
  const newLine = lineEndOf(source);
  const form = pluscal.replaceAll('\n', newLine);
  const region = module.pluscalTranslation;
  if (region !== undefined) {
    const isInComment = commentEnd(text, region.start) !== undefined;
    const inner = isInComment ? form : `(*${newLine}${form}${newLine}*)`;
    return `${text.slice(0, region.start)}${inner}${newLine}${text.slice(region.end)}`;
  }
  const index = algorithm.span.end;
  const lines = [text.slice(0, index), '', begin, form, end];
  const rest = text.slice(index).replace(/^[ \t]*(?:\r\n|\n|\r)?/, '');
  return `${lines.join(newLine)}${newLine}${rest}`;
}

/** Replaces a file's Modular PlusCal with plain PlusCal, and leaves nothing between the markers. */
export function withoutModular(
  source: Source,
  module: Module,
  algorithm: Algorithm,
  pluscal: string,
): string {
  const { text } = source;
  const form = pluscal.replaceAll('\n', lineEndOf(source));
  const { start, end: algorithmEnd } = algorithm.span;
  const region = module.pluscalTranslation;
  const without = (from: number, to: number): string =>
    region === undefined || region.start < from || region.end > to
      ? text.slice(from, to)
      : text.slice(from, region.start) + text.slice(region.end, to);
  return without(0, start) + form + without(algorithmEnd, text.length);
}
