/**
 * Checks that the earlier program can run what the new one stores.
 *
 * Only a higher version keeps a program away from a state. Under one version, the earlier program resumes the new one's
 * states whenever both run for a while, or a deployment is taken back. So we deploy in the other direction too.
 */
import { canStart } from './deployment-search.ts';
import type { DeploymentSearch } from './deployment-search.ts';
import { Refusal, returningVariables } from './deployment/index.ts';
import type { Arrivals, Chain, Deployment, Stage } from './deployment/index.ts';
import { failureFinding } from './report/deployment-report.ts';
import type { TracedFinding } from './report/deployment-report.ts';
import { hasPassed } from './report/report.ts';

export interface RollbackVerdict {
  /** Present if the earlier program goes wrong. */
  readonly failure?: TracedFinding;
  /** One sentence for each thing that was assumed or left out. */
  readonly caveats: readonly string[];
}

/** The search must have the stages of all earlier releases. Throws SpecProblem and CutShort. */
export async function checkRollback(
  search: DeploymentSearch,
  { replaced, later, isVersionKnown }: Chain,
  deployment: Deployment,
): Promise<RollbackVerdict> {
  const unchecked = 'It was not fully checked whether the earlier program can run the new states';
  const earlier = [...search.history.stages];
  const departing = deployment.departingModel();
  if (departing === undefined) return { caveats: [unchecked] };
  const stage = await search.addStage(later.withModel(departing), earlier.slice(-1), later.version);
  const gaps = [...search.history.gaps, ...returningVariables([replaced, later, replaced])];
  const caveats = new Set(gaps.map((gap) => `${unchecked}. ${gap}`));
  for (const hasClaims of [true, false]) {
    const model = deployment.returningModel(hasClaims);
    if (model === undefined || !canStart(model)) continue;
    const returnFrom = (stages: readonly Stage[]): Promise<Arrivals> =>
      search.arrivalsIn(replaced.withModel(model), stages, { isRollback: true });
    const arrivals = await returnFrom([...earlier, stage]);
    const { failure, problem, excluding } = arrivals;
    if (failure !== undefined) {
      // A refusal changes nothing. Without the earlier version, it is no evidence of a mistake either.
      if (isVersionKnown || later.version === replaced.version || !(failure.error instanceof Refusal))
        return { failure: failureFinding(failure), caveats: [] };
      caveats.add(
        `It assumes a higher version than the earlier one, since that program cannot resume every new state: ${failure.error.differences[0]}`,
      );
    }
    if (problem !== undefined) caveats.add(`${unchecked}. ${problem.message}`);
    if (excluding.size > 0)
      caveats.add(`${unchecked}. Some are outside its constraint ${[...excluding].join(', ')}`);
    const finding = await search.findingAfter(arrivals);
    if (finding.result === 'incomplete') caveats.add(`${unchecked}. ${finding.message}`);
    if (hasPassed(finding)) return { caveats: [...caveats] };
    if (hasPassed(await search.findingAfter(await returnFrom(earlier))))
      return { failure: finding, caveats: [] };
    caveats.add(`${unchecked}, because its own states already violate its claims`);
  }
  return { caveats: caveats.size > 0 ? [...caveats] : [unchecked] };
}
