/**
 * The entry of `mpcal-ts pluscal`, which lets TLC check a spec in Modular PlusCal.
 *
 * It checks the spec, translates the algorithm (assembly.ts), prints it into the file (markers.ts), and adds the
 * modules that TLC needs. The result is then parsed and checked as plain PlusCal, so an invalid translation is an error
 * here and not in TLC. A spec that PlusCal cannot express gets MP801, and one whose meaning may change gets MP907.
 */
import { analyze, withoutAllowed } from '../analyze/index.ts';
import { depthProblem } from '../recovery/depth.ts';
import { checkArguments, rule } from '../diagnostics/arguments.ts';
import { errorAt, failed, hasErrors, inSourceOrder, warningAt } from '../diagnostics/index.ts';
import type { Diagnostic, PhaseResult } from '../diagnostics/index.ts';
import { lower } from '../lower/index.ts';
import { algorithmOf, algorithmText } from '../print/index.ts';
import { resolveSpec, standardModules } from '../resolve/index.ts';
import type { FindModule, ResolvedSpec, Symbol } from '../resolve/index.ts';
import { Source, spanText } from '../source/index.ts';
import type { Span } from '../source/index.ts';
import { fairMarkOf, nodesIn, parseModule } from '../syntax/index.ts';
import type { Algorithm, Module, Name, ParsedModule, StringLiteral, Unit } from '../syntax/index.ts';
import { withoutUnneededFormulas } from '../recovery/unneeded-formulas.ts';
import { assemble } from './assembly.ts';
import type { AssemblyNames } from './assembly-context.ts';
import { guardedChoiceIn } from './guarded-choices.ts';
import { withoutModular, withTranslation } from './markers.ts';
import { extendedBy, extendedModules, neededModules } from './needed-modules.ts';
import { extendsResources, helperWarnings, withResourcesCopied } from './resources.ts';
import type { NeededModule } from './needed-modules.ts';

/** The PlusCal form of a spec. */
export interface PlusCalForm {
  /** The algorithm, from `--algorithm` to its last bracket. */
  readonly algorithm: string;
  /** The whole file with the PlusCal form between its markers, which are added if missing. */
  readonly spec: string;
  /** The whole file with the PlusCal form replacing the Modular PlusCal, as a TLC user would write it. */
  readonly standalone: string;
}

/**
 * Translates Modular PlusCal to plain PlusCal with the same labels and atomic steps. The result is parsed and checked
 * again. If the spec is invalid or has no PlusCal form, `value` is undefined and there is an error. It has no side
 * effects.
 */
export function pluscalOf(
  source: Source,
  options: {
    readonly findModule: FindModule;
    /** PlusCal cannot express `\* @fair`. Such a spec is refused, unless this is true. */
    readonly dropsFair?: boolean;
  },
): PhaseResult<PlusCalForm | undefined> {
  checkArguments('pluscalOf', source, options, { findModule: rule.callback, dropsFair: true });
  const parsed = parseModule(source);
  const depth = depthProblem(parsed.value, 'whenWritten');
  if (depth !== undefined) return failed([...parsed.diagnostics, depth]);
  const { value: spec, diagnostics: found } = checkAlgorithm(parsed, options, true);
  // The form is written between these markers.
  const isMisplaced = parsed.diagnostics.some(
    ({ code, span }) => code === 'MP107' && spanText(span).includes('PLUSCAL'),
  );
  if (isMisplaced) return failed(parsed.diagnostics);
  if (hasErrors(found)) return failed(found);
  const algorithm = algorithmOf(parsed.value);
  if (algorithm?.dialect !== 'mpcal') {
    if (algorithm === undefined && extendsResources(parsed.value, options.findModule)) {
      const copied = withResourcesCopied(source.text, options.findModule);
      return { value: { algorithm: '', spec: copied, standalone: copied }, diagnostics: found };
    }
    const span = algorithm?.name.span ?? parsed.value.name.span;
    const message = 'There is no Modular PlusCal in this module.';
    const hint = 'Add a block `--mpcal Name { ... }` inside a comment of the module.';
    return failed([...parsed.diagnostics, errorAt('MP801', span, message, { hint })]);
  }
  if (spec?.algorithm === undefined) return failed(found);
  if (algorithm.instances.length + algorithm.processes.length === 0) {
    const message = `${algorithm.name.text} has no process, so it has no PlusCal form.`;
    const hint = 'Instantiate an archetype: `process (P = 1) == instance A();`.';
    return failed([...found, errorAt('MP801', algorithm.name.span, message, { hint })]);
  }
  const fairMark = options.dropsFair === true ? undefined : fairMarkOf(spec.algorithm);
  if (fairMark !== undefined) {
    const message = 'PlusCal cannot express `@fair`, so TLC would check liveness without it.';
    const hint = 'Check liveness with mpcal-ts check. To translate the rest of the spec, add --drop-fair.';
    return failed([...found, errorAt('MP801', fairMark, message, { hint })]);
  }
  const names = namesAround(parsed.value, spec, algorithm, options.findModule);
  const assembled = assemble(spec, spec.algorithm, names);
  const diagnostics = inSourceOrder([...found, ...assembled.diagnostics]);
  if (hasErrors(diagnostics)) return failed(diagnostics);
  const text = algorithmText(assembled.algorithm, { column: 0 });
  const written = withTranslation(source, parsed.value, algorithm, text);
  const standalone = withoutModular(source, parsed.value, algorithm, text);
  const problems = problemsOf(new Source(source.name, standalone), options);
  if (problems.length > 0) {
    const [first] = problems;
    const message = `The PlusCal form of ${algorithm.name.text} is invalid: ${first?.message ?? ''}`;
    const hint = first?.hint ?? 'Run mpcal-ts check on the MPCal source, which needs no translation.';
    return failed([...diagnostics, errorAt('MP801', algorithm.name.span, message, { hint })]);
  }
  const needed = neededModules(standalone, options.findModule);
  const clashes = clashesOf(source, standalone, needed, options);
  const added = needed.filter((one) => !clashes.includes(one));
  const value = {
    algorithm: text,
    spec: withResourcesCopied(extendedBy(written, added), options.findModule),
    standalone: withResourcesCopied(extendedBy(standalone, added), options.findModule),
  };
  const warnings = clashes.map(({ name, purpose }) =>
    warningAt(
      'MP905',
      parsed.value.name.span,
      `The TLA+ that pcal.trans writes for ${purpose} needs the module ${name}, which defines a name that this module also defines.`,
      { hint: `Choose another name, and add ${name} to EXTENDS.` },
    ),
  );
  return {
    value,
    diagnostics: inSourceOrder([
      ...diagnostics,
      ...warnings,
      ...guardWarnings(spec),
      ...helperWarnings(parsed.value, options.findModule),
    ]),
  };
}

