/**
 * Lets a spec compile although a formula that its program never uses has an error.
 *
 * An invariant below the algorithm may use a name that only a model defines, or may be half written. Neither should
 * keep the archetypes from compiling. So after an error, the faulty definitions are dropped and the module is checked
 * again. That can break the definitions that used them, which are dropped in the next round. If the rest passes, the
 * original errors become warnings.
 *
 * Only two kinds of error are forgiven: any error below the algorithm, and an unknown name in a definition. If the
 * algorithm needs a dropped definition, the errors of the whole module are returned unchanged.
 */
import type { Diagnostic, PhaseResult } from '../diagnostics/index.ts';
import { hasErrors, inSourceOrder } from '../diagnostics/index.ts';
import type { ResolvedSpec } from '../resolve/index.ts';
import type { Span } from '../source/index.ts';
import type { ParsedModule, Unit } from '../syntax/index.ts';

/**
 * Checks a module with `checkModule`, and again without its faulty formulas if that fails. With `keepsDefine`, nothing
 * is dropped from the algorithm's `define` section.
 */
export function withoutUnneededFormulas(
  parsed: ParsedModule,
  checkModule: (parsed: ParsedModule) => PhaseResult<ResolvedSpec | undefined>,
  { keepsDefine = false } = {},
): PhaseResult<ResolvedSpec | undefined> {
  const whole = checkModule(parsed);
  const algorithm = parsed.value.units.find((unit) => unit.kind === 'algorithmUnit')?.algorithm;
  if (algorithm === undefined || whole.value !== undefined) return whole;
  // Unparsed text could define anything, so after a syntax error only text below the algorithm can be dropped.
  const definitions = hasErrors(parsed.diagnostics)
    ? []
    : [...parsed.value.units, ...(keepsDefine ? [] : algorithm.define)].filter(isFormula);
  // Above the algorithm, only unknown names qualify. If a duplicate definition were dropped, the algorithm would
  // silently use the other one.
  const canBeLeftOut = ({ code, span }: Diagnostic): boolean =>
    (span.source === algorithm.span.source && span.start >= algorithm.span.end) ||
    (code === 'MP201' && definitions.some((definition) => overlap(span, definition.span)));
  let rest = parsed;
  // Definitions that use a dropped one must be dropped too.
  for (let result = whole; hasErrors(result.diagnostics);) {
    const errors = result.diagnostics.filter(({ severity }) => severity === 'error');
    if (!errors.every(canBeLeftOut)) return whole;
    const before = rest;
    rest = withoutUnitsAt(errors, before);
    if (unitCount(rest) === unitCount(before) && !hasErrors(before.diagnostics)) return whole;
    result = checkModule(rest);
    if (result.value === undefined) continue;
    const warnings = whole.diagnostics.map((one): Diagnostic => ({ ...one, severity: 'warning' }));
    return { value: result.value, diagnostics: inSourceOrder([...result.diagnostics, ...warnings]) };
  }
  return whole;
}

function isFormula({ kind }: Unit): boolean {
  return ['operatorDefinition', 'functionDefinition', 'instanceDefinition', 'assume'].includes(kind);
}

function withoutUnitsAt(errors: readonly Diagnostic[], parsed: ParsedModule): ParsedModule {
  const isFaultless = ({ span }: Unit): boolean => !errors.some((error) => overlap(error.span, span));
  const units = parsed.value.units.flatMap((unit): readonly Unit[] => {
    if (unit.kind !== 'algorithmUnit') return isFaultless(unit) ? [unit] : [];
    return [{ ...unit, algorithm: { ...unit.algorithm, define: unit.algorithm.define.filter(isFaultless) } }];
  });
  const diagnostics = parsed.diagnostics.filter(({ severity }) => severity !== 'error');
  return { ...parsed, value: { ...parsed.value, units }, diagnostics, broken: [] };
}

/** The number of units, those of the define section included. */
function unitCount({ value: { units } }: ParsedModule): number {
  return units.reduce(
    (sum, unit) => sum + 1 + (unit.kind === 'algorithmUnit' ? unit.algorithm.define.length : 0),
    0,
  );
}

function overlap(a: Span, b: Span): boolean {
  return a.source === b.source && a.start < b.end && b.start < Math.max(a.end, a.start + 1);
}
