import { errorAt, hasErrors, renderDiagnostics } from '../compiler/internals.ts';
import type { Diagnostic, FindModule, PhaseResult, Source } from '../compiler/internals.ts';
import { guarded } from '../runtime/option-faults.ts';
import { EvaluationContext } from '../runtime/tla/hooks.ts';
import type { Surroundings } from '../runtime/tla/index.ts';
import type { Assumptions, Config, ProgramSettings } from './config/index.ts';
import { emptyConfig, parseConfig } from './config/index.ts';
import type { Deployment } from './deployment/index.ts';
import { CheckerError, checkOptions } from './errors.ts';
import { hostSurroundings, identityOf } from './host.ts';
import type { BuildModelOptions } from './model/build.ts';
import { buildModel, durableNames, optionSpan } from './model/index.ts';
import type { BuiltModel, ModelOverrides } from './model/index.ts';
import { specTextRules } from './options.ts';
import { warnOfSiblingOptions } from './sibling-options.ts';
import type { SpecRecipe } from './parallel/index.ts';
import { ModuleRecorder, specRecipe } from './parallel/recipe.ts';
import { prepareDeployment } from './prepare-deployment.ts';
import type { DeploymentTexts, SpecFiles } from './prepare-deployment.ts';
import { Inputs, UNOPTIMIZED } from './search/index.ts';
import { withTranslationHints, withoutAlgorithm } from './translation.ts';

/** The source text of a spec and its configuration. */
export interface SpecTexts {
  readonly source: Source;
  readonly findModule: FindModule;
  /** Undefined if there is no configuration file. */
  readonly config: Source | undefined;
  /** Added to the configuration: names (or expressions) of invariants and properties, and `N = 3` or `N <- M`. */
  readonly invariants?: readonly string[];
  readonly properties?: readonly string[];
  readonly constants?: readonly string[];
  /** `false` has the effect of `CHECK_DEADLOCK FALSE` in the configuration. */
  readonly deadlock?: boolean;
  /** Lets nodes crash and restart, up to this many times in one behaviour. */
  readonly restarts?: number | undefined;
  /** The program's nodes, durable archetypes, claims and capacities, from `parseSettings`. */
  readonly settings?: ProgramSettings | undefined;
  /** Variables and archetypes that survive a restart, besides those of `assumptions`. Needs `restarts`. */
  readonly durable?: readonly string[] | undefined;
  /** The effects of a restart, as log validation takes them. Needs `restarts`. */
  readonly assumptions?: Assumptions | undefined;
  /**
   * Resumes from every state that an earlier spec can store. Without a `config`, that takes the one above. `durable` and
   * `assumptions` then need no `restarts`.
   */
  readonly deployment?: DeploymentTexts | undefined;
  /** Gives a plain TLA+ spec 53-bit integers instead of TLC's 32-bit ones. Algorithms always have 53 bits. */
  readonly bigIntegers?: boolean | undefined;
  /** `false` runs every step and formula on the generated code, without caches. This gives a slower second opinion. */
  readonly optimize?: boolean | undefined;
  /** Adds a `profile` to the report of each check: where its time went. */
  readonly profile?: boolean | undefined;
  /** Checks the TLA+ translation in the file instead of the algorithm, as TLC does. */
  readonly translation?: boolean | undefined;
  /** Seeds the constant definitions that draw at random. Default: 0. */
  readonly seed?: number | undefined;
  /**
   * The files, environment and clock that the spec sees. Default: those of the process. Threads cannot share them, so
   * setting this limits the search to one thread.
   */
  readonly surroundings?: Surroundings | undefined;
}

/** A compiled model, together with its configuration. */
export interface PreparedModel {
  readonly model: BuiltModel;
  readonly config: Config;
  /** Identifies the source text: the spec, the modules it extends, the configuration and its overrides. */
  readonly identity: string;
  /** Lets other threads build the same model. */
  readonly recipe: SpecRecipe;
  readonly surroundings?: Surroundings | undefined;
  /** The files and environment variables that the spec has read. */
  readonly inputs: Inputs;
  readonly deployment?: Deployment | undefined;
  /** The argument of `prepareModel`. */
  readonly texts?: SpecTexts;
  /** The time that the preparation took. */
  readonly seconds?: number;
}

const unoptimized = { packs: false, remembers: false, splits: false, skipsUntouched: false };

