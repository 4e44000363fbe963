import { expect, it } from 'vitest';
import { notesOf } from './specs.ts';

it.each([
  ['Least(2, 2^tries)', 1],
  ['Least(2, Doubled(tries + 1))', 1],
  ['(IF tries = 0 THEN 1 ELSE 2^tries)', 1],
  ['2^Capped(tries)', 0],
  ['1 + tries^2', 0],
])('a retry with the pause %s gets %d notes on its exponent', async (pause, count) => {
  const algorithm = `define {
      Least(a, b) == IF a < b THEN a ELSE b
      Capped(n) == IF n < 9 THEN n ELSE 9
      Doubled(n) == 2^n
    }
    archetype A(ref clock) variables tries = 0, due = clock; {
      retry: while (TRUE) { await clock >= due; due := clock + ${pause}; tries := tries + 1 }
    }
    process (P = 1) == instance A(NewClock(3)) mapping @1 via Clock;`;
  const notes = await notesOf('scope', { algorithm });
  expect(notes.filter((text) => text.includes('exponent'))).toHaveLength(count);
});
