import { analyze, withoutAllowed } from './analyze/index.ts';
import { withoutConsequences, withoutFollowOnNames, withoutRepeatedNames } from './consequences.ts';
import { depthProblem, withinStack } from './depth.ts';
import { checkArguments, rule } from './diagnostics/arguments.ts';
import type { Diagnostic, PhaseResult } from './diagnostics/index.ts';
import { failed, hasErrors, inSourceOrder } from './diagnostics/index.ts';
// Bypass emit/index.ts, so that compiling does not load the emitters of models and single expressions.
import { emitTypeScript, readyToEmit } from './emit/emit.ts';
import { specDigest } from './emit/spec-digest.ts';
import type { EmitOptions, EmittedModule } from './emit/index.ts';
import { lower } from './lower/index.ts';
import type { LoweredSpec } from './lower/index.ts';
import { withOneErrorForLibrary } from './missing-library.ts';
import { resolveSpec } from './resolve/index.ts';
import type { FindModule, ResolvedSpec } from './resolve/index.ts';
import type { Source } from './source/index.ts';
import { parseModule, parseModuleOnce } from './syntax/index.ts';
import type { Module, ParsedModule, Unit } from './syntax/index.ts';
import { withoutUnneededFormulas } from './unneeded-formulas.ts';
import { findWarnings } from './warnings/index.ts';

export interface FrontEndOptions {
  /** Returns the source of a user module that the spec extends or instantiates, or undefined if there is none. */
  readonly findModule: FindModule;
  /** Allows a step to assign a variable more than once on one path. Defaults to true. */
  readonly multipleWrites?: boolean;
}

const frontEndRules = { findModule: { ...rule.callback, ...rule.vital }, multipleWrites: rule.vital };

export interface CompileOptions extends FrontEndOptions, EmitOptions {}

/**
 * Parses, resolves and analyses a spec, with `units` appended to its module. Reports all problems together. `value` is
 * undefined if any is an error.
 */
export function check(
  source: Source,
  options: FrontEndOptions,
  units: readonly Unit[] = [],
): PhaseResult<ResolvedSpec | undefined> {
  checkArguments('check', source, options, frontEndRules);
  return withinStack(source, options.findModule, (findModule) =>
    withoutRepeatedNames(checkParsed(parseModuleOnce(source), { ...options, findModule }, units)),
  );
}

function checkParsed(
  parsed: ParsedModule,
  options: FrontEndOptions,
  units: readonly Unit[] = [],
): PhaseResult<ResolvedSpec | undefined> {
  const depth = depthProblem(parsed.value);
  if (depth !== undefined) return failed([...parsed.diagnostics, depth]);
  if (onlyMarkersAreWrong(parsed)) {
    // The markers only serve to skip a translation. If the whole module is valid, there is nothing to skip.
    const diagnostics = parsed.diagnostics.map((one): Diagnostic => ({ ...one, severity: 'warning' }));
    const result = checkParsed({ ...parsed, diagnostics, broken: [] }, options, units);
    if (result.value !== undefined) return result;
  }
  const module = { ...parsed.value, units: [...parsed.value.units, ...units] };
  const analysed = (form: Module): ReturnType<typeof resolveSpec> => {
    const result = resolveSpec(form, { ...options, annotations: parsed.annotations });
    const rules = analyze(result.value, { multipleWrites: options.multipleWrites ?? true });
    return { ...result, diagnostics: withoutFollowOnNames([...result.diagnostics, ...rules]) };
  };
  const resolved = analysed(module);
  const found = withOneErrorForLibrary(resolved.diagnostics, module, (form) => analysed(form).diagnostics);
  const isWhole = !hasErrors(parsed.diagnostics);
  const own = isWhole ? found : withoutConsequences(found, parsed);
  const allowances = [...parsed.allowances, ...resolved.allowances];
  const late = isWhole && !hasErrors(own) ? loweredWarnings(resolved.value) : [];
  const diagnostics = inSourceOrder(withoutAllowed([...parsed.diagnostics, ...own, ...late], allowances));
  return hasErrors(diagnostics) ? failed(diagnostics) : { value: resolved.value, diagnostics };
}

/** The warnings that need the lowered form, and so a spec without errors. */
function loweredWarnings(resolved: ResolvedSpec): readonly Diagnostic[] {
  if (resolved.annotations.length === 0 && resolved.algorithm?.dialect !== 'mpcal') return [];
  return findWarnings(lower(resolved));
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
 * Compiles a spec to TypeScript, without side effects. `value` is undefined if there is an error. Errors in formulas
 * that no archetype needs are downgraded to warnings.
 */
export function compile(source: Source, options: CompileOptions): PhaseResult<EmittedModule | undefined> {
  checkArguments('compile', source, options, {
    ...frontEndRules,
    fileName: rule.text("a name such as 'spec.ts'"),
    pathFromMap: true,
    checksSyntax: true,
  });
  return compileConfigured(source, options, (spec) => spec);
}

type Configure = (spec: LoweredSpec) => LoweredSpec;

/** Like `compile`, but `configure` may apply a configuration. The digest stays that of the spec as written. */
export function compileConfigured(
  source: Source,
  options: CompileOptions,
  configure: Configure,
): PhaseResult<EmittedModule | undefined> {
  return withinStack(source, options.findModule, (findModule) =>
    withoutRepeatedNames(compiled(source, { ...options, findModule }, configure)),
  );
}

function compiled(
  source: Source,
  options: CompileOptions,
  configure: Configure,
): PhaseResult<EmittedModule | undefined> {
  const checked = withoutUnneededFormulas(parseModule(source), (parsed) => checkParsed(parsed, options));
  if (checked.value === undefined) return failed(checked.diagnostics);
  const lowered = lower(checked.value);
  const emitted = emitTypeScript(readyToEmit(configure(lowered)).spec, source, options, specDigest(lowered));
  return {
    value: emitted.value,
    diagnostics: inSourceOrder([...checked.diagnostics, ...emitted.diagnostics]),
  };
}
