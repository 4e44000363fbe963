/** Searches the earlier spec, deploys the new one in each of its states, and searches on from there. */
import { errorAt } from '../compiler/internals.ts';
import { TlaEvaluationError } from '../runtime/tla/index.ts';
import {
  Arrivals,
  DeploymentProblem,
  DeploymentStep,
  behavioursIn,
  behavioursOn,
  refusalTrace,
  splitTrace,
  wholeTrace,
} from './deployment/index.ts';
import type { Deployment } from './deployment/index.ts';
import { Refusal } from './deployment/step.ts';
import { explore, supervisionOf } from './explore.ts';
import type { Exploration, ExploreOptions } from './explore.ts';
import type { Work } from './liveness/index.ts';
import { StepFailure, optionSpan } from './model/index.ts';
import type { BuiltModel, Model } from './model/index.ts';
import { SpecProblem } from './prepare.ts';
import { checkedFormulas } from './report/checked.ts';
import { deploymentNotes, deploymentReport } from './report/deployment-report.ts';
import { qualifyVerdict, randomnessErrors } from './report/limits-of-verdict.ts';
import { replayReport } from './report/replay-report.ts';
import type { Replayed } from './report/replay-report.ts';
import { findingOf, hasPassed } from './report/report.ts';
import type { CheckReport, Finding } from './report/report.ts';
import { isShortage, supervised } from './search/index.ts';
import { replay } from './trace/index.ts';
import type { RecordedTrace, TraceExpression } from './trace/index.ts';
import { initialStatesOf } from './trace/moves.ts';

/** `check` searches a model from its initial states. Throws SpecProblem. */
export async function checkDeployment(
  model: BuiltModel,
  deployment: Deployment,
  options: ExploreOptions,
  check: (model: BuiltModel) => Promise<CheckReport>,
): Promise<CheckReport> {
  // The plain check says why.
  if (!canStart(model)) return check(model);
  const begin = performance.now();
  const { graph, finding, outcome, gaps } = await searchEarlier(deployment.earlier, options);
  const step = withProblems(() => new DeploymentStep(model, deployment));
  const finished = (report: CheckReport): CheckReport => ({
    ...report,
    deployment: deploymentReport(step, outcome.statistics.distinct),
    seconds: (performance.now() - begin) / 1000,
  });
  if (graph === undefined || isShortage(outcome.verdict))
    return finished(reportWithoutSearch(model, finding));
  const arrivals = new Arrivals(step, behavioursIn(graph));
  const end = await supervised(collecting(arrivals, options), supervisionOf(model, options));
  if (arrivals.failure !== undefined) return finished(failureReport(step, arrivals.failure));
  if (end === undefined || end.shortage !== undefined)
    return finished(
      reportWithoutSearch(model, findingOf(model, { kind: 'incomplete', reason: 'stopped', ...end })),
    );
  const report = withWholeTrace(arrivals, await check(arrivals.model()));
  // The premise of a property may have held before the deployment.
  const own = report.notes.filter((note) => !/ holds vacuously: the left side/.test(note));
  const notes = [...own, ...deploymentNotes(arrivals)];
  if (report.result !== 'ok') return finished({ ...report, notes });
  if (arrivals.excluding.size > 0) {
    const message = `Nothing wrong was found, but some stored states were not resumed, because they are outside the constraint ${[...arrivals.excluding].join(', ')}. Widen it in the new spec`;
    return finished({ ...report, notes, result: 'incomplete', message });
  }
  if (gaps.length === 0)
    return finished({ ...report, notes, message: `${report.message} across the deployment` });
  const message = ['Nothing wrong was found, but the earlier spec may store further states', ...gaps].join(
    '\n  ',
  );
  return finished({ ...report, notes, result: 'incomplete', message });
}

