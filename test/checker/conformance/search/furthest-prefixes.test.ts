import { expect, it } from 'vitest';
import { FurthestPrefixes } from '../../../../checker/conformance/search/furthest-prefixes.ts';

/** `21a` is a point with two explained events of one process, one of another, and the state `a`. */
function keptOf(points: string): string {
  const prefixes = new FurthestPrefixes();
  for (const text of points.split(' ')) {
    const explained = Int32Array.from([text[0], text[1]], Number);
    const point = { explained, count: explained.reduce((a, b) => a + b), state: [0, text.slice(2)] };
    prefixes.add(point, () => point);
  }
  return prefixes.furthest
    .map(({ explained, state }) => `${explained.join('')}${state[1] as string}`)
    .join(' ');
}

it.each([
  ['a point without any explained event', '00a', '00a'],
  ['a point only once', '11a 11a', '11a'],
  ['each state after the same events', '11a 11b', '11a 11b'],
  ['the same state after other events', '20a 02a', '20a 02a'],
  ['no point that an earlier one goes beyond', '21a 11b', '21a'],
  ['no point that a later one goes beyond', '11b 21a', '21a'],
  ['a later, shorter point that explains another event', '30a 01b', '30a 01b'],
  ['an earlier, shorter point that explains another event', '01b 30a', '30a 01b'],
  ['the first four of equally long points', '11a 11b 11c 11d 11e', '11a 11b 11c 11d'],
  ['the four longest points', '11a 11b 11c 11d 30e', '30e 11a 11b 11c'],
])('a failed search keeps %s', (_name, offered, kept) => {
  expect(keptOf(offered)).toBe(kept);
});
