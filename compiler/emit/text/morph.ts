import { createRequire } from 'node:module';
import type * as TsMorph from 'ts-morph';
import type { Span } from '../../source/index.ts';
import type { LayoutSink } from './layout.ts';

const tsMorphPath = (): string => createRequire(import.meta.url).resolve('ts-morph');

/** Loads ts-morph or one of its parts on demand. All of it takes longer to load than most specs take to compile. */
function load(name: string): unknown {
  return createRequire(tsMorphPath())(name);
}

export interface WrittenMark {
  readonly line: number;
  readonly column: number;
  readonly span: Span;
}

/** Writes text with ts-morph's writer and records the position of each mark (lines from 1, columns from 0). */
export class MarkingWriter implements LayoutSink {
  readonly marks: WrittenMark[] = [];
  private readonly writer: TsMorph.CodeBlockWriter;
  /** The innermost mark before the next text, which is the most precise. */
  private pending: Span | undefined;
  /** The writer is much faster with whole lines than with words. */
  private unwritten = '';
  private line = 1;
  private column = 0;
  private level = 0;

  constructor() {
    const { default: Writer } = load('code-block-writer') as {
      readonly default: typeof TsMorph.CodeBlockWriter;
    };
    this.writer = new Writer({
      newLine: '\n',
      indentNumberOfSpaces: 2,
      useTabs: false,
      useSingleQuote: true,
    });
  }

  write(text: string): void {
    if (text === '') return;
    if (this.column === 0) this.column = this.level * 2;
    const span = this.pending;
    if (span !== undefined) this.marks.push({ line: this.line, column: this.column, span });
    this.pending = undefined;
    this.unwritten += text;
    this.column += text.length;
  }

  newLine(): void {
    this.flushed().newLine();
    this.line += 1;
    this.column = 0;
  }

  indent(): void {
    this.level += 1;
    this.flushed().setIndentationLevel(this.level);
  }

  outdent(): void {
    this.level -= 1;
    this.flushed().setIndentationLevel(this.level);
  }

  mark(span: Span): void {
    this.pending = span;
  }

  toString(): string {
    return this.flushed().toString();
  }

  private flushed(): TsMorph.CodeBlockWriter {
    if (this.unwritten !== '') this.writer.write(this.unwritten);
    this.unwritten = '';
    return this.writer;
  }
}

/** Throws if generated TypeScript has a syntax error, which means a bug in the emitter. */
export function assertSyntax(fileName: string, text: string): void {
  const { ts } = load(tsMorphPath()) as typeof TsMorph;
  const file = ts.createSourceFile(fileName, text, ts.ScriptTarget.ES2023) as TsMorph.ts.SourceFile & {
    readonly parseDiagnostics: readonly TsMorph.ts.Diagnostic[];
  };
  const [first] = file.parseDiagnostics;
  if (first === undefined) return;
  const { line } = file.getLineAndCharacterOfPosition(first.start ?? 0);
  const message = ts.flattenDiagnosticMessageText(first.messageText, ' ');
  throw new Error(`emitting: ${fileName} is not valid TypeScript: line ${line + 1}: ${message}`);
}
