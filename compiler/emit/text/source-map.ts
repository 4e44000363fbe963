import { GenMapping, maybeAddSegment, setSourceContent, toEncodedMap } from '@jridgewell/gen-mapping';
import type { LayoutSink } from '../../layout/index.ts';
import type { Source, Span } from '../../source/index.ts';

/** Collects generated text, and maps each mark to its source. Empty lines are not indented. */
export class MappingWriter implements LayoutSink {
  /** Joining each line at its end leaves the garbage collector one string to move, and not all its parts. */
  private readonly lines: string[] = [];
  private parts: string[] = [];
  private readonly map: GenMapping;
  private readonly pathOf: (source: Source) => string;
  private readonly paths = new Map<Source, string>();
  /** The innermost mark before the next text, which is the most precise. */
  private pending: Span | undefined = undefined;
  /** Lines and columns count from 0. */
  private line = 0;
  private column = 0;

  /** `file` is the name of the generated file, `pathOf` the path from the map to a spec. */
  constructor(file: string, pathOf: (source: Source) => string) {
    this.map = new GenMapping({ file });
    this.pathOf = pathOf;
  }

  get text(): string {
    return [...this.lines, this.parts.join('')].join('\n');
  }

  write(text: string): void {
    if (text === '') return;
    if (this.pending !== undefined) this.mapTo(this.pending);
    this.pending = undefined;
    if (this.parts.length === 0) this.parts.push(' '.repeat(this.column));
    this.parts.push(text);
    this.column += text.length;
  }

  newLine(indent: number): void {
    this.lines.push(this.parts.join(''));
    this.parts = [];
    this.line += 1;
    this.column = indent;
  }

  mark(span: Span): void {
    this.pending = span;
  }

  /** The map as JSON, with the text of the specs embedded. */
  sourceMap(): string {
    for (const [source, path] of this.paths) setSourceContent(this.map, path, source.text);
    return JSON.stringify(toEncodedMap(this.map));
  }

  private mapTo({ source, start }: Span): void {
    const { line, column } = source.positionAt(start);
    let path = this.paths.get(source);
    if (path === undefined) this.paths.set(source, (path = this.pathOf(source)));
    maybeAddSegment(this.map, this.line, this.column, path, line - 1, column - 1);
  }
}
