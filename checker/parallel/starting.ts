/** Decides how many threads search, and from when. */
import { availableParallelism } from 'node:os';
import type { ModelRecipe } from './recipe.ts';

/** A longer spec has more code to generate and optimise. */
const CHARACTERS_PER_MILLISECOND = 200;

/** The value of `--workers auto`: one worker per available processor. */
export const automaticWorkers = (): number => availableParallelism();

/** With two processors, V8 needs the second to optimise code. A new worker then slows the first one down for a while. */
export const hasSpareProcessors = (): boolean => availableParallelism() > 2;

/** Without a spare processor, a search stays alone for about as long as a new worker takes to warm up. */
export function aloneMillisecondsFor(recipe: ModelRecipe): number {
  if (hasSpareProcessors()) return 50;
  const texts = recipe.kind === 'spec' ? [recipe.spec.source, ...new Map(recipe.spec.modules).values()] : [];
  return texts.reduce((sum, { text }) => sum + text.length / CHARACTERS_PER_MILLISECOND, 150);
}

/** A shrinking frontier suggests that the end is near, so the search stays alone this many times as long. */
const PATIENCE_WHILE_SHRINKING = 4;

/** Returns a test, to be called regularly, of whether a search is long enough for the other threads to start. */
export function startPolicy(
  aloneMilliseconds: number,
): (elapsedMilliseconds: number, queued: number) => boolean {
  let mostQueued = 0;
  return (elapsedMilliseconds, queued) => {
    const isGrowing = queued > mostQueued;
    if (isGrowing) mostQueued = queued;
    return elapsedMilliseconds >= aloneMilliseconds * (isGrowing ? 1 : PATIENCE_WHILE_SHRINKING);
  };
}
