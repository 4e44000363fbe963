import { createRequire } from 'node:module';
import type * as Threads from 'node:worker_threads';
import type * as TsMorph from 'ts-morph';
import type { Span } from '../source/index.ts';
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
  private pending: Span[] = [];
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
    // The innermost mark that starts here is the most precise.
    const span = this.pending.at(-1);
    if (span !== undefined) this.marks.push({ line: this.line, column: this.column, span });
    this.pending = [];
    this.writer.write(text);
    this.column += text.length;
  }

  newLine(): void {
    this.writer.newLine();
    this.line += 1;
    this.column = 0;
  }

  indent(): void {
    this.level += 1;
    this.writer.setIndentationLevel(this.level);
  }

  outdent(): void {
    this.level -= 1;
    this.writer.setIndentationLevel(this.level);
  }

  mark(span: Span): void {
    this.pending.push(span);
  }

  toString(): string {
    return this.writer.toString();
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

const countErrors = `
const { parentPort, workerData } = require('node:worker_threads');
const { ts } = require(workerData);
parentPort.once('message', ([fileName, text]) =>
  parentPort.postMessage(ts.createSourceFile(fileName, text, ts.ScriptTarget.ES2023).parseDiagnostics.length));
`;

/** Loads ts-morph in another thread while the caller compiles. Returns an `assertSyntax` for at most one call. */
export function prepareSyntaxCheck(): (fileName: string, text: string) => Promise<void> {
  const { Worker } = load('node:worker_threads') as typeof Threads;
  const thread = new Worker(countErrors, { eval: true, execArgv: [], workerData: tsMorphPath() });
  const errors = new Promise((resolve) => thread.once('message', resolve).once('error', resolve));
  thread.unref();
  return async (fileName, text) => {
    thread.ref();
    thread.postMessage([fileName, text]);
    // Repeating the check here gives the message, even if the thread failed.
    if ((await errors) !== 0) assertSyntax(fileName, text);
  };
}
