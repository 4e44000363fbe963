import { expect, it, onTestFinished, vi } from 'vitest';
import { count, judged, stay } from './instances/guests.ts';
import { end } from './recordings.ts';

it('without strict, invariants get five seconds, and a longer run is not said to satisfy them', () => {
  // Each evaluation seems to take 1.5 seconds.
  let now = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => (now += 1_500));
  onTestFinished(() => clock.mockRestore());
  const remarksOn = (counts: number[]): string => {
    const { warnings, notes } = judged([stay('1@a_s1', [...counts.map(count), end])], { strict: false });
    return [...warnings, ...notes].join('\n');
  };
  expect(remarksOn([1])).toContain('The run satisfies FewCounts');
  const remarks = remarksOn([1, 2, 3, 4]);
  expect(remarks).toContain('checked only for 5 seconds');
  expect(remarks).not.toMatch(/satisfies|violates/);
});