/** Compiles a spec under its configuration. `value` is undefined if either has errors. */
export function prepareModel(texts: SpecTexts): PhaseResult<PreparedModel | undefined> {
  checkOptions('prepareModel', texts, specTextRules, guarded);
  warnOfSiblingOptions('prepareModel', texts);
  const begin = performance.now();
  const { deadlock, surroundings } = texts;
  const unused = unusedAssumptions(texts);
  if (unused.length > 0) return { value: undefined, diagnostics: unused };
  const parsed =
    texts.config === undefined ? { value: emptyConfig, diagnostics: [] } : parseConfig(texts.config);
  if (hasErrors(parsed.diagnostics)) return { value: undefined, diagnostics: parsed.diagnostics };
  const config = deadlock === false ? { ...parsed.value, checkDeadlock: false } : parsed.value;
  const earlier =
    texts.deployment &&
    prepareDeployment(texts.deployment, texts, config, (side) => deploymentOptions(texts, side));
  if (earlier && earlier.value === undefined) return { ...earlier, value: undefined };
  const deployment = earlier?.value;
  const foreignNames = deployment?.earlier.flatMap(({ model }) => durableNames(model.spec.layout));
  const overrides = overridesOf(texts, foreignNames && { deployment: 'begins', foreignNames });
  const read = (file: Source): Source => (texts.translation === true ? withoutAlgorithm(file) : file);
  const source = read(texts.source);
  const recorder = new ModuleRecorder((name) => {
    const file = texts.findModule(name);
    return file && read(file);
  });
  const inputs = new Inputs(surroundings ?? hostSurroundings(), identityOf, () =>
    [
      ...[source, texts.config, ...recorder.found.values()].map((file) => file?.text),
      ...[texts.invariants, texts.properties, texts.constants].flat(),
    ].join('\n'),
  );
  const { value: model, diagnostics } = buildModel({
    source,
    findModule: recorder.findModule,
    config,
    overrides,
    context: new EvaluationContext({ surroundings: inputs.surroundings() }),
    tuning: { ...(texts.optimize === false ? unoptimized : {}), profiles: texts.profile === true },
  });
  const all = [...parsed.diagnostics, ...diagnostics];
  const modules = recorder.found;
  if (model === undefined)
    return {
      value: undefined,
      diagnostics:
        texts.translation === true ? all : withTranslationHints(all, [source, ...modules.values()]),
    };
  const recipe = specRecipe({ lowered: model.lowered, modules, config: texts.config, deadlock, overrides });
  const value = {
    model,
    config,
    recipe,
    deployment,
    surroundings,
    inputs,
    texts,
    seconds: (performance.now() - begin) / 1000,
    // Only checkpoints need the hash, and Node's crypto is slow to load.
    get identity() {
      // Without optimisations, states have other parts, and so other fingerprints.
      return identityOf(JSON.stringify(recipe.spec)) + (texts.optimize === false ? UNOPTIMIZED : '');
    },
  };
  return { value, diagnostics: all };
}

/** The options of the other models of a deployment. Their specs may lack the names that the caller has meant for the new one. */
function deploymentOptions(
  texts: SpecTexts,
  side: 'ends' | 'begins',
): Omit<BuildModelOptions, keyof SpecFiles> {
  const { durable = [], assumptions = {} } = texts;
  const foreignNames = [...durable, ...(assumptions.restarts?.durable ?? []), ...(assumptions.inputs ?? [])];
  const surroundings = texts.surroundings ?? hostSurroundings();
  const settings = texts.settings && { ...texts.settings, isOfLaterSpec: true };
  return {
    overrides: overridesOf({ ...texts, settings }, { deployment: side, foreignNames }),
    context: new EvaluationContext({ surroundings, output: () => undefined }),
    tuning: texts.optimize === false ? unoptimized : {},
  };
}

function unusedAssumptions({
  deployment,
  restarts,
  durable = [],
  assumptions,
}: SpecTexts): readonly Diagnostic[] {
  if ((restarts ?? deployment) !== undefined || (durable.length === 0 && assumptions === undefined))
    return [];
  const span = optionSpan('restarts', 'undefined');
  const message = '`durable` and `assumptions` describe restarts, but no restart is allowed.';
  return [errorAt('MP110', span, message, { hint: 'Add the option restarts: 1.' })];
}

function overridesOf(texts: SpecTexts, side?: Partial<ModelOverrides['restarts']>): ModelOverrides {
  const { invariants, properties, constants, bigIntegers, seed, settings } = texts;
  const { restarts: most = side && 0, durable = [], assumptions = {} } = texts;
  return {
    invariants: invariants ?? [],
    properties: properties ?? [],
    constants: constants ?? [],
    ...(bigIntegers === true ? { bigIntegers } : {}),
    ...(seed === undefined ? {} : { seed }),
    ...(settings === undefined ? {} : { settings }),
    ...(most === undefined ? {} : { restarts: { most, durable, assumptions, ...side } }),
  };
}

/** A spec or its configuration is invalid. The message holds the rendered diagnostics. */
export class SpecProblem extends CheckerError {
  readonly diagnostics: readonly Diagnostic[];

  constructor(diagnostics: readonly Diagnostic[]) {
    super('SPEC_INVALID', renderDiagnostics(diagnostics, { color: false }));
    this.diagnostics = diagnostics;
  }
}
