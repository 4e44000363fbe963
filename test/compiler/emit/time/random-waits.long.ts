import { expect, it } from 'vitest';
import { compareWithTick } from './random-waits.ts';

it.each([1, 2, 3])('random sections of seed %i end when they would with a tick of 1 ms', (seed) => {
  const { different, woken } = compareWithTick(seed, 150);
  expect(different).toEqual([]);
  expect(woken).toBeGreaterThan(30);
});
