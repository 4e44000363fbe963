import type { ModelRecipe, SpecRecipe } from './recipe.ts';
import { Hand } from './team.ts';

/**
 * Threads that build their models while the main thread builds its own. The owner must call `end`, even if a search
 * took the threads.
 */
export class Crew {
  readonly #recipe: SpecRecipe;
  #hands: readonly Hand[];

  /** `workers` includes the calling thread. */
  constructor(recipe: SpecRecipe, workers: number) {
    this.#recipe = recipe;
    this.#hands = Array.from({ length: workers - 1 }, (_, before) => new Hand(before + 1, recipe));
  }

  /**
   * Hands the threads over to the caller. Returns undefined if their number or model does not match, or if they were
   * already taken.
   */
  take(recipe: ModelRecipe, workers: number): readonly Hand[] | undefined {
    const hands = this.#hands;
    if (workers < 2 || hands.length !== workers - 1 || !isEnough(this.#recipe, recipe)) return undefined;
    this.#hands = [];
    return hands;
  }

  /** Terminates the threads unless they were taken. */
  async end(): Promise<void> {
    await Promise.all(this.#hands.map(({ thread }) => thread.terminate()));
  }
}

/** True if both recipes build the same model. `has` may include unused modules. */
function isEnough(has: SpecRecipe, wanted: ModelRecipe): boolean {
  if (wanted.kind !== 'spec') return false;
  const { modules: known, ...own } = has.spec;
  const { modules: needed, ...others } = wanted.spec;
  if (JSON.stringify(own) !== JSON.stringify(others)) return false;
  const texts = new Map(known);
  return needed.every(([name, { text }]) => texts.get(name)?.text === text);
}
