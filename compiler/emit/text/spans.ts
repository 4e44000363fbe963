/** Short descriptions of a part of the spec, for generated comments, sites and messages. */
import { spanText } from '../../source/index.ts';
import type { Span } from '../../source/index.ts';

const longestText = 72;

/** The text of an expression on one line, cut when long. */
export function shortText(span: Span): string {
  const text = spanText(span)
    .replace(/\s{2,}|[^\S ]/g, ' ')
    .trim();
  return text.length <= longestText ? text : `${text.slice(0, longestText - 3)}...`;
}

const fileNames = new WeakMap<Span['source'], string>();

/** `specs/raftkvs/raftkvs.tla` -> `raftkvs.tla` */
export function fileNameOf(source: Span['source']): string {
  let file = fileNames.get(source);
  if (file === undefined) fileNames.set(source, (file = source.name.replace(/^.*[/\\]/s, '')));
  return file;
}

/** `raftkvs.tla:210` */
export function placeOf(span: Span): string {
  return `${fileNameOf(span.source)}:${span.source.positionAt(span.start).line}`;
}

/** Quotes the first line of a statement. It has no line number, which would change with each edit above it. */
export function statementComment(span: Span): string {
  const lineEnd = span.source.text.indexOf('\n', span.start);
  const firstLine = lineEnd < 0 || lineEnd > span.end ? span : { ...span, end: lineEnd };
  return `// ${shortText(firstLine).replace(/ ?\{$/, '')}`;
}
