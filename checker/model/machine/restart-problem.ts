import type { Span } from '../../../compiler/internals.ts';

/** The settings, or the assumptions about restarts, do not fit the spec. */
export class RestartProblem extends Error {
  readonly span: Span;
  readonly hint: string;

  constructor(span: Span, message: string, hint: string) {
    super(message);
    this.name = 'RestartProblem';
    this.span = span;
    this.hint = hint;
  }
}
