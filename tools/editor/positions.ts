/** Converts between spans and the protocol's positions, which count lines and UTF-16 units from 0. */
import type { Location, Position, Range, TextEdit } from 'vscode-languageserver';
import type { Source, Span } from '../../compiler/internals.ts';
import { Document } from './workspace.ts';

/** Replaces a span. */
export interface Edit {
  readonly span: Span;
  readonly text: string;
}

/** A position beyond the end of its line or file means that end. */
export function offsetOf(source: Source, { line, character }: Position): number {
  const start = source.starts()[line];
  return start === undefined
    ? source.text.length
    : start + Math.min(character, source.lineText(line + 1).length);
}

export function rangeOf({ source, start, end }: Span): Range {
  const positionAt = (offset: number): Position => {
    const { line, column } = source.positionAt(offset);
    return { line: line - 1, character: column - 1 };
  };
  return { start: positionAt(start), end: positionAt(end) };
}

/** Undefined for the text of a built-in module. */
export function locationOf(span: Span | undefined): Location | undefined {
  return span?.source instanceof Document ? { uri: span.source.uri, range: rangeOf(span) } : undefined;
}

export function textEditOf({ span, text }: Edit): TextEdit {
  return { range: rangeOf(span), newText: text };
}

/** A cursor directly after a span counts as inside. */
export function touches(span: Span, source: Source, offset: number): boolean {
  return span.source === source && span.start <= offset && offset <= span.end;
}

/** Identifies the start of a span, across all files. */
export function keyOf({ source, start }: Pick<Span, 'source' | 'start'>): string {
  return `${source instanceof Document ? source.uri : source.name}:${start}`;
}

/** `Spec.tla:12`, for messages. */
export function placeOf({ source, start }: Span): string {
  return `${source.name}:${source.positionAt(start).line}`;
}