/** Like `replay` and `replayReport`, for a trace with a deployment. Throws TraceFormatError and SpecProblem. */
export function replayDeployment(
  model: BuiltModel,
  deployment: Deployment,
  trace: RecordedTrace,
  expressions: readonly TraceExpression[],
): Replayed {
  const [before, after] = splitTrace(trace, deployment.earlier, model);
  for (const each of [deployment.earlier, model])
    if (!canStart(each)) throw startProblem(each, 'It has no initial state, or an assumption is not TRUE.');
  const prefix = replay(deployment.earlier, before);
  if (prefix.kind === 'notABehaviour') return replayReport(model, trace, prefix, []);
  const step = withProblems(() => new DeploymentStep(model, deployment));
  const arrivals = new Arrivals(step, behavioursOn(prefix.path));
  withProblems(() => [...arrivals.collect(prefix.path.steps.length)]);
  if (arrivals.failure !== undefined)
    return { kind: 'reproduced', report: failureReport(step, arrivals.failure) };
  if (after.states.length === 0)
    return replayReport(model, trace, { ...prefix, kind: 'harmless', reason: 'the deployment succeeds' }, []);
  const deployed = arrivals.model();
  const outcome = replay(deployed, after);
  if (outcome.kind === 'notABehaviour') {
    const reason = outcome.state === 0 ? 'the deployment leads to another state' : outcome.reason;
    return replayReport(
      model,
      trace,
      { ...outcome, state: before.states.length + outcome.state, reason },
      [],
    );
  }
  const replayed = replayReport(deployed, after, outcome, expressions);
  return replayed.kind === 'refuted'
    ? replayed
    : { ...replayed, report: withWholeTrace(arrivals, replayed.report) };
}

function canStart(model: Model): boolean {
  try {
    return model.violatedAssumption() === undefined && initialStatesOf(model).length > 0;
  } catch (error) {
    if (error instanceof TlaEvaluationError) return false;
    throw error;
  }
}

/** `gaps` lists the reasons for missing states. The search skips a failing step, since that only parks its process. */
async function searchEarlier(
  earlier: BuiltModel,
  options: ExploreOptions,
): Promise<Exploration & { readonly gaps: readonly string[] }> {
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
  const tolerant = Object.assign(Object.create(earlier) as Model, { successors });
  const explored = await explore(tolerant, {
    ...options,
    order: 'breadth-first',
    workers: 1,
    keepGraph: true,
  });
  const { statistics } = explored.outcome;
  const { finding } = qualifyVerdict(earlier, explored.finding, statistics);
  if (!hasPassed(finding) || statistics.distinct === 0) throw startProblem(earlier, finding.message);
  const gaps = [
    ...(finding.result === 'ok' ? [] : [finding.message]),
    ...(failure
      ? [
          `Its step ${earlier.steps[failure.step]?.label} fails, so the later choices of that step were not taken: ${failure.message}`,
        ]
      : []),
  ];
  return { ...explored, gaps };
}

function startProblem({ lowered: { source } }: BuiltModel, reason: string): SpecProblem {
  const hint = 'Check it by itself, with the same configuration.';
  return new SpecProblem([
    errorAt('MP110', optionSpan('--from', source.name), `${source.name} cannot be explored. ${reason}`, {
      hint,
    }),
  ]);
}

function* collecting(arrivals: Arrivals, { spill }: ExploreOptions): Work<{ readonly shortage?: string }> {
  const work = arrivals.collect();
  for (let count = 1; withProblems(() => work.next()).done !== true; count += 1) {
    const shortage = count % 256 === 0 ? spill?.shortage?.(0, 0) : undefined;
    if (shortage !== undefined) return { shortage };
    yield;
  }
  return {};
}

function withProblems<Result>(work: () => Result): Result {
  try {
    return work();
  } catch (error) {
    throw error instanceof DeploymentProblem ? new SpecProblem([error.diagnostic]) : error;
  }
}

function withWholeTrace(arrivals: Arrivals, report: CheckReport): CheckReport {
  const { trace, path } = report;
  return trace && path ? { ...report, trace: wholeTrace(arrivals, trace, path) } : report;
}

function failureReport(step: DeploymentStep, { path, error }: NonNullable<Arrivals['failure']>): CheckReport {
  const message =
    error instanceof Refusal
      ? `The new program would refuse a stored state of ${error.process.name}\n${error.message}`
      : `The evaluation failed in the deployment: ${error.message}`;
  const { model } = step.later;
  const finding: Finding = { ...findingOf(model, { kind: 'ok' }), result: 'error', message };
  return { ...reportWithoutSearch(model, finding), trace: refusalTrace(step, path, error.message) };
}

function reportWithoutSearch(model: Model, finding: Finding): CheckReport {
  return {
    ...finding,
    ...{ spec: model.name, trace: undefined, statistics: undefined, walks: undefined, seed: undefined },
    ...{ distinct: 0, generated: 0, depth: 0, initial: 0, seconds: 0, workers: 1, coverage: [], notes: [] },
    checked: hasPassed(finding) ? checkedFormulas(model, 'nothing') : undefined,
  };
}
