import { createInterface } from 'node:readline';
import type { Interface } from 'node:readline';
import type { Diagnostic } from '../../../compiler/internals.ts';
import { parseExpression, parseUnits, Source } from '../../../compiler/internals.ts';
import { renderOutcome } from '../../evaluating/outcomes.ts';
import type { ExpressionSession } from '../../evaluating/session.ts';
import type { Terminal } from '../../terminal.ts';

const help = `Evaluate an expression:  1 + 1
Add a definition:        double(x) == 2 * x
Input that is incomplete or starts with /\\ or \\/ continues until an empty line.

:help         show this help
:definitions  list your definitions
:quit         exit (or press Ctrl-D); Ctrl-C discards the current input
`;

const historyLines = 1000;

/** The lines of earlier sessions, oldest first. */
export interface History {
  readonly lines: readonly string[];
  readonly save: (lines: readonly string[]) => void;
}

const prompts = { first: 'tla> ', more: '...> ' } as const;

/** Reads and evaluates expressions and definitions. Without a screen it prints only results, so it can run scripts. */
export class Repl {
  /** The number of inputs that failed to compile or evaluate. */
  failures = 0;
  private readonly session: ExpressionSession;
  private readonly terminal: Terminal;
  private readonly pending: string[] = [];
  private inputs = 0;
  private readonly history: History | undefined;

  /** Only interactive sessions read or change `history`. */
  constructor(session: ExpressionSession, terminal: Terminal, history?: History) {
    this.session = session;
    this.history = history;
    this.terminal = terminal;
  }

  /** Runs until `:quit` or the end of the input. */
  async run(): Promise<void> {
    const { keyboard } = this.terminal;
    if (keyboard === undefined) return;
    const { input, screen } = keyboard;
    let typed = (this.history?.lines ?? []).slice(-historyLines).reverse();
    const lines = createInterface({
      input,
      ...(screen === undefined ? {} : { output: screen, historySize: historyLines, history: typed }),
      terminal: screen !== undefined,
      prompt: prompts.first,
    });
    lines.on('history', (newestFirst: string[]) => {
      typed = [...newestFirst];
    });
    // Ctrl-D may arrive before the last answer. A prompt would then throw, or resume the input and prevent the exit.
    let isOpen = true;
    lines.once('close', () => (isOpen = false));
    lines.on('SIGINT', () => {
      this.pending.length = 0;
      screen?.write('\n');
      this.prompt(lines);
    });
    if (screen !== undefined) {
      this.terminal.out('TLA+ expressions and definitions; :help for help\n');
      this.prompt(lines);
    }
    for await (const line of lines) {
      if (this.pending.length === 0 && /^\s*:q(uit)?\s*$/.test(line)) break;
      // Leave raw mode so that Ctrl-C can interrupt an endless evaluation.
      if (screen !== undefined) input.setRawMode?.(false);
      await this.line(line);
      if (screen !== undefined && isOpen) {
        input.setRawMode?.(true);
        this.prompt(lines);
      }
    }
    lines.close();
    if (this.pending.length > 0) await this.answer();
    if (screen === undefined) return;
    screen.write('\n');
    this.history?.save(typed.reverse());
  }

  private prompt(lines: Interface): void {
    if (this.terminal.keyboard?.screen === undefined) return;
    lines.setPrompt(this.pending.length === 0 ? prompts.first : prompts.more);
    lines.prompt();
  }

  private async line(line: string): Promise<void> {
    const command = this.pending.length === 0 ? /^\s*:(\w+)\s*$/.exec(line)?.[1] : undefined;
    if (command !== undefined) {
      this.command(command);
      return;
    }
    // Treat a comment-only line as empty.
    if (/^\s*(\\\*.*)?$/.test(line)) {
      if (this.pending.length > 0 && line.trim() === '') await this.answer();
      return;
    }
    this.pending.push(line);
    if (this.pending.length === 1 && isComplete(line)) await this.answer();
  }

  private command(name: string): void {
    if ('help'.startsWith(name)) this.terminal.out(help);
    else if ('definitions'.startsWith(name))
      this.terminal.out(this.session.definitionTexts.map((text) => `${text}\n`).join(''));
    else {
      this.failures += 1;
      this.terminal.error(`there is no :${name}; :help lists the commands\n`);
    }
  }

  /** Evaluates the pending input, or adds it as a definition. */
  private async answer(): Promise<void> {
    const text = this.pending.splice(0).join('\n');
    this.inputs += 1;
    const source = this.session.source(`input ${this.inputs}`, text);
    if (isDefinition(source)) {
      const defined = this.session.define(source);
      if (defined.kind === 'problems') {
        this.failures += 1;
        renderOutcome(defined, this.terminal);
      }
      return;
    }
    const outcome = this.session.evaluate(source);
    if (outcome.kind !== 'value') this.failures += 1;
    renderOutcome(outcome, this.terminal);
  }
}

/** True if the line needs no continuation. A junction list may always continue. */
function isComplete(line: string): boolean {
  if (/^\s*(\/\\|\\\/|∧|∨)/.test(line)) return false;
  const problem = problemIn(line);
  if (problem === undefined) return !isAnnouncement(line);
  if (problem.code === 'MP102') return false;
  // The line is incomplete if appending text removes the error or moves it into the appended text.
  const further = problemIn(`${line}\n${' '.repeat(line.length)}0`);
  return further !== undefined && further.span.start < line.length;
}

/** A `RECURSIVE` declaration is followed by a definition. */
function isAnnouncement(line: string): boolean {
  const source = new Source('text', line);
  return isDefinition(source) && parseUnits(source).value.at(-1)?.kind === 'recursive';
}

function problemIn(text: string): Diagnostic | undefined {
  const source = new Source('text', text);
  return (isDefinition(source) ? parseUnits(source) : parseExpression(source)).diagnostics[0];
}

/** Input that is not an expression counts as a definition if it parses as one, or if the parser gets further that way. */
function isDefinition(source: Source): boolean {
  const [asExpression] = parseExpression(source).diagnostics;
  if (asExpression === undefined) return false;
  const [asUnits] = parseUnits(source).diagnostics;
  return asUnits === undefined || asUnits.span.start > asExpression.span.start;
}
