/**
 * Renders generated code to text, and builds the source map that lets a stack trace point into the spec.
 *
 * Emitters wrap parts of their documents in `mark(span, ...)`, but a mark's line and column are known only once the
 * line breaks are chosen. A document also takes far more memory than its text. So each declaration is rendered at once,
 * to a *passage*: its text, and the positions of its marks within that text. The module can then order its passages
 * freely, and `sourceMapOf` adds up their offsets.
 */
import { GenMapping, maybeAddSegment, setSourceContent, toEncodedMap } from '@jridgewell/gen-mapping';
import { render } from '../../layout/index.ts';
import type { Doc, LayoutSink } from '../../layout/index.ts';
import type { Source, Span } from '../../source/index.ts';

/** A position in generated text, counted from 0, and the part of the spec that it comes from. */
interface Mark {
  readonly line: number;
  readonly column: number;
  readonly span: Span;
}

/** Whole lines of generated text, without a final newline. */
export interface Passage {
  readonly text: string;
  readonly lineCount: number;
  /** In the order of the text. Their lines count from the start of the passage. */
  readonly marks: readonly Mark[];
}

export function passageOf(doc: Doc): Passage {
  const writer = new PassageWriter();
  render(doc, writer);
  return { text: writer.parts.join(''), lineCount: writer.line + 1, marks: writer.marks };
}

/** A passage that has no positions in the spec. */
export function plainPassage(lines: readonly string[]): Passage {
  return { text: lines.join('\n'), lineCount: lines.length, marks: [] };
}

/** The passages with an empty line between them. */
export function textOf(passages: readonly Passage[]): string {
  return passages.map(({ text }) => text).join('\n\n');
}

/** The source map of `textOf(passages)` as JSON, with the specs embedded. `pathOf` gives the path from the map to a spec. */
export function sourceMapOf(
  passages: readonly Passage[],
  file: string,
  pathOf: (source: Source) => string,
): string {
  const map = new GenMapping({ file });
  const paths = new Map<Source, string>();
  let firstLine = 0;
  const add = ({ line, column, span: { source, start } }: Mark): void => {
    const origin = source.positionAt(start);
    let path = paths.get(source);
    if (path === undefined) paths.set(source, (path = pathOf(source)));
    maybeAddSegment(map, firstLine + line, column, path, origin.line - 1, origin.column - 1);
  };
  for (const { marks, lineCount } of passages) {
    marks.forEach(add);
    firstLine += lineCount + 1;
  }
  for (const [source, path] of paths) setSourceContent(map, path, source.text);
  return JSON.stringify(toEncodedMap(map));
}

/** A cache of the strings that start a line: a newline and its indentation, by the width of the indentation. */
const lineStarts: string[] = [];

/** Collects the output of `render`, and notes the position of each mark. */
class PassageWriter implements LayoutSink {
  readonly parts: string[] = [];
  readonly marks: Mark[] = [];
  line = 0;
  private column = 0;
  private isLineEmpty = false;
  /** The innermost mark before the next text, which is the most precise. */
  private pending: Span | undefined = undefined;

  write(text: string): void {
    if (text === '') return;
    if (this.pending !== undefined)
      this.marks.push({ line: this.line, column: this.column, span: this.pending });
    this.pending = undefined;
    this.isLineEmpty = false;
    this.parts.push(text);
    this.column += text.length;
  }

  newLine(indent: number): void {
    const { parts } = this;
    // An empty line loses its indentation.
    if (this.isLineEmpty) parts[parts.length - 1] = '\n';
    parts.push((lineStarts[indent] ??= `\n${' '.repeat(indent)}`));
    this.isLineEmpty = true;
    this.line += 1;
    this.column = indent;
  }

  mark(span: Span): void {
    this.pending = span;
  }
}
