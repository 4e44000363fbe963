import { errorAt } from '../compiler/internals.ts';
import type { Span } from '../compiler/internals.ts';
import { checkDeployment } from './check-deployment.ts';
import type { CheckOptions } from './check-options.ts';
import type { Config } from './config/index.ts';
import { endlessTimeNotes } from './endless-time.ts';
import { explore, statisticsAfter } from './explore.ts';
import type { Exploration, ExploreOptions } from './explore.ts';
import { fewerCallNotes } from './fewer-calls.ts';
import { endsWithin, startSampler } from './host.ts';
import { idleStepNotes } from './idle-steps.ts';
import { largerMailboxNotes } from './larger-mailboxes.ts';
import { lateClockNotes } from './late-start-trial.ts';
import { livePeerNotes } from './live-peers.ts';
import { longerClockNotes } from './longer-clocks.ts';
import { ExpressionProblem, Phase, ProfiledModel, newProfileMemory } from './model/index.ts';
import type { Model } from './model/index.ts';
import { checkRunOptions } from './options.ts';
import { warnOfLateOptions } from './sibling-options.ts';
import { SpecProblem } from './prepare.ts';
import type { PreparedModel } from './prepared-model.ts';
import { realStartNotes } from './real-starts.ts';
import { exploreReduced } from './reduce.ts';
import { assumedNotes, weakenedNotes } from './report/assumed/index.ts';
import { archetypeNotes, checkedFormulas, propertyNotes } from './report/checked.ts';
import { earlyReadNotes } from './report/early-reads.ts';
import { explain } from './report/explain.ts';
import { qualifyVerdict, randomnessErrors, readsOfRegisters } from './report/limits-of-verdict.ts';
import { minimizeFinding, minimizeNotes } from './report/minimize-finding.ts';
import { noted, notesOfKind } from './report/notes.ts';
import type { Note, Noted } from './report/notes.ts';
import { counterexampleNotes, withPossible, withPostconditions } from './report/postcondition.ts';
import { profileOf } from './report/profile.ts';
import { withProgramCaveats } from './report/program-report.ts';
import type { CheckReport, Finding } from './report/report.ts';
import { coverageOfSteps, hasPassed, traceOfFinding } from './report/report.ts';
import { withRequiredCoverage } from './report/required-coverage.ts';
import { withRestarts } from './report/restart-report.ts';
import { reachedBy } from './report/unreached/index.ts';
import { inOwnRun } from './run.ts';
import { NondeterministicModel, unguarded } from './search/index.ts';
import type { Checkpoint, SearchOutcome, StateGraph } from './search/index.ts';
import type { TraceExpression } from './trace/index.ts';
import { translationNotes } from './translation.ts';
import { unlistedErrorNotes } from './unlisted-errors.ts';
import { withoutNeedlessStrongFairness } from './weak-fairness.ts';

/** The result of `checkModel`. */
export interface Checked {
  readonly report: CheckReport;
  /** Present with `keepGraph`, or if liveness checking needed it. */
  readonly graph: StateGraph | undefined;
}

/**
 * Explores every state of a model from `prepareModel`. Runs of one prepared model take turns.
 * @example
 * ```ts
 * import { readFileSync } from 'node:fs';
 * import { Source } from 'mpcal-ts';
 * import { checkModel, prepareModel } from 'mpcal-ts/checker';
 *
 * const source = new Source('Dial.tla', readFileSync('Dial.tla', 'utf8'));
 * const { value } = prepareModel({ source, config: undefined, findModule: () => undefined });
 * if (value === undefined) throw new Error('The spec has errors');
 * const { report } = await checkModel(value);
 * console.log(report.result, report.distinct); // => ok 3
 * ```
 */
export async function checkModel(prepared: PreparedModel, options: CheckOptions = {}): Promise<Checked> {
  checkRunOptions('checkModel', prepared, options);
  warnOfLateOptions('checkModel', prepared, options);
  const { report, graph } = await searched(prepared, options);
  const whole = withProgramCaveats(prepared.model, report);
  if (options.requireCoverage !== true) return { report: whole, graph };
  return { report: withRequiredCoverage(whole, options.accept ?? []), graph };
}

async function searched(prepared: PreparedModel, options: CheckOptions): Promise<Checked> {
  const { model, deployment } = prepared;
  if (deployment !== undefined)
    return inOwnRun(prepared, options, async (threads) => {
      let after: Checked | undefined;
      const check = async (deployed: PreparedModel['model']): Promise<CheckReport> =>
        (after = await checked(
          Object.create(prepared, { model: { value: deployed } }) as PreparedModel,
          options,
          threads,
        )).report;
      const report = await checkDeployment(model, deployment, exploreOptions(prepared, options, 1), check);
      return { report, graph: after?.graph };
    });
  if (model instanceof ProfiledModel) return profiled(prepared, model, options);
  return inOwnRun(prepared, options, (threads) => checked(prepared, options, threads));
}

async function profiled(
  prepared: PreparedModel,
  model: ProfiledModel,
  options: CheckOptions,
): Promise<Checked> {
  const { profiler, steps, formulas } = model;
  const memory = newProfileMemory(
    Math.max(1, options.workers ?? 1),
    steps.length,
    formulas.expressions.length,
  );
  const sampler = await startSampler(memory);
  const { checkpoint } = options;
  const save = async (...pieces: Parameters<NonNullable<Checkpoint['save']>>): Promise<void> => {
    const outer = profiler.enter(Phase.saving);
    await checkpoint?.save?.(...pieces);
    profiler.enter(outer);
  };
  const timed =
    checkpoint?.save === undefined ? options : { ...options, checkpoint: { ...checkpoint, save } };
  try {
    return await inOwnRun(prepared, options, async (threads) => {
      profiler.join(memory, 0);
      profiler.enter(Phase.betweenSlices);
      const { report, graph } = await checked(prepared, timed, threads);
      profiler.leave();
      return { report: { ...report, profile: profileOf(prepared, await sampler.stop()) }, graph };
    });
  } finally {
    await sampler.stop();
  }
}

