import Writer from 'code-block-writer';
import type * as TsMorph from 'ts-morph';
import type { LayoutSink } from '../../layout/index.ts';
import type { Span } from '../../source/index.ts';

export interface WrittenMark {
  readonly line: number;
  readonly column: number;
  readonly span: Span;
}

/**
 * Writes text with ts-morph's writer, which is a package of its own. Records the position of each mark (lines from 1,
 * columns from 0).
 */
export class MarkingWriter implements LayoutSink {
  readonly marks: WrittenMark[] = [];
  private readonly writer = new Writer({ newLine: '\n', indentNumberOfSpaces: 2, useSingleQuote: true });
  /** The innermost mark before the next text, which is the most precise. */
  private pending: Span | undefined;
  /** The writer is much faster with whole lines than with words. */
  private unwritten = '';
  private line = 1;
  private column = 0;

  write(text: string): void {
    if (text === '') return;
    const span = this.pending;
    if (span !== undefined) this.marks.push({ line: this.line, column: this.column, span });
    this.pending = undefined;
    this.unwritten += text;
    this.column += text.length;
  }

  newLine(indent: number): void {
    this.flushed()
      .newLine()
      .setIndentationLevel(indent / 2);
    this.line += 1;
    this.column = indent;
  }

  mark(span: Span): void {
    this.pending = span;
  }

  toString(): string {
    return this.flushed().toString();
  }

  private flushed(): Writer {
    if (this.unwritten !== '') this.writer.write(this.unwritten);
    this.unwritten = '';
    return this.writer;
  }
}

/**
 * Loads ts-morph on demand, because that takes longer than most specs take to compile. Bundlers cannot follow this, so
 * its 12 MB stay out of bundles. Returns undefined in browsers and in bundles without node_modules.
 */
function loadTsMorph(): typeof TsMorph | undefined {
  const modules = globalThis.process?.getBuiltinModule?.('node:module');
  if (modules === undefined || import.meta.url === undefined) return undefined;
  try {
    return modules.createRequire(import.meta.url)('ts-morph') as typeof TsMorph;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'MODULE_NOT_FOUND') return undefined;
    throw error;
  }
}

/** A compiled module as CommonJS, to be run in this process. It needs ts-morph. */
export function commonJsOf(typescript: string): string {
  const ts = loadTsMorph()?.ts;
  if (ts === undefined)
    throw Object.assign(new Error('Running a compiled spec needs Node and the installed ts-morph.'), {
      code: 'NEEDS_NODE',
    });
  const compilerOptions = { module: ts.ModuleKind.CommonJS, target: ts.ScriptTarget.ES2022 };
  return ts.transpileModule(typescript, { compilerOptions }).outputText;
}

/** Throws if generated TypeScript has a syntax error, which means a bug in the emitter. It needs ts-morph to tell. */
export function assertSyntax(fileName: string, text: string, isRequired = false): void {
  const ts = loadTsMorph()?.ts;
  if (ts === undefined) {
    const message = 'checksSyntax needs Node and the installed ts-morph. In a bundle, leave it out.';
    if (isRequired) throw Object.assign(new Error(message), { code: 'NEEDS_NODE' });
    return;
  }
  const file = ts.createSourceFile(fileName, text, ts.ScriptTarget.ES2023) as TsMorph.ts.SourceFile & {
    readonly parseDiagnostics: readonly TsMorph.ts.Diagnostic[];
  };
  const [first] = file.parseDiagnostics;
  if (first === undefined) return;
  const { line } = file.getLineAndCharacterOfPosition(first.start ?? 0);
  const message = ts.flattenDiagnosticMessageText(first.messageText, ' ');
  throw new Error(`emitting: ${fileName} is not valid TypeScript: line ${line + 1}: ${message}`);
}
