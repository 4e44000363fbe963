import { inSourceOrder } from '../diagnostics/index.ts';
import type { Diagnostic } from '../diagnostics/index.ts';
import type { ResolvedSpec } from '../resolve/index.ts';
import { analysisOf } from './analysis.ts';
import type { AnalyzeOptions } from './analysis.ts';
import { moduleRules, rules } from './rules.ts';

export type { AnalyzeOptions } from './analysis.ts';

/** Everything that is wrong or suspicious in a spec whose names are resolved, in source order. */
export function analyze(spec: ResolvedSpec, options: AnalyzeOptions): readonly Diagnostic[] {
  const inModule = moduleRules.flatMap((rule) => rule({ spec }));
  if (spec.algorithm === undefined) return inSourceOrder(inModule);
  const analysis = analysisOf(spec, spec.algorithm, options);
  return inSourceOrder([...inModule, ...rules.flatMap((rule) => rule(analysis))]);
}
