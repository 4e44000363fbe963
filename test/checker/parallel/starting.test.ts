import { expect, it } from 'vitest';
import { startPolicy } from '../../../checker/parallel/starting.ts';

it('workers start after the delay if the frontier is growing', () => {
  const needsHelp = startPolicy(100);
  expect([needsHelp(50, 10), needsHelp(100, 20)]).toEqual([false, true]);
});

it('workers start later if the frontier has passed its peak', () => {
  const needsHelp = startPolicy(100);
  expect([needsHelp(50, 30), needsHelp(100, 10), needsHelp(200, 20), needsHelp(400, 5)]).toEqual([
    false,
    false,
    false,
    true,
  ]);
});
