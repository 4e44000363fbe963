/**
 * Hints that several phases share, above all "Did you mean ...?". A wrong suggestion misleads more than none does, so a
 * candidate must be close: `clock` suggests `clocks`, but `x` does not suggest `y`.
 */
import { editDistance } from '../../catalogue/edit-distance.ts';

/**
 * Finds the candidate with the fewest edits from a misspelt word: insertions, deletions, replacements and adjacent
 * swaps. Returns undefined if that takes more than `mostEdits` or more than a third of the letters. A difference in case
 * alone always wins: `OK` means `Ok`.
 */
export function closest(word: string, candidates: Iterable<string>, mostEdits = 2): string | undefined {
  const limit = Math.min(mostEdits, Math.floor(word.length / 3));
  let best: string | undefined;
  let bestDistance = limit + 1;
  const inSmallLetters = word.toLowerCase();
  for (const candidate of candidates) {
    if (candidate !== word && candidate.toLowerCase() === inSmallLetters) return candidate;
    if (Math.abs(candidate.length - word.length) > limit) continue;
    const distance = editDistance(word, candidate);
    if (distance < bestDistance && distance > 0) {
      best = candidate;
      bestDistance = distance;
    }
  }
  return best;
}

const searchLimit = 100;

/** A version of `closest` that gives up after a hundred words. The search is slow, and nobody reads that many errors. */
export function fewSearches(): (word: string, candidates: () => Iterable<string>) => string | undefined {
  let searches = 0;
  return (word, candidates) => {
    searches += 1;
    return searches > searchLimit ? undefined : closest(word, candidates());
  };
}

/** The hint for an unknown name: the spelling suggestion and its fix if there is one, or else `otherwise`. */
export function nameHint(
  near: string | undefined,
  otherwise: string,
): { readonly hint: string; readonly fix?: string } {
  return near === undefined ? { hint: otherwise } : { hint: `Did you mean ${near}?`, fix: near };
}

/** The hint for a wrong number of arguments. */
export function countHint(wanted: number): string {
  if (wanted === 0) return 'Remove the arguments and their parentheses.';
  return wanted === 1 ? 'Pass 1 argument.' : `Pass ${wanted} arguments, one for each parameter.`;
}
