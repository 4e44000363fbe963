/**
 * The launcher fills in much that the user never wrote, such as a timer's duration. A silent default would surprise
 * them later. So a run begins with notes on what the launcher has chosen, has left out, or takes on trust. None stops
 * the run.
 */
import { ValueMap } from '../../tla/index.ts';
import { formatList } from '../refusal.ts';
import { sharedDirectoryWarnings } from './file-systems.ts';
import type { FileUse } from './file-systems.ts';
import { givenParametersOf } from './given-parameters.ts';
import { kindWarning } from './kinds.ts';
import type { BoundProcess, PlanningContext } from './parameters.ts';
import { defaultMilliseconds, hasDuration } from './resource-options.ts';
import type { Settings } from './settings.ts';

interface Choices {
  /** The processes that do not run. */
  readonly absent: readonly string[];
  /** The variables that force processes with different ids onto one node. */
  readonly sharedVariables: readonly string[];
  /** The strings that were checked as model values. */
  readonly standIns: readonly string[];
}

export function notesOn(
  processes: readonly BoundProcess[],
  { settings, claims }: PlanningContext,
  { absent, sharedVariables, standIns }: Choices,
): readonly string[] {
  const references = processes.flatMap(({ archetype, references: own }) =>
    own.map((reference) => ({ ...reference, title: `${archetype.name}.${reference.name}` })),
  );
  const timers = references.filter(({ mapping, given }) => hasDuration(mapping) && given === undefined);
  const hasClock = references.some(({ plan }) => plan?.model === 'Clock');
  // We cannot tell which values are durations, so any constant or value parameter in the settings counts.
  const hasOwnDurations =
    settings.entries('constants').length > 0 ||
    processes.some(({ archetype, values }) =>
      Object.keys(values).some((name) => settings.get('archetypes', archetype.name, 'params', name)),
    );
  const untyped = references.filter(
    ({ mapping, stream }) => (stream === 'call' || stream === 'input') && mapping.reads === undefined,
  );
  const kindsOfIds = new Set(processes.map(({ self }) => typeof self));

  const notes: string[] = [];
  if (sharedVariables.length > 0)
    notes.push(`Processes run on one node where they share ${formatList(sharedVariables)}.`);
  if (claims.length > 0) {
    const pairs = claims.map(({ subject, model }) => `${model} for ${subject}`);
    notes.push(
      `As the settings claim, using ${formatList(pairs, Infinity)}. Validation tests that, except for inputs.`,
    );
  }
  if (hasClock && !hasOwnDurations)
    notes.push('The clock counts milliseconds, so the durations of a small model pass at once.');
  if (absent.length > 0) notes.push(`Not running: ${formatList(absent)}.`);
  if (timers.length > 0) {
    const names = formatList(timers.map(({ title }) => title));
    notes.push(`Using ${defaultMilliseconds} ms for ${names}. The file of --settings can change that.`);
  }
  const stores =
    processes.some(({ durable }) => durable !== false) || references.some(({ plan }) => plan?.isStored);
  if (untyped.length > 0 && stores)
    notes.push(
      `warning: the run may store a malformed line, and fail on it later, also after a restart. Give ${formatList(untyped.map(({ title }) => title))} a type with @reads.`,
    );
  // The check compares the ids. With stand-ins, it has model values for the strings, and may compare those with
  // integers.
  if (standIns.length === 0 && kindsOfIds.has('number') && kindsOfIds.has('string'))
    notes.push('warning: the ids mix integers and strings, so check and validation refuse this spec.');
  const sharedId = sharedIdProblem(processes);
  if (sharedId !== undefined) notes.push(`warning: ${sharedId}`);
  notes.push(...sharedDirectoryWarnings(processes.flatMap(fileUsesOf)));
  notes.push(...new Set(processes.flatMap((process) => parameterWarnings(process, settings))));
  return notes;
}

/** Compares each value parameter without a type that the settings give with the argument of the process declaration. */
function parameterWarnings(process: BoundProcess, settings: Settings): readonly string[] {
  const { archetype, iface } = process;
  return givenParametersOf(process, settings).flatMap(({ title, setting, value, argument }) =>
    archetype.schemas?.(iface)[title] === undefined
      ? (kindWarning(title, setting, value, argument) ?? [])
      : [],
  );
}

function fileUsesOf(process: BoundProcess): readonly FileUse[] {
  return process.references.flatMap(({ name, mapping, plan }) =>
    plan?.model === 'FileSystem' && mapping.uses !== ''
      ? { process, parameter: name, mapping, directory: plan.options['directory'] as string }
      : [],
  );
}

/**
 * The checker refuses two processes with one id. But the real constants may give them one where the model's do not, as with
 * workers `1..N` beside a coordinator 10. Such a program works if the two have no mailbox or element in common, so it runs.
 */
export function sharedIdProblem(processes: readonly BoundProcess[]): string | undefined {
  const owners = new ValueMap<BoundProcess>();
  for (const process of processes) {
    const owner = owners.get(process.self);
    if (owner !== undefined)
      return `${process.declaration.place}: ${owner.title} and ${process.title} have the same id, so they share each mailbox and element at that id. No check covers that. Change the constants so that all ids differ.`;
    owners.set(process.self, process);
  }
  return undefined;
}
