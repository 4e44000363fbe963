/** The searches of which the check of a deployment consists, under the caller's limits of time and memory. */
import { errorAt } from '../compiler/internals.ts';
import { TlaEvaluationError } from '../runtime/tla/index.ts';
import {
  Arrivals,
  DeploymentProblem,
  History,
  behavioursIn,
  modelWithEntries,
  wholeTrace,
} from './deployment/index.ts';
import type { FoundHangs, Leg, Release, Stage, StepOptions } from './deployment/index.ts';
import { explore, supervisionOf } from './explore.ts';
import type { Exploration, ExploreOptions } from './explore.ts';
import type { Work } from './liveness/index.ts';
import { StepFailure, optionSpan, withChanges } from './model/index.ts';
import type { BuiltModel, Model } from './model/index.ts';
import { SpecProblem } from './prepare.ts';
import { failureFinding } from './report/deployment-report.ts';
import type { TracedFinding } from './report/deployment-report.ts';
import { qualifyVerdict, randomnessErrors } from './report/limits-of-verdict.ts';
import { findingOf, hasPassed, traceOfFinding } from './report/report.ts';
import type { Finding } from './report/report.ts';
import { isShortage, supervised } from './search/index.ts';
import { initialStatesOf } from './trace/moves.ts';

/** Unwinds the check when it is stopped, or when memory runs out. */
export class CutShort extends Error {
  readonly finding: Finding;

  constructor(finding: Finding) {
    super(finding.message);
    this.finding = finding;
  }
}

/** Its methods throw SpecProblem and CutShort. */
export class DeploymentSearch {
  readonly history = new History();
  /** The number of states of each stage. */
  readonly sizes: number[] = [];
  private readonly model: BuiltModel;
  private readonly options: ExploreOptions;

  /** `model` is the new one. */
  constructor(model: BuiltModel, options: ExploreOptions) {
    this.model = model;
    this.options = { ...options, order: 'breadth-first', workers: 1, pool: undefined };
  }

  /** Adds the stage of a release, which is deployed over the given stages. */
  async addStage(release: Release, over: readonly Stage[], fromVersion?: number): Promise<Stage> {
    const { history } = this;
    const entries = await this.finish(history.entriesOf(release, over, fromVersion));
    const { graph, finding, outcome } = await this.exploreEarlier(modelWithEntries(release, entries));
    this.sizes.push(outcome.statistics.distinct);
    if (graph === undefined || isShortage(outcome.verdict)) throw new CutShort(finding);
    return this.finish(history.add(release, behavioursIn(graph), entries));
  }

  async arrivalsIn(release: Release, stages: readonly Stage[], options?: StepOptions): Promise<Arrivals> {
    const arrivals = withProblems(() => new Arrivals(stages, release, options));
    await this.finish(arrivals.collect());
    return arrivals;
  }

  taskHangsAfter({ taskHangs }: Arrivals): Promise<FoundHangs<readonly Leg[]>> {
    return this.finish(taskHangs.search());
  }

  /** Searches on from the arrivals, in this thread. */
  async findingAfter(arrivals: Arrivals): Promise<TracedFinding> {
    const model = arrivals.model();
    if (arrivals.isEmpty) return { ...findingOf(model, { kind: 'ok' }), trace: undefined };
    const { finding, outcome } = await explore(model, { ...this.options, keepGraph: false });
    if (isShortage(outcome.verdict) || (hasPassed(finding) && this.options.signal?.aborted === true))
      throw new CutShort(findingOf(model, isShortage(outcome.verdict) ? outcome.verdict : stopped));
    const trace = traceOfFinding(model, finding, []);
    const { path } = finding;
    return { ...finding, path: undefined, trace: trace && path && wholeTrace(arrivals, trace, path) };
  }

  /** The failure of the deployment itself, or else that of the search after it. */
  async findingOf(arrivals: Arrivals): Promise<TracedFinding> {
    return arrivals.failure ? failureFinding(arrivals.failure) : this.findingAfter(arrivals);
  }

  /** The search skips a failing step, since that only parks its process. It notes why states may be missing. */
  async exploreEarlier(earlier: BuiltModel): Promise<Exploration> {
    const draws = randomnessErrors(earlier);
    if (draws.length > 0) throw new SpecProblem(draws);
    let failure: StepFailure | undefined;
    const succeeds = (take: () => void): boolean => {
      try {
        take();
        return true;
      } catch (error) {
        if (!(error instanceof StepFailure)) throw error;
        failure ??= error;
        return false;
      }
    };
    const successors: Model['successors'] = (state, sink) => {
      if (succeeds(() => earlier.successors(state, sink))) return;
      for (const step of earlier.steps.keys()) succeeds(() => earlier.successorsOf(state, step, sink));
    };
    const tolerant = withChanges(earlier, { successors });
    const explored = await explore(tolerant, { ...this.options, keepGraph: true });
    const { statistics } = explored.outcome;
    const { finding } = qualifyVerdict(earlier, explored.finding, statistics);
    if (!hasPassed(finding) || statistics.distinct === 0) throw startProblem(earlier, finding.message);
    const { gaps } = this.history;
    if (finding.result !== 'ok') gaps.add(finding.message);
    if (failure !== undefined)
      gaps.add(
        `Its step ${earlier.steps[failure.step]?.label} fails, so the later choices of that step were not taken: ${failure.message}`,
      );
    return explored;
  }

  private async finish<Result>(work: Work<Result>): Promise<Result> {
    const { model, options } = this;
    function* watched(): Work<{ readonly result: Result } | { readonly shortage: string }> {
      for (let count = 1; ; count += 1) {
        const next = withProblems(() => work.next());
        if (next.done === true) return { result: next.value };
        const shortage = count % 256 === 0 ? options.spill?.shortage?.(0, 0) : undefined;
        if (shortage !== undefined) return { shortage };
        yield;
      }
    }
    const end = await supervised(watched(), supervisionOf(model, options));
    if (end !== undefined && 'result' in end) return end.result;
    throw new CutShort(findingOf(model, { ...stopped, ...end }));
  }
}

const stopped = { kind: 'incomplete', reason: 'stopped' } as const;

export function canStart(model: Model): boolean {
  try {
    return model.violatedAssumption() === undefined && initialStatesOf(model).length > 0;
  } catch (error) {
    if (error instanceof TlaEvaluationError) return false;
    throw error;
  }
}

export function startProblem({ lowered: { source } }: BuiltModel, reason: string): SpecProblem {
  const hint = 'Check it by itself, with the same configuration.';
  return new SpecProblem([
    errorAt('MP110', optionSpan('--from', source.name), `${source.name} cannot be explored. ${reason}`, {
      hint,
    }),
  ]);
}

export function withProblems<Result>(work: () => Result): Result {
  try {
    return work();
  } catch (error) {
    throw error instanceof DeploymentProblem ? new SpecProblem([error.diagnostic]) : error;
  }
}
