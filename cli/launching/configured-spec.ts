/** Compiles a spec for a run, with the constants and overrides that `check` would use. */
import { clashesWithStrings, parseConfig, parseConstant } from '../../checker/config/index.ts';
import type { SpecTexts } from '../../checker/index.ts';
import { claimSubjects, withClaims } from '../../compiler/launch/claims.ts';
import type { Claim } from '../../compiler/launch/claims.ts';
import { compileConfigured } from '../../compiler/compile.ts';
import { bindConstants } from '../../compiler/configure/constants.ts';
import type { GivenConstants, GivenReplacement, GivenValue } from '../../compiler/configure/constants.ts';
import { hasErrors } from '../../compiler/diagnostics/index.ts';
import type { PhaseResult } from '../../compiler/diagnostics/index.ts';
import { mappedParameters, modelLayout, variableUses } from '../../compiler/emit/index.ts';
import type { LoweredSpec } from '../../compiler/lower/index.ts';
import { programNamesOf } from '../../compiler/launch/program-names.ts';
import { SearchBounds } from '../../compiler/launch/search-bounds.ts';
import { Source } from '../../compiler/source/index.ts';
import type { Span } from '../../compiler/source/index.ts';
import { recordsWithStandIns } from '../../compiler/launch/stand-in-clashes.ts';
import { decodeValue, defaultInitValue, encodeValue } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { withMixedKinds } from '../../runtime/tla/stand-ins.ts';
import { readSpec } from '../checking/spec-files.ts';
import type { SpecArguments } from '../checking/spec-files.ts';
import { ExpressionSession } from '../evaluating/session.ts';
import { causeOf, InputProblem } from '../failures.ts';
import { printDiagnostics, wantedOf } from '../inputs.ts';
import type { Terminal } from '../terminal.ts';
import type { Encoded } from './compiled-module.ts';

export interface ConfiguredArguments extends Pick<SpecArguments, 'spec' | 'config' | 'const' | 'modulePath'> {
  readonly warnings: boolean;
  /** Takes constants from `const` alone. */
  readonly ignoresConfig?: boolean;
}

/** The parts of the settings that change the compiled module. */
export interface Compilation {
  readonly leaveOut?: readonly string[];
  readonly claims?: readonly Claim[];
  /** The constant operators that the user's module gives. They win over the configuration, but not over `--const`. */
  readonly operators?: readonly string[];
}

export interface ProgramName {
  readonly name: string;
  /** False for a definition. */
  readonly isConstant: boolean;
  /** True if it also bounds the model of a resource. */
  readonly isBound: boolean;
}

export interface ConfiguredSpec {
  readonly typescript: string;
  /** The name of the configuration. */
  readonly config: string | undefined;
  /** The definitions and constant operators that the configuration replaces. The code has their replacements. */
  readonly overridden: readonly string[];
  /** The constant operators that the configuration replaces, and that the code takes from the user's module instead. */
  readonly ofModule: readonly string[];
  /** The statements of the configuration that only bound the search, and that the code therefore lacks. */
  readonly bounds: readonly { readonly name: string; readonly span: Span }[];
  /** Those that it has nevertheless, because the archetypes depend on the set. */
  readonly keptBounds: readonly string[];
  /** The other constants and definitions that the program uses if the settings give these. Infinite sets are left out. */
  namesUsedBeside(given: readonly string[]): readonly ProgramName[];
  /** The subjects that a claim may have. */
  readonly claimable: readonly string[];
  /** The parameters with a claim, such as `AClient.requests`. The values of an input come from outside the spec's steps. */
  readonly claimed: readonly { readonly name: string; readonly isInput: boolean }[];
  /** The ordinary processes that the code was compiled without. */
  readonly removed: readonly string[];
  /** The values of the configuration and of `--const`. */
  readonly values: Encoded;
  /** See `recordsWithStandIns`. */
  recordsWith(standIns: ReadonlySet<string>): readonly string[];
  /** All constants, if `own` are set between the configuration and `--const`. It evaluates `N <- Definition`. `skipsFailures` leaves out, in silence, those that lack a constant or fail. */
  constantsWith(own: Encoded, options?: { readonly skipsFailures: boolean }): Encoded;
}

type Statement = GivenValue<Value> | GivenReplacement;

const ofFlag = '--const';

/**
 * Prints the diagnostics. Throws InputProblem.
 * @param texts Those of `args`, if the caller has read them already.
 */
