/**
 * Keeps one mistake from producing many errors.
 *
 * The front end continues after an error, so later phases see a damaged tree. If the parser had to skip the declaration
 * of `count`, the resolver reports each use of `count` as an unknown name, although only the declaration is wrong. Such
 * a diagnostic is a *follow-on error*. The filters here recognise them by their codes and positions.
 *
 * The filters prefer silence. They may drop a real error, which the user then sees after fixing the first one. They
 * never drop a syntax error. `compiler/diagnostics/codes.ts` gives the meaning of each code.
 */
import type { Diagnostic, DiagnosticCode, PhaseResult } from '../diagnostics/index.ts';
import type { Span } from '../source/index.ts';
import { spanText } from '../source/index.ts';
import { walk } from '../syntax/index.ts';
import type { Algorithm, Module, ParsedModule, Statement } from '../syntax/index.ts';

/** The codes for uses of undeclared names. */
const unknownNameCodes: ReadonlySet<DiagnosticCode> = new Set<DiagnosticCode>([
  'MP201',
  'MP206',
  'MP304',
  'MP401',
  'MP605',
  'MP701',
  'MP702',
  'MP703',
]);

/**
 * Removes follow-on diagnostics from a module that only partly parsed. Drops unknown names that the unparsed or missing
 * text may have declared, everything about damaged bodies and sections, and all warnings.
 */
export function withoutFollowOnsOfSyntax(
  diagnostics: readonly Diagnostic[],
  { value: module, diagnostics: syntaxErrors, broken }: ParsedModule,
): readonly Diagnostic[] {
  const unparsedWords = new Set(broken.flatMap((span) => spanText(span).match(/\w+/g) ?? []));
  const algorithm = module.units.find((unit) => unit.kind === 'algorithmUnit')?.algorithm;
  const errors = syntaxErrors.filter(({ severity }) => severity === 'error').map(({ span }) => span);
  const damaged = algorithm === undefined ? [] : damagedParts(algorithm, [...broken, ...errors]);
  // An algorithm that lacks its `(*` is parsed as the faulty end of the definition above it. It may declare any name.
  const isAlgorithmLost =
    algorithm === undefined && (unparsedWords.has('algorithm') || unparsedWords.has('mpcal'));
  const lostScopes = isAlgorithmLost ? errors.map(() => undefined) : scopesOfLostNames(errors, module);
  const lineOf = ({ source, start }: Span): string => `${source.name}:${source.positionAt(start).line}`;
  const errorLines = new Set(syntaxErrors.map(({ span }) => lineOf(span)));
  return diagnostics.filter(({ code, severity, span, related }) => {
    if (severity === 'warning') return false;
    // A misread definition has the wrong level, and so has each one that uses it.
    if (code === 'MP213') return false;
    if (broken.some((part) => overlap(part, span))) return false;
    // The names visible to formulas depend on the processes, and one of those may be unparsed.
    if (code === 'MP209' && damaged.length > 0) return false;
    // `x: Nat = 0` among the variables is read as a label, whose action takes an argument.
    const isUnknownName = unknownNameCodes.has(code) || (code === 'MP202' && related.length === 0);
    if (isUnknownName && (spanText(span).match(/\w+/g) ?? []).some((word) => unparsedWords.has(word)))
      return false;
    if (errorLines.has(lineOf(span))) return false;
    // A call does not fit a declaration that has lost parameters.
    const isDamaged = (other: Span): boolean =>
      errorLines.has(lineOf(other)) || damaged.some((part) => overlap(part, other));
    if (related.some((other) => isDamaged(other.span))) return false;
    const mayUseLostName = lostScopes.some((scope) => scope === undefined || overlap(scope, span));
    if (mayMeanLostDeclaration(code) && mayUseLostName) return false;
    // The labels and the control flow of a damaged body mean nothing, but a name in it can still be wrong.
    const isAboutNames = code.startsWith('MP2') || unknownNameCodes.has(code);
    return isAboutNames || !damaged.some((part) => overlap(part, span));
  });
}

/**
 * True for the errors that a lost declaration can cause. MP103 is among them, because the hints for habits from other
 * languages turn an unknown name such as `in` into a syntax error.
 */
function mayMeanLostDeclaration(code: DiagnosticCode): boolean {
  return unknownNameCodes.has(code) || code === 'MP103' || code === 'MP209' || code === 'MP214';
}

/** The kinds of node whose bound names are invisible outside them. */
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
 * A line with a syntax error may have declared names that are now lost. For each error, this returns the text that
 * could use them: the rest of its definition, simple statement or body. An entry is undefined if the line is among
 * declarations, whose names may be used anywhere.
 */
function scopesOfLostNames(errors: readonly Span[], module: Module): readonly (Span | undefined)[] {
  const starts = errors.map(({ start }) => start).sort((a, b) => a - b);
  const scopes = starts.map((): Span | undefined => undefined);
  walk(module.units, (node) => {
    const { span, body } = node as { readonly span?: Span; readonly body?: readonly Statement[] | object };
    if (span === undefined) return 'skip';
    // The errors from `from` up to `to` lie inside this node.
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

/** Up to this many errors about unknown names are left alone. A merged error points to this many further uses. */
const fewUses = 3;

/**
 * A lost declaration makes every use of its name an error. If there are many such errors, this keeps the first for each
 * name and file, and attaches the next uses to it as related spans.
 */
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
 * Drops the follow-on errors of two mistakes that parse well.
 *
 * - An instance that misnames its archetype (MP701) hides that archetype's locals from formulas (MP209).
 * - A label or process that is used as a value (MP211) may also be unknown there (MP201), lack an argument (MP202), or
 *   turn a formula into an action (MP213).
 */
export function withoutFollowOnNames(diagnostics: readonly Diagnostic[]): readonly Diagnostic[] {
  const hasUnknownArchetype = diagnostics.some(({ code }) => code === 'MP701');
  const misusedActions = diagnostics.filter(({ code }) => code === 'MP211');
  return diagnostics.filter(({ code, span }) => {
    if (code === 'MP201' || code === 'MP202')
      return !misusedActions.some((action) => overlap(action.span, span));
    if (code === 'MP213') return misusedActions.length === 0;
    if (code === 'MP209') return !hasUnknownArchetype;
    return true;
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

/** An empty span counts as one character, so that an error about a missing token belongs to the text at its place. */
function overlap(a: Span, b: Span): boolean {
  return (
    a.source === b.source && a.start < Math.max(b.end, b.start + 1) && b.start < Math.max(a.end, a.start + 1)
  );
}
