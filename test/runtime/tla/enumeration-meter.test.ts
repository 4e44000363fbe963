import { expect, it } from 'vitest';
import { withEnumerationMeter } from '../../../runtime/tla/enumeration-meter.ts';
import { makeSet, setMapMany } from '../../../runtime/tla/index.ts';

// The searches past a model's bounds give up after so many elements, and released checks with such a comprehension must still pass.
it('tells the combinations of a comprehension apart from the elements that it visits', () => {
  const hundred = makeSet(Array.from({ length: 100 }, (_, index) => index));
  let visited = 0;
  let mostCombinations = 0;
  withEnumerationMeter(
    (size, combinations = 0) => {
      visited += size;
      mostCombinations = Math.max(mostCombinations, combinations);
    },
    () => setMapMany([hundred, hundred], () => 1),
  );
  expect(visited).toBeLessThanOrEqual(200);
  expect(mostCombinations).toBe(10_000);
});
