import { expect, it } from 'vitest';
import { KeptValues } from '../../../../runtime/kernel/evaluation/kept-values.ts';

it('a set that reads a resource is computed in each attempt, and a later set is kept', () => {
  const kept = new KeptValues();
  const attempt = (read: number): unknown[] => {
    kept.beginAttempt();
    const reading = kept.recall();
    kept.keep(kept.note(read) + 1);
    const later = kept.recall();
    if (later === undefined) kept.keep(10 * read);
    return [reading, later];
  };
  for (const read of [1, 1]) attempt(read);
  expect(attempt(1)).toEqual([undefined, 10]);
  expect(attempt(2)).toEqual([undefined, undefined]);
});
