import { errorAt, hasErrors, renderDiagnostics } from '../compiler/internals.ts';
import type { Diagnostic, FindModule, PhaseResult, Source, Span } from '../compiler/internals.ts';
import type { Surroundings } from '../runtime/tla/index.ts';
import { EvaluationContext } from '../runtime/tla/hooks.ts';
import type { Config } from './config/index.ts';
import { emptyConfig, parseConfig } from './config/index.ts';
import { drawsWhereAllCount, established, readsOfRegisters } from './report/limits-of-verdict.ts';
import { explain } from './report/explain.ts';
import { explore, figuresAfter } from './explore.ts';
import type { Exploration, ExploreOptions } from './explore.ts';
import { ExpressionProblem, buildModel } from './model/index.ts';
import type { BuiltModel, Model, ModelOverrides } from './model/index.ts';
import type { Crew, ParallelOptions, SpecRecipe } from './parallel/index.ts';
import { ModuleRecorder, specRecipe } from './parallel/recipe.ts';
import { identityOf } from './host.ts';
import { counterexampleNotes, withPossible, withPostconditions } from './report/postcondition.ts';
import type { CheckReport, Finding } from './report/report.ts';
import { inOwnRun, surroundingsOfRun } from './run.ts';
import { coverageOfSteps, traceOfFinding } from './report/report.ts';
import { NondeterministicModel } from './search/index.ts';
import type { Checkpoint, SearchOptions, SearchOutcome, StateGraph, TimedProgress } from './search/index.ts';
import { minimizeFinding, minimizeNotes } from './report/minimize-finding.ts';
import { translationNotes, withTranslationHints, withoutAlgorithm } from './translation.ts';
import type { TraceExpression } from './trace/index.ts';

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
  /** Gives a plain TLA+ spec 53-bit integers instead of TLC's 32-bit ones. Algorithms always have 53 bits. */
  readonly bigIntegers?: boolean | undefined;
  /** `false` runs every step and formula on the generated code, without caches. This gives a slower second opinion. */
  readonly optimize?: boolean | undefined;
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
}

const unoptimized = { packs: false, remembers: false, splits: false, skipsUntouched: false };

