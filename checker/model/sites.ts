import type { Span } from '../../compiler/internals.ts';
import { spanText } from '../../compiler/internals.ts';
import type { Site } from '../../runtime/tla/index.ts';

/** A place in the spec, as errors of evaluation tell it. */
export function siteOf(span: Span): Site {
  const { line, column } = span.source.positionAt(span.start);
  return { file: span.source.name, line, column, text: spanText(span) };
}

/** Such as `pay.tla:12:5`. */
export function placeOfSite({ file, line, column }: Pick<Site, 'file' | 'line' | 'column'>): string {
  return `${file}:${line}:${column}`;
}
