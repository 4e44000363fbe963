/**
 * Formats diagnostics for a terminal: a headline with the position, severity, code and message, then the source line
 * with the span underlined, the related spans, and the hint. Only the first line of a span is shown.
 */
import { createColors } from 'picocolors';
import type { Span } from '../source/index.ts';
import { checkOptions } from './arguments.ts';
import type { Diagnostic } from './diagnostic.ts';

export interface RenderOptions {
  /** ANSI colours, for terminals. */
  readonly color: boolean;
}

type Colors = ReturnType<typeof createColors>;

/** Renders each diagnostic with its position, message, underlined source line, related positions and hint. */
export function renderDiagnostics(diagnostics: readonly Diagnostic[], options: RenderOptions): string {
  checkOptions('renderDiagnostics', options, { color: true });
  const colors = createColors(options.color);
  return diagnostics.map((diagnostic) => renderOne(diagnostic, colors)).join('\n');
}

/** Renders each diagnostic on one line: position, message and hint. */
export function renderBriefly(diagnostics: readonly Diagnostic[], options: RenderOptions): string {
  const colors = createColors(options.color);
  return diagnostics
    .map((diagnostic) => {
      const hint = diagnostic.hint === undefined ? '' : ` ${colors.green('hint')}: ${diagnostic.hint}`;
      return `${headline(diagnostic, colors)}${hint}\n`;
    })
    .join('');
}

function headline({ code, severity, message, span }: Diagnostic, colors: Colors): string {
  const paint = severity === 'error' ? colors.red : colors.yellow;
  return `${colors.bold(placeOf(span))}: ${paint(`${severity} ${code}`)}: ${message}`;
}

function renderOne(diagnostic: Diagnostic, colors: Colors): string {
  const { severity, span, related, hint } = diagnostic;
  const paint = severity === 'error' ? colors.red : colors.yellow;
  const lines = [headline(diagnostic, colors), ...frame(span, paint, colors)];
  for (const other of related) {
    lines.push(
      `${colors.bold(placeOf(other.span))}: ${other.message}`,
      ...frame(other.span, colors.cyan, colors),
    );
  }
  if (hint !== undefined) lines.push(`  ${colors.green('hint')}: ${hint}`);
  return `${lines.join('\n')}\n`;
}

/**
 * Renders a position and its underlined source line. Used for errors that are not diagnostics, such as a failed
 * evaluation.
 */
export function renderExcerpt(
  span: Span,
  options: RenderOptions,
): { readonly place: string; readonly frame: string } {
  const colors = createColors(options.color);
  return { place: placeOf(span), frame: frame(span, colors.red, colors).join('\n') };
}

/** `raftkvs.tla:12:3` */
function placeOf(span: Span): string {
  const { line, column } = span.source.positionAt(span.start);
  return `${span.source.name}:${line}:${column}`;
}

/** Longer lines are cropped around the span. */
const widestLine = 200;
const columnsBefore = 60;

/** The span's first line, with the span underlined. */
function frame(span: Span, paint: (text: string) => string, colors: Colors): readonly string[] {
  const start = span.source.positionAt(span.start);
  const end = span.source.positionAt(Math.max(span.start, span.end - 1));
  const text = span.source.lineText(start.line);
  const lastColumn = end.line === start.line ? end.column : text.trimEnd().length;
  const { shown, first } = excerptOf(text, start.column);
  const width = Math.min(lastColumn - start.column + 1, shown.length - (start.column - first));
  const underline = '^'.repeat(Math.max(1, width));
  // Keep tabs, so that the underline is aligned at any tab width.
  const indent = shown.slice(0, start.column - first).replace(/[^\t]/g, ' ');
  const number = String(start.line);
  const gutter = ' '.repeat(number.length);
  return [
    `${colors.dim(`${number} |`)} ${shown}`,
    `${colors.dim(`${gutter} |`)} ${indent}${paint(underline)}`,
  ];
}

/** The part of a line to show, and the column of its first character. */
function excerptOf(text: string, column: number): { readonly shown: string; readonly first: number } {
  if (text.length <= widestLine) return { shown: text, first: 1 };
  const from = Math.max(0, column - 1 - columnsBefore);
  const before = from > 0 ? '…' : '';
  const after = from + widestLine < text.length ? '…' : '';
  const shown = `${before}${text.slice(from, from + widestLine)}${after}`;
  return { shown, first: from + 1 - before.length };
}
