/** Says what a check assumed about a deployment, so that its verdict can be judged. */
import type { FittingState } from '../../runtime/kernel/durable-state/migration.ts';
import {
  Refusal,
  WrongMigration,
  failureTrace,
  lostEffectCaveats,
  mayShareVersion,
  openingCaveats,
  replacedIds,
  wholeTrace,
} from '../deployment/index.ts';
import type {
  Arrivals,
  Chain,
  Deployment,
  DeploymentStep,
  Failure,
  FoundHangs,
  Leg,
} from '../deployment/index.ts';
import type { Model } from '../model/index.ts';
import { safetyChecksOf } from '../search/index.ts';
import { checkedFormulas } from './checked.ts';
import { note, noted, notesOfKind } from './notes.ts';
import type { Note } from './notes.ts';
import { findingOf, hasPassed } from './report.ts';
import type { CheckReport, DeploymentReport, Finding } from './report.ts';
import { sentence } from './restart-report.ts';

export type TracedFinding = Finding & Pick<CheckReport, 'trace'>;

/** `steps` lead to the new spec from each earlier one, the oldest first. */
export function deploymentReport(
  chain: Chain,
  deployment: Deployment,
  steps: readonly DeploymentStep[],
  states: number,
): DeploymentReport {
  const step = steps.at(-1) as DeploymentStep;
  const { earlier, later, pairs } = step;
  const { sharedConfig, sharedModules } = deployment;
  const { kept, reset, added, removed, renamed, redefined, redefinedOnDisk } = step.environment.names;
  const archetypes = (test: (process: (typeof later.processes)[number]) => boolean): readonly string[] =>
    pairs.flatMap(([, to]) => (to.node !== undefined && test(to) ? to.declaration.body.name : []));
  const unpaired = ({ processes }: typeof later): readonly string[] =>
    processes.filter((each) => !pairs.flat().includes(each)).map(({ name }) => name);
  const assumptions = [
    'All nodes stop at once, as in a crash. Two programs never run together.',
    `States of ${versionsText(chain)} resume in version ${later.version}, ${deployment.migrate ? 'with' : 'without'} migrate.`,
    ...(steps.length > 1 ? ['In one behaviour, all processes go through the same releases.'] : []),
    ...(mayShareVersion(chain) && pairs.some(([from]) => from.isDurable)
      ? ['Under one version, the earlier program must also run the states of the new one.']
      : []),
    ...sentence(
      sharedConfig === undefined ? [] : [sharedConfig],
      (name) => `Both specs have the constants of ${name}.`,
    ),
    ...sentence(sharedModules, (names) => `Both specs have the same text of ${names}.`),
    ...sentence(
      archetypes((each) => each.isDurable && later.isInstance(each)),
      (names) => `Resumed as instances, with their stored value parameters: ${names}.`,
    ),
    ...sentence(
      archetypes((each) => each.isDurable && !later.isInstance(each)),
      (names) => `Resumed with the new spec's value parameters, except those that were changed: ${names}.`,
    ),
    ...sentence(
      archetypes((each) => each.isDurable),
      (names) => `The earlier program must have been durable too, or these would start again: ${names}.`,
    ),
    ...sentence(
      archetypes((each) => !each.isDurable),
      (names) => `Not durable, and started again: ${names}.`,
    ),
    ...sentence(kept, (names) => `Carried over, except what a crash loses: ${names}.`),
    ...sentence(
      step.environment.exhaustibleNames,
      (names) =>
        `The earlier spec may use up the calls or inputs of ${names}. To follow each stored state with one, allow more in the new spec.`,
    ),
    ...sentence(
      redefined,
      (names) => `The new initial value has no effect on the existing parts of ${names}.`,
    ),
    ...sentence(
      redefinedOnDisk,
      (names) =>
        `Loaded as stored, without new keys: ${names}. The new initial value applies only to one that no step has changed. If the variable's own migrate adds keys, add them to your copy of the earlier spec too.`,
    ),
    ...sentence(
      renamed,
      (names) =>
        `Renamed, so the stored data are not found: ${names}. To keep them, give the option name in the program and in --settings.`,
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
  const fitted = fittedBy(steps);
  const migrated = fitted.filter(({ isMigrated }) => isMigrated).length;
  return { from: earlier.name, states, stored: fitted.length, migrated, assumptions };
}

function versionsText({ earlier, later, isVersionKnown }: Chain): string {
  const versions = earlier.map(({ version }) => version);
  return `version ${[...new Set(isVersionKnown ? versions : [...versions, later.version])].join(' or ')}`;
}

function fittedBy(steps: Iterable<DeploymentStep>): readonly FittingState[] {
  return [...steps].flatMap(({ fitted }) => [...fitted.values()]);
}

/** The lines that follow a verdict without a violation: what it has left out, or could not know. */
export function caveatsOf(chain: Chain, deployment: Deployment, arrivals: Arrivals): readonly string[] {
  const { sharedConfig, sharedModules } = deployment;
  const isVersioned = arrivals.lastStep.pairs.some(([from]) => from.isDurable);
  return [
    ...(isVersioned ? [...otherSpecCaveats(chain), ...versionCaveats(chain)] : []),
    ...idCaveats(chain),
    ...new Set(chain.earlier.flatMap((earlier) => openingCaveats(earlier, chain.later))),
    ...Array.from(
      new Map([...arrivals.steps.values()].flatMap(({ misfits }) => [...misfits])),
      ([name, problem]) =>
        `A stored value breaks its new type. ${problem} Unless the variable's own migrate converts ${name}, widen the type, and let a step convert it`,
    ),
    ...sentence(
      [...arrivals.steps.values()].flatMap(({ environment }) => environment.names.redefinedInReplicas),
      (names) =>
        `It assumes that the replicas have stored ${names}, so that the new initial value has no effect`,
    ),
    ...sentence(
      [...arrivals.steps.values()].flatMap(({ environment }) => environment.assumedNames),
      (names) =>
        `It assumes that the earlier program has stored ${names} under the name that the new one opens`,
    ),
    ...new Set([...arrivals.steps.values()].flatMap(({ inputs }) => inputs.caveats)),
    ...new Set([...arrivals.steps.values()].flatMap(lostEffectCaveats)),
    ...sentence(
      sharedConfig === undefined ? [] : [sharedConfig],
      (name) => `It assumes that the constants of ${name} have not changed. If one has, give --from-config`,
    ),
    ...sentence(
      sharedModules,
      (names) =>
        `It assumes that the text of ${names} has not changed. If it has, keep the earlier files in their own folder`,
    ),
  ];
}

function idCaveats({ later }: Chain): readonly string[] {
  const form = later.model.lowered.settings?.keepsModelValues === true ? 'model values' : 'strings';
  return sentence(
    later.migrate === undefined ? [] : replacedIds(later),
    (names) =>
      `It assumes that the settings give ${form} for the ids of ${names}. With other ids, migrate gets another form of data`,
  );
}

/** A model has no callers and no providers, so it cannot show that these misread the other spec. */
function otherSpecCaveats({ replaced, later }: Chain): readonly string[] {
  if (replaced.version !== later.version || replaced.digest === later.digest) return [];
  return [
    `The specs differ, but both have version ${later.version}, so nodes will warn. It assumes that requests, replies and results keep their meaning. Raise version to ${later.version + 1}`,
  ];
}

function versionCaveats({ earlier, replaced, later, isVersionKnown }: Chain): readonly string[] {
  const leftOut = (versions: string): string =>
    `States that ${versions} stored, and those that were migrated from them, are left out`;
  if (!isVersionKnown)
    return replaced.version === later.version
      ? []
      : [
          `The earlier version was not given, so ${replaced.version} and ${later.version} were tried. Give --from-module or --from-version`,
          leftOut('a still older release'),
        ];
  const missing: string[] = [];
  const withoutMigrate: string[] = [];
  // A release migrates only what those before it in the chain have stored.
  let highest = 0;
  for (const { name, version, migrate } of earlier) {
    const first = highest + 1;
    if (first < version)
      missing.push(first === version - 1 ? `version ${first}` : `versions ${first} to ${version - 1}`);
    if (highest > 0 && version > highest && migrate === undefined) withoutMigrate.push(name);
    highest = Math.max(highest, version);
  }
  return [
    ...sentence(
      missing,
      (versions) => `${leftOut(versions)}. Add each earlier release with --from, the oldest first`,
    ),
    ...sentence(
      withoutMigrate,
      (names) =>
        `No migrate was given for ${names}, so the states that it has migrated are left out. Give --from-module`,
    ),
  ];
}

export function deploymentNotes({ steps, later, unjudged, isBlocked }: Arrivals): readonly Note[] {
  const fitted = fittedBy(steps.values());
  const isUnused = later.migrate !== undefined && !fitted.some(({ isMigrated }) => isMigrated);
  const ofScope = notesOfKind('scope', [
    ...(isUnused ? ['migrate never ran, because every stored state fits. Raise version to make it run'] : []),
    ...new Set(
      fitted.flatMap(({ doubts, downgrade = [] }) =>
        doubts.concat(downgrade).map((doubt) => `A node would resume a process, and warn: ${doubt}`),
      ),
    ),
    ...sentence(
      [...unjudged],
      (names) => `Some states before the deployment were left out of ${names}, which has no value there`,
    ),
    ...(isBlocked ? ['No deployment was taken where the initial value of a local variable blocks'] : []),
  ]);
  const ofHost = sentence(
    [...new Set(fitted.flatMap(({ unreadTasks = [] }) => unreadTasks))],
    (names) =>
      `Assumed: the node drops ${names}, which migrate keeps in tasks although no step can read the result. If mpcal-ts 0.3.0 or earlier has compiled the program, the next start of that task blocks instead. Compile the spec again, or drop it in migrate`,
  );
  return [...ofScope, ...notesOfKind('host', ofHost)];
}

export function taskHangNotes({
  certain,
  possible,
  undecided,
  cutShort,
}: FoundHangs<unknown>): readonly Note[] {
  const ofLimit = sentence(
    cutShort,
    (names) =>
      `The search for a process that migrate leaves waiting for ${names} was cut short. Add a liveness property to find such a hang`,
  );
  // A verdict that is incomplete for another reason has no line for the hang.
  const ofHang = certain?.error.message.split('\n', 1) ?? [];
  return [
    ...notesOfKind('host', [...ofHang, ...possible]),
    ...notesOfKind('scope', [...undecided, ...ofLimit]),
  ];
}

export function failureFinding(failure: Failure): TracedFinding {
  const { step } = failure.legs.at(-1) as Leg;
  const message = failureText(failure.error, step);
  return {
    ...findingOf(step.later.model, { kind: 'ok' }),
    result: 'error',
    message,
    trace: failureTrace(failure),
  };
}

function failureText(error: Error, { isRollback }: DeploymentStep): string {
  const program = isRollback ? 'The earlier program' : 'The new program';
  if (error instanceof Refusal)
    return `${program} would refuse a stored state of ${error.process.name}\n${error.message}`;
  if (error instanceof WrongMigration)
    return `${program} would resume ${error.process.name} from a wrong state\n${error.message}`;
  return `The evaluation failed in the deployment: ${error.message}`;
}

/** For a failure under an earlier version that the caller has not given. */
export function versionNotes({ replaced, later, isVersionKnown }: Chain): readonly Note[] {
  if (isVersionKnown || replaced.version === later.version) return [];
  const text = `The earlier version was not given, and this deployment is from version ${replaced.version}. Give --from-module or --from-version`;
  return [note('counterexample', text)];
}

/** Explains a failure that a higher version would have prevented. */
export function underOneVersion(
  { replaced, later }: Chain,
  part: 'deployment' | 'rollback',
  finding: TracedFinding,
): TracedFinding {
  const { version } = later;
  const consequence =
    part === 'rollback'
      ? "the earlier program may take over the new one's states"
      : 'migrate is not called for a state that fits';
  const lines =
    replaced.version === version
      ? [
          `Both programs have version ${version}, so ${consequence}.`,
          `Raise version to ${version + 1}, and name the module that exports it and migrate with --module.`,
        ]
      : [
          `This happens if the earlier program has version ${version} too, since ${consequence}.`,
          'If so, raise version. If not, give the earlier version with --from-module or --from-version.',
        ];
  return { ...finding, message: [finding.message, ...lines].join('\n') };
}

export function withWholeTrace(arrivals: Arrivals, report: CheckReport): CheckReport {
  const { trace, path } = report;
  return trace && path ? { ...report, trace: wholeTrace(arrivals, trace, path) } : report;
}

/** The report of a finding that does not come from the last search. */
export function reportWithoutSearch(model: Model, finding: TracedFinding): CheckReport {
  return {
    ...finding,
    spec: model.name,
    statistics: undefined,
    walks: undefined,
    seed: undefined,
    distinct: 0,
    generated: 0,
    depth: 0,
    initial: 0,
    seconds: 0,
    workers: 1,
    coverage: [],
    ...noted([]),
    checked: hasPassed(finding) ? checkedFormulas(model, 'nothing') : undefined,
  };
}