export function configureSpec(
  args: ConfiguredArguments,
  { leaveOut = [], claims = [], operators = [] }: Compilation,
  terminal: Terminal,
  texts: SpecTexts = readSpec({ ...args, inv: [], prop: [], deadlock: true }, terminal),
): ConfiguredSpec {
  const { source, findModule = () => undefined, config: found } = texts;
  const config = args.ignoresConfig === true ? undefined : found;
  const accepted = <Result>({ value, diagnostics }: PhaseResult<Result | undefined>): Result => {
    printDiagnostics(wantedOf(diagnostics, args.warnings), terminal);
    if (value === undefined || hasErrors(diagnostics)) throw new InputProblem(`${source.name} cannot run.`);
    return value;
  };
  let statements = [
    ...(config ? [parseConfig(config)] : []),
    ...args.const.map((text) => parseConstant(new Source(ofFlag, text))),
  ]
    .map((parsed) => accepted<GivenConstants<Value>>(parsed))
    .reduce<readonly Statement[]>(
      (earlier, { values, replacements }) => overlaid(earlier, [...values, ...replacements]),
      [],
    );
  let derived: readonly Statement[] = [];
  let overridden: string[] = [];
  let ofModule: string[] = [];
  let removed: string[] = [];
  const values: Record<string, Uint8Array> = {};
  let facts:
    Pick<ConfiguredSpec, 'bounds' | 'keptBounds' | 'namesUsedBeside' | 'claimable' | 'claimed'> | undefined;
  let program: LoweredSpec | undefined;
  const configure = (written: LoweredSpec): LoweredSpec => {
    const spec = withClaims(written, claims);
    const sets = new SearchBounds(spec);
    const infinite = statements.filter(
      ({ name, span }) => span.source.name !== ofFlag && sets.isInfinite(name.text),
    );
    const bounds = infinite.filter(({ name }) => !sets.isNeeded(name.text));
    statements = statements.filter((one) => !bounds.includes(one));
    facts = {
      bounds: bounds.map(({ name, span }) => ({ name: name.text, span })),
      keptBounds: infinite.flatMap((one) => (bounds.includes(one) ? [] : one.name.text)),
      namesUsedBeside: (given) =>
        namesUsedBeside(given, spec, statements).filter(({ name }) => !sets.isInfinite(name)),
      claimable: claimSubjects(spec),
      claimed: claimedIn(spec),
    };
    const isConstant = ({ name, module }: Statement): boolean =>
      module === undefined && spec.constants.some((one) => one.name === name.text && one.arity === 0);
    // These stay constants, so that their ASSUMEs are compared and the settings can replace them.
    derived = statements.filter((one) => 'by' in one && isConstant(one));
    const isOfModule = ({ name, module, span }: Statement): boolean =>
      module === undefined &&
      span.source.name !== ofFlag &&
      operators.includes(name.text) &&
      spec.constants.some((one) => one.name === name.text && one.arity > 0);
    ofModule = statements.filter(isOfModule).map(({ name }) => name.text);
    const compiledIn = statements.filter((one) => !derived.includes(one) && !isOfModule(one));
    overridden = compiledIn
      .filter((one) => !isConstant(one) && ('by' in one || spec.outline.visible.has(one.name.text)))
      .map(({ name }) => name.text)
      .filter((name) => name !== defaultInitValue.name);
    const given = givenOf(compiledIn);
    const bound = accepted(
      bindConstants(spec, [], given, { defaultInitValue, isStrict: (span) => span.source.name === ofFlag }),
    );
    printDiagnostics(wantedOf(clashesWithStrings(bound.spec, given.values), args.warnings), terminal);
    for (const [symbol, value] of bound.values) {
      // Each value of `F(1) = 2` has become a constant with the name F, but a program sets constants by name.
      if (bound.constants.find(({ name }) => name === symbol.name) !== symbol)
        throw new InputProblem(
          `${config?.name ?? ofFlag}: a run cannot take this form of ${symbol.name}. Define an operator, and write ${symbol.name} <- Operator.`,
        );
      values[symbol.name] = encodeValue(value);
    }
    program = bound.spec;
    const { algorithm } = bound.spec;
    removed = algorithm?.processes.map(({ name }) => name).filter((name) => leaveOut.includes(name)) ?? [];
    return {
      ...bound.spec,
      constants: bound.constants,
      algorithm: algorithm && {
        ...algorithm,
        processes: algorithm.processes.filter(({ name }) => !removed.includes(name)),
        instances: algorithm.instances.map((instance) => ({ ...instance, keepsExamples: true })),
      },
    };
  };
  const { typescript } = accepted(
    compileConfigured(source, { findModule, checksSyntax: false, fileName: 'spec.ts' }, configure),
  );
  const constantsWith = (own: Encoded, { skipsFailures } = { skipsFailures: false }): Encoded => {
    const output = skipsFailures ? { ...terminal, error: (): void => undefined } : terminal;
    const span = { source, start: 0, end: 0 };
    const set = Object.entries(own).filter(
      ([text]) => !statements.some((one) => one.name.text === text && one.span.source.name === ofFlag),
    );
    const all = overlaid(
      statements,
      set.map(([text, bytes]) => ({
        name: { text, span },
        // The strings of a program with stand-ins may share a set with integers.
        value: withMixedKinds(() => decodeValue(bytes)),
        module: undefined,
        span,
      })),
    );
    const computed = derived
      .filter((one) => all.includes(one))
      .flatMap((one) => {
        try {
          return [[one.name.text, evaluate(one, all, args, output)] as const];
        } catch (error) {
          if (skipsFailures && error instanceof InputProblem) return [];
          throw error;
        }
      });
    return { ...values, ...Object.fromEntries([...set, ...computed]) };
  };
  return {
    ...(facts as NonNullable<typeof facts>),
    typescript,
    config: config?.name,
    overridden,
    ofModule,
    removed,
    values,
    recordsWith: (standIns) => recordsWithStandIns(program as LoweredSpec, standIns),
    constantsWith,
  };
}

