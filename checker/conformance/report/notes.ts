/**
 * The notes of a report. "Conforms" is worth only as much as was compared, so each thing that validation skipped,
 * assumed or took from the log gets a sentence here.
 */
import { anyCore, grouped, stepExpressions, stepsWithin } from '../../../compiler/internals.ts';
import { sameValue, toTlaString } from '../../../runtime/tla/index.ts';
import type { RestartRules } from '../../config/assumptions.ts';
import type { SlotValues } from '../../model/internals.ts';
import type { BoundLogs } from '../binding/bind-logs.ts';
import { isConsumed } from '../binding/bind-logs.ts';
import { hasUnsent } from '../binding/bound-event.ts';
import type { BoundEvent } from '../binding/bound-event.ts';
import type { Explanation } from '../search/explanation.ts';
import type { LoggedSpec } from '../logged-spec.ts';
import type { Log, LoggedStart } from '../logs/log.ts';
import { Digest, accessName, placeText, splitName } from '../logs/log.ts';
import type { SharedVariable } from '../binding/process-variables.ts';
import type { EventReplayer } from '../replay/event-replayer.ts';
import { nameIn } from '../run-time-ids.ts';
import { shortened } from './reasons.ts';
import { counted } from './report.ts';

const mostMailboxes = 5;
const mostFailures = 3;

/** Lists the parts of the files that are missing or were not read. */
export function fileNotes(logs: readonly Log[]): readonly string[] {
  const failed = logs.flatMap(({ stops }) => stops.filter(({ reason }) => reason === 'failure'));
  const shown = failed.slice(0, mostFailures);
  const more = failed.length - mostFailures;
  const ofFiles = logs.flatMap(
    ({ file, events, steps, starts, stops, deletions, torn, unread, isLimited, skipped, laterSteps }) => {
      const notes: string[] = [];
      if (torn !== undefined) notes.push(`${placeText(torn)} was cut off and does not count.`);
      if (unread !== undefined)
        notes.push(
          `${file} was not read from line ${unread.line} on, ${isLimited === true ? 'to stay within' : 'to save memory. Raise'} --max-megabytes.`,
        );
      else if (events.length + steps.length + starts.length === 0 && (laterSteps ?? deletions) === undefined)
        notes.push(`${file} has no events.`);
      if (skipped !== undefined)
        notes.push(
          `Skipped ${counted(skipped.count, 'line')} without a step, first ${placeText(skipped.first)}.`,
        );
      for (const stop of stops) {
        const { context, place, reason, message } = stop;
        if (reason === 'limit')
          notes.push(`The recording of ${context.name} reached its size limit at ${placeText(place)}.`);
        if (shown.includes(stop))
          notes.push(`${context.name} failed at ${placeText(place)}: ${message.split('\n')[0]}`);
      }
      return notes;
    },
  );
  return more > 0 ? [...ofFiles, `The logs have ${counted(more, 'more failure')}.`] : ofFiles;
}

/** Lists the events, values and processes that validation did not fully check. */
export function scopeNotes(groups: readonly BoundLogs[], rules: RestartRules | undefined): readonly string[] {
  const timeline = groups.flatMap((group) => group.timeline);
  const inAll = (names: (group: BoundLogs) => readonly string[]): readonly string[] =>
    groups.map(names).reduce((common, own) => common.filter((name) => own.includes(name)));
  const absent = inAll((group) => group.absent);
  const idleInputs = inAll((group) => group.idleInputs);
  const unjudged = groups.flatMap((group) => group.unjudged);
  const notes = unjudged.map(
    ({ first, count, missing }) =>
      `Not judged: ${counted(count, 'event')} from ${placeText(first.place)} on, because an earlier event of ${missing.name} is in no log.`,
  );
  if (absent.length > 0) notes.push(`No log, so assumed to take no step: ${absent.join(', ')}.`);
  const accesses = timeline.flatMap(({ shared }) => shared);
  const inputs = accesses.filter(({ isInput }) => isInput).length;
  if (inputs > 0) notes.push(`Accepted as logged: ${counted(inputs, 'read')} of inputs.`);
  if (idleInputs.length > 0)
    notes.push(`No event reads these inputs, so naming them had no effect: ${idleInputs.join(', ')}.`);
  const digests = accesses.filter(({ value }) => value instanceof Digest).length;
  if (digests > 0) notes.push(`Compared by digest: ${counted(digests, 'long value')}.`);
  const restarts = new Set(
    timeline
      .filter(({ restarted, entered }) => restarted !== undefined && entered === undefined)
      .map(({ logged: { context }, isRerun }) => (isRerun ? context.life : context.boot)),
  ).size;
  if (restarts > 0) notes.push(`The run has ${counted(restarts, 'restart')}.`);
  for (const key of ['nodes', 'mayCrash'] as const)
    if (rules?.[key] !== undefined) notes.push(`restarts.${key} applies only to check and simulate.`);
  return notes;
}

