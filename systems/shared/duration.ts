import { millisecondsIn } from '../../runtime/amounts.ts';

/** Durations beyond this are mistakes, and timers could not hold them. */
const longestMilliseconds = 24 * 3_600_000;

export const durationExpectation = 'a positive duration with its unit, such as 150ms, 2s or 1m30s, up to 24h';

/** Parses a duration into milliseconds. Returns undefined if it is malformed, over 24 hours, or by default zero. */
export function parseDuration(text: string, { mayBeZero = false } = {}): number | undefined {
  const milliseconds = millisecondsIn(text);
  return (milliseconds > 0 || mayBeZero) && milliseconds <= longestMilliseconds ? milliseconds : undefined;
}

/** Formats a duration as `850 ms` or `1.5 s`. */
export function showDuration(milliseconds: number): string {
  return milliseconds < 1000
    ? `${Math.round(milliseconds)} ms`
    : `${Number((milliseconds / 1000).toFixed(1))} s`;
}
