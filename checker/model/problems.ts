import type { Diagnostic, PhaseResult } from '../../compiler/internals.ts';
import { hasErrors } from '../../compiler/internals.ts';

/** Collects the diagnostics of the phases that build a model. */
export class Problems {
  readonly all: Diagnostic[] = [];

  add(...diagnostics: readonly Diagnostic[]): void {
    this.all.push(...diagnostics);
  }

  /** The value of a phase, or undefined if it found errors. */
  taken<T>({ value, diagnostics }: PhaseResult<T | undefined>): T | undefined {
    this.add(...diagnostics);
    return hasErrors(diagnostics) ? undefined : value;
  }
}
