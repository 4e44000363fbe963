/**
 * Checks a resolved spec against the rules of the language. To add a rule, write one file in rules/, named after the
 * property that must hold, and list it in rules.ts. The other files are helpers that the rules share.
 */
import { inSourceOrder } from '../diagnostics/index.ts';
import type { Diagnostic } from '../diagnostics/index.ts';
import type { ResolvedSpec } from '../resolve/index.ts';
import { startsIn } from '../source/index.ts';
import type { MacroDefinition } from '../syntax/index.ts';
import { analysisOf } from './analysis.ts';
import type { AnalyzeOptions } from './analysis.ts';
import { moduleRules, rules } from './rules.ts';

export { withoutAllowed } from './allowances.ts';
export type { AnalyzeOptions } from './analysis.ts';

/** Returns the errors and warnings of a resolved spec, in source order. */
export function analyze(spec: ResolvedSpec, options: AnalyzeOptions): readonly Diagnostic[] {
  const inModule = moduleRules.flatMap((rule) => rule({ spec }));
  if (spec.algorithm === undefined) return inSourceOrder(inModule);
  const { macros } = spec.algorithm;
  const analysis = analysisOf(spec, spec.algorithm, options);
  const found = rules.flatMap((rule) => rule(analysis)).map((one) => withoutLabelIn(macros, one));
  return inSourceOrder([...inModule, ...found]);
}

/** A macro cannot have labels, so adding one there fixes nothing. */
function withoutLabelIn(macros: readonly MacroDefinition[], diagnostic: Diagnostic): Diagnostic {
  const { fix, ...rest } = diagnostic;
  const isInMacro = fix !== undefined && macros.some(({ span }) => startsIn(fix.span, span));
  return diagnostic.code === 'MP301' && isInMacro ? rest : diagnostic;
}