function guardWarnings(spec: ResolvedSpec): readonly Diagnostic[] {
  const mayRefuse = [...spec.bindings.macroOperators.values()].some(({ refused }) => refused !== undefined);
  const guarded = mayRefuse ? guardedChoiceIn(lower(spec)) : undefined;
  if (guarded === undefined) return [];
  const message = `In the PlusCal form, this statement chooses what ${guarded.macro} gives, so TLC can miss a hang.`;
  return [
    warningAt('MP907', guarded.span, message, { hint: 'Check deadlocks and liveness with mpcal-ts check.' }),
  ];
}

/**
 * Makes a plain PlusCal spec extend the modules that its translation needs, unless their names clash. TLC needs them,
 * although mpcal-ts does not.
 */
export function translatable(source: Source, options: { readonly findModule: FindModule }): string {
  const needed = neededModules(source.text, options.findModule);
  const clashes = clashesOf(source, source.text, needed, options);
  return extendedBy(
    source.text,
    needed.filter((one) => !clashes.includes(one)),
  );
}

/** The modules that a spec cannot extend, because it defines some of the same names. */
function clashesOf(
  { name }: Source,
  text: string,
  needed: readonly NeededModule[],
  options: { readonly findModule: FindModule },
): readonly NeededModule[] {
  return needed.filter((one) => problemsOf(new Source(name, extendedBy(text, [one])), options).length > 0);
}

/** The errors of a spec, except those in formulas that its algorithm does not need. */
function problemsOf(source: Source, options: { readonly findModule: FindModule }): readonly Diagnostic[] {
  return onlyErrors(checkAlgorithm(parseModule(source), options, false).diagnostics);
}

function checkAlgorithm(
  whole: ParsedModule,
  options: { readonly findModule: FindModule },
  multipleWrites: boolean,
): PhaseResult<ResolvedSpec | undefined> {
  const checkModule = (parsed: ParsedModule): PhaseResult<ResolvedSpec | undefined> => {
    if (hasErrors(parsed.diagnostics)) return failed(parsed.diagnostics);
    const resolved = resolveSpec(parsed.value, options);
    const rules = analyze(resolved.value, { multipleWrites });
    const found = [...parsed.diagnostics, ...resolved.diagnostics, ...rules];
    const diagnostics = withoutAllowed(
      found,
      [...parsed.allowances, ...resolved.allowances],
      ['MP919', 'MP920', 'MP921'],
    );
    return hasErrors(diagnostics) ? failed(diagnostics) : { value: resolved.value, diagnostics };
  };
  // The PlusCal form has the define section, too.
  return withoutUnneededFormulas(whole, checkModule, { keepsDefine: true });
}

function onlyErrors(diagnostics: readonly Diagnostic[]): readonly Diagnostic[] {
  return diagnostics.filter(({ severity }) => severity === 'error');
}

function namesAround(
  module: Module,
  spec: ResolvedSpec,
  algorithm: Algorithm,
  findModule: FindModule,
): AssemblyNames {
  const defined = new Set<string>();
  for (const symbol of [...spec.constants, ...spec.operators]) defined.add(symbol.name);
  for (const one of extendedModules(module, findModule))
    for (const operator of Object.keys(standardModules[one]?.operators ?? {})) defined.add(operator);
  const after = unitsAfter(module, algorithm);
  const boundAfter = new Set<string>();
  const mentionedAfter = new Map<Symbol, Span>();
  const labelsAfter = new Map<string, Span>();
  const note = <T>(places: Map<T, Span>, what: T, node: object): void => {
    if (!places.has(what)) places.set(what, (node as { readonly span: Span }).span);
  };
  for (const node of nodesIn(after)) {
    if (node.kind === 'string') note(labelsAfter, (node as StringLiteral).value, node);
    if (node.kind === 'name') {
      const symbol = spec.bindings.declarations.get(node as Name);
      if (symbol?.kind === 'bound' || symbol?.kind === 'parameter') boundAfter.add(symbol.name);
      if ((symbol?.kind === 'operator' || symbol?.kind === 'function') && symbol.level === 'let')
        boundAfter.add(symbol.name);
    }
    const symbol = spec.bindings.references.get(node);
    if (symbol?.kind === 'variable' || symbol?.kind === 'archetypeParameter')
      note(mentionedAfter, symbol, node);
    if (symbol?.kind === 'translation') note(labelsAfter, symbol.name, node);
  }
  return { module: defined, boundAfter, mentionedAfter, labelsAfter };
}

function unitsAfter({ units }: Module, algorithm: Algorithm): readonly Unit[] {
  const index = units.findIndex((unit) => unit.kind === 'algorithmUnit' && unit.algorithm === algorithm);
  return units.slice(index + 1);
}