/** Counts the steps with outputs that were still waiting for the disk or the host when their logs ended. */
export function outputNotes(explanations: readonly Explanation[]): readonly string[] {
  const stepsThat = (areLost: boolean): number =>
    explanations
      .filter(({ result, replayer }) => result === 'conforms' && replayer.machine.losesUnsent === areLost)
      .reduce((sum, { bound }) => sum + bound.timeline.filter(hasUnsent).length, 0);
  const lost = stepsThat(true);
  const needed = stepsThat(false);
  return [
    lost > 0 &&
      `Counted as lost: the outputs or answers of ${counted(lost, 'step')}, which never left their node.`,
    needed > 0 &&
      `Assumed: the outputs of ${counted(needed, 'step')} arrived, since later events need some of them. The logs show them as unsent.`,
  ].filter((note) => note !== false);
}

/**
 * Counts the messages that were sent but never received. A finite run cannot prove that one was lost, but many suggest
 * it.
 */
export function unreadNotes({ timeline, parts }: BoundLogs, { variables }: EventReplayer): readonly string[] {
  // By process, the slots from which it takes messages.
  const taken = variables.map((own) => [...own.values()].filter(isConsumed).map(({ slot }) => slot));
  const boxes = new Map<number, { name: string; unread: number; isSentTo: boolean }>();
  const all = variables.flatMap((own) => [...own.values()].filter((one) => one.kind === 'shared'));
  const noMailboxes = new Set(all.map(({ slot }) => slot));
  for (const { slot } of all.filter(keepsWrites)) noMailboxes.delete(slot);
  for (const { logged, shared, process } of timeline)
    for (const access of logged.isAborted ? [] : shared) {
      const { kind, part, indices, isMessage, isOutput } = access;
      const slot = parts.slotOf(part);
      if (isOutput || (kind === 'read' && isMessage === false)) noMailboxes.add(slot);
      const box = boxes.get(part) ?? {
        name: accessName({ indices, variable: splitName(access.variable)[1] }),
        unread: 0,
        isSentTo: false,
      };
      boxes.set(part, box);
      box.unread += kind === 'write' ? 1 : -1;
      // A process also writes its own timer.
      box.isSentTo ||=
        kind === 'write' &&
        !indices.some((index) => sameValue(index, logged.context.self)) &&
        taken.some((slots, reader) => reader !== process && slots.includes(slot));
    }
  const full = [...boxes]
    .flatMap(([part, box]) =>
      box.isSentTo && box.unread > 0 && !noMailboxes.has(parts.slotOf(part)) ? [box] : [],
    )
    .sort((a, b) => b.unread - a.unread);
  const total = full.reduce((sum, { unread }) => sum + unread, 0);
  const list = full.slice(0, mostMailboxes).map(({ name, unread }) => `${unread} to ${name}`);
  if (full.length > mostMailboxes) list.push('…');
  return total === 0 ? [] : [`Sent, but never received: ${counted(total, 'message')} (${list.join(', ')}).`];
}

/** True if the variable stores the values that are written to it. A timer's macro, for example, ignores them. */
function keepsWrites({ macro }: SharedVariable): boolean {
  return (
    macro === undefined ||
    stepsWithin(macro.write)
      .flatMap(stepExpressions)
      .some((core) => anyCore(core, (node) => node.kind === 'special' && node.name === 'value'))
  );
}

