import { diagnosticsToJson, renderDiagnostics, renderExcerpt } from '../../compiler/internals.ts';
import { toTlaString } from '../../runtime/tla/index.ts';
import type { Terminal } from '../terminal.ts';
import type { EvaluationResult } from './session.ts';

/** Prints a value in TLC's notation, or an error with a code frame. */
export function renderOutcome(outcome: EvaluationResult, terminal: Terminal): void {
  const { color } = terminal;
  if (outcome.kind === 'value') {
    terminal.out(`${toTlaString(outcome.value)}\n`);
    return;
  }
  if (outcome.kind === 'problems') {
    terminal.error(renderDiagnostics(outcome.diagnostics, { color }));
    return;
  }
  const { message, code, span } = outcome.failure;
  if (span === undefined) {
    terminal.error(`error: ${message} (${code})\n`);
    return;
  }
  const { place, frame } = renderExcerpt(span, { color });
  terminal.error(`${place}: error: ${message} (${code})\n${frame}\n`);
}

/**
 * The output of `eval --json`. It has exactly one of `value` (in TLC's notation), `failure` (an evaluation error) and
 * non-empty `diagnostics` (compile errors).
 */
export interface JsonOutcome {
  readonly value: string | null;
  readonly failure: {
    readonly code: string;
    readonly message: string;
    readonly place: { readonly file: string; readonly line: number; readonly column: number } | null;
  } | null;
  readonly diagnostics: readonly object[];
}

export function outcomeToJson(outcome: EvaluationResult): JsonOutcome {
  const nothing = { value: null, failure: null, diagnostics: [] };
  if (outcome.kind === 'value') {
    return { ...nothing, value: toTlaString(outcome.value) };
  }
  if (outcome.kind === 'problems') {
    return { ...nothing, diagnostics: diagnosticsToJson(outcome.diagnostics) };
  }
  const { code, message, span } = outcome.failure;
  const place = span === undefined ? null : { file: span.source.name, ...span.source.positionAt(span.start) };
  return { ...nothing, failure: { code, message, place } };
}
