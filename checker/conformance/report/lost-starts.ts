/**
 * A durable archetype with `variables began = clock` stores that value at its start, and the spec keeps it in a restart.
 * If its directory is lost before its first step, it reads the clock again. No step is missing then, so the search finds
 * nothing wrong.
 *
 * A crash right after the start gives the same logs, so such a run gets a note. If the logs rule out the crash, it gets a
 * warning. A strict validation rejects it.
 */
import type { History } from '../logs/history.ts';
import { loggedText } from '../logs/log.ts';
import type { LoggedEvent } from '../logs/log.ts';
import { isAttempt } from '../search/explanation.ts';
import type { Explanation } from '../search/explanation.ts';
import type { Violation } from './report.ts';

/** A life of a durable archetype that has found no stored state, and has read other initial values than before. */
export interface LostStart {
  readonly life: History;
  /** True if the life before has ended in order, or has itself resumed. */
  readonly wasStored: boolean;
  /** The number of attempts before it. */
  readonly explained: number;
}

export function lostStartsIn({ moves, bound }: Explanation): readonly LostStart[] {
  const lost: LostStart[] = [];
  let explained = 0;
  for (const { event } of moves) {
    if (isAttempt(event)) explained += 1;
    const life = event.entered;
    // An instance has an entry, and its host may delete it and start it again.
    if (life?.start?.isFresh !== true || life.start.entry !== undefined) continue;
    const lives = bound.lives.get(event.process) ?? [];
    const earlier = lives.slice(0, lives.indexOf(life));
    const before = earlier.at(-1);
    const lastReads = earlier.findLast(({ initial }) => initial !== undefined)?.initial;
    if (before?.start?.isDurable !== true || lastReads === undefined) continue;
    // The runtime need not store the read of a value that never changes.
    if (valuesReadBy(lastReads) === valuesReadBy(event.logged)) continue;
    const wasStored = before.stop?.reason === 'end' || before.start.isFresh !== true;
    lost.push({ life, wasStored, explained });
  }
  return lost;
}

function valuesReadBy({ accesses }: LoggedEvent): string {
  return accesses.map(({ value }) => loggedText(value)).join();
}

export function forgottenStart(lost: readonly LostStart[]): Violation | undefined {
  const found = lost.find(({ wasStored }) => wasStored);
  if (found === undefined) return undefined;
  const { life, explained } = found;
  const message = `${life.context.name} reads them again, although no crash explains that. Start it on the directory of its last life`;
  return {
    ...life.place,
    summary: 'a durable archetype has lost its initial values',
    process: life.context.name,
    label: '(start)',
    explained,
    reasons: [{ place: undefined, condition: undefined, choices: [], message }],
  };
}

export function lostStartNotes(lost: readonly LostStart[]): readonly string[] {
  const archetypes = new Set(
    lost.filter(({ wasStored }) => !wasStored).map(({ life }) => life.context.archetype),
  );
  return [...archetypes].map(
    (name) =>
      `Assumed: ${name} crashed before its initial values reached the disk, since it has read them again. A lost directory would give the same logs.`,
  );
}
