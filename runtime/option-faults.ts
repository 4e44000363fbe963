import { editDistance } from '../catalogue/edit-distance.ts';

/**
 * Validates a numeric option, such as a capacity or timeout. Returns an error message, or undefined if the value is
 * valid. `Infinity` is valid and means no limit.
 *
 *     numberFault('sendChanSize', '10', 1, true)   // 'sendChanSize is "10", but must be a whole number of at least 1'
 */
export function numberFault(name: string, value: unknown, least: number, whole: boolean): string | undefined {
  const isRight =
    typeof value === 'number' &&
    value >= least &&
    (!whole || Number.isSafeInteger(value) || value === Infinity);
  if (isRight) return undefined;
  const shown = typeof value === 'string' ? JSON.stringify(value) : String(value);
  return `${name} is ${shown}, but must be ${whole ? 'a whole number' : 'a number'} of at least ${least}`;
}

/** Returns the closest candidate, ignoring case, if `word` is a likely misspelling of it. */
export function nearestWord(word: string, candidates: Iterable<string>): string | undefined {
  const limit = Math.max(1, Math.floor(word.length / 3));
  let best: string | undefined;
  let bestDistance = limit + 1;
  for (const candidate of candidates) {
    const distance = editDistance(word.toLowerCase(), candidate.toLowerCase());
    if (distance < bestDistance) {
      best = candidate;
      bestDistance = distance;
    }
  }
  return best;
}

/** A message for the first key of `options` that is not among `names`. `place` goes before the key, as in `tls.`. */
export function unknownFault(
  options: object | undefined,
  names: readonly string[],
  place = '',
): string | undefined {
  const unknown = Object.keys(options ?? {}).find((name) => !names.includes(name));
  if (unknown === undefined) return undefined;
  const near = nearestWord(unknown, names);
  return `${place}${unknown} is not an option. ${near === undefined ? `Use ${names.join(', ')}.` : `Did you mean ${near}?`}`;
}
