/**
 * Supplies what the formatter needs and the syntax tree lacks: comments, blank lines, and the positions of keywords.
 *
 * The comments form a queue in source order. Before the printer writes a node, it takes those that start before the
 * node. Each comment is therefore printed once, provided that nodes are printed in source order.
 */
import { firstWhere, spanText } from '../source/index.ts';
import type { Source, Span } from '../source/index.ts';
import type { AlgorithmText, Comment } from '../syntax/index.ts';

/** A comment that is waiting to be printed. */
export interface PendingComment {
  readonly comment: Comment;
  /** True if other text precedes it on its line. */
  readonly trailing: boolean;
  /** True if a blank line precedes it. */
  readonly apart: boolean;
}

/** The source text that the tree does not keep: comments, blank lines and brackets. */
export class Trivia {
  private readonly source: Source;
  private readonly text: AlgorithmText;
  private next = 0;

  constructor(source: Source, text: AlgorithmText) {
    this.source = source;
    this.text = text;
  }

  /** Removes and returns the pending comments before an offset. */
  takeBefore(offset: number): readonly PendingComment[] {
    const taken: PendingComment[] = [];
    for (;;) {
      const comment = this.text.comments[this.next];
      if (comment === undefined || comment.start >= offset) return taken;
      this.next += 1;
      taken.push({
        comment,
        trailing: !this.isFirstOnLine(comment.start),
        apart: this.isApart(comment.start),
      });
    }
  }

  /** True if a range contains a pending comment. */
  isCommented(start: number, end: number): boolean {
    const { comments } = this.text;
    for (let index = this.next; index < comments.length; index++) {
      const comment = comments[index];
      if (comment === undefined || comment.start >= end) return false;
      if (comment.start >= start) return true;
    }
    return false;
  }

  /** True if a blank line directly precedes an offset. */
  isApart(offset: number): boolean {
    const { text } = this.source;
    let lineEnds = 0;
    for (let position = offset - 1; position >= 0; position--) {
      const character = text[position];
      if (character === '\n' || (character === '\r' && text[position + 1] !== '\n')) lineEnds += 1;
      else if (character !== ' ' && character !== '\t' && character !== '\r') break;
    }
    return lineEnds > 1;
  }

  private isFirstOnLine(offset: number): boolean {
    const lineStart = Math.max(
      this.source.text.lastIndexOf('\n', offset - 1),
      this.source.text.lastIndexOf('\r', offset - 1),
    );
    return this.source.text.slice(lineStart + 1, offset).trim() === '';
  }

  /** The last token that ends at or before an offset, or the one `distance` tokens earlier. */
  tokenBefore(offset: number, distance = 0): { readonly start: number; readonly text: string } | undefined {
    const { tokens } = this.text;
    const after = firstWhere(0, tokens.length, (index) => (tokens[index]?.end ?? Infinity) > offset);
    return tokens[after - 1 - distance];
  }

  /** The first token at or after an offset, skipping semicolons. */
  tokenFrom(offset: number): { readonly start: number; readonly text: string } | undefined {
    const { tokens } = this.text;
    let low = firstWhere(0, tokens.length, (index) => (tokens[index]?.start ?? Infinity) >= offset);
    while (tokens[low]?.text === ';') low += 1;
    return tokens[low];
  }

  /** The source text of a span, with its lines shifted so that it starts in a zero-based column. */
  moved(span: Span, column: number): string {
    const [first = '', ...others] = spanText(span).split(/\r\n|\r|\n/);
    const shift = column - (this.source.positionAt(span.start).column - 1);
    const indents = others.flatMap((text) =>
      text.trim() === '' ? [] : [text.length - text.trimStart().length],
    );
    const possible = Math.max(shift, -Math.min(Infinity, ...indents));
    const lines = others.map((text) => {
      const trimmed = text.trimStart();
      return trimmed === '' ? '' : ' '.repeat(text.length - trimmed.length + possible) + trimmed.trimEnd();
    });
    return [first.trimEnd(), ...lines].join('\n');
  }
}