async function checked(prepared: PreparedModel, options: CheckOptions, threads: number): Promise<Checked> {
  const begin = performance.now();
  const { model, config } = prepared;
  const draws = randomnessErrors(model);
  if (draws.length > 0) throw new SpecProblem(draws);
  const expressions = traceExpressions(model, config, options.traceExpressions ?? []);
  const order = options.order ?? 'breadth-first';
  const exploring = exploreOptions(prepared, options, threads);
  const exploration = await explored(model, options.reduce === true, exploring);
  const { finding, outcome, graph, notes, workers, hasSeenCycles, isReduced } = exploration;
  model.profiler?.enter(Phase.report);
  const limited = qualifyVerdict(model, finding, outcome.statistics, isReduced);
  const judged = withPossible(model, limited.finding, outcome.statistics.reached);
  const figures = statisticsAfter(outcome, order, workers, (performance.now() - begin) / 1000);
  const shown =
    finding.result === 'ok' && judged === limited.finding
      ? (options.guard ?? unguarded)(() => withPostconditions(model, judged, figures))
      : judged;
  const shortest = options.minimize === true ? minimizeFinding(model, shown) : shown;
  const partial = outcome.statistics.distinct === 0 ? 'nothing' : hasSeenCycles ? 'cycles' : 'safety';
  const reach = shown.result === 'ok' ? 'everything' : partial;
  const ofProgram = hasPassed(shown)
    ? await notesOnProgram(model, exploration, exploring)
    : weakenedNotes(model);
  const reached = shown.result === 'ok' ? reachedBy(model, outcome.statistics, endsWithin) : undefined;
  const ofLongerClocks =
    reached === undefined
      ? []
      : await longerClockNotes(model, outcome, [...reached.notes, ...ofProgram], exploring);
  const ofLivePeers =
    reached === undefined ? [] : await livePeerNotes(model, outcome, reached.notes, exploring);
  const report = {
    ...reportOf(model, shortest, outcome, expressions),
    unreached: reached?.unreached,
    checked: hasPassed(shown) ? checkedFormulas(model, reach, finding.result === 'ok') : undefined,
    ...noted([
      ...notesOfKind('scope', translationNotes(model)),
      ...notesOfKind('search', options.checkpoint?.resumed === undefined ? [] : prepared.inputs.notes),
      ...notes,
      ...limited.notes,
      ...(reached?.notes ?? []),
      ...ofLongerClocks,
      ...ofLivePeers,
      ...ofProgram,
      ...(hasPassed(shown) ? [...propertyNotes(model), ...archetypeNotes(model)] : []),
      ...counterexampleNotes(model, shortest, figures),
      ...earlyReadNotes(model, outcome),
      ...(options.minimize === true ? minimizeNotes(model, shown) : []),
    ]),
    workers,
    isReduced,
    seconds: (performance.now() - begin) / 1000,
  };
  return { report: withRestarts(model, { ...report, explanation: explain(prepared, report) }), graph };
}

/** The notes for a check that has passed, on what its model has for free and a program lacks. */
async function notesOnProgram(
  model: PreparedModel['model'],
  exploration: Exploration,
  options: ExploreOptions,
): Promise<readonly Note[]> {
  const { outcome, unreduced, isReduced = false } = exploration;
  const { depth, generated } = outcome.statistics;
  const assumed = assumedNotes(model, { depth, generated, isReduced });
  const judged = unreduced ?? { model, outcome };
  const notes = [
    ...(await withoutNeedlessStrongFairness(assumed, judged.model, judged.outcome, options)),
    ...(await lateClockNotes(model, exploration, options)),
  ];
  if (outcome.verdict.kind !== 'ok') return notes;
  const hasRace = notes.some(({ kind }) => kind === 'race');
  return [
    ...notes,
    ...(hasRace ? [] : await endlessTimeNotes(judged.model, judged.outcome, options)),
    ...(await idleStepNotes(judged.model, judged.outcome, options)),
    ...(await largerMailboxNotes(model, outcome, options)),
    ...(await fewerCallNotes(model, outcome, options)),
    ...(await realStartNotes(model, exploration, notes, options)),
    ...(await unlistedErrorNotes(model, exploration, notes, options)),
  ];
}

function exploreOptions(prepared: PreparedModel, options: CheckOptions, threads: number): ExploreOptions {
  return {
    order: options.order ?? 'breadth-first',
    maximumDepth: options.maximumDepth,
    spill: options.spill,
    workers: threads,
    recipe: prepared.recipe,
    workerSpill: options.workerSpill,
    pool: options.pool ?? options.crew,
    keepGraph: options.keepGraph ?? false,
    firstLivenessCheck: options.firstLivenessCheck,
    signal: options.signal,
    guard: options.guard,
    onProgress: options.onProgress,
    checkpoint: options.checkpoint && {
      identity: prepared.identity,
      inputs: prepared.inputs,
      ...options.checkpoint,
    },
  };
}

/** Explores the model. Throws SpecProblem if a counterexample cannot be rebuilt because steps read TLC registers. */
async function explored(model: Model, reduces: boolean, options: ExploreOptions): Promise<Exploration> {
  try {
    return await (reduces ? exploreReduced : explore)(model, options);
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
): Omit<CheckReport, keyof Noted | 'seconds' | 'workers'> {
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
