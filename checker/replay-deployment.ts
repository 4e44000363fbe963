/** Replays a trace with deployments. It does not name its releases, so each sequence of them that may fit is tried. */
import { canStart, startProblem, withProblems } from './deployment-search.ts';
import {
  Arrivals,
  DeploymentStep,
  History,
  behavioursOn,
  chainOf,
  mayShareVersion,
  modelWithEntries,
  partFor,
  splitTrace,
} from './deployment/index.ts';
import type { Chain, Deployment, Failure, Release } from './deployment/index.ts';
import type { Work } from './liveness/index.ts';
import type { BuiltModel } from './model/index.ts';
import { checkedFormulas } from './report/checked.ts';
import { failureFinding, reportWithoutSearch, withWholeTrace } from './report/deployment-report.ts';
import { replayReport } from './report/replay-report.ts';
import type { Replayed } from './report/replay-report.ts';
import { replay } from './trace/index.ts';
import type { Path, RecordedTrace, ReplayOutcome, TraceExpression } from './trace/index.ts';

/** The releases that a behaviour runs through. */
interface Route {
  readonly through: readonly Release[];
  readonly end: Release;
  readonly isRollback: boolean;
  /** The version of the last earlier release, if it is not the usual one. */
  readonly fromVersion: number | undefined;
}

interface Attempt {
  readonly replayed: Replayed;
  /** The number of states that the route allows. */
  readonly reach: number;
}

/** Like `replay` and `replayReport`. Throws TraceFormatError and SpecProblem. */
export function replayDeployment(
  model: BuiltModel,
  deployment: Deployment,
  trace: RecordedTrace,
  expressions: readonly TraceExpression[],
): Replayed {
  const { parts, endsInRollback } = splitTrace(trace);
  for (const each of [...deployment.earlier.map((spec) => spec.model), model])
    if (!canStart(each)) throw startProblem(each, 'It has no initial state, or an assumption is not TRUE.');
  const chain = chainOf(model, deployment);
  withProblems(() => new DeploymentStep(chain.replaced, chain.later).requireStorage(deployment.single));
  const routes = endsInRollback
    ? rollbackRoutes(chain, deployment, parts.length - 2)
    : forwardRoutes(chain, parts.length - 1);
  const message = endsInRollback
    ? 'The trace is not a behaviour of these releases: the earlier program takes over only under the same version'
    : 'The trace is not a behaviour of these releases: it has more deployments';
  let best: Attempt = {
    replayed: { kind: 'refuted', message, checked: checkedFormulas(model, 'nothing') },
    reach: -1,
  };
  for (const route of routes) {
    const attempt = withProblems(() => follow(route, parts, endsInRollback ? [] : expressions));
    if (attempt.replayed.kind === 'reproduced') return attempt.replayed;
    if (attempt.reach > best.reach) best = attempt;
  }
  return best.replayed;
}

function forwardRoutes({ earlier, later, isVersionKnown }: Chain, length: number): readonly Route[] {
  return subsequencesOf(earlier, length).flatMap((through) =>
    (isVersionKnown ? [undefined] : [undefined, later.version]).map((fromVersion) => ({
      through,
      end: later,
      isRollback: false,
      fromVersion,
    })),
  );
}

/** `length` counts the earlier releases before the new one. */
function rollbackRoutes(chain: Chain, deployment: Deployment, length: number): readonly Route[] {
  if (!mayShareVersion(chain)) return [];
  const { earlier, replaced, later } = chain;
  const departing = deployment.departingModel();
  const returning = deployment.returningModel(true);
  if (departing === undefined || returning === undefined) return [];
  return subsequencesOf(earlier, length)
    .filter((before) => (before.at(-1) ?? replaced) === replaced)
    .map((before) => ({
      through: [...before, later.withModel(departing)],
      end: replaced.withModel(returning),
      isRollback: true,
      fromVersion: later.version,
    }));
}

function subsequencesOf<Item>(items: readonly Item[], length: number): readonly (readonly Item[])[] {
  if (length === 0) return [[]];
  return items.flatMap((last, at) =>
    subsequencesOf(items.slice(0, at), length - 1).map((before) => [...before, last]),
  );
}

/** Throws DeploymentProblem. */
function follow(
  { through, end, isRollback, fromVersion }: Route,
  parts: readonly RecordedTrace[],
  expressions: readonly TraceExpression[],
): Attempt {
  const last = partFor(end.model, parts.at(-1) as RecordedTrace);
  const history = new History();
  let reach = 0;
  const refuted = (outcome: ReplayOutcome & { kind: 'notABehaviour' }): Attempt => {
    const reason =
      outcome.state === 0 && reach > 0 ? 'the deployment leads to another state' : outcome.reason;
    const state = reach + outcome.state;
    return { replayed: replayReport(end.model, last, { ...outcome, state, reason }, []), reach: state };
  };
  let path: Path | undefined;
  for (const [number, release] of through.entries()) {
    const version = number === through.length - 1 && isRollback ? fromVersion : undefined;
    const entries = finished(history.entriesOf(release, history.stages.slice(-1), version));
    const model = modelWithEntries(release, entries, number === 0);
    const outcome = replay(model, partFor(model, parts[number] as RecordedTrace));
    if (outcome.kind === 'notABehaviour') return refuted(outcome);
    path = outcome.path;
    reach += path.states.length;
    finished(history.add(release, behavioursOn(path, number === 0), entries));
  }

  const arrivals = new Arrivals(history.stages, end, { isRollback, fromVersion });
  finished(arrivals.collect());
  const failure = arrivals.failure ?? (last.states.length === 0 ? hangAfter(arrivals) : undefined);
  if (failure !== undefined)
    return {
      replayed: { kind: 'reproduced', report: reportWithoutSearch(end.model, failureFinding(failure)) },
      reach,
    };
  if (last.states.length === 0) {
    const outcome = { kind: 'harmless', path: path as Path, reason: 'the deployment succeeds' } as const;
    return { replayed: replayReport(end.model, last, outcome, []), reach };
  }
  const deployed = arrivals.model();
  const outcome = replay(deployed, last);
  if (outcome.kind === 'notABehaviour') return refuted(outcome);
  const replayed = replayReport(deployed, last, outcome, expressions);
  return {
    replayed:
      replayed.kind === 'refuted'
        ? replayed
        : { ...replayed, report: withWholeTrace(arrivals, replayed.report) },
    reach: reach + last.states.length,
  };
}

function finished<Result>(work: Work<Result>): Result {
  for (;;) {
    const next = work.next();
    if (next.done === true) return next.value;
  }
}

/** The trace of a hang at a task ends with the deployment. */
function hangAfter({ abandoned, taskHangs }: Arrivals): Failure | undefined {
  return abandoned ?? finished(taskHangs.search()).certain;
}
