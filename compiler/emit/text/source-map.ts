import { GenMapping, maybeAddMapping, setSourceContent, toEncodedMap } from '@jridgewell/gen-mapping';
import type { Source, Span } from '../../source/index.ts';

/** Maps generated text to its source. Lines count from 1, and generated columns from 0. */
export class SourceMapBuilder {
  private readonly map: GenMapping;
  private readonly pathOf: (source: Source) => string;
  private readonly paths = new Map<Source, string>();

  /** `file` is the name of the generated file, `pathOf` the path from the map to a spec. */
  constructor(file: string, pathOf: (source: Source) => string) {
    this.map = new GenMapping({ file });
    this.pathOf = pathOf;
  }

  add(generatedLine: number, generatedColumn: number, span: Span): void {
    const { line, column } = span.source.positionAt(span.start);
    const path = this.paths.get(span.source) ?? this.pathOf(span.source);
    this.paths.set(span.source, path);
    maybeAddMapping(this.map, {
      generated: { line: generatedLine, column: generatedColumn },
      original: { line, column: column - 1 },
      source: path,
    });
  }

  /** The map as JSON, with the text of the specs embedded. */
  toJson(): string {
    for (const [source, path] of this.paths) setSourceContent(this.map, path, source.text);
    return JSON.stringify(toEncodedMap(this.map));
  }
}
