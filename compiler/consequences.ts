import type { Diagnostic, DiagnosticCode } from './diagnostics/index.ts';
import type { Span } from './source/index.ts';
import { spanText } from './source/index.ts';
import type { Algorithm, ParsedModule } from './syntax/index.ts';

/** The codes for uses of undeclared names. */
const unknown: ReadonlySet<DiagnosticCode> = new Set([
  ...(['MP201', 'MP206', 'MP304', 'MP401', 'MP605', 'MP701', 'MP702', 'MP703'] as const),
]);

/**
 * Removes follow-on diagnostics from a module that only partly parsed. Drops unknown names that occur in an unparsed
 * part or next to a syntax error, everything about damaged bodies and sections, and all warnings.
 */
export function withoutConsequences(
  diagnostics: readonly Diagnostic[],
  { value: module, diagnostics: syntaxErrors, broken }: ParsedModule,
): readonly Diagnostic[] {
  const words = new Set(broken.flatMap((span) => spanText(span).match(/\w+/g) ?? []));
  const algorithm = module.units.find((unit) => unit.kind === 'algorithmUnit')?.algorithm;
  const damaged = algorithm === undefined ? [] : damagedParts(algorithm, broken);
  const lineOf = ({ source, start }: Span): string => `${source.name}:${source.positionAt(start).line}`;
  const lines = new Set(syntaxErrors.map(({ span }) => lineOf(span)));
  return diagnostics.filter(({ code, severity, span }) => {
    if (severity === 'warning') return false;
    if (broken.some((part) => overlap(part, span))) return false;
    // The names visible to formulas depend on the processes, and one of those may be unparsed.
    if (code === 'MP209' && damaged.length > 0) return false;
    if (unknown.has(code) && (spanText(span).match(/\w+/g) ?? []).some((word) => words.has(word)))
      return false;
    if (unknown.has(code) && lines.has(lineOf(span))) return false;
    const isAboutNames = code.startsWith('MP2') || unknown.has(code);
    return isAboutNames || !damaged.some((part) => overlap(part, span));
  });
}

/** An instance that misnames its archetype hides that archetype's locals from formulas. Report only the wrong name. */
export function withoutHiddenLocals(diagnostics: readonly Diagnostic[]): readonly Diagnostic[] {
  const isMisnamed = diagnostics.some(({ code }) => code === 'MP701');
  return isMisnamed ? diagnostics.filter(({ code }) => code !== 'MP209') : diagnostics;
}

/**
 * The bodies and sections that contain unparsed text. If such text lies outside all of them, the whole algorithm is
 * damaged.
 */
function damagedParts(algorithm: Algorithm, broken: readonly Span[]): readonly Span[] {
  const parts = [
    ...algorithm.macros,
    ...algorithm.procedures,
    ...algorithm.archetypes,
    ...algorithm.mappingMacros,
    ...algorithm.processes,
    ...algorithm.instances,
  ].map(({ span }) => span);
  return broken
    .filter((span) => overlap(algorithm.span, span))
    .map((span) => parts.find((part) => overlap(part, span)) ?? algorithm.span);
}

function overlap(a: Span, b: Span): boolean {
  return (
    a.source === b.source && a.start < Math.max(b.end, b.start + 1) && b.start < Math.max(a.end, a.start + 1)
  );
}
