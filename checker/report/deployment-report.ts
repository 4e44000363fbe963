/** Says what a check assumed about a deployment, so that its verdict can be judged. */
import type { Arrivals, DeploymentStep } from '../deployment/index.ts';
import { safetyChecksOf } from '../search/index.ts';
import type { DeploymentReport } from './report.ts';
import { sentence } from './restart-report.ts';

export function deploymentReport(step: DeploymentStep, states: number): DeploymentReport {
  const { earlier, later, pairs, versions, options } = step;
  const { kept, reset, added, removed, redefined } = step.environment.names;
  const archetypes = (test: (process: (typeof later.processes)[number]) => boolean): readonly string[] =>
    pairs.flatMap(([, to]) => (to.node !== undefined && test(to) ? to.declaration.body.name : []));
  const unpaired = ({ processes }: typeof later): readonly string[] =>
    processes.filter((each) => !pairs.flat().includes(each)).map(({ name }) => name);
  const assumptions = [
    'All nodes stop at once, as in a crash. The two versions never run together.',
    `States of version ${versions[0]} resume in version ${versions[1]}, ${options.migrate ? 'with' : 'without'} migrate.`,
    ...sentence(
      options.sharedConfig === undefined ? [] : [options.sharedConfig],
      (name) => `Both specs have the constants of ${name}. If one has changed, give --from-config.`,
    ),
    ...sentence(
      options.sharedModules ?? [],
      (names) =>
        `Both specs have the same text of ${names}. If that has changed, keep the earlier files in their own folder.`,
    ),
    ...sentence(
      archetypes((each) => each.isDurable && step.isInstance(each)),
      (names) => `Resumed as instances, with their stored value parameters: ${names}.`,
    ),
    ...sentence(
      archetypes((each) => each.isDurable && !step.isInstance(each)),
      (names) => `Resumed with the new spec's value parameters: ${names}.`,
    ),
    ...sentence(
      archetypes((each) => !each.isDurable),
      (names) => `Not durable, and started again: ${names}.`,
    ),
    ...sentence(kept, (names) => `Carried over, except what a crash loses: ${names}.`),
    ...sentence(
      redefined,
      (names) => `The new initial value has no effect on the existing parts of ${names}.`,
    ),
    ...sentence(reset, (names) => `Reset, as by a crash: ${names}.`),
    ...sentence([...added, ...unpaired(later)], (names) => `New, and in their initial state: ${names}.`),
    ...sentence([...removed, ...unpaired(earlier)], (names) => `Removed: ${names}.`),
    ...sentence(
      safetyChecksOf(later.model).actions.map(({ name }) => name),
      (names) => `The deployment itself need not satisfy the action in ${names}.`,
    ),
    ...sentence(
      [...earlier.model.constraints, ...earlier.model.actionConstraints].map(({ name }) => name),
      (names) => `The earlier spec stays within ${names}.`,
    ),
    ...(later.model.checksDeadlock || safetyChecksOf(later.model).temporal.length > 0
      ? []
      : ['A process that hangs after the deployment goes unnoticed. Add a liveness property to find it.']),
    'Check the new spec by itself too, for the processes that start later.',
  ];
  const migrated = [...step.fitted.values()].filter(({ isMigrated }) => isMigrated).length;
  return { from: earlier.model.lowered.source.name, states, stored: step.fitted.size, migrated, assumptions };
}

export function deploymentNotes({ step, unjudged, isBlocked }: Arrivals): readonly string[] {
  const fitted = [...step.fitted.values()];
  const isUnused = step.options.migrate !== undefined && !fitted.some(({ isMigrated }) => isMigrated);
  return [
    ...(isUnused ? ['migrate never ran, because every stored state fits. Raise version to make it run'] : []),
    ...new Set(
      fitted.flatMap(({ doubts }) =>
        doubts.map((doubt) => `A node would resume a process, and warn: ${doubt}`),
      ),
    ),
    ...sentence(
      [...unjudged],
      (names) => `Some states before the deployment were left out of ${names}, which has no value there`,
    ),
    ...(isBlocked ? ['No deployment was taken where the initial value of a local variable blocks'] : []),
  ];
}
