import { toTlaString } from '../../../runtime/tla/index.ts';
import type { BoundLogs } from '../search/bind-logs.ts';
import type { LoggedSpec } from '../logged-spec.ts';
import type { Log } from '../logs/log.ts';
import { Digest, placeText } from '../logs/log.ts';
import { counted } from './report.ts';

/** Lists the parts of the files that are missing or were not read. */
export function fileNotes(logs: readonly Log[]): readonly string[] {
  return logs.flatMap(({ file, events, steps, starts, stops, torn, unread }) => {
    const notes: string[] = [];
    if (torn !== undefined) notes.push(`${placeText(torn)} was cut off and does not count.`);
    if (unread !== undefined)
      notes.push(`${file} was not read from line ${unread.line} on, to stay within --max-megabytes.`);
    else if (events.length + steps.length + starts.length === 0) notes.push(`${file} has no events.`);
    for (const { context, place, reason, message } of stops) {
      if (reason === 'limit')
        notes.push(`The recording of ${context.name} reached its size limit at ${placeText(place)}.`);
      if (reason === 'failure')
        notes.push(`${context.name} failed at ${placeText(place)}: ${message.split('\n')[0]}`);
    }
    return notes;
  });
}

/** Lists the events, values and processes that validation did not fully check. */
export function scopeNotes({ unjudged, absent, timeline }: BoundLogs): readonly string[] {
  const notes = unjudged.map(
    ({ first, count, missing }) =>
      `Not judged: ${counted(count, 'event')} from ${placeText(first.place)} on, because an earlier event of ${missing.name} is in no log.`,
  );
  if (absent.length > 0) notes.push(`No log, so assumed to take no step: ${absent.join(', ')}.`);
  const accesses = timeline.flatMap(({ shared }) => shared);
  const inputs = accesses.filter(({ isInput }) => isInput).length;
  if (inputs > 0) notes.push(`Accepted as logged: ${counted(inputs, 'read')} of inputs.`);
  const digests = accesses.filter(({ value }) => value instanceof Digest).length;
  if (digests > 0) notes.push(`Compared by digest: ${counted(digests, 'long value')}.`);
  const restarts = timeline.filter(({ restarted }) => restarted !== undefined).length;
  if (restarts > 0) notes.push(`The run has ${counted(restarts, 'restart')}.`);
  return notes;
}

/** Lists the constants that the program and the configuration disagree on. */
export function constantNotes(logs: readonly Log[], { constantsByName }: LoggedSpec): readonly string[] {
  const notes = new Set<string>();
  for (const { constants } of logs.flatMap(({ starts }) => starts))
    for (const [name, recorded] of constants) {
      const value = constantsByName.get(name);
      if (value !== undefined && toTlaString(value) !== recorded)
        notes.add(
          `The program ran with ${name} = ${recorded}, but the configuration has ${toTlaString(value)}.`,
        );
    }
  return [...notes];
}

export function limitNote(attempts: number): string {
  return `The search stopped after ${counted(attempts, 'attempt')}. Raise --max-attempts to search further.`;
}

export const truncationNote = 'The missing ends of the logs might explain the stuck event.';

export const assumedStepsNote =
  'A killed process may take one more step than it logged. Not all such steps were tried.';