/** Names the first log whose code was compiled from another text than the spec has now. */
export function staleCodeNote(logs: readonly Log[], spec: LoggedSpec): string | undefined {
  const starts = logs.flatMap((log) => log.starts).filter((start) => start.spec !== undefined);
  const digest = starts.length > 0 ? spec.digest() : undefined;
  const stale = starts.find((start) => start.spec?.digest !== digest);
  return (
    stale &&
    `The code is stale: ${stale.context.name} in ${stale.place.file} was compiled from another version of ${stale.spec?.name}. Compile the spec again and record a new run, or validate against that version.`
  );
}

/**
 * Lists the constants that the program and the configuration disagree on. With a state, it also evaluates those that are
 * set with `<-`, which compiles the spec again.
 */
export function constantNotes(
  logs: readonly Log[],
  spec: LoggedSpec,
  state: SlotValues | undefined,
): readonly string[] {
  const notes = new Set<string>();
  const recordings = logs.flatMap(({ starts }) => starts.flatMap(({ constants }) => [...constants]));
  const values = new Map(spec.constantsByName);
  for (const { name } of spec.config.replacements)
    if (state !== undefined && recordings.some(([recorded]) => recorded === name.text))
      values.set(name.text, spec.expression(name.text)(state));
  for (const [name, recorded] of recordings) {
    const value = values.get(name);
    if (value !== undefined && toTlaString(value) !== recorded)
      notes.add(
        `The program ran with ${name} = ${recorded}, but the configuration has ${toTlaString(value)}. If the program is right, pass --const '${name}=${recorded}'.`,
      );
  }
  return [...notes];
}

/** Lists the value parameters that the program and the instances of the spec disagree on. */
export function parameterNotes(
  { lives }: BoundLogs,
  { variables }: EventReplayer,
  { layout, population }: LoggedSpec,
  initial: SlotValues,
): readonly string[] {
  const notes = new Set<string>();
  for (const [process, histories] of lives)
    for (const [name, recorded] of histories.flatMap(({ start }) => hostParameters(start))) {
      const value = initial[variables[process]?.get(name)?.slot ?? -1];
      if (value === undefined || toTlaString(value) === recorded) continue;
      const { body, instance } = layout.declarations[population.places[process]?.declaration ?? -1] ?? {};
      const argument =
        instance?.args[body?.params.findIndex((each) => each.name === splitName(name)[1]) ?? -1];
      const constant = nameIn(argument?.kind === 'value' ? argument.value : undefined);
      const remedy =
        constant === undefined
          ? 'set the constants of the run'
          : `pass --const '${constant}=${shortened(recorded)}'`;
      notes.add(
        `The program ran with ${name} = ${shortened(recorded)}, but the spec passes ${shortened(toTlaString(value))}. If the program is right, ${remedy}.`,
      );
    }
  return [...notes];
}

/** The value parameters that the spec's instance decides, and not `start` or a stored state. */
function hostParameters(start: LoggedStart | undefined): readonly (readonly [name: string, text: string])[] {
  if (start === undefined || start.stay !== undefined) return [];
  const stored = start.entry !== undefined && 'state' in start.entry ? start.entry.state.variables : {};
  return [...(start.params ?? [])].filter(([name]) => !Object.hasOwn(stored, splitName(name)[1]));
}

export function limitNote(attempts: number): string {
  return `The search stopped after ${counted(attempts, 'attempt')}. Raise --max-attempts to search further.`;
}

export function manyLossesNote({ logged }: BoundEvent, limit: number): string {
  return (
    `The crashes up to ${placeText(logged.place)} have over ${grouped(limit)} possible outcomes, which are too many to try. ` +
    'The logs do not show which messages were lost if they are equal, or if a step counts their mailbox. ' +
    'Put the sender and a number into each message, or record a run with fewer unread ones. A larger --max-attempts raises that limit too, but needs more memory.'
  );
}

export const drawNote =
  "A step draws at random, as RandomElement does, and validation cannot repeat the program's draws. Choose with `with (x \\in S)`, or read the value from a resource.";

export const partialNote =
  'Only a part of the run was judged. Add the missing logs, or pass --partial to accept that.';

export const truncationNote = 'The missing ends of the logs might explain the stuck event.';

export const assumedStepsNote =
  'A killed process may take one more step than it logged. Not all such steps were tried.';
