/** A verdict is about a model. These caveats say where the user's program may differ from it, and what to do then. */
import { claimFor } from '../../compiler/internals.ts';
import { capacitiesOf, changesMemory, isInBytes, replacedValues } from '../model/index.ts';
import type { BuiltModel, Placement } from '../model/index.ts';
import type { ProgramParameter } from '../model/plan/program-plan.ts';
import type { ProgramSettings } from '../config/index.ts';
import { assumptionsAboutRuns } from './assumed/index.ts';
import { claimedCrashCaveats } from './claimed-crashes.ts';
import { notesOfKind, withNotes } from './notes.ts';
import type { Note } from './notes.ts';
import { hasPassed } from './report.ts';
import type { CheckReport } from './report.ts';
import { sentence } from './restart-report.ts';
import { storesData } from './stored-data.ts';

type Crashes = NonNullable<BuiltModel['crashes']>;

export function withProgramCaveats(model: BuiltModel, report: CheckReport): CheckReport {
  const assumptions = hasPassed(report) ? assumptionsAboutRuns(model) : undefined;
  return withCaveatsOnNodes(model, { ...report, assumptions });
}

/** Adds the caveats to the notes. A verdict without a violation has them too, as further lines. */
function withCaveatsOnNodes(model: BuiltModel, report: CheckReport): CheckReport {
  const { placement, crashes, lowered } = model;
  if (placement === undefined) return report;
  const { settings } = placement;
  // Without settings, the user's own host may well keep the promises of the flags.
  const kindOfFlags = settings === undefined ? 'host' : 'other-program';
  const notes = [
    ...notesOfKind('no-start', settings === undefined ? [] : ofStart(settings, placement)),
    ...notesOfKind('other-program', settings?.rehearsal?.departures ?? []),
    ...notesOfKind(kindOfFlags, crashes === undefined ? [] : ofFlags(crashes, placement)),
    ...(settings === undefined ? [] : claimNotes(settings, placement)),
    ...notesOfKind('host', settings === undefined ? [] : ofSettings(model, settings, placement)),
    ...notesOfKind('claim', crashes === undefined ? [] : claimedCrashCaveats(model, placement)),
  ];
  const overflow = lowered.capacities?.find(({ name }) => name === report.violated);
  const lines = hasPassed(report) ? notes.map(({ text }) => text) : [overflow?.advice ?? []].flat();
  return withNotes({ ...report, message: [report.message, ...lines].join('\n  ') }, notes);
}

/** The promises of `--durable` and `--assumptions` that a program would not keep. */
function ofFlags({ plan, allNodes }: Crashes, placement: Placement): readonly string[] {
  const { settings, parameters, ties, nodes } = placement;
  const forgotten = parameters.filter(
    (one) => changesMemory(one) && (plan.durableVariables.has(one.variable) || plan.inputs.has(one.variable)),
  );
  const remedies = forgotten.map(({ mapping, position }) =>
    mapping.claim === undefined
      ? `mapping ${mapping.variable ?? `@${position + 1}`}${indicesOf(mapping)} via Persistent`
      : `macros: { ${mapping.variable ?? mapping.claim}: Persistent }`,
  );
  const parted = ties.filter(({ first, second }) =>
    allNodes.some(({ processes }) => processes.includes(first) !== processes.includes(second)),
  );
  const caveats = [
    ...sentence(
      forgotten.map(({ variable }) => variable.name),
      (names) =>
        `The check kept ${names} across crashes, but a node keeps such variables in memory and loses them. ` +
        `Store them: ${[...new Set(remedies)].join(', ')}.`,
    ),
    ...sentence(
      parted.map(({ variable }) => variable),
      (names) =>
        `restarts.nodes separates processes that share ${names}, but a program runs them on one node. ` +
        'Remove restarts.nodes, unless your host binds a resource that spans nodes.',
    ),
  ];
  if (plan.recovery !== undefined)
    caveats.push(
      'The check applied restarts.recovery, but run has no such step. Unless your host has one, recover the variables in the first step of their archetype.',
    );
  if (settings === undefined) return caveats;
  const planned = new Set(nodes.map((processes) => processes.join()));
  if (allNodes.some(({ processes }) => !planned.has(processes.join())))
    caveats.push(
      `The check crashed the nodes of restarts.nodes, but ${settings.file} starts others. Remove restarts.nodes.`,
    );
  const onlyByFlag = [...plan.durableArchetypes].filter((name) => !settings.durable.includes(name));
  const bound = parameters.filter(
    (one) =>
      plan.durableVariables.has(one.variable) &&
      one.model === undefined &&
      settings.modulePlace === undefined,
  );
  return [
    ...caveats,
    ...sentence(
      onlyByFlag,
      (names) =>
        `The check let ${names} resume after a crash, but ${settings.file} does not. ` +
        `Add archetypes: { ${onlyByFlag.map((name) => `${name}: { durable: true }`).join(', ')} } to it.`,
    ),
    ...sentence(
      bound.map(({ variable }) => variable.name),
      (names) =>
        `The check kept ${names} across crashes, but ${settings.file} does not. Claim Persistent under macros.`,
    ),
  ];
}

function indicesOf({ arity = 0 }: { readonly arity?: number }): string {
  return '[_]'.repeat(arity);
}

/** The reasons why `run` would refuse the settings. Only the user's module can bind what a node cannot. */
function ofStart(
  { file, modulePlace, rehearsal }: ProgramSettings,
  { parameters }: Placement,
): readonly string[] {
  const refusal = rehearsal?.refusal;
  const claim = `run refuses ${file}${modulePlace === undefined ? '' : ', unless its module supplies what is missing'}.`;
  const untried = 'The rest of the start was not tried.';
  const unbound = modulePlace === undefined ? parameters.filter((one) => one.model === undefined) : [];
  return [
    ...sentence(
      unbound.map(({ name, mapping }) => withCause(name, mapping.obstacle)),
      (names) => `${file} gives no resource for ${names}. A run needs a claim under macros, or a module.`,
    ),
    ...(refusal === undefined ? [] : [`${claim} ${refusal}\n${untried}`.replaceAll('\n', '\n  ')]),
  ];
}