/** Compiles a spec under its configuration. `value` is undefined if either has errors. */
export function prepareModel(texts: SpecTexts): PhaseResult<PreparedModel | undefined> {
  const { deadlock, surroundings } = texts;
  const parsed =
    texts.config === undefined ? { value: emptyConfig, diagnostics: [] } : parseConfig(texts.config);
  if (hasErrors(parsed.diagnostics)) return { value: undefined, diagnostics: parsed.diagnostics };
  const config = deadlock === false ? { ...parsed.value, checkDeadlock: false } : parsed.value;
  const overrides = overridesOf(texts);
  const read = (file: Source): Source => (texts.translation === true ? withoutAlgorithm(file) : file);
  const source = read(texts.source);
  const recorder = new ModuleRecorder((name) => {
    const file = texts.findModule(name);
    return file && read(file);
  });
  const { value: model, diagnostics } = buildModel({
    source,
    findModule: recorder.findModule,
    config,
    overrides,
    context: new EvaluationContext({ surroundings: surroundingsOfRun(surroundings) }),
    ...(texts.optimize === false ? { tuning: unoptimized } : {}),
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
  const identity = identityOf(JSON.stringify(recipe.spec));
  return { value: { model, config, identity, recipe, surroundings }, diagnostics: all };
}

function overridesOf({ invariants, properties, constants, bigIntegers, seed }: SpecTexts): ModelOverrides {
  return {
    invariants: invariants ?? [],
    properties: properties ?? [],
    constants: constants ?? [],
    ...(bigIntegers === true ? { bigIntegers } : {}),
    ...(seed === undefined ? {} : { seed }),
  };
}

export interface CheckOptions {
  /** Breadth-first, the default, finds shortest counterexamples. */
  readonly order?: 'breadth-first' | 'depth-first';
  /** The depth limit. Initial states have depth 1. */
  readonly maximumDepth?: number;
  /** The number of search threads. Default: 1. A search that cannot run in parallel uses one thread regardless. */
  readonly workers?: number;
  /** Storage for the frontier when memory runs low: `spill` for one thread, `workerSpill` for several. */
  readonly spill?: SearchOptions['spill'];
  readonly workerSpill?: ParallelOptions['spill'];
  /** See `startCrew`. */
  readonly crew?: Crew | undefined;
  /** Expressions to show in every state of a counterexample. */
  readonly traceExpressions?: readonly string[];
  /** Tries to shorten the counterexample. Useful after a depth-first search. */
  readonly minimize?: boolean;
  readonly keepGraph?: boolean;
  /** Receives each line that the spec prints. Default: the hook of `setOutputHook`. */
  readonly onPrint?: (line: string) => void;
  readonly signal?: AbortSignal;
  readonly onProgress?: (progress: TimedProgress) => void;
  /** Saves the search when it is stopped, or resumes a saved search. */
  readonly checkpoint?: Omit<Checkpoint, 'identity'>;
}

export interface Checked {
  readonly report: CheckReport;
  /** Present with `keepGraph`, or if liveness checking needed it. */
  readonly graph: StateGraph | undefined;
}

/** Explores a model and returns the report. Runs of one prepared model take turns. */
export function checkModel(prepared: PreparedModel, options: CheckOptions = {}): Promise<Checked> {
  return inOwnRun(prepared, options, (threads) => checked(prepared, options, threads));
}

async function checked(prepared: PreparedModel, options: CheckOptions, threads: number): Promise<Checked> {
  const begin = performance.now();
  const { model, config, identity, recipe } = prepared;
  const draws = drawsWhereAllCount(model);
  if (draws.length > 0) throw new SpecProblem(draws);
  const expressions = traceExpressions(model, config, options.traceExpressions ?? []);
  const order = options.order ?? 'breadth-first';
  const { finding, outcome, graph, notes, workers } = await explored(model, {
    order,
    maximumDepth: options.maximumDepth,
    spill: options.spill,
    workers: threads,
    recipe,
    workerSpill: options.workerSpill,
    crew: options.crew,
    keepGraph: options.keepGraph ?? false,
    signal: options.signal,
    onProgress: options.onProgress,
    checkpoint: options.checkpoint === undefined ? undefined : { identity, ...options.checkpoint },
  });
  const limited = established(model, finding, outcome.statistics);
  const judged = withPossible(model, limited.finding, outcome.statistics.reached);
  const figures = figuresAfter(outcome, order, workers, (performance.now() - begin) / 1000);
  const shown =
    finding.result === 'ok' && judged === limited.finding
      ? withPostconditions(model, judged, figures)
      : judged;
  const shortest = options.minimize === true ? minimizeFinding(model, shown) : shown;
  const report = {
    ...reportOf(model, shortest, outcome, expressions),
    notes: [
      ...translationNotes(model),
      ...notes,
      ...limited.notes,
      ...counterexampleNotes(model, shortest, figures),
      ...(options.minimize === true ? minimizeNotes(model, shown) : []),
    ],
    workers,
    seconds: (performance.now() - begin) / 1000,
  };
  return { report: { ...report, explanation: explain(prepared, report) }, graph };
}

/** Explores the model. Throws SpecProblem if a counterexample cannot be rebuilt because steps read TLC registers. */
async function explored(model: Model, options: ExploreOptions): Promise<Exploration> {
  try {
    return await explore(model, options);
  } catch (error) {
    const reads = error instanceof NondeterministicModel ? readsOfRegisters(model) : [];
    if (error instanceof NondeterministicModel && reads.length > 0)
      throw new SpecProblem(
        reads.map(({ operator, span }) =>
          errorAt(
            'MP801',
            span,
            `A violation was found, but its trace cannot be reproduced: ${operator} returns different values each time.`,
            {
              hint: 'Keep everything that steps depend on in variables.',
            },
          ),
        ),
      );
    throw error;
  }
}

function reportOf(
  model: Model,
  finding: Finding,
  { statistics }: SearchOutcome,
  expressions: readonly TraceExpression[],
): Omit<CheckReport, 'notes' | 'seconds' | 'workers'> {
  return {
    spec: model.name,
    ...finding,
    trace: traceOfFinding(model, finding, expressions),
    distinct: statistics.distinct,
    generated: statistics.generated,
    depth: statistics.depth,
    initial: statistics.initial,
    statistics,
    walks: undefined,
    coverage: coverageOfSteps(model, statistics.coverage),
    seed: undefined,
  };
}

/**
 * The expressions to show in each state of a trace: the configuration's ALIAS, which replaces the variables, and
 * `texts`. Throws SpecProblem.
 */
export function traceExpressions(
  model: Model,
  { alias }: Config,
  texts: readonly string[],
): readonly TraceExpression[] {
  const asked = texts.map((name) => ({ name, evaluate: traceExpression(model, name, undefined) }));
  if (alias === undefined) return asked;
  const { text, span } = alias;
  return [{ name: text, isAlias: true, evaluate: traceExpression(model, text, span) }, ...asked];
}

/** `at` is the position of the expression in the configuration, if it comes from there. */
function traceExpression(model: Model, text: string, at: Span | undefined): TraceExpression['evaluate'] {
  try {
    return model.traceExpression(text);
  } catch (error) {
    if (!(error instanceof ExpressionProblem)) throw error;
    const { diagnostics } = error;
    // An ALIAS only changes how a trace is shown, so one that we cannot evaluate does not stop the check.
    if (at !== undefined && diagnostics.every(({ code }) => code === 'MP801'))
      return () => {
        throw error;
      };
    throw new SpecProblem(
      at === undefined ? diagnostics : diagnostics.map((diagnostic) => ({ ...diagnostic, span: at })),
    );
  }
}

/** A spec or its configuration is invalid. The message holds the rendered diagnostics. */
export class SpecProblem extends Error {
  readonly diagnostics: readonly Diagnostic[];

  constructor(diagnostics: readonly Diagnostic[]) {
    super(renderDiagnostics(diagnostics, { color: false }));
    this.name = 'SpecProblem';
    this.diagnostics = diagnostics;
  }
}
