/**
 * Searches the earlier specs, deploys the new one in each of their states, and searches on from there.
 *
 * Users keep `version` by hand, so the check does not count on a raised one. If the earlier version is unknown, it also
 * deploys under an unchanged version. If the two may be equal, it also checks a rollback.
 */
import { checkRollback } from './check-rollback.ts';
import { CutShort, DeploymentSearch, canStart, withProblems } from './deployment-search.ts';
import {
  DeploymentStep,
  chainOf,
  mayShareVersion,
  returningResources,
  returningVariables,
} from './deployment/index.ts';
import type { Arrivals, Chain, Deployment, FoundHangs } from './deployment/index.ts';
import type { ExploreOptions } from './explore.ts';
import type { BuiltModel } from './model/index.ts';
import {
  caveatsOf,
  deploymentNotes,
  deploymentReport,
  failureFinding,
  reportWithoutSearch,
  taskHangNotes,
  underOneVersion,
  versionNotes,
  withWholeTrace,
} from './report/deployment-report.ts';
import { withNotes } from './report/notes.ts';
import { hasPassed } from './report/report.ts';
import type { CheckReport } from './report/report.ts';
import { safetyChecksOf } from './search/index.ts';

/** Searches a model from its initial states. */
type Check = (model: BuiltModel) => Promise<CheckReport>;

/** Throws SpecProblem. */
export async function checkDeployment(
  model: BuiltModel,
  deployment: Deployment,
  options: ExploreOptions,
  check: Check,
): Promise<CheckReport> {
  // The plain check says why.
  if (!canStart(model)) return check(model);
  const begin = performance.now();
  const search = new DeploymentSearch(model, options);
  // So does the search of an earlier spec.
  for (const each of deployment.earlier) if (!canStart(each.model)) await search.exploreEarlier(each.model);
  const chain = chainOf(model, deployment);
  let steps = [withProblems(() => new DeploymentStep(chain.replaced, chain.later))];
  withProblems(() => steps[0]?.requireStorage(deployment.single));
  let report: CheckReport;
  try {
    for (const release of chain.earlier) await search.addStage(release, search.history.stages);
    const arrivals = await search.arrivalsIn(chain.later, [...search.history.stages]);
    steps = [...arrivals.steps.values()];
    report = await checkArrivals(search, chain, deployment, arrivals, check);
  } catch (error) {
    if (!(error instanceof CutShort)) throw error;
    report = reportWithoutSearch(model, { ...error.finding, trace: undefined });
  }
  const states = search.sizes.slice(0, chain.earlier.length).reduce((sum, size) => sum + size, 0);
  return {
    ...report,
    deployment: deploymentReport(chain, deployment, steps, states),
    seconds: (performance.now() - begin) / 1000,
  };
}

async function checkArrivals(
  search: DeploymentSearch,
  chain: Chain,
  deployment: Deployment,
  arrivals: Arrivals,
  check: Check,
): Promise<CheckReport> {
  const { model, version } = chain.later;
  const { stages, gaps } = search.history;
  if (arrivals.failure !== undefined)
    return withNotes(reportWithoutSearch(model, failureFinding(arrivals.failure)), versionNotes(chain));
  const hasVersion = arrivals.lastStep.pairs.some(([from]) => from.isDurable) && mayShareVersion(chain);
  // This search comes first, since it would invalidate the states that the next one hands to the caller.
  const unraised =
    hasVersion && chain.replaced.version !== version
      ? await search.findingOf(await search.arrivalsIn(chain.later, [...stages], { fromVersion: version }))
      : undefined;

  const found = withWholeTrace(arrivals, await check(arrivals.model()));
  if (!hasPassed(found)) return withNotes(found, [...deploymentNotes(arrivals), ...versionNotes(chain)]);
  if (unraised !== undefined && !hasPassed(unraised))
    return reportWithoutSearch(model, underOneVersion(chain, 'deployment', unraised));
  const findsHangs = model.checksDeadlock || safetyChecksOf(model).temporal.length > 0;
  if (arrivals.abandoned !== undefined && !findsHangs)
    return reportWithoutSearch(model, failureFinding(arrivals.abandoned));
  // One process can hang without a deadlock, and no property need speak of it.
  const hangs = await search.taskHangsAfter(arrivals);
  // The spec may be meant to end with that wait, beyond the model's bounds. Released checks of such specs must not fail.
  const hasSettings = model.lowered.settings !== undefined;
  if (hasSettings && hangs.certain !== undefined)
    return reportWithoutSearch(model, failureFinding(hangs.certain));
  const report = withNotes(found, [...deploymentNotes(arrivals), ...taskHangNotes(hangs)]);
  if (report.result !== 'ok') return report;

  const doubt = doubtOf(arrivals, hangLines(hangs, hasSettings), [
    ...gaps,
    ...returningVariables([...chain.earlier, chain.later]),
    ...returningResources([...arrivals.steps.values()]),
  ]);
  // The rollback notes its own.
  gaps.clear();
  const rollback = hasVersion ? await checkRollback(search, chain, deployment) : { caveats: [] };
  if (rollback.failure !== undefined)
    return reportWithoutSearch(model, underOneVersion(chain, 'rollback', rollback.failure));
  const verdict = doubt ?? [`${report.message} across the deployment`];
  return {
    ...report,
    result: doubt === undefined ? 'ok' : 'incomplete',
    message: [...verdict, ...rollback.caveats, ...caveatsOf(chain, deployment, arrivals)].join('\n  '),
  };
}

/** The lines of the verdict, if a process may wait for a task for ever. */
function hangLines({ certain, possible }: FoundHangs<unknown>, hasSettings: boolean): readonly string[] {
  if (certain !== undefined)
    return [
      'The check cannot pass this migrate, because it leaves a process waiting for a task',
      ...certain.error.message.split('\n'),
      'With --settings, this is an error, and has a trace.',
    ];
  // Such a hang may be due to the model's bounds, so it is a doubt only with settings.
  if (!hasSettings || possible.length === 0) return [];
  return ['Nothing wrong was found, but migrate may leave a process waiting for a task. See the note'];
}

/** The lines of the verdict, if some stored states were not resumed, or a process may hang. */
function doubtOf(
  { excluding }: Arrivals,
  hang: readonly string[],
  gaps: readonly string[],
): readonly string[] | undefined {
  if (hang.length > 0) return hang;
  if (excluding.size > 0)
    return [
      `Nothing wrong was found, but some stored states were not resumed, because they are outside the constraint ${[...excluding].join(', ')}. Widen it in the new spec`,
    ];
  if (gaps.length === 0) return undefined;
  return ['Nothing wrong was found, but the earlier spec may store further states', ...gaps];
}