function claimedIn({ algorithm }: LoweredSpec): ConfiguredSpec['claimed'] {
  if (algorithm === undefined) return [];
  const layout = modelLayout(algorithm);
  const changedByOrdinary = layout.declarations
    .filter(({ instance }) => instance === undefined)
    .flatMap((declaration) => variableUses(declaration, layout, () => false))
    .flatMap(({ isWrite, variable }) => (isWrite ? variable.name : []));
  return mappedParameters(algorithm).flatMap(
    ({ instance, parameter, mapping: { claim, macro, variable } }) => {
      if (claim === undefined) return [];
      // A macro of the user's may leave the merging of a CRDT to an ordinary process, which has no log.
      const isMerged = macro === 'Crdt' && variable !== undefined && changedByOrdinary.includes(variable);
      const isInput = isMerged || macro === 'InputChannel' || macro === 'Endpoint';
      return { name: `${instance.archetype}.${parameter.name}`, isInput };
    },
  );
}

function namesUsedBeside(
  given: readonly string[],
  spec: LoweredSpec,
  statements: readonly Statement[],
): readonly ProgramName[] {
  const replacements = givenOf(statements)
    .replacements.filter(({ name }) => !given.includes(name.text))
    .map(({ name, by }) => [name.text, by.text] as const);
  const { used, bounds } = programNamesOf(spec, new Map(replacements));
  return [
    ...spec.constants.map(({ name }) => ({ name, isConstant: true })),
    ...spec.operators.map(({ symbol: { name } }) => ({ name, isConstant: false })),
  ]
    .filter(({ name }) => used.has(name) && !given.includes(name))
    .map((one) => ({ ...one, isBound: bounds.has(one.name) }));
}

function overlaid(earlier: readonly Statement[], later: readonly Statement[]): readonly Statement[] {
  return [...earlier.filter(({ name }) => !later.some((one) => one.name.text === name.text)), ...later];
}

function givenOf(statements: readonly Statement[]): GivenConstants<Value> {
  return {
    values: statements.filter((one) => 'value' in one),
    replacements: statements.filter((one) => 'by' in one),
  };
}

function evaluate(
  { name, span }: Statement,
  all: readonly Statement[],
  args: ConfiguredArguments,
  terminal: Terminal,
): Uint8Array {
  const session = new ExpressionSession(
    { ...args, extends: [], constants: givenOf(all) },
    { ...terminal, out: terminal.error },
  );
  const outcome = session.evaluate(session.source('constant', name.text));
  if (outcome.kind === 'problems') printDiagnostics(outcome.diagnostics, terminal);
  try {
    if (outcome.kind === 'value') return encodeValue(outcome.value);
    throw new Error(outcome.kind === 'failed' ? outcome.failure.message : 'its replacement has errors');
  } catch (cause) {
    const place = `${span.source.name}:${span.source.positionAt(span.start).line}`;
    throw new InputProblem(
      `${place}: cannot compute ${name.text}: ${causeOf(cause)}. Give it a value with --const.`,
      { cause },
    );
  }
}
