/**
 * Collects the printer's lines, and puts the source's comments between them. A comment that followed code on its line
 * stays at the end of the last line written. Any other gets a line of its own.
 */
import { layout } from '../layout/index.ts';
import type { Doc } from '../layout/index.ts';
import type { PendingComment, Trivia } from './trivia.ts';
import type { Source } from '../source/index.ts';

/** The preferred maximum line width. */
export const pageWidth = 100;

/** A line that ends in a comment, or continues such a comment. */
interface CommentedLine {
  /** The width of the text before the comment. */
  readonly width: number;
  /** The comment's column in the source, from 1. */
  readonly column: number;
}

/** Collects output lines, and interleaves the comments from `trivia`, if given. */
export class Writer {
  private readonly lines: string[] = [];
  private readonly base: number;
  readonly trivia: Trivia | undefined;
  private readonly source: Source;
  /** Keyed by line index. */
  private readonly commented = new Map<number, CommentedLine>();
  /** True while the current block is still empty. */
  private atBlockStart = true;
  /** The last line ends in a comment that would swallow whatever is added to it. */
  private isClosed = false;

  /** `base` is the column of indentation 0. */
  constructor(source: Source, base: number, trivia: Trivia | undefined) {
    this.source = source;
    this.base = base;
    this.trivia = trivia;
  }

  /** Writes a line, or several that are already indented relative to the base. */
  put(indent: number, text: string): void {
    const [first = '', ...others] = text.split('\n');
    this.lines.push((' '.repeat(this.base + indent) + first).trimEnd(), ...others);
    this.atBlockStart = first.endsWith('{');
    this.isClosed = false;
  }

  /** Writes a blank line, but never two in a row or one at the start of a block. */
  separate(): void {
    if (this.lines.length > 0 && this.lines.at(-1) !== '' && !this.atBlockStart) this.lines.push('');
  }

  /** Adds to the last line. */
  extend(text: string): void {
    this.lines.push(`${this.lines.pop() ?? ''}${text}`);
  }

  layout(indent: number, doc: Doc, after = ''): string {
    return layout(doc, { width: pageWidth, column: this.base + indent, after }) + after;
  }

  fitsOnLine(indent: number, text: string): boolean {
    return !text.includes('\n') && this.base + indent + text.length <= pageWidth;
  }

  /** Writes the comments and the blank line that precede a node. */
  leading(indent: number, start: number): void {
    if (this.trivia === undefined) return;
    this.comments(indent, this.trivia.takeBefore(start));
    if (this.trivia.isApart(start)) this.separate();
  }

  /** Writes the comments before the end of a block. */
  dangling(indent: number, end: number): void {
    if (this.trivia !== undefined) this.comments(indent, this.trivia.takeBefore(end));
  }

  private comments(indent: number, comments: readonly PendingComment[]): void {
    for (const { comment, trailing, apart } of comments) {
      const span = { source: this.source, start: comment.start, end: comment.end };
      const { column } = this.source.positionAt(comment.start);
      if (trailing && this.lines.length > 0 && !this.isClosed) {
        const last = this.lines.at(-1) ?? '';
        const text = this.trivia?.moved(span, last.length + 2) ?? '';
        const place = this.lines.length - 1;
        if (!this.commented.has(place) && !text.includes('\n'))
          this.commented.set(place, { width: last.length, column });
        // Text after a line comment would become part of it.
        this.extend(`  ${text}`);
        this.isClosed = !comment.block;
      } else {
        if (apart) this.separate();
        const above = this.commented.get(this.lines.length - 1);
        const text = this.trivia?.moved(span, this.base + indent) ?? '';
        if (above?.column === column && !text.includes('\n'))
          this.commented.set(this.lines.length, { width: 0, column });
        this.lines.push(' '.repeat(this.base + indent) + text);
        this.atBlockStart = false;
        this.isClosed = !comment.block;
      }
    }
  }

  /** Aligns the trailing comments of consecutive lines if they were aligned in the source. */
  private alignComments(): void {
    for (let first = 0; first < this.lines.length; first += 1) {
      const { column } = this.commented.get(first) ?? {};
      if (column === undefined) continue;
      let last = first;
      while (this.commented.get(last + 1)?.column === column) last += 1;
      const places = Array.from({ length: last - first + 1 }, (_, offset) => first + offset);
      const widths = places.map((place) => this.commented.get(place)?.width ?? 0);
      const target = Math.max(...widths) + 2;
      places.forEach((place, index) => {
        const line = this.lines[place] ?? '';
        const width = widths[index] ?? 0;
        this.lines[place] = line.slice(0, width).padEnd(target) + line.slice(width).trimStart();
      });
      first = last;
    }
  }

  text(): string {
    this.alignComments();
    return this.lines.join('\n');
  }
}
