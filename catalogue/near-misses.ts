import { editDistance } from './edit-distance.ts';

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

const unit =
  /(?<=[a-z])(?:In)?(?:Milliseconds|Millis|Ms|MS|Seconds|Secs?|Minutes|Megabytes|MB|Mb|Bytes)$|_ms$/u;

function folded(name: string): string {
  return name
    .toLowerCase()
    .replace(/[-_]/gu, '')
    .replace(/^maximum/u, 'max');
}

function stemOf(name: string): string {
  return folded(name.replace(unit, '')).replace(/ies$/u, 'y').replace(/s$/u, '');
}

/**
 * True if `given` is `name` or an alias in another case, number or unit, or is a slip of the keys for `name`. This is
 * stricter than `nearestWord`, because it decides whether a field is a mistake at all: `folder` is not `order`.
 */
export function isNearMiss(given: string, name: string, aliases: readonly string[] = []): boolean {
  const stem = stemOf(given);
  if ([name, ...aliases].some((one) => stemOf(one) === stem)) return true;
  return isSlip(stem, stemOf(name)) || isSlip(folded(given), folded(name));
}

function isSlip(a: string, b: string): boolean {
  const length = Math.max(a.length, b.length);
  const distance = editDistance(a, b);
  if (distance === 1 && [...a].sort().join() === [...b].sort().join()) return length > 2;
  // Short names and numbered ones are often one letter apart on purpose.
  if (length < 4 || a.replace(/\d/gu, '') === b.replace(/\d/gu, '')) return false;
  if (distance <= 1) return a[0] === b[0] || length >= 7;
  const hasOwnLetters = [...a].every((letter) => b.includes(letter));
  return distance === 2 && a[0] === b[0] && length >= (hasOwnLetters ? 7 : 10);
}
