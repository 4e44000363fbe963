import { firstWhere } from '../../../compiler/internals.ts';
import type { Source, Span } from '../../../compiler/internals.ts';
import { keyOf } from '../positions.ts';
import type { Edit } from '../positions.ts';
import type { Document } from '../workspace.ts';

/** Edits in several documents, and the new URIs of some. The edits do not overlap. */
export class Changes {
  readonly moves: ReadonlyMap<Source, string>;
  /** In source order. */
  readonly edits = new Map<Document, Edit[]>();
  /** For each edit, the change in length up to its end. */
  private readonly shifts = new Map<Source, readonly number[]>();

  constructor(edits: readonly Edit[], moves: ReadonlyMap<Source, string> = new Map()) {
    this.moves = moves;
    for (const edit of edits.toSorted((a, b) => a.span.start - b.span.start || a.span.end - b.span.end)) {
      const document = edit.span.source as Document;
      if (!this.edits.has(document)) this.edits.set(document, []);
      this.edits.get(document)?.push(edit);
    }
    for (const [document, own] of this.edits) {
      let shift = 0;
      this.shifts.set(
        document,
        own.map(({ span, text }) => (shift += text.length - (span.end - span.start))),
      );
    }
  }

  /** The offset of the same character after the changes. */
  offsetAfter(source: Source, offset: number): number {
    const edits = this.edits.get(source as Document) ?? [];
    const passed = firstWhere(0, edits.length, (index) => (edits[index] as Edit).span.end > offset);
    return offset + (this.shifts.get(source)?.[passed - 1] ?? 0);
  }

  /** The `keyOf` a span after the changes. */
  keyAfter({ source, start }: Pick<Span, 'source' | 'start'>): string {
    const offset = this.offsetAfter(source, start);
    const uri = this.moves.get(source);
    return uri === undefined ? keyOf({ source, start: offset }) : `${uri}:${offset}`;
  }

  /** The new text of each changed file. Undefined for a file that has moved away. */
  texts(): ReadonlyMap<string, string | undefined> {
    const texts = new Map<string, string | undefined>();
    for (const document of new Set([...this.edits.keys(), ...this.moves.keys()] as Document[])) {
      let text = '';
      let from = 0;
      for (const edit of this.edits.get(document) ?? []) {
        text += document.text.slice(from, edit.span.start) + edit.text;
        from = edit.span.end;
      }
      texts.set(document.uri, undefined);
      texts.set(this.moves.get(document) ?? document.uri, text + document.text.slice(from));
    }
    return texts;
  }
}
