/**
 * Runs the phases of the front end on a module that may have mistakes, so that one run reports each mistake once.
 *
 * Stopping at the first syntax error would hide the other mistakes. Resolving and analysing a damaged tree finds them,
 * but also finds errors that only follow from the damage. So the phases run in spite of errors, and their diagnostics
 * are filtered afterwards. Two mistakes are recognised by running the phases again on a corrected module: misplaced
 * translation markers (below) and a forgotten library (missing-library.ts).
 *
 * Only a tree that is too deep ends the run early, because the phases would overflow the stack on it.
 */
import { withoutAllowed } from '../analyze/index.ts';
import type { Diagnostic, PhaseResult } from '../diagnostics/index.ts';
import { failed, hasErrors, inSourceOrder } from '../diagnostics/index.ts';
import type { FindModule, ResolvedSpec, resolveSpec } from '../resolve/index.ts';
import type { Source } from '../source/index.ts';
import type { Module, ParsedModule, Unit } from '../syntax/index.ts';
import { depthProblem, withinStack } from './depth.ts';
import { withoutFollowOnNames, withoutFollowOnsOfSyntax, withoutRepeatedNames } from './follow-on-errors.ts';
import { withOneErrorForLibrary } from './missing-library.ts';

type Resolution = ReturnType<typeof resolveSpec>;

/** The phases after parsing, in the order in which they run. `resolve` and `analyze` may run several times. */
export interface FrontEndPhases {
  readonly resolve: (module: Module) => Resolution;
  readonly analyze: (spec: ResolvedSpec) => readonly Diagnostic[];
  /** Runs only if the phases before it found no error. */
  readonly warn: (spec: ResolvedSpec) => readonly Diagnostic[];
}

/** Runs the phases on a parsed module, with `units` appended. `value` is undefined if there is an error. */
export function runFrontEnd(
  parsed: ParsedModule,
  units: readonly Unit[],
  phases: FrontEndPhases,
): PhaseResult<ResolvedSpec | undefined> {
  const tooDeep = depthProblem(parsed.value);
  if (tooDeep !== undefined) return failed([...parsed.diagnostics, tooDeep]);
  if (onlyMarkersAreWrong(parsed)) {
    // The markers only serve to skip a translation. If the whole module is valid, there is nothing to skip.
    const warnings = parsed.diagnostics.map((one): Diagnostic => ({ ...one, severity: 'warning' }));
    const result = runFrontEnd({ ...parsed, diagnostics: warnings, broken: [] }, units, phases);
    if (result.value !== undefined) return result;
  }

  const resolveAndAnalyze = (module: Module): Resolution => {
    const resolution = phases.resolve(module);
    const diagnostics = [...resolution.diagnostics, ...phases.analyze(resolution.value)];
    return { ...resolution, diagnostics: withoutFollowOnNames(diagnostics) };
  };
  const module = { ...parsed.value, units: [...parsed.value.units, ...units] };
  const resolved = resolveAndAnalyze(module);
  const found = withOneErrorForLibrary(
    resolved.diagnostics,
    module,
    (corrected) => resolveAndAnalyze(corrected).diagnostics,
  );
  const hasSyntaxErrors = hasErrors(parsed.diagnostics);
  const semantic = hasSyntaxErrors ? withoutFollowOnsOfSyntax(found, parsed) : found;
  const warnings = hasSyntaxErrors || hasErrors(semantic) ? [] : phases.warn(resolved.value);

  const allowances = [...parsed.allowances, ...resolved.allowances];
  const all = [...parsed.diagnostics, ...semantic, ...warnings];
  const diagnostics = inSourceOrder(withoutAllowed(all, allowances));
  return hasErrors(diagnostics) ? failed(diagnostics) : { value: resolved.value, diagnostics };
}

/** True if the module has an algorithm and its only errors concern translation markers. */
function onlyMarkersAreWrong({ value, diagnostics }: ParsedModule): boolean {
  const errors = diagnostics.filter(({ severity }) => severity === 'error');
  return (
    errors.length > 0 &&
    errors.every(({ code }) => code === 'MP107') &&
    value.units.some(({ kind }) => kind === 'algorithmUnit')
  );
}

/**
 * Wraps a whole run of the compiler. A stack overflow becomes a diagnostic, and the many uses of one unknown name become
 * one error. `run` must use the options that it is given, since their `findModule` records the modules that were loaded.
 */
export function withRecovery<Options extends { readonly findModule: FindModule }, T>(
  source: Source,
  options: Options,
  run: (options: Options) => PhaseResult<T | undefined>,
): PhaseResult<T | undefined> {
  return withinStack(source, options.findModule, (findModule) =>
    withoutRepeatedNames(run({ ...options, findModule })),
  );
}