/** The resources for which a variable without a macro is a right model. */
const plainModels: readonly ProgramParameter['model'][] = [
  'SharedVariable',
  'Immutable',
  'Persistent',
  'Replicated',
];

/** A macro can promise more than its resource in any number of ways. The rules in assumed/ know only the common ones. */
function claimNotes({ file, claims }: ProgramSettings, { parameters }: Placement): readonly Note[] {
  const untested = parameters
    .filter(
      ({ model, mapping }) => mapping.uses !== '' && !(mapping.claim === '' && plainModels.includes(model)),
    )
    .map(({ name, mapping }) => claimFor(claims, name, mapping));
  const naming = (some: ProgramSettings['claims'], comment: string): readonly string[] =>
    sentence(
      some.map(({ subject, model }) => `${subject} (${model})`),
      (all) => `${file} claims built-in resources for ${all}. ${comment}`,
    );
  const doubted = naming(
    claims.filter((claim) => untested.includes(claim)),
    "The check used the spec's own macros, and did not test these claims. " +
      'Map through the built-in macros, or accept the doubt untested-claim and validate your runs.',
  );
  const harmless = naming(
    claims.filter((claim) => !untested.includes(claim)),
    'Each is a plain variable, is used by no step, or has given way to another entry.',
  );
  return [...notesOfKind('untested-claim', doubted), ...notesOfKind('host', harmless)];
}

function ofSettings(model: BuiltModel, settings: ProgramSettings, placement: Placement): readonly string[] {
  const { file, leaveOut, modulePlace, durable, rehearsal } = settings;
  const { parameters, strangers } = placement;
  const inBytes = parameters.flatMap((one) => capacitiesOf(one, settings)).filter(isInBytes);
  const fileWriters = parameters
    .filter((one) => one.model === 'FileSystem' && one.mapping.uses.includes('w'))
    .map(({ instance }) => instance.archetype);
  const tasks = parameters.filter((one) => one.model === 'Task');
  const hasCrashes = model.crashes !== undefined;
  const isDeployment = model.crashes?.plan.request.deployment !== undefined;
  return [
    ...sentence(
      leaveOut.map(({ name }) => name),
      (names) =>
        `The program leaves out ${names}. The model still has those processes, and they never crash.`,
    ),
    ...sentence(
      strangers.map(({ name, place }) => `${name} (${place})`),
      (names) =>
        `The model has no process ${names}, so its nodes may differ from the program's. ` +
        'Correct the names, list declarations instead of ids, or check with the constants of the program.',
    ),
    ...sentence(
      replacedValues(model.spec.layout, settings),
      (names) => `The check took ${names} from the model, not from ${file}.`,
    ),
    ...(rehearsal === undefined
      ? [`The start of run was not tried. The command check --settings ${file} does that.`]
      : []),
    ...(rehearsal?.warnings ?? []).map((warning) => `run will print: ${warning}`),
    ...sentence(
      rehearsal?.constantsOfFlags ?? [],
      (names) => `The check assumed that run gets the same --const for ${names}.`,
    ),
    ...(rehearsal?.otherConfig === undefined
      ? []
      : [`The check assumed that run gets --config ${rehearsal.otherConfig} too.`]),
    ...(modulePlace === undefined
      ? []
      : [`The resources, options and values in the module of ${modulePlace} were not checked.`]),
    ...sentence(
      modulePlace === undefined ? [] : sharedOwnResources(placement),
      (names) =>
        `Several processes share ${names}. The module must connect them all to the same state, and not give each its own.`,
    ),
    ...sentence(
      modulePlace === undefined ? tasks.map(({ name }) => name) : [],
      (names) => `${file} names no module, so run needs --module with a function for ${names}.`,
    ),
    ...sentence(
      inBytes.map(({ option, place }) => `${option} (${place})`),
      (names) => `The model does not count bytes, so the check ignored ${names}.`,
    ),
    ...sentence(
      hasCrashes ? [] : [...durable, ...fileWriters],
      (names) => `No crash of ${names} was explored. Add --restarts 1.`,
    ),
    ...(storesData(model.spec, settings, parameters) && !isDeployment && settings.constants.length > 0
      ? [
          'The check started without stored data. If some were stored with other constants, check that change with --from, on a copy of the spec and its earlier configuration.',
        ]
      : []),
    ...(model.crashes === undefined ? [] : ofFullStop(model.crashes)),
  ];
}

/** The variables that only the user's module can bind, and whose elements several processes may have in common. */
function sharedOwnResources({ resources }: Placement): readonly string[] {
  const own = resources.filter(
    ({ parameter: { model, mapping } }) =>
      model === undefined && mapping.variable !== undefined && mapping.isOwnElement !== true,
  );
  return own
    .filter((one) =>
      own.some(
        ({ process, parameter }) => process !== one.process && parameter.variable === one.parameter.variable,
      ),
    )
    .map(({ parameter }) => parameter.variable.name);
}

/** Each restart of the model is that of one node. */
function ofFullStop({ nodes, plan }: Crashes): readonly string[] {
  const { most } = plan.request;
  if (most === 0 || most >= nodes.length) return [];
  return [
    `The check did not restart all nodes at once, as a stop of run does. In this model, that needs --restarts ${nodes.length}.`,
  ];
}

function withCause(name: string, cause: string | undefined): string {
  return cause === undefined ? name : `${name} (${cause})`;
}
