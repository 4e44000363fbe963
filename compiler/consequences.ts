import type { Diagnostic, DiagnosticCode, PhaseResult } from './diagnostics/index.ts';
import type { Span } from './source/index.ts';
import { spanText } from './source/index.ts';
import { walk } from './syntax/index.ts';
import type { Algorithm, Module, ParsedModule, Statement } from './syntax/index.ts';

/** The codes for uses of undeclared names. */
const unknown: ReadonlySet<DiagnosticCode> = new Set([
  ...(['MP201', 'MP206', 'MP304', 'MP401', 'MP605', 'MP701', 'MP702', 'MP703'] as const),
]);

/**
 * Removes follow-on diagnostics from a module that only partly parsed. Drops unknown names that the unparsed or missing
 * text may have declared, everything about damaged bodies and sections, and all warnings.
 */
export function withoutConsequences(
  diagnostics: readonly Diagnostic[],
  { value: module, diagnostics: syntaxErrors, broken }: ParsedModule,
): readonly Diagnostic[] {
  const words = new Set(broken.flatMap((span) => spanText(span).match(/\w+/g) ?? []));
  const algorithm = module.units.find((unit) => unit.kind === 'algorithmUnit')?.algorithm;
  const errors = syntaxErrors.filter(({ severity }) => severity === 'error').map(({ span }) => span);
  const damaged = algorithm === undefined ? [] : damagedParts(algorithm, [...broken, ...errors]);
  // Without its `(*`, an algorithm is the faulty end of the definition above it.
  const isAlgorithmLost = algorithm === undefined && (words.has('algorithm') || words.has('mpcal'));
  const undeclared = isAlgorithmLost ? errors.map(() => undefined) : scopesOfLoss(errors, module);
  const lineOf = ({ source, start }: Span): string => `${source.name}:${source.positionAt(start).line}`;
  const lines = new Set(syntaxErrors.map(({ span }) => lineOf(span)));
  return diagnostics.filter(({ code, severity, span, related }) => {
    if (severity === 'warning') return false;
    // A misread definition has the wrong level, and so has each one that uses it.
    if (code === 'MP213') return false;
    if (broken.some((part) => overlap(part, span))) return false;
    // The names visible to formulas depend on the processes, and one of those may be unparsed.
    if (code === 'MP209' && damaged.length > 0) return false;
    // `x: Nat = 0` among the variables is read as a label, whose action takes an argument.
    const isLost = unknown.has(code) || (code === 'MP202' && related.length === 0);
    if (isLost && (spanText(span).match(/\w+/g) ?? []).some((word) => words.has(word))) return false;
    if (lines.has(lineOf(span))) return false;
    // A call does not fit a declaration that has lost parameters.
    if (
      related.some(
        (other) => lines.has(lineOf(other.span)) || damaged.some((part) => overlap(part, other.span)),
      )
    )
      return false;
    if (needsDeclaration(code) && undeclared.some((part) => part === undefined || overlap(part, span)))
      return false;
    const isAboutNames = code.startsWith('MP2') || unknown.has(code);
    return isAboutNames || !damaged.some((part) => overlap(part, span));
  });
}

/** The hints for other languages turn an unknown name such as `in` into MP103. */
function needsDeclaration(code: DiagnosticCode): boolean {
  return unknown.has(code) || code === 'MP103' || code === 'MP209' || code === 'MP214';
}

const selfContained: ReadonlySet<string> = new Set([
  'operatorDefinition',
  'functionDefinition',
  'assume',
  'assign',
  'await',
  'assert',
  'print',
  'yield',
]);

/**
 * For each error, the text that could use the names which its line has lost: the rest of its definition, simple statement
 * or body. Undefined if the line is among declarations, whose names may be used anywhere.
 */
function scopesOfLoss(errors: readonly Span[], module: Module): readonly (Span | undefined)[] {
  const starts = errors.map(({ start }) => start).sort((a, b) => a - b);
  const scopes = starts.map((): Span | undefined => undefined);
  walk(module.units, (node) => {
    const { span, body } = node as { readonly span?: Span; readonly body?: readonly Statement[] | object };
    if (span === undefined) return 'skip';
    const from = countUpTo(starts, span.start);
    const to = countUpTo(starts, span.end - 1);
    const first = Array.isArray(body) ? (body as readonly Statement[])[0] : undefined;
    for (let index = from; index < to; index += 1) {
      const start = starts[index] as number;
      const isInBody = scopes[index] === undefined && first !== undefined && first.span.start <= start;
      if (isInBody || node.kind === 'mappingMacro' || selfContained.has(node.kind))
        scopes[index] = { ...span, start };
    }
    return from >= to || selfContained.has(node.kind) ? 'skip' : undefined;
  });
  return scopes;
}

/** The number of sorted offsets that do not exceed `limit`. */
function countUpTo(offsets: readonly number[], limit: number): number {
  let low = 0;
  let high = offsets.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((offsets[middle] as number) <= limit) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Up to this many unknown names are all reported, and a repeated one points to this many further uses. */
const fewUses = 3;

/** A lost declaration makes every use of its name an error. Where there are many, each file reports a name once. */
export function withoutRepeatedNames<T>(result: PhaseResult<T>): PhaseResult<T> {
  const unknowns = result.diagnostics.filter(({ code }) => code === 'MP201');
  if (unknowns.length <= fewUses) return result;
  const keyOf = ({ span, message }: Diagnostic): string => `${span.source.name} ${message}`;
  const uses = new Map(unknowns.map((one): [string, Diagnostic[]] => [keyOf(one), []]));
  for (const one of unknowns) uses.get(keyOf(one))?.push(one);
  const diagnostics = result.diagnostics.flatMap((one) => {
    const [first = one, ...others] = uses.get(keyOf(one)) ?? [];
    if (first !== one) return [];
    const more = others.length - fewUses;
    const further = others.slice(0, fewUses).map(({ span }, index) => ({
      span,
      message:
        index === fewUses - 1 && more > 0 ? `also used here, and ${more} more below` : 'also used here',
    }));
    return [{ ...one, related: [...one.related, ...further] }];
  });
  return { ...result, diagnostics };
}

/**
 * An instance that misnames its archetype hides that archetype's locals from formulas. Report only the wrong name. A
 * label or process that is used as a value may also be unknown there, lack an argument, or make a formula an action.
 */
export function withoutFollowOnNames(diagnostics: readonly Diagnostic[]): readonly Diagnostic[] {
  const isMisnamed = diagnostics.some(({ code }) => code === 'MP701');
  const actions = diagnostics.filter(({ code }) => code === 'MP211');
  return diagnostics.filter(({ code, span }) => {
    if (code === 'MP201' || code === 'MP202') return !actions.some((action) => overlap(action.span, span));
    return code === 'MP213' ? actions.length === 0 : !isMisnamed || code !== 'MP209';
  });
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
