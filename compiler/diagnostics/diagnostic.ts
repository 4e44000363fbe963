import type { Span } from '../source/index.ts';
import type { DiagnosticCode } from './codes.ts';
import { withRemedies } from './habits.ts';

export type Severity = 'error' | 'warning';

export interface RelatedSpan {
  readonly span: Span;
  /** A lower-case caption without a full stop, such as "declared here". */
  readonly message: string;
}

/** A problem in the user's input, as data. Only `render.ts` formats it. */
export interface Diagnostic {
  readonly code: DiagnosticCode;
  readonly severity: Severity;
  /** States the problem in the user's terms, as a sentence with a capital and a full stop. */
  readonly message: string;
  readonly span: Span;
  readonly related: readonly RelatedSpan[];
  /** The remedy, as an imperative sentence or "Did you mean ...?". */
  readonly hint: string | undefined;
}

/** The result of a phase: a value as complete as the input allows, and the problems found. */
export interface PhaseResult<T> {
  readonly value: T;
  readonly diagnostics: readonly Diagnostic[];
}

export interface DiagnosticDetails {
  readonly related?: readonly RelatedSpan[];
  readonly hint?: string;
}

export function errorAt(
  code: DiagnosticCode,
  span: Span,
  message: string,
  details: DiagnosticDetails = {},
): Diagnostic {
  return { code, severity: 'error', message, span, related: details.related ?? [], hint: details.hint };
}

export function warningAt(
  code: DiagnosticCode,
  span: Span,
  message: string,
  details: DiagnosticDetails = {},
): Diagnostic {
  return { code, severity: 'warning', message, span, related: details.related ?? [], hint: details.hint };
}

/** A caption for a span, or none if there is no span, as for a built-in symbol. */
export function relatedAt(span: Span | undefined, message: string): readonly RelatedSpan[] {
  return span === undefined ? [] : [{ span, message }];
}

export function hasErrors(diagnostics: readonly Diagnostic[]): boolean {
  return diagnostics.some((diagnostic) => diagnostic.severity === 'error');
}

/** The result of a phase that produced no value. */
export function failed(diagnostics: readonly Diagnostic[]): PhaseResult<undefined> {
  return { value: undefined, diagnostics: inSourceOrder(diagnostics) };
}

/** Sorts by file name and position, removes duplicates, and adds hints for syntax borrowed from other languages. */
export function inSourceOrder(diagnostics: readonly Diagnostic[]): readonly Diagnostic[] {
  const seen = new Set<string>();
  const unique = withRemedies(diagnostics).filter((diagnostic) => {
    const key = `${diagnostic.code} ${diagnostic.span.source.name} ${diagnostic.span.start} ${diagnostic.message}`;
    if (seen.has(key)) return false;
    seen.add(key);
    return true;
  });
  return unique.sort((a, b) =>
    a.span.source === b.span.source
      ? a.span.start - b.span.start
      : a.span.source.name < b.span.source.name
        ? -1
        : 1,
  );
}
