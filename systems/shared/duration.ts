const millisecondsPerUnit: Readonly<Record<string, number>> = {
  ns: 1e-6,
  us: 1e-3,
  // The micro sign, and the Greek letter that looks like it.
  '\u00B5s': 1e-3,
  '\u03BCs': 1e-3,
  ms: 1,
  s: 1000,
  m: 60_000,
  h: 3_600_000,
};

const amount = String.raw`(\d+\.?\d*|\.\d+)`;
const unit = `(${Object.keys(millisecondsPerUnit).join('|')})`;
const part = new RegExp(amount + unit, 'gu');
const duration = new RegExp(`^\\+?(?:${amount}${unit})+$`, 'u');

/** Durations beyond this are mistakes, and timers could not hold them. */
const longestMilliseconds = 24 * 3_600_000;

export const durationExpectation = 'a positive duration with its unit, such as 150ms, 2s or 1m30s, up to 24h';

/**
 * Parses a duration in Go's notation (`150ms`, `.5s`, `1m30s`) into milliseconds. Returns undefined if it is malformed,
 * not positive or over 24 hours.
 */
export function parseDuration(text: string): number | undefined {
  if (!duration.test(text)) return undefined;
  let milliseconds = 0;
  for (const [, count, name] of text.matchAll(part))
    milliseconds += Number(count) * (millisecondsPerUnit[name ?? ''] ?? Number.NaN);
  return milliseconds > 0 && milliseconds <= longestMilliseconds ? milliseconds : undefined;
}

/** Formats a duration as `850 ms` or `1.5 s`. */
export function showDuration(milliseconds: number): string {
  return milliseconds < 1000
    ? `${Math.round(milliseconds)} ms`
    : `${Number((milliseconds / 1000).toFixed(1))} s`;
}
